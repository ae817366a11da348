// The file of --data, which only one cluster may use and which is replaced as a whole.
'use strict';
const fs = require('node:fs');

class DataFile {
  #locks;
  #target = '';

  /** @param {import('./locks.js').Locks} locks */
  constructor(locks) {
    this.#locks = locks;
  }

  /**
   * Returns false for a pipe or a device.
   * @param {string} path
   */
  claim(path) {
    this.#target = this.#locks.take(path) ?? '';
    return this.#target !== '';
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
}

module.exports = {DataFile};
