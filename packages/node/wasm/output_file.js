// A file that only one run may write, and that is replaced as a whole.
'use strict';
const fs = require('node:fs');
const {dirname} = require('node:path');

// harness/host/system/overwriting.h explains the trailer.
const TRAILER_BYTES = 64;
const COPIED_BYTES = 1 << 20;

/** @type {(source: number, from: number, target: number, to: number, size: number) => void} */
function copy(source, from, target, to, size) {
  const buffer = Buffer.alloc(COPIED_BYTES);
  for (let done = 0; done < size;) {
    const count = fs.readSync(source, buffer, 0, Math.min(COPIED_BYTES, size - done), from + done);
    if (count === 0) throw Object.assign(new Error('EIO'), {code: 'EIO'});
    done += fs.writeSync(target, buffer, 0, count, to + done);
  }
  fs.fsyncSync(target);
}

/** @type {(path: string, work: (descriptor: number) => void) => void} */
function withFile(path, work) {
  const descriptor = fs.openSync(path, 'r+');
  try {
    work(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

/** @param {number} target */
function settle(target) {
  const trailer = Buffer.alloc(TRAILER_BYTES);
  const trailerAt = fs.fstatSync(target).size - TRAILER_BYTES;
  if (trailerAt >= 0) fs.readSync(target, trailer, 0, TRAILER_BYTES, trailerAt);
  const [, at, size] = (/^wavetank-contents (\d+) (\d+) *$/.exec(trailer.toString()) ?? []).map(Number);
  if (at === undefined || at + size > trailerAt) return;
  if (at > 0) copy(target, at, target, 0, size);
  fs.ftruncateSync(target, size);
  fs.fsyncSync(target);
}

/** @type {(target: number, source: number) => void} */
function overwrite(target, source) {
  settle(target);
  const [oldSize, newSize] = [target, source].map(descriptor => fs.fstatSync(descriptor).size);
  const spareAt = Math.max(oldSize, newSize);
  const trailerAt = (Math.floor((spareAt + newSize) / TRAILER_BYTES) + 1) * TRAILER_BYTES;
  /** @type {(at: number, size: number) => void} */
  const writeTrailer = (at, size) => {
    fs.writeSync(target, `wavetank-contents ${at} ${size}`.padEnd(TRAILER_BYTES), trailerAt);
    fs.fsyncSync(target);
  };
  try {
    writeTrailer(0, oldSize);
    copy(source, oldSize, target, oldSize, spareAt - oldSize);
    copy(source, 0, target, spareAt, newSize);
    writeTrailer(spareAt, newSize);
  } finally {
    settle(target);
  }
}

class OutputFile {
  #locks;
  #warn;
  #target;
  #kept = '';

  /**
   * @param {string} target It is the path that `locks` has taken.
   * @param {import('./locks.js').Locks} locks
   * @param {(sentence: string) => void} warn
   */
  constructor(target, locks, warn) {
    this.#target = target;
    this.#locks = locks;
    this.#warn = warn;
    if (fs.existsSync(target)) withFile(target, settle);
  }

  get #written() { return `${this.#target}.wavetank-new`; }

  /**
   * Records may be private, so the new file is never more readable than the one that it replaces.
   * @param {number} mode
   */
  begin(mode) {
    fs.mkdirSync(dirname(this.#target), {recursive: true});
    fs.rmSync(this.#written, {force: true});
    return fs.openSync(this.#written, 'wx', fs.existsSync(this.#target) ? 0o600 : mode);
  }

  openEnd() { return fs.openSync(this.#target, 'a'); }

  release() { this.#locks.release(this.#target); }

  /**
   * @param {number} descriptor
   * @param {boolean} isComplete
   */
  end(descriptor, isComplete) {
    try {
      if (isComplete) fs.fsyncSync(descriptor);
    } finally {
      // Windows cannot rename an open file.
      fs.closeSync(descriptor);
    }
    try {
      if (isComplete && !this.#rename()) withFile(this.#target, target => withFile(this.#written, source => overwrite(target, source)));
    } catch (error) {
      const kept = this.#kept || `${this.#target}.wavetank-${Date.now()}`;
      fs.renameSync(this.#written, kept);
      if (!this.#kept) this.#warn(`The complete file is in '${kept}'.`);
      this.#kept = kept;
      throw error;
    }
    fs.rmSync(this.#written, {force: true});
  }

  // Returns false if the file would not stay what it is, or cannot be renamed onto.
  #rename() {
    try {
      const former = fs.statSync(this.#target, {throwIfNoEntry: false});
      if (former) {
        if (former.nlink > 1) return false;
        fs.chownSync(this.#written, former.uid, former.gid);
        fs.chmodSync(this.#written, former.mode & 0o7777);
      }
      fs.renameSync(this.#written, this.#target);
      return true;
    } catch {
      return false;
    }
  }
}

module.exports = {OutputFile};
