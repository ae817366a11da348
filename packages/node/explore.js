// explore(), which hands a test to `wavetank explore`. Each run starts the test runner again for that test alone.
'use strict';
const {spawn, spawnSync} = require('node:child_process');
const {existsSync} = require('node:fs');
const {basename, dirname, join} = require('node:path');

/**
 * @typedef {{name: string, command: string[], blocks?: boolean}} Rerun
 * @typedef {{status: number | null, output: string}} Ending
 * @typedef {import('./index.js').ExploreOptions} ExploreOptions
 */

/** @param {string} name */
const escaped = name => name.replace(/[.*+?^${}()|[\]\\]/g, '\\$&');

/**
 * Finds a runner as npm does, in the node_modules folders above the test.
 * @param {string} runner
 * @param {string} file
 * @returns {string}
 */
function installed(runner, file) {
  for (let folder = dirname(file); ; folder = dirname(folder)) {
    const path = join(folder, 'node_modules', '.bin', runner);
    if (existsSync(path)) return path;
    if (folder === dirname(folder)) return runner;
  }
}

/**
 * Each runner tells a test its name in another way.
 * @param {any} self the test function's `this`
 * @param {any} context its first argument
 * @returns {Rerun | undefined}
 */
function rerunOf(self, context) {
  if (context?.task?.file) {
    const names = [];
    for (let task = context.task; task && task !== context.task.file; task = task.suite) names.unshift(task.name);
    const file = context.task.file.filepath;
    const pattern = `^ ?${names.filter(Boolean).map(escaped).join('( | > )')}$`;
    return {name: `${basename(file)} ${names.join(' ')}`, command: [installed('vitest', file), 'run', file, '-t', pattern]};
  }
  if (typeof self?.test?.fullTitle === 'function') {
    self.timeout(0);
    const {file} = self.test;
    const name = self.test.fullTitle();
    return {name, command: [installed('mocha', file), file, '--exit', '--grep', `^${escaped(name)}$`]};
  }
  if (typeof context?.diagnostic === 'function') {
    const pattern = `--test-name-pattern=^${escaped(context.name)}$`;
    const options = process.execArgv.filter(option => !/^--(test|inspect)\b/.test(option));
    return {name: `${basename(process.argv[1])} ${context.name}`,
            command: [process.execPath, ...options, pattern, ...process.argv.slice(1)]};
  }
  const jest = /** @type {any} */ (globalThis).expect?.getState?.();
  if (!jest?.testPath) return undefined;
  // A running test cannot lift Jest's timeout, but the timer cannot fire while the test blocks.
  return {name: `${basename(jest.testPath)} ${jest.currentTestName}`, blocks: true,
          command: [installed('jest', jest.testPath), '--runInBand', '--forceExit', '--coverage=false',
                    '-t', `^${escaped(jest.currentTestName)}$`, '--runTestsByPath', jest.testPath]};
}

/**
 * @param {string} program
 * @param {string[]} words
 * @param {boolean} blocks
 * @returns {Promise<Ending>}
 */
function run(program, words, blocks) {
  // With this variable, node:test would write a binary report for a parent runner.
  const env = {...process.env, NODE_TEST_CONTEXT: undefined};
  return new Promise((resolve, reject) => {
    if (blocks) {
      const {error, status, stdout, stderr} = spawnSync(program, words, {env, encoding: 'utf8'});
      if (error) reject(error);
      else resolve({status, output: stdout + stderr.replace(/^(Running the command|\d+ of \d+ faults tried).*\n/gm, '')});
      return;
    }
    const child = spawn(program, words, {env, stdio: ['ignore', 'pipe', 'pipe']});
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', text => { output += text; });
    child.on('error', reject).on('close', status => resolve({status, output}));
  });
}

/**
 * @param {string} program
 * @param {ExploreOptions} options
 * @param {() => Promise<void>} once the test on a cluster of its own
 * @returns {() => Promise<void>}
 */
function explored(program, {explore = [], command}, once) {
  // Jest and Mocha would take a declared parameter for a callback.
  return /** @this {unknown} */ async function () {
    if (process.env.WAVETANK_EXPLORE) return once();
    const rerun = rerunOf(this, arguments[0]);
    const words = command ?? rerun?.command;
    if (!words) {
      throw new Error('explore() knows node:test, Jest, Vitest and Mocha. For another runner, set the option ' +
                      '`command` to a command that runs only this test.');
    }
    const {status, output} = await run(
      program, ['explore', '--test-name', rerun?.name ?? words.join(' '), '--language', 'node', ...explore, '--', ...words],
      rerun?.blocks ?? false);
    if (status !== 0) throw new Error(`wavetank explore ended with exit code ${status}\n${output}`);
    console.log(output);
  };
}

module.exports = {explored};
