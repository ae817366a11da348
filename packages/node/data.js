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
 * Is like JSON.parse, but gives a BigInt for an integer that a number cannot hold.
 * @param {string} json
 * @returns {unknown}
 */
function parseExactly(json) {
  if (!/\d{16}/.test(json)) return JSON.parse(json);
  /** @type {(key: string, value: unknown, context?: {source?: string}) => unknown} */
  const revive = (_, value, {source = ''} = {}) => /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value;
  return JSON.parse(json, revive);
}

/**
 * Is like JSON.stringify, but takes BigInts and keeps the sign of -0.
 * @param {unknown} value
 */
function stringifyExactly(value) {
  const {rawJSON} = /** @type {JSON & {rawJSON(text: string): unknown}} */ (JSON);
  return JSON.stringify(value, (_, part) => {
    if (typeof part === 'bigint') return rawJSON(String(part));
    return Object.is(part, -0) ? rawJSON('-0.0') : part;
  });
}

module.exports = {dumpToFile, loadFile, parseExactly, stringifyExactly};
