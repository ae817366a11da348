// The Node tabs of the manual, which `./dev generate` copies from here.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {start, withWavetank} from 'wavetank';

const orders = {topics: ['orders']};

async function produceOrder(tank) {
  await tank.call('POST', '/v1/clients', {name: 'shop', kafka_producer: {}});
  await tank.api.send({client: 'shop', topic: 'orders', value: ['a']});
}

async function commitOrder(tank) {
  await tank.call('POST', '/v1/clients', {name: 'shop', kafka_producer: {transactional_id: 'shop'}});
  await tank.api.beginTransaction({client: 'shop'});
  await tank.api.send({client: 'shop', topic: 'orders', value: ['a']});
  await tank.api.commitTransaction({client: 'shop'});
}

test('a rule crashes the leader', withWavetank(orders, async tank => {
  // sample: rule
  const crash = await tank.on('kafka.produce.appended').topic('orders').once().crashLeader();
  await produceOrder(tank);
  assert.equal(await crash.hits(), 1);
  // end of sample
}));

test('a held marker keeps the LSO back', withWavetank(orders, async tank => {
  // sample: marker
  const marker = await tank.on('txn.marker.received').topic('orders').once().hold();
  await commitOrder(tank);
  await marker.waitHeld();
  assert.equal((await tank.partition('orders')).lso, 0);
  await marker.release();
  // end of sample
  await tank.wait({topic: 'orders', lso: 2, timeoutMs: 60_000});
}));

test('an advance lets retention delete a record', withWavetank({}, async tank => {
  // sample: retention
  await tank.createTopic('orders', {configs: {'retention.ms': '60000'}});
  await tank.write('orders', 'a');
  await tank.advance(900_000);
  assert.deepEqual(await tank.records('orders'), []);
  // end of sample
}));

test('a typed command moves a leader', withWavetank(orders, async tank => {
  await tank.api.moveLeader({topic: 'orders', to: 1});
  // sample: command
  await tank.api.moveLeader({topic: 'orders', to: 2});
  // end of sample
  assert.equal((await tank.partition('orders')).leader, 2);
}));

test('a power failure loses an unflushed record', async context => {
  // sample: loss
  const tank = await start({brokers: 1, logKind: 'replicated', topics: ['orders']});
  await tank.write('orders', 'a');
  await tank.api.powerOff({broker: 1});
  await tank.restart(1);
  // end of sample
  context.after(() => tank.close());
  assert.deepEqual(await tank.records('orders'), []);
  assert.equal((await tank.api.getLosses()).losses.length, 1);
});

test('an isolated controller is replaced', withWavetank({controllers: 3}, async tank => {
  const before = (await tank.api.getQuorum()).leader;
  // sample: quorum
  await tank.api.block({from: 'controller', to: 'controllers'});
  await tank.api.block({from: 'controllers', to: 'controller'});
  await tank.advance(10_000);
  // end of sample
  assert.ok(![before, -1].includes((await tank.api.getQuorum()).leader));
}));

test('the client settings fit a secured cluster', async context => {
  // sample: login
  const tank = await start({arguments: ['--security-protocol', 'SASL_SSL', '--sasl-user', 'alice:secret']});
  const settings = tank.clientConfig();
  // end of sample
  context.after(() => tank.close());
  assert.equal(settings.sasl.username, 'alice');
});

test('a rule fails a request to the registry', withWavetank({}, async tank => {
  // sample: registry
  await tank.on('registry.request.received').once().answer('503');
  // end of sample
  assert.equal((await tank.api.registryRequest({path: '/subjects'})).status, 503);
}));

test('an advance ends the lock of a share group', withWavetank(orders, async tank => {
  await tank.write('orders', 'a');
  await tank.call('POST', '/v1/clients', {name: 'w', kafka_share_consumer: {group: 'workers', topics: ['orders']}});
  await tank.api.poll({client: 'w', count: 1});
  // sample: lock
  await tank.advance(31_000);
  assert.equal((await tank.api.getShareGroup({share_group: 'workers'})).available, 1);
  // end of sample
}));

test('the cleaner keeps the last value of a key', withWavetank({}, async tank => {
  // sample: compaction
  await tank.createTopic('users', {configs: {'cleanup.policy': 'compact', 'segment.ms': 1000}});
  await tank.write('users', ['old', 'new'], {key: 'alice'});
  await tank.advance(2000);
  await tank.write('users', 'other', {key: 'bob'});  // This record starts a new segment.
  await tank.advance(16_000);
  assert.equal((await tank.records('users')).length, 2);
  // end of sample
}));

test('the schema of a subject encodes and decodes JSON', withWavetank(orders, async tank => {
  const body = {schema: '{"type": "map", "values": "int"}'};
  await tank.api.registryRequest({method: 'POST', path: '/subjects/orders-value/versions', body});
  // sample: json
  await tank.write('orders', {id: 7}, {subject: 'orders-value'});
  assert.deepEqual((await tank.records('orders'))[0].decoded, {id: 7});
  // end of sample
}));
