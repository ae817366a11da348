// The file of --data, which only one cluster may use and which is replaced as a whole.
'use strict';
const fs = require('node:fs');
const {resolve} = require('node:path');

/** @param {unknown} error */
const codeOf = error => /** @type {NodeJS.ErrnoException} */ (error).code;
/** @param {string} code */
const failure = code => Object.assign(new Error(code), {code});

/**
 * Node cannot lock a file, so a lock is a file with the id of its process.
 * @param {string} lock
 */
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

class DataFile {
  #target = '';
  #lock = '';

  /**
   * Returns false for a pipe or a device.
   * @param {string} path
   */
  claim(path) {
    const status = fs.statSync(path, {throwIfNoEntry: false});
    if (status?.isDirectory()) throw failure('EISDIR');
    if (status && !status.isFile()) return false;
    if (status) fs.accessSync(path, fs.constants.W_OK);
    this.#target = status ? fs.realpathSync(path) : resolve(path);
    const lock = `${this.#target}.wavetank-lock`;
    try {
      if (fs.existsSync(lock) && isAbandoned(lock)) fs.unlinkSync(lock);
      fs.writeFileSync(lock, String(process.pid), {flag: 'wx'});
    } catch (error) {
      throw codeOf(error) === 'EEXIST' ? failure('EBUSY') : error;
    }
    this.#lock = lock;
    return true;
  }

  // Records may be private, so the new file is never more readable than the one that it replaces.
  begin() {
    const mode = fs.statSync(this.#target, {throwIfNoEntry: false})?.mode ?? 0o666;
    fs.rmSync(`${this.#target}.wavetank-new`, {force: true});
    return fs.openSync(`${this.#target}.wavetank-new`, 'wx', mode & 0o777);
  }

  /**
   * @param {number} descriptor
   * @param {boolean} isComplete
   */
  end(descriptor, isComplete) {
    try {
      fs.fsyncSync(descriptor);
      // Windows cannot rename an open file.
      fs.closeSync(descriptor);
      if (isComplete) fs.renameSync(`${this.#target}.wavetank-new`, this.#target);
    } finally {
      fs.rmSync(`${this.#target}.wavetank-new`, {force: true});
    }
  }

  release() {
    if (this.#lock) fs.rmSync(this.#lock, {force: true});
  }
}

module.exports = {DataFile};
