// A reporter of Node's test runner that tells `wavetank test` how each test has ended.
'use strict';
const {appendFileSync, existsSync} = require('node:fs');
const {relative} = require('node:path');
const {fileURLToPath, pathToFileURL} = require('node:url');

/**
 * @typedef {{passed: number, skipped: number}} Counts
 * @typedef {{ending: string, file?: string, line?: number, text?: string, subtests?: Counts}} Ending
 * @typedef {{title: string, path: string, nesting: number, result: Ending}} Test
 */

const report = process.env.WAVETANK_PROBE_REPORT ?? '/dev/null';
const isAlone = !process.execArgv.includes('--test');

/** @param {object} event */
const tell = event => appendFileSync(report, `${JSON.stringify(event)}\n`);
/** @param {Ending} result */
const hasFailed = result => result.ending !== 'passed' && result.ending !== 'skipped';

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
  return {ending: isAssertion || lacksResult ? 'assertion' : 'exception', file, line, text};
}

/**
 * @param {Test[]} tests
 * @param {keyof Counts} ending
 */
const countInnermost = (tests, ending) =>
  tests.reduce((sum, {result}) => sum + (result.subtests?.[ending] ?? Number(result.ending === ending)), 0);

/**
 * The runner reports children before their parent. A subtest cannot run without its test, which takes its place.
 * @param {Test[]} ended
 * @param {any} data
 * @returns {Test[]}
 */
function withResult(ended, data) {
  const path = data.file?.startsWith('file:') ? fileURLToPath(data.file) : data.file ?? '';
  const children = ended.filter(test => test.nesting > data.nesting);
  const error = data.details.error;
  /** @type {Ending} */
  let result = data.skip || data.todo ? {ending: 'skipped'} : error ? failureOf(error, path) : {ending: 'passed'};
  if (data.details.type === 'suite') {
    for (const child of children) {
      child.nesting = data.nesting;
      if (error?.failureType === 'hookFailed' && child.result.ending !== 'assertion') child.result = result;
    }
    return ended;
  }
  if (error?.failureType === 'subtestsFailed') result = children.map(test => test.result).find(hasFailed) ?? result;
  if (result.ending === 'passed' && children.length > 0) {
    result.subtests = {passed: countInnermost(children, 'passed'), skipped: countInnermost(children, 'skipped')};
  }
  return [...ended.filter(test => test.nesting <= data.nesting), {title: data.name, path, nesting: data.nesting, result}];
}

/** @param {AsyncIterable<{type: string, data: any}>} events */
module.exports = async function* probe(events) {
  const takesValue = /^--test-(name-pattern|concurrency|shard)$/;
  tell({options: process.execArgv.filter((word, at, all) => !takesValue.test(all[at - 1] ?? '') &&
      !takesValue.test(word.split('=')[0]) && word !== '--test' && !word.includes('test-coverage'))});
  /** @type {Test[]} */
  let ended = [];
  for await (const {type, data} of events) {
    if (type === 'test:stdout' || type === 'test:stderr') yield data.message;
    if (type === 'test:dequeue' && data.name !== data.file) existsSync(`/proc/wavetank/start/${data.name}`);
    if (type !== 'test:pass' && type !== 'test:fail') continue;
    ended = withResult(ended, data);
    if (data.nesting > 0) continue;
    for (const {title, path, result} of ended.splice(0)) {
      const pattern = `--test-name-pattern=^${title.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')}$`;
      tell({name: `${relative('.', path)} ${title}`, selector: [pattern, path], ...result});
      // The clients that a failed test leaves open would keep the process alive.
      if (isAlone && hasFailed(result)) process.exit(1);
    }
  }
  tell({done: true});
};
