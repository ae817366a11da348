import assert from 'node:assert/strict';
import test from 'node:test';
import pulsar from 'pulsar-flex';
import {withWavetank} from 'wavetank';
import {Shop} from './shop.js';

const options = {topics: ['orders', 'payments']};

/** Subscribes a Pulsar consumer, and returns a function that waits for its first order. */
async function subscribe(tank) {
  const consumer = new pulsar.Consumer({
    topic: 'persistent://public/default/orders-partition-0',  // This client does not look for partitions.
    subscription: 'warehouse', consumerName: 'warehouse',
    discoveryServers: tank.pulsarUrl.replace('pulsar://', '').split(','),
    subType: pulsar.Consumer.SUB_TYPES.EXCLUSIVE, readCompacted: false, receiveQueueSize: 10,
    logLevel: pulsar.logLevel.NOTHING,
  });
  await consumer.subscribe();
  return async () => {
    const {message} = await new Promise(onMessage => consumer.run({onMessage, autoAck: false}));
    await consumer.unsubscribe();
    return message.toString();
  };
}

// sample: fencing
test('a zombie is fenced', withWavetank(options, async tank => {
  const firstOrder = await subscribe(tank);  // This is a Pulsar consumer.
  const zombie = new Shop(tank.clientConfig());
  await zombie.order('tea');  // Its transaction stays open.
  const successor = new Shop(tank.clientConfig());  // It has the same transactional id.
  await successor.order('coffee');
  await successor.pay('coffee');

  await assert.rejects(zombie.pay('tea'), /old epoch/);
  assert.equal(await firstOrder(), 'coffee');
  await Promise.all([zombie.close(), successor.close()]);
}));
// end of sample

// sample: failover
test('an order survives a leader crash', withWavetank(options, async tank => {
  // Crash the leader after it appends the order and before it responds.
  const crash = await tank.on('kafka.produce.appended').topic('orders').once()
      .crashLeader();

  const shop = new Shop(tank.clientConfig());
  await shop.order('tea');
  await shop.pay('tea');
  await shop.close();

  assert.equal(await crash.hits(), 1);
  assert.deepEqual((await tank.records('orders')).map(record => record.value), ['tea']);
}));
// end of sample

// sample: interop
test('Pulsar gets an order once it is committed', withWavetank(options, async tank => {
  const firstOrder = await subscribe(tank);
  const shop = new Shop(tank.clientConfig());

  await shop.order('tea');
  const {hw, lso} = await tank.partition('orders');
  assert.deepEqual([hw, lso], [1, 0]);  // Consumers stop before the stored order.
  await shop.pay('tea');
  await shop.close();

  assert.equal(await firstOrder(), 'tea');
}));
// end of sample

test('a sale is stored once', withWavetank(options, async tank => {
  const shop = new Shop(tank.clientConfig());

  await tank.anyFaults();  // `wavetank test --faults` tries each from here on.
  await shop.order('tea');  // An exception ends a run with a note, and is no finding.
  await shop.pay('tea');
  await shop.close();

  assert.equal((await tank.records('orders')).length, 1);
  assert.equal((await tank.records('payments')).length, 1);
}));
