// explore(), which hands a test to `wavetank explore`. Each run starts the test runner again for that test alone.
// What the package knows about each test runner is here.
'use strict';
const {spawn, spawnSync} = require('node:child_process');
const {existsSync} = require('node:fs');
const {basename, dirname, join} = require('node:path');
const {createInterface} = require('node:readline');
// A test's fake timers replace the global ones.
const {clearTimeout, setTimeout} = require('node:timers');

/**
 * @typedef {{name: string, command: string[], blocks?: boolean, liftsTimeout?: boolean}} Rerun
 * @typedef {{status: number | null, output: string}} Ending
 * @typedef {import('./index.js').ExploreOptions} ExploreOptions
 */

// Closing the cluster waits for the service and the check, which the short timeouts of Jest and Mocha do not allow for.
// A run therefore lifts the runner's timeout, and applies the value in this variable to the test function alone.
const TIMEOUT_VARIABLE = 'WAVETANK_EXPLORE_TEST_TIMEOUT_MS';
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;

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
    const {file} = self.test;
    const name = self.test.fullTitle();
    return {name, liftsTimeout: true,
            command: [installed('mocha', file), file, '--exit', '--grep', `^${escaped(name)}$`]};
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
  return {name: `${basename(jest.testPath)} ${jest.currentTestName}`, blocks: true, liftsTimeout: true,
          command: [installed('jest', jest.testPath), '--runInBand', '--forceExit', '--coverage=false',
                    `--testTimeout=${LONGEST_TIMEOUT_MS}`, '-t', `^${escaped(jest.currentTestName)}$`,
                    '--runTestsByPath', jest.testPath]};
}

/**
 * Returns the time limit of the running test in milliseconds, if the runner lets a test find it.
 * @param {any} self the test function's `this`
 * @param {any} context its first argument
 * @param {unknown} test the test function
 * @returns {number | undefined}
 */
function runnerTimeout(self, context, test) {
  const globals = /** @type {any} */ (globalThis);
  if (context?.task?.file) return context.task.timeout;
  if (typeof self?.test?.fullTitle === 'function') return self.timeout();
  // Vitest's test.each passes no context.
  const task = globals.__vitest_worker__?.current;
  if (task?.type === 'test') return task.concurrent ? undefined : task.timeout;
  const symbol = Object.getOwnPropertySymbols(globals).find(one => one.description === 'JEST_STATE_SYMBOL');
  const jest = symbol && globals[symbol];
  const running = jest?.currentlyRunningTest;
  /** @type {(node: any) => boolean} */
  const isConcurrent = node => node?.concurrent || node?.children?.some(isConcurrent);
  // Among concurrent tests, the one that Jest calls the running one may be another.
  if (!running || (running.fn !== test && isConcurrent(jest.rootDescribeBlock))) return undefined;
  return running.timeout || jest.testTimeout;
}

/**
 * @param {string[]} line the program and its arguments
 * @param {boolean} blocks
 * @param {number | undefined} timeoutMs of the test function in each run
 * @returns {Promise<Ending>}
 */
function run([program, ...words], blocks, timeoutMs) {
  // With this variable, node:test would write a binary report for a parent runner.
  const env = {...process.env, NODE_TEST_CONTEXT: undefined, [TIMEOUT_VARIABLE]: timeoutMs?.toString()};
  return new Promise((resolve, reject) => {
    if (blocks) {
      // Nothing can read a pipe while the test blocks, so failures and errors go straight to the terminal.
      const {error, status, stdout} = spawnSync(program, words, {env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit']});
      if (error) reject(error);
      else resolve({status, output: stdout});
      return;
    }
    const child = spawn(program, words, {env, stdio: ['ignore', 'pipe', 'pipe']});
    let output = '';
    let inSighting = false;
    child.stdout.setEncoding('utf8').on('data', text => { output += text; });
    createInterface({input: child.stderr}).on('line', line => {
      inSighting = line.startsWith('seen ') || (inSighting && line.startsWith(' '));
      if (inSighting) process.stderr.write(`${line}\n`);
      else output += `${line}\n`;
    });
    child.on('error', reject).on('close', status => resolve({status, output}));
  });
}

/**
 * Gives a test function the time limit that the runner had for it outside the exploration.
 * @template Tank
 * @param {(tank: Tank) => unknown} test
 * @returns {(tank: Tank) => Promise<unknown>}
 */
function withRunnerTimeout(test) {
  return async tank => {
    const limit = Number(process.env[TIMEOUT_VARIABLE]);
    if (!(limit > 0 && limit <= LONGEST_TIMEOUT_MS)) return test(tank);
    /** @type {NodeJS.Timeout | undefined} */
    let timer;
    const expiry = new Promise((_, reject) => {
      timer = setTimeout(() => reject(new Error(`The test has reached the runner's timeout of ${limit} ms.`)), limit);
    });
    try {
      return await Promise.race([test(tank), expiry]);
    } finally {
      clearTimeout(timer);
    }
  };
}

/**
 * @param {() => string[]} program returns the words that start the program, or throws if there is none
 * @param {ExploreOptions} options
 * @param {() => Promise<void>} once the test on a cluster of its own
 * @returns {() => Promise<void>}
 */
function explored(program, {explore = [], command}, once) {
  // Jest and Mocha would take a declared parameter for a callback.
  return /** @this {unknown} */ async function wrapped() {
    const timeoutMs = runnerTimeout(this, arguments[0], wrapped);
    const mocha = /** @type {any} */ (this);
    if (typeof mocha?.test?.fullTitle === 'function') mocha.timeout(0);
    if (process.env.WAVETANK_EXPLORE) return once();
    const rerun = rerunOf(this, arguments[0]);
    const words = command ?? rerun?.command;
    if (!words) {
      throw new Error('explore() knows node:test, Jest, Vitest and Mocha. For another runner, set the option ' +
                      '`command` to a command that runs only this test.');
    }
    const {status, output} = await run(
      [...program(), 'explore', '--test-name', rerun?.name ?? words.join(' '), '--language', 'node', ...explore, '--', ...words],
      rerun?.blocks ?? false, rerun?.liftsTimeout ? timeoutMs : undefined);
    if (status !== 0) throw new Error(`wavetank explore ended with exit code ${status}\n${output}`);
    console.log(output);
  };
}

module.exports = {explored, runnerTimeout, withRunnerTimeout};
