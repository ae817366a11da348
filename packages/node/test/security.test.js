// On a secured cluster, kafkajs needs no settings but those of the fixture.
import assert from 'node:assert/strict';
import test from 'node:test';
import {Kafka, logLevel} from 'kafkajs';
import {withWavetank} from 'wavetank';

const USERS = ['--sasl-user', 'bob:se"cr:et\\', '--sasl-user', 'carol:other'];
const SASL = ['--security-protocol', 'SASL_PLAINTEXT', ...USERS];
const SASL_SSL = ['--security-protocol', 'SASL_SSL', ...USERS];
const JAAS = 'listener.name.sasl_plaintext.plain.sasl.jaas.config=' +
  'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="b";';

for (const words of [
  SASL,
  [...SASL, '--set', 'sasl.enabled.mechanisms=SCRAM-SHA-256'],
  [...SASL_SSL, '--sasl-mechanisms=OAUTHBEARER,SCRAM-SHA-512'],
  [...SASL, '--sasl-mechanisms', 'OAUTHBEARER'],
  [...SASL_SSL, '--sasl-mechanisms', 'OAUTHBEARER', '--token-key', 'key', '--tls-client-auth', 'required'],
  ['--security-protocol', 'SASL_PLAINTEXT', '--set', JAAS],
  ['--security-protocol', 'SSL', '--tls-client-auth', 'required'],
]) {
  test(words.join(' '), withWavetank({brokers: 1, topics: 'orders', arguments: words}, async tank => {
    const producer = new Kafka(tank.clientConfig({logLevel: logLevel.NOTHING})).producer();
    await producer.connect();
    await producer.send({topic: 'orders', messages: [{value: 'a'}]});
    await producer.disconnect();
    assert.deepEqual((await tank.records('orders')).map(record => record.value), ['a']);
  }));
}
