// The happy-path test of pricing.js. Its topics have new names in each run, and all clients keep the default id.
import {spawn} from 'node:child_process';
import {randomUUID} from 'node:crypto';
import process from 'node:process';
import {setTimeout} from 'node:timers';
import {Kafka, logLevel} from 'kafkajs';

const CUSTOMERS = ['ada', 'bo', 'cy', 'di'];
const [carts, prices] = [`carts-${randomUUID()}`, `prices-${randomUUID()}`];
const kafka = new Kafka({brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR});

await kafka.admin().createTopics({topics: [{topic: carts}, {topic: prices}]});
const producer = kafka.producer();
await producer.connect();
await producer.send({topic: carts, messages: CUSTOMERS.map(key => ({key, value: `cart of ${key}`}))});
const service = spawn(process.execPath, ['pricing.js', process.argv[2], carts, prices], {stdio: 'inherit'});

function finish(code) {
  service.kill();
  process.exit(code);
}

setTimeout(finish, 40_000, 1);
const priced = new Set();
const consumer = kafka.consumer({groupId: randomUUID(), maxWaitTimeInMs: 200});
await consumer.subscribe({topic: prices, fromBeginning: true});
await consumer.run({
  async eachMessage({message}) {
    if (priced.add(String(message.key)).size === CUSTOMERS.length) finish(0);
  },
});
