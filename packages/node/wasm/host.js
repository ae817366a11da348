// Runs one command of the WebAssembly module in a worker thread.
/// <reference lib="dom" />
'use strict';
const {readFileSync} = require('node:fs');
const {join} = require('node:path');
const {Worker} = require('node:worker_threads');

/**
 * @typedef {import('./engine.js').Listen | import('./engine.js').Ready |
 *   {event: 'print', descriptor: number, bytes: Uint8Array}} RunEvent
 */

const EXIT_DIED = 7;
// With --data, the worker may spend half of this on the last input.
const LONGEST_STOP_MS = 10_000;
// The module has a stack of 8 MiB for its data, and its calls need about as much again.
const STACK_MB = 16;

/** @type {WebAssembly.Module | undefined} All clusters of a process share the machine code. */
let compiled;
/** @type {Set<Run>} */
const running = new Set();

// A process that ends without closing its clusters still leaves complete recordings.
function stopAll() {
  for (const run of running) run.stopAndBlock();
}

class Run {
  #worker;
  #hasEnded = new Int32Array(new SharedArrayBuffer(4));

  /**
   * @param {string[]} words
   * @param {(event: RunEvent) => void} onEvent
   */
  constructor(words, onEvent) {
    const bytes = compiled ? undefined : readFileSync(join(__dirname, 'wavetank.wasm'));
    // A test runner's loaders and flags are not meant for this thread.
    this.#worker = new Worker(join(__dirname, 'worker.js'), {
      workerData: this.#hasEnded, execArgv: [], env: {...process.env, NODE_OPTIONS: ''},
      resourceLimits: {stackSizeMb: STACK_MB, maxYoungGenerationSizeMb: 12}});
    if (bytes) compiled = new WebAssembly.Module(bytes);
    this.#worker.postMessage({compiled, words});
    if (running.size === 0) process.on('exit', stopAll);
    running.add(this);
    let code = EXIT_DIED;
    this.#worker.on('message', event => {
      if (event.event === 'exit') code = event.code;
      else onEvent(event);
    });
    this.#worker.on('error', (/** @type {Error} */ error) => {
      onEvent({event: 'print', descriptor: 2, bytes: Buffer.from(`wavetank: The Node host has failed: ${error.stack}\n`)});
    });
    /** @type {Promise<number>} It resolves with the exit code. */
    this.ended = new Promise(resolve => this.#worker.on('exit', () => {
      running.delete(this);
      if (running.size === 0) process.off('exit', stopAll);
      resolve(code);
    }));
  }

  /** Lets the process end while the cluster is running. */
  unref() { this.#worker.unref(); }

  /** Ends a cluster, and resolves with the exit code. */
  stop({hasCommandExited = false} = {}) {
    this.#worker.ref();
    this.#worker.postMessage({hasCommandExited});
    return this.ended;
  }

  stopAndBlock() {
    this.#worker.postMessage({hasCommandExited: false});
    Atomics.wait(this.#hasEnded, 0, 0, LONGEST_STOP_MS);
  }
}

module.exports = {Run};
