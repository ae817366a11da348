// Passes files to the commands `load` and `dump`, in parts that fit into a request.
'use strict';
const {open, rename, rm} = require('node:fs/promises');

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
  const partial = `${path}.${process.pid}.partial`;
  const file = await open(partial, 'w');
  try {
    /** @type {object} */
    let request = {topics};
    for (;;) {
      const page = /** @type {{data: string, transfer?: number, notes: string[]}} */ (
        await tank.call('POST', '/v1/dump', request));
      await file.writeFile(page.data);
      if (page.transfer === undefined) {
        await file.close();
        await rename(partial, path);
        return page.notes;
      }
      request = {transfer: page.transfer};
    }
  } finally {
    await file.close();
    await rm(partial, {force: true});
  }
}

module.exports = {dumpToFile, loadFile};
