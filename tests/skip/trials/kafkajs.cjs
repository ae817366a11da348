// A kafkajs member stays in its group for four session timeouts, and then a request reaches its default timeout.
'use strict';
const assert = require('node:assert');
const http = require('node:http');
const {json} = require('node:stream/consumers');
const {setTimeout: sleep} = require('node:timers/promises');
const {Kafka, logLevel} = require('kafkajs');

function control(method, path) {
  return new Promise((resolve, reject) => {
    http.request(`${process.env.WAVETANK_CONTROL}/v1/${path}`, {method}, response => resolve(json(response)))
        .on('error', reject).end();
  });
}

async function members() {
  return (await control('GET', 'groups/trial')).members.map(member => member.member_id);
}

function report(name, settingSeconds, startMs) {
  console.log(`measured ${name} ${settingSeconds} ${(Date.now() - startMs) / 1000}`);
}

async function main() {
  const kafka = new Kafka({brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.NOTHING});
  const consumer = kafka.consumer({groupId: 'trial'});
  await consumer.subscribe({topic: 'orders'});
  await consumer.run({eachMessage: async () => {}});
  const before = await members();
  let startMs = Date.now();
  await sleep(120_000);
  report('membership', 120, startMs);
  assert.equal(before.length, 1);
  assert.deepEqual(await members(), before, 'a healthy member was evicted');

  const producer = kafka.producer({retry: {retries: 0}});
  await producer.connect();
  await producer.send({topic: 'orders', messages: [{value: 'delivered'}]});
  for (const broker of [1, 2, 3]) await control('POST', `brokers/${broker}/pause`);
  startMs = Date.now();
  await assert.rejects(producer.send({topic: 'orders', messages: [{value: 'late'}]}), /timed out/);
  report('request', 30, startMs);
  process.exit(0);
}

main();
