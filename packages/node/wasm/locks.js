// Node cannot lock a file, so a lock is a file beside it with the id of its process.
'use strict';
const fs = require('node:fs');
const {resolve} = require('node:path');

/** @param {unknown} error */
const codeOf = error => /** @type {NodeJS.ErrnoException} */ (error).code;
/** @param {string} code */
const failure = code => Object.assign(new Error(code), {code});

/** @param {string} lock */
function isAbandoned(lock) {
  const holder = Number(fs.readFileSync(lock, 'utf8'));
  // In a container, every start has the same id.
  if (holder === process.pid) return fs.statSync(lock).mtimeMs < Date.now() - process.uptime() * 1000;
  try {
    return holder > 0 && !process.kill(holder, 0);
  } catch (error) {
    return codeOf(error) === 'ESRCH';
  }
}

class Locks {
  /** @type {string[]} */
  #held = [];

  /**
   * Locks a file that need not exist yet, and returns its real path, or nothing for a pipe or a device. The error
   * EBUSY says that another run has it.
   * @param {string} path
   */
  take(path) {
    const status = fs.statSync(path, {throwIfNoEntry: false});
    if (status?.isDirectory()) throw failure('EISDIR');
    if (status && !status.isFile()) return undefined;
    if (status) fs.accessSync(path, fs.constants.W_OK);
    const target = status ? fs.realpathSync(path) : resolve(path);
    const lock = `${target}.wavetank-lock`;
    try {
      if (fs.existsSync(lock) && isAbandoned(lock)) fs.unlinkSync(lock);
      fs.writeFileSync(lock, String(process.pid), {flag: 'wx'});
    } catch (error) {
      throw codeOf(error) === 'EEXIST' ? failure('EBUSY') : error;
    }
    this.#held.push(lock);
    return target;
  }

  /**
   * Empties or creates a file that no other run is writing.
   * @param {string} path
   * @param {number} mode
   */
  create(path, mode) {
    try {
      this.take(path);
    } catch (error) {
      // The file may be writable although its folder has no place for a lock.
      if (codeOf(error) === 'EBUSY') throw error;
    }
    return fs.openSync(path, 'w', mode);
  }

  /** @param {string} [target] Without it, all locks go. */
  release(target) {
    const going = this.#held.filter(lock => !target || lock === `${target}.wavetank-lock`);
    this.#held = this.#held.filter(lock => !going.includes(lock));
    for (const lock of going) fs.rmSync(lock, {force: true});
  }
}

module.exports = {Locks};
