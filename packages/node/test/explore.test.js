// explore() with a kafkajs service inside the test's process. With CARELESS set, it swallows a failed send.
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import test from 'node:test';
import {Kafka, logLevel} from 'kafkajs';
import {explore} from 'wavetank';

const ORDERS = ['a', 'b', 'c'];
const options = {topics: ['orders', 'invoices'], explore: ['--only', 'refuse Produce invoices by billing #2', '--repeats', '0']};

test('bills (every) order', explore(options, async tank => {
  await tank.write('orders', ORDERS);
  const kafka = new Kafka(tank.clientConfig({clientId: 'billing', logLevel: logLevel.NOTHING}));
  const producer = kafka.producer();
  const consumer = kafka.consumer({groupId: 'billing', maxWaitTimeInMs: 100});
  await producer.connect();
  await consumer.subscribe({topic: 'orders', fromBeginning: true});
  await consumer.run({
    async eachMessage({message}) {
      try {
        await producer.send({topic: 'invoices', messages: [{value: message.value}]});
      } catch (error) {
        // kafkajs stops its consumer at an error that is marked as not retriable, and retries after any other.
        if (!process.env.CARELESS) throw new Error('The invoice was not written.', {cause: error});
      }
    },
  });
  try {
    await tank.wait({group: 'billing', state: 'Stable', lag: 0, timeoutMs: 30_000});
  } finally {
    await consumer.disconnect();
    await producer.disconnect();
  }
}));

test('a finding fails the test', () => {
  const env = {...process.env, CARELESS: '1', NODE_TEST_CONTEXT: undefined};
  const {status, stdout} = spawnSync(process.execPath, ['--test-name-pattern=^bills', process.argv[1]], {env, encoding: 'utf8'});
  assert.equal(status, 1, stdout);
  assert.match(stdout, /LOST +invoices lacks 'b'/);
});
