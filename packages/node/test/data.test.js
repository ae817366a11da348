// Loading and dumping files.
import assert from 'node:assert/strict';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {after, test} from 'node:test';
import {start, withWavetank} from 'wavetank';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-data-'));
after(() => rmSync(folder, {recursive: true}));

test('a dump of several parts starts another cluster', withWavetank({topics: ['orders', 'other']}, async tank => {
  const values = [...'abc'].map(letter => letter.repeat(400_000));
  for (const value of values) await tank.write('orders', value);
  const file = join(folder, 'shop.jsonl');
  assert.deepEqual(await tank.dump(file, 'orders'), []);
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
