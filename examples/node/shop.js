// The service under test. It uses kafkajs, and not Wavetank.
import {Kafka, Partitioners} from 'kafkajs';

/** Writes an order and its payment in one Kafka transaction. */
export class Shop {
  #producer;
  /** @type {import('kafkajs').Transaction | undefined} */
  #transaction;

  /** @param {import('kafkajs').KafkaConfig} config */
  constructor(config) {
    // All instances have one transactional id, so a new one fences the earlier ones.
    this.#producer = new Kafka({...config, clientId: 'shop'}).producer(
        {transactionalId: 'shop', maxInFlightRequests: 1, createPartitioner: Partitioners.DefaultPartitioner});
  }

  /** @param {string} item */
  async order(item) {
    await this.#producer.connect();
    this.#transaction = await this.#producer.transaction();
    await this.#transaction.send({topic: 'orders', messages: [{value: item}]});
  }

  /** @param {string} item */
  async pay(item) {
    if (!this.#transaction) throw new Error('Nothing has been ordered.');
    await this.#transaction.send({topic: 'payments', messages: [{value: item}]});
    await this.#transaction.commit();
  }

  close() {
    return this.#producer.disconnect();
  }
}
