import assert from 'node:assert/strict';
import {execFileSync} from 'node:child_process';
import {mkdtempSync, readdirSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import test from 'node:test';
import {setTimeout} from 'node:timers/promises';

const SUITE = `require('wavetank').start({arguments: ['--security-protocol', 'SSL']}).then(() => {
  console.log(require('node:fs').readdirSync(process.env.TMPDIR));
  process.exit();
})`;

test('a cluster that lives until the exit leaves no file', async context => {
  const folder = mkdtempSync(join(tmpdir(), 'leftovers-'));
  context.after(() => rmSync(folder, {recursive: true}));
  const env = {...process.env, TMPDIR: folder, TEMP: folder};
  assert.match(execFileSync(process.execPath, ['-e', SUITE], {env, encoding: 'utf8'}), /tls/);
  const deadline = Date.now() + 30_000;
  while (readdirSync(folder).length > 0 && Date.now() < deadline) await setTimeout(20);
  assert.deepEqual(readdirSync(folder), []);
});
