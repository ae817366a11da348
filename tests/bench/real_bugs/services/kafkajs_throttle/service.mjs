import kafkajs from 'kafkajs';

const kafka = new kafkajs.Kafka({clientId: 'billing', brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')});
const producer = kafka.producer();
const consumer = kafka.consumer({groupId: 'billing'});
consumer.on(consumer.events.CRASH, () => process.exit(1));

await producer.connect();
await consumer.connect();
await consumer.subscribe({topics: ['orders'], fromBeginning: true});
await consumer.run({
  eachMessage: ({message}) => producer.send({topic: 'invoices', messages: [{key: message.key, value: message.value}]}),
});
