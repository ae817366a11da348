// The generated interface, and what the fixture builds on it.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {withWavetank} from 'wavetank';

test('records() reads to the end', withWavetank({topics: ['orders:2']}, async tank => {
  const values = Array.from({length: 12_000}, (_, index) => String(index));
  await tank.write('orders', values.slice(0, 6000), {partition: 0});
  await tank.write('orders', values.slice(6000), {partition: 0});
  await tank.write('orders', 'last', {partition: 1});
  assert.deepEqual((await tank.records('orders')).map(record => record.value), [...values, 'last']);
}));

test('commands are typed methods', withWavetank({topics: ['orders']}, async tank => {
  await tank.api.setConfigs({type: 'topic', name: 'orders', configs: {'retention.ms': '60000'}});
  assert.deepEqual((await tank.api.getTopic({topic: 'orders'})).configs, {'retention.ms': '60000'});
  await assert.rejects(tank.api.block({from: 'broker-1', to: 'moon'}), /There is no node 'moon'/);
}));
