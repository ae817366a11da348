// A reporter of Node's test runner that tells `wavetank test` how each test has ended.
'use strict';
const {appendFileSync, existsSync, statSync} = require('node:fs');
const {dirname, join, relative, resolve} = require('node:path');
const {fileURLToPath, pathToFileURL} = require('node:url');

/**
 * @typedef {{passed: number, skipped: number}} Counts
 * @typedef {{ending: string, file?: string, line?: number, text?: string, moment?: number, subtests?: Counts}} Ending
 * @typedef {{title: string, suites: string[], nesting: number, cases: number, result: Ending}} Test
 */

const report = process.env.WAVETANK_PROBE_REPORT ?? '/dev/null';
const isAlone = !process.execArgv.includes('--test');
const momentNow = () => statSync(join(dirname(report), 'moments'), {throwIfNoEntry: false})?.size ?? 0;
/** @type {WeakMap<object, number>} */
const moments = new WeakMap();
/**
 * A thrown string or number has no identity, so its latest throw counts.
 * @type {Map<unknown, number>}
 */
const momentsOfPrimitives = new Map();
const MAX_PRIMITIVES = 10000;

/** @param {object} event */
const tell = event => appendFileSync(report, `${JSON.stringify(event)}\n`);
/** @param {Ending} result */
const hasFailed = result => result.ending !== 'passed' && result.ending !== 'skipped';

/** @param {unknown} value */
function notePrimitive(value) {
  momentsOfPrimitives.delete(value);
  momentsOfPrimitives.set(value, momentNow());
  if (momentsOfPrimitives.size > MAX_PRIMITIVES) momentsOfPrimitives.delete(momentsOfPrimitives.keys().next().value);
}

/** An error does not know when it arose, but the debugger sees each throw and each rejection. */
function watchExceptions() {
  const session = new (require('node:inspector').Session)();
  /** @type {any} */ (process)[Symbol.for('wavetank.thrown')] =
      (/** @type {object} */ error) => moments.has(error) || moments.set(error, momentNow());
  session.connect();
  let taskQueues = '';
  session.on('Debugger.scriptParsed', ({params}) => {
    if (params.url === 'node:internal/process/task_queues') taskQueues = params.scriptId;
  });
  session.on('Debugger.paused', ({params}) => {
    const {objectId, type, value} = /** @type {any} */ (params.data) ?? {};
    const functionDeclaration = 'function() { globalThis.process?.[Symbol.for("wavetank.thrown")]?.(this); }';
    if (objectId) session.post('Runtime.callFunctionOn', {objectId, functionDeclaration, silent: true});
    // Node's own queue only passes a rejection from one promise to the next.
    const isPassedOn = params.callFrames[0]?.location.scriptId === taskQueues && momentsOfPrimitives.has(value);
    if (type && !objectId && !isPassedOn) notePrimitive(value);
    session.post('Debugger.resume');
  });
  session.post('Debugger.enable');
  session.post('Debugger.setPauseOnExceptions', {state: 'all'});
}

/**
 * An error that only wraps another is as old as that.
 * @param {any} error
 * @returns {number}
 */
const momentOf = (error, depth = 0) =>
  Math.min(moments.get(error) ?? momentsOfPrimitives.get(error) ?? momentNow(),
      error?.cause && depth < 8 ? momentOf(error.cause, depth + 1) : Infinity);

/**
 * Without the runner, such an error would end the process, unless the program has a handler of its own.
 * @param {string} failureType
 */
const isFatal = failureType => (failureType === 'unhandledRejection' && process.listenerCount(failureType) <= 2) ||
    (failureType === 'uncaughtException' && process.listenerCount(failureType) <= 1);

/**
 * A wait that has timed out counts as an assertion, and so does the test's own look into a result that is not there.
 * @param {any} error as the runner has wrapped it
 * @param {string} file
 * @returns {Ending}
 */
function failureOf(error, file) {
  const cause = error?.cause ?? error;
  const isAssertion = ['ERR_ASSERTION', 'timed_out'].includes(cause?.code) || cause?.name === 'AssertionError' ||
      cause?.matcherResult !== undefined || error?.failureType === 'testTimeoutFailure';
  const frames = String(cause?.stack).split('\n').filter(line => /^ +at /.test(line));
  const frame = frames.find(line => line.includes(`${file}:`) || line.includes(`${pathToFileURL(file)}:`));
  const lacksResult = cause?.name === 'TypeError' && frame === frames[0];
  const text = String(cause?.message ?? cause);
  if (error?.failureType === 'cancelledByParent') return {ending: 'hang', text};
  const line = Number(frame?.match(/:(\d+):\d+\)?$/)?.[1] ?? 0);
  if (!isAssertion && isFatal(error?.failureType)) return {ending: 'crash', file, line, text: `${error.failureType}: ${text}`};
  const thrown = Object.hasOwn(error ?? {}, 'cause') ? error.cause : error;  // It may be undefined or null.
  // A test that gives up may name as the cause an error that it has swallowed long before.
  const moment = frame !== undefined && frame === frames[0] ? moments.get(cause) ?? momentNow() : momentOf(thrown);
  return {ending: isAssertion || lacksResult ? 'assertion' : 'exception', file, line, text, moment};
}

