// Loading and dumping files.
import assert from 'node:assert/strict';
import {mkdtempSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after, test} from 'node:test';
import {start, withWavetank} from 'wavetank';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-data-'));
after(() => rmSync(folder, {recursive: true}));

test('64-bit integers are written and decoded exactly', withWavetank({topics: ['orders']}, async tank => {
  const schema = JSON.stringify({type: 'map', values: ['long', 'double', 'string']});
  await tank.api.load({data: JSON.stringify({subject: 'orders-value', version: 1, id: 1, schema})});
  const value = {id: 1234567890123456789n, low: -(2n ** 63n), small: 7, zero: -0, part: 0.12345678901234566,
                 text: '"1234567890123456789\\', mark: '#number:1'};
  await tank.write('orders', value, {subject: 'orders-value'});
  assert.deepEqual((await tank.records('orders'))[0].decoded, value);
}));

test('a large integer is a BigInt unless the test wants numbers', withWavetank({topics: ['events']}, async tank => {
  await tank.api.load({data: JSON.stringify({subject: 'events-value', version: 1, id: 1, schema: '"long"'})});
  await tank.write('events', 2 ** 60, {subject: 'events-value'});
  assert.equal(typeof (await tank.records('events'))[0].decoded, 'bigint');
  assert.equal(typeof (await tank.records('events', {bigints: false}))[0].decoded, 'number');
}));

test('a dump of several parts starts another cluster', withWavetank({topics: ['orders', 'other']}, async tank => {
  const values = [...'abc'].map(letter => letter.repeat(400_000));
  for (const value of values) await tank.write('orders', value);
  const file = join(folder, 'shop.jsonl');
  writeFileSync(file, '', {mode: 0o600});
  assert.deepEqual(await tank.dump(file, 'orders'), []);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const other = await start({load: file, shiftTimestamps: true});
  try {
    assert.deepEqual(await other.topics(), ['orders']);
    assert.deepEqual((await other.records('orders')).map(record => record.value), values);
  } finally {
    await other.close();
  }
  await assert.rejects(tank.load(file), /has reached the offset 3/);
  await tank.reset();
  assert.equal(await tank.load(file, {replace: true}), 3);
  assert.deepEqual((await tank.records('orders')).map(record => record.offset), [0, 1, 2]);
}));
