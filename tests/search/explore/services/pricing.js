// A kafkajs service that prices carts. With the argument "buggy" it swallows a failed send.
import process from 'node:process';
import {Kafka, logLevel} from 'kafkajs';

const [variant, carts, prices] = process.argv.slice(2);
const kafka = new Kafka({brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.ERROR});
const producer = kafka.producer();
const consumer = kafka.consumer({groupId: 'pricing', maxWaitTimeInMs: 200});
consumer.on(consumer.events.CRASH, ({payload}) => {
  if (!payload.restart) process.exit(1);
});
await producer.connect();
await consumer.subscribe({topic: carts, fromBeginning: true});
await consumer.run({
  async eachMessage({message}) {
    const value = JSON.stringify({cart: String(message.value), at: new Date()});
    const sent = producer.send({topic: prices, messages: [{key: message.key, value}]});
    await (variant === 'buggy' ? sent.catch(() => {}) : sent);
  },
});