/** The runner blames no test for an error that comes after its test has ended, but it exits with 1. */
function watchProcess() {
  /** @type {Ending | undefined} */
  let late;
  /** @param {string} failureType @param {unknown} cause */
  const note = (failureType, cause) => { late ??= failureOf({failureType, cause}, process.argv[1]); };
  process.on('unhandledRejection', reason => note('unhandledRejection', reason));
  process.on('uncaughtExceptionMonitor', error => note('uncaughtException', error));
  process.on('exit', code => {
    const exitCode = Number(process.exitCode ?? code);
    tell({exit_code: exitCode, ...exitCode === 0 ? {} : late});
  });
}

/**
 * @param {Test[]} tests
 * @param {keyof Counts} ending
 */
const countInnermost = (tests, ending) =>
  tests.reduce((sum, {result}) => sum + (result.subtests?.[ending] ?? Number(result.ending === ending)), 0);

/** @param {any} data */
const pathOf = data => data.file?.startsWith('file:') ? fileURLToPath(data.file) : data.file ?? '';
/**
 * The runner reports a file as a test if that has no tests, or fails outside them.
 * @param {any} data
 */
const isFile = data => data.nesting === 0 && (resolve(data.name) === pathOf(data) || data.name === '<root>');

/**
 * The runner reports children before their parent. A subtest cannot run without its test, which takes its place.
 * @param {Test[]} ended
 * @param {any} data
 * @returns {Test[]}
 */
function withResult(ended, data) {
  const children = ended.filter(test => test.nesting > data.nesting);
  const error = data.details.error;
  /** @type {Ending} */
  let result = data.skip || data.todo ? {ending: 'skipped'} : error ? failureOf(error, pathOf(data)) : {ending: 'passed'};
  if (data.details.type === 'suite') {
    const isOwnFailure = hasFailed(result) && error.failureType !== 'subtestsFailed';
    if (isOwnFailure && children.every(child => child.result.ending === 'skipped')) tell(result);
    for (const child of children) {
      child.nesting = data.nesting;
      child.suites.unshift(data.name);
      // The tests of a suite that fails before them are cancelled.
      if (isOwnFailure && ['passed', 'hang'].includes(child.result.ending)) child.result = result;
    }
    return ended;
  }
  if (error?.failureType === 'subtestsFailed') result = children.map(test => test.result).find(hasFailed) ?? result;
  if (result.ending === 'passed' && children.length > 0) {
    result.subtests = {passed: countInnermost(children, 'passed'), skipped: countInnermost(children, 'skipped')};
  }
  const cases = children.reduce((sum, test) => sum + test.cases, 1);
  return [...ended.filter(test => test.nesting <= data.nesting), {title: data.name, suites: [], nesting: data.nesting, cases, result}];
}

/** @type {Map<string, number>} */
const taken = new Map();

/**
 * @param {Test} test
 * @param {string} path of the file that Node has started, which may have left the declaration to another
 */
function tellOf({title, suites, cases, result}, path) {
  const pattern = `--test-name-pattern=^${title.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`;
  const place = JSON.stringify([path, ...suites, title]);
  taken.set(place, (taken.get(place) ?? 0) + 1);
  tell({id: `${taken.get(place)} ${place}`, name: `${relative('.', path)} ${title}`, qualifier: suites.join(' '),
    selector: [pattern, path], cases, ...result});
}

if (isAlone) watchProcess();
if (process.env.WAVETANK_PROBE_MOMENTS && process.features.inspector) watchExceptions();

/** @param {AsyncIterable<{type: string, data: any}>} events */
module.exports = async function* probe(events) {
  const takesValue = /^--test-(name-pattern|concurrency|shard)$/;
  tell({options: process.execArgv.filter((word, at, all) => !takesValue.test(all[at - 1] ?? '') &&
      !takesValue.test(word.split('=')[0]) && word !== '--test' && !word.includes('test-coverage'))});
  const isSerial = !process.execArgv.some(word => word.startsWith('--test-concurrency'));
  const started = isAlone ? [process.argv[1]] : [];
  /** @type {Test[]} */
  let ended = [];
  let reportedFiles = 0;
  let count;
  for await (const {type, data} of events) {
    if (type === 'test:stdout' || type === 'test:stderr') yield data.message;
    if (type === 'test:diagnostic' && !data.file) count = /^tests (\d+)$/.exec(data.message)?.[1] ?? count;
    if (type === 'test:dequeue' && isFile(data)) started.push(pathOf(data));
    else if (type === 'test:dequeue') existsSync(`/proc/wavetank/start/${data.name}`);
    if (type !== 'test:pass' && type !== 'test:fail') continue;
    if (isFile(data)) {
      ++reportedFiles;
      if (type === 'test:fail') tell(failureOf(data.details.error, pathOf(data)));
      if (type === 'test:fail' && isAlone) process.exit(1);
    } else {
      ended = withResult(ended, data);
    }
    if (data.nesting > 0) continue;
    const path = !isSerial && started.includes(pathOf(data)) ? pathOf(data) : started.at(-1) ?? pathOf(data);
    const tests = ended.splice(0);
    for (const test of tests) tellOf(test, path);
    // The clients that a failed test leaves open would keep the process alive.
    if (isAlone && tests.some(test => hasFailed(test.result))) process.exit(1);
  }
  tell({done: true, count: isAlone || count === undefined ? null : Number(count) - reportedFiles});
};
