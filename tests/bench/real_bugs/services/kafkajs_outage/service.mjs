import kafkajs from 'kafkajs';

const kafka = new kafkajs.Kafka({clientId: 'billing', brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',')});
const producer = kafka.producer();
// KafkaJS promises to restart a consumer that has used up its retries.
const consumer = kafka.consumer({groupId: 'billing'});

async function bill({message}) {
  try {
    await producer.send({topic: 'invoices', messages: [{key: message.key, value: message.value}]});
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}

await producer.connect();
await consumer.connect();
await consumer.subscribe({topic: 'orders', fromBeginning: true});
await consumer.run({eachMessage: bill});
