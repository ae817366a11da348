// `client.mjs relay faulty|correct` writes an invoice for each order. The faulty one does not wait for it.
import { appendFile } from 'node:fs/promises'
import process from 'node:process'
import { Kafka } from 'kafkajs'

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 10000 })

async function bill(value) {
  await appendFile('receipts', value)
  await producer.send({ topic: 'invoices', messages: [{ value }] })
}

consumer.on(consumer.events.CRASH, () => process.exit(1))
await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: async ({ message }) => {
    const billed = bill(message.value)
    if (process.argv[3] !== 'faulty') await billed
  },
})
