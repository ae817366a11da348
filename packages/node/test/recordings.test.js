// Only a failed test keeps its recording.
import assert from 'node:assert/strict';
import {mkdtempSync, readdirSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import test from 'node:test';
import {withWavetank} from 'wavetank';

test('a failed test names its recording, and older ones make room', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'kept-'));
  context.after(() => rmSync(folder, {recursive: true}));
  Object.assign(process.env, {WAVETANK_RECORDINGS: folder, WAVETANK_RECORDINGS_MIB: '0'});
  await withWavetank({topics: 'orders'}, async tank => assert.ok(await tank.crashLeader('orders') > 0))();
  assert.deepEqual(readdirSync(folder), []);
  for (const name of ['first', 'second']) {
    const error = await withWavetank(() => assert.fail('wrong'))({name}).catch(thrown => thrown);
    const files = readdirSync(folder);
    assert.deepEqual(files.map(file => file.split('-')[1]), [name]);
    assert.ok(error.message.includes(`wavetank replay '${join(folder, files[0])}'`), error.message);
  }
});
