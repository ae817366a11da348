// In every runner, a test that times out shows the timeline. To try the runners that do not come with Node,
// install them beside this package first: npm install jest vite@7 vitest@3 mocha
import assert from 'node:assert/strict';
import {spawnSync} from 'node:child_process';
import {existsSync, mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import test from 'node:test';
import {withWavetank} from 'wavetank';

// The cluster must start within a test's timeout, and on a busy machine the module needs seconds for that.
const TIMEOUT_MS = process.env.WAVETANK_ENGINE === 'wasm' ? 8000 : 1500;
const HANGS = `withWavetank({topics: ['orders']}, tank => tank.wait({topic: 'orders', leo: 9, timeoutMs: 60_000}))`;
const EACH = `test.each([7])('each', withWavetank((tank, row) => tank.wait({group: 'row-' + row})), ${TIMEOUT_MS});`;
const REQUIRE = `const {withWavetank} = require('wavetank');`;
const REPORT = /waited in vain for {"topic":"orders","leo":9}[^]*what the cluster saw[^]*orders-0: leader[^]*wavetank replay/;

/**
 * Runs a file of tests that must fail, and returns the runner's output.
 * @param {string[]} command
 * @param {string} name
 * @param {string} source
 */
function failing(command, name, source) {
  const folder = mkdtempSync('runner-');
  try {
    writeFileSync(join(folder, name), source);
    const {status, stdout, stderr} = spawnSync(process.execPath, [...command, join(folder, name)],
      {encoding: 'utf8', timeout: 600_000, env: {...process.env, NODE_TEST_CONTEXT: undefined}});
    assert.ok(status, stdout + stderr);
    return stdout + stderr;
  } finally {
    rmSync(folder, {recursive: true});
  }
}

test('node:test', () => {
  assert.match(failing([], 'hangs.cjs', `${REQUIRE} require('node:test')('hangs', {timeout: ${TIMEOUT_MS}}, ${HANGS});`), REPORT);
});

test('a runner that tells its timeout', async () => {
  const hangs = withWavetank({topics: ['orders']}, tank => tank.wait({topic: 'orders', leo: 9, timeoutMs: 60_000}));
  await assert.rejects(Reflect.apply(hangs, undefined, [{task: {file: {}, timeout: TIMEOUT_MS}}]),
                       {code: 'timed_out', message: new RegExp(`timeout of ${TIMEOUT_MS} ms[^]*${REPORT.source}`)});
});

for (const {runner, options, name, source} of [
  {runner: 'jest', options: ['--testRegex=cjs$', '--runTestsByPath'], name: 'hangs.cjs',
   source: `${REQUIRE} jest.useFakeTimers(); test('hangs', ${HANGS}); ${EACH}`},
  {runner: 'vitest', options: ['run'], name: 'hangs.test.mjs',
   source: `import {test} from 'vitest'; import {withWavetank} from 'wavetank'; test('hangs', ${HANGS}); ${EACH}`},
  {runner: 'mocha', options: [], name: 'hangs.cjs', source: `${REQUIRE} it('hangs', ${HANGS});`},
]) {
  const path = join('node_modules', '.bin', runner);
  test(runner, {skip: !existsSync(path) && 'it is not installed'}, () => {
    const output = failing([path, ...options], name, source);
    assert.match(output, REPORT);
    const rowReport = new RegExp(`timeout of ${TIMEOUT_MS} ms\\.\\s+waited in vain for {"group":"row-7"}`);
    if (source.includes(EACH)) assert.match(output, rowReport);
  });
}
