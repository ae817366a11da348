// Passes files to the commands `load` and `dump`, in parts that fit into a request, and converts records' JSON.
'use strict';
const {open, realpath, rename, rm, stat} = require('node:fs/promises');

/** @typedef {{call(method: string, path: string, body?: object): Promise<unknown>}} Caller */

const PART_BYTES = 512 * 1024;

/**
 * @param {Caller} tank
 * @param {string} path
 * @param {{shiftTimestamps?: boolean, replace?: boolean}} options
 * @returns {Promise<number>}
 */
async function loadFile(tank, path, {shiftTimestamps = false, replace = false}) {
  const file = await open(path, 'r');
  try {
    const buffer = Buffer.alloc(PART_BYTES);
    /** @type {number | undefined} */
    let transfer;
    for (;;) {
      const {bytesRead} = await file.read(buffer, 0, PART_BYTES, null);
      const request = {data_base64: buffer.toString('base64', 0, bytesRead), more: bytesRead > 0, transfer,
                       shift_timestamps: shiftTimestamps, replace};
      const response = /** @type {{transfer?: number, records: number}} */ (
        await tank.call('POST', '/v1/load', request));
      if (bytesRead === 0) return response.records;
      transfer = response.transfer;
    }
  } finally {
    await file.close();
  }
}

/**
 * Replaces the file only once the dump is complete.
 * @param {Caller} tank
 * @param {string} path
 * @param {string[]} topics
 * @returns {Promise<string[]>}
 */
async function dumpToFile(tank, path, topics) {
  const target = await realpath(path).catch(() => path);
  const former = await stat(target).catch(() => undefined);
  let isComplete = false;
  const partial = `${target}.${process.pid}.partial`;
  const file = await open(partial, 'w');
  try {
    if (former) {
      await file.chown(former.uid, former.gid).catch(() => {});  // Only root may give a file away.
      await file.chmod(former.mode & 0o777);
    }
    /** @type {object} */
    let request = {topics};
    for (;;) {
      const page = /** @type {{data: string, transfer?: number, notes: string[]}} */ (
        await tank.call('POST', '/v1/dump', request));
      await file.writeFile(page.data);
      if (page.transfer === undefined) {
        await file.close();
        isComplete = true;
        await rename(partial, target);
        return page.notes;
      }
      request = {transfer: page.transfer};
    }
  } finally {
    await file.close();
    if (!isComplete) await rm(partial, {force: true});
  }
}

/**
 * Returns a text that the JSON does not contain. Before Node 21, numbers can pass JSON's functions exactly only as strings.
 * @param {string} json
 */
function markAbsentFrom(json) {
  let mark = '#number';
  while (json.includes(mark)) mark += '_';
  return `${mark}:`;
}

/**
 * Is like JSON.parse, but gives a BigInt for an integer that a number cannot hold.
 * @param {string} json
 * @returns {unknown}
 */
function parseExactly(json) {
  if (!/\d{16}/.test(json)) return JSON.parse(json);
  const mark = markAbsentFrom(json);
  let isInString = false;
  const marked = json.replace(/\\.|"|-?\d[\d.eE+-]*/g, token => {
    if (token === '"') isInString = !isInString;
    return isInString || !/^-?\d+$/.test(token) || Number.isSafeInteger(Number(token)) ? token : `"${mark}${token}"`;
  });
  return JSON.parse(marked, (_, value) => typeof value === 'string' && value.startsWith(mark) ? BigInt(value.slice(mark.length)) : value);
}

/**
 * Is like JSON.stringify, but takes BigInts and keeps the sign of -0.
 * @param {unknown} value
 */
function stringifyExactly(value) {
  /** @param {string} mark */
  const withMark = mark => JSON.stringify(value, (_, part) => {
    if (typeof part === 'bigint') return `${mark}${part}`;
    return Object.is(part, -0) ? `${mark}-0.0` : part;
  });
  const mark = markAbsentFrom(withMark(''));
  return withMark(mark).replace(new RegExp(`"${mark}([-.\\d]+)"`, 'g'), '$1');
}

/**
 * @param {unknown} value
 * @returns {boolean}
 */
function hasBigInt(value) {
  return bigIntsIn(value).length > 0;
}

/**
 * @param {unknown} value
 * @returns {bigint[]}
 */
function bigIntsIn(value) {
  if (typeof value === 'bigint') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(bigIntsIn) : [];
}

/**
 * Tells a test that it has got rounded integers without having asked for them. It prints, because many programs turn
 * process.emitWarning() into an error. Only different integers that have become equal are among the cluster's warnings.
 */
class Rounding {
  /** @type {Set<string>} */
  #toldTopics = new Set();
  /** @type {Map<string, string>} */
  #collisions = new Map();

  /**
   * Returns a function like JSON.parse for the records of one call.
   * @param {string} topic
   * @returns {(json: string) => unknown}
   */
  parserFor(topic) {
    const advice = 'Pass {bigints: true} for exact values, or {bigints: false} to accept the rounding.';
    /** @type {Map<number, bigint>} */
    const seen = new Map();
    return json => {
      for (const exact of /\d{16}/.test(json) ? bigIntsIn(parseExactly(json)) : []) {
        const rounded = Number(exact);
        const earlier = seen.get(rounded) ?? exact;
        seen.set(rounded, exact);
        if (earlier !== exact) this.#collisions.set(topic, `records('${topic}') has rounded both ${earlier} and ${exact} to ${rounded}. ${advice}`);
        if (String(rounded) === String(exact) || this.#toldTopics.has(topic)) continue;
        this.#toldTopics.add(topic);
        process.stderr.write(`wavetank: note: records('${topic}') has rounded ${exact} to ${rounded}. ${advice}\n`);
      }
      return JSON.parse(json);
    };
  }

  warnings() {
    return [...this.#collisions.values()];
  }
}

module.exports = {Rounding, dumpToFile, hasBigInt, loadFile, parseExactly, stringifyExactly};
