// One instance of the WebAssembly module, which runs one command. This file needs nothing of Node, because the
// playground uses it too. The other side of it is harness/wasm/imports.h and exports.cc.
/// <reference lib="dom" />
'use strict';

/**
 * @typedef {{host: string, port: number}} Address
 * @typedef {{certificateFile: string, keyFile: string, clientCaFile: string, requestsCertificate: boolean,
 *   requiresCertificate: boolean, names: string[], protocols: string[], cipherSuites: string[]}} TlsSettings
 * @typedef {{event: 'listen', listeners: (Address & {tls: boolean, mayMove: boolean})[], control: Address,
 *   tls: TlsSettings | null, maxConnections: number, exitWithParent: boolean}} Listen
 * @typedef {{event: 'ready', line: string, privateLine: string, keepsData: boolean, command: string[]}} Ready
 * @typedef {{event: 'failed'}} Failed The file of --data cannot be written, so the host must call stop().
 * @typedef {{event: 'exit', code: number}} Exit
 * @typedef {{status: number, headers: Record<string, string>, body: Uint8Array}} HttpResponse
 *
 * @typedef {object} Files The functions throw an error whose `code` is the name of an errno.
 * @property {(path: string, forWriting: boolean, mode: number) => number} open
 * @property {(file: string | number) => {mode: number, size: number, dev?: number, ino?: number}} stat
 * @property {(descriptor: number, into: Uint8Array) => number} read
 * @property {(descriptor: number, bytes: Uint8Array) => number} write
 * @property {(descriptor: number) => void} close
 *
 * @typedef {object} OutputFile It is replaced as a whole. Its functions throw like those of Files.
 * @property {(mode: number) => number} begin
 * @property {(descriptor: number, isComplete: boolean) => void} end
 * @property {() => number} openEnd
 * @property {() => void} release
 *
 * @typedef {object} Network
 * @property {(listener: number, isListening: boolean) => void} setListening
 * @property {(socket: number, bytes: Uint8Array, then: number) => void} send The bytes are valid only during the call.
 * @property {(socket: number, isPaused: boolean) => void} setPaused
 *
 * @typedef {object} System
 * @property {(event: Listen | Ready | Failed | Exit) => void} onEvent
 * @property {(descriptor: number, bytes: Uint8Array) => void} print
 * @property {(work: () => void) => void} defer It runs the work once the events that have arrived are handled.
 * @property {(ms: number) => void} [sleep] It blocks the thread. Without it, the module spins while it starts.
 * @property {Files} files
 * @property {(path: string) => OutputFile | undefined} [claimOutput] It returns nothing for a pipe or a device.
 * @property {(scheme: number, digest: number, pem: string, data: Uint8Array, signature: Uint8Array) => boolean} verify
 * @property {(key: Uint8Array, isPem: boolean) => number} keyType It returns a KeyType of harness/host/config/key_types.h.
 */

/** @type {Record<string, number>} These are WASI's numbers. */
const ERRNO = {EACCES: 2, EBADF: 8, EBUSY: 10, EFBIG: 22, EIO: 29, EISDIR: 31, EMFILE: 33, ENAMETOOLONG: 37, ENOENT: 44,
               ENOSPC: 51, ENOTDIR: 54, EPERM: 63, EROFS: 69, ESPIPE: 70};
const EXIT_DIED = 7;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/**
 * Returns the result, or the negative errno of a failure.
 * @param {() => number | void} call
 */
function resultOrErrno(call) {
  try {
    return call() ?? 0;
  } catch (error) {
    return -(ERRNO[/** @type {{code: string}} */ (error).code] ?? ERRNO.EIO);
  }
}

class Engine {
  /** @type {Network | undefined} */
  network;
  /** The number of inputs so far, such as connections, bytes that came together, and requests. */
  inputCount = 0;
  #system;
  /** @type {any} */
  #exports;
  #heap = new Uint8Array();
  #isOver = false;
  #isOutOfMemory = false;
  #isTurnDue = false;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;
  #timerDueMs = Infinity;
  #lastRequest = 0;
  /** @type {Map<number, (response: HttpResponse) => void>} */
  #requests = new Map();

  /** @param {System} system */
  constructor(system) {
    this.#system = system;
  }

  /**
   * Runs a command line. The events tell how it goes on.
   * @param {WebAssembly.Module} compiled
   * @param {string[]} words
   */
  async run(compiled, words) {
    const imports = {wavetank: this.#hostImports(), wasi_snapshot_preview1: this.#wasiImports(),
                     env: {emscripten_notify_memory_growth() {}}};
    this.#exports = (await WebAssembly.instantiate(compiled, imports)).exports;
    this.#guarded(() => {
      this.#exports._initialize();
      this.#put(JSON.stringify({words}));
      this.#exports.run();
    });
  }

  /**
   * This answers the event `listen`.
   * @param {{ports: number[], control_port: number, tls_ca?: string, tls_client?: string}} opened
   */
  start(opened) { this.#input(() => this.#exports.start(this.#put(JSON.stringify(opened)))); }

  /** Has the sockets read on, although the cluster is far behind their clients. */
  beginLastRead() { this.#input(() => this.#exports.begin_last_read()); }

  /** Ends a cluster and completes its recording. The event `exit` follows. */
  stop() { this.#guarded(() => this.exit(this.#exports.stop())); }

  /**
   * Ends the command without asking the module.
   * @param {number} code
   * @param {string} [message]
   */
  exit(code, message) {
    if (this.#isOver) return;
    this.#isOver = true;
    clearTimeout(this.#timer);
    if (message) this.#system.print(2, encoder.encode(`wavetank: ${message}\n`));
    const body = encoder.encode(JSON.stringify({error: {code: 'stopped', message: message ?? 'The cluster has ended.'}}));
    for (const respond of this.#requests.values()) respond({status: 503, headers: {'Content-Type': 'application/json'}, body});
    this.#requests.clear();
    this.#system.onEvent({event: 'exit', code});
  }

  /** @param {{socket: number, listener: number, host?: string, subject?: string}} peer */
  accept(peer) { this.#input(() => this.#exports.accept(this.#put(JSON.stringify(peer)))); }

  /**
   * @param {number} listener
   * @param {string} why
   */
  refuseTls(listener, why) { this.#guarded(() => this.#exports.refuse_tls(listener, this.#put(why))); }

  /**
   * @param {number} socket
   * @param {Uint8Array} bytes
   */
  receive(socket, bytes) {
    this.#input(() => {
      const at = this.#exports.receive(socket, bytes.length);
      this.#memory().set(bytes, at);
    });
  }

  /**
   * @param {number} socket
   * @param {boolean} isReset Otherwise the client has closed only its half.
   */
  end(socket, isReset) { this.#input(() => this.#exports.end(socket, isReset)); }

  /** @param {number} socket */
  drain(socket) { this.#input(() => this.#exports.drain(socket)); }

  /**
   * Calls the control API, and returns a function that ends the wait for its response.
   * @param {{method?: string, target?: string, headers?: object}} head
   * @param {Uint8Array} body
   * @param {(response: HttpResponse) => void} respond
   */
  request(head, body, respond) {
    const id = ++this.#lastRequest;
    if (this.#isOver) throw new Error('The cluster has ended.');
    this.#requests.set(id, respond);
    this.#input(() => this.#exports.request(this.#put(JSON.stringify({...head, id}), body)));
    return () => { if (this.#requests.has(id)) this.#input(() => this.#exports.abandon(id)); };
  }

  /** @param {() => void} call */
  #input(call) {
    ++this.inputCount;
    this.#guarded(call);
    this.#wake();
  }

  #wake() {
    if (this.#isTurnDue || this.#isOver) return;
    this.#isTurnDue = true;
    this.#system.defer(this.#turn);
  }

  #turn = () => {
    this.#isTurnDue = false;
    this.#guarded(() => {
      const sleepMs = this.#exports.turn();
      if (sleepMs === 0 || this.#isOver) return this.#wake();
      // A timer that is due earlier stays, because an early turn costs less than a new timer in every turn.
      const dueMs = performance.now() + sleepMs;
      if (dueMs >= this.#timerDueMs) return;
      clearTimeout(this.#timer);
      this.#timerDueMs = dueMs;
      this.#timer = setTimeout(() => {
        this.#timerDueMs = Infinity;
        this.#wake();
      }, Math.ceil(sleepMs));
    });
  };

  /**
   * The module's state is unknown after a trap, so nothing calls it again.
   * @param {() => void} call
   */
  #guarded(call) {
    if (this.#isOver) return;
    try {
      call();
    } catch (error) {
      const usedMib = Math.round(this.#memory().length / 2 ** 20);
      this.exit(EXIT_DIED, this.#isOutOfMemory ?
        `The WebAssembly module is out of memory at ${usedMib} MiB; it can have at most 2048 MiB. Keep fewer records, ` +
          'for example with --keep-bytes, or use the native program for Linux.' :
        `The WebAssembly module has failed: ${/** @type {Error} */ (error).stack ?? error}`);
    }
  }

  // A view becomes empty when the memory grows.
  #memory() {
    if (this.#heap.length === 0) this.#heap = new Uint8Array(this.#exports.memory.buffer);
    return this.#heap;
  }

  /** @type {(at: number, size: number) => Uint8Array} */
  #bytes = (at, size) => this.#memory().subarray(at, at + size);
  /** @type {(at: number, size: number) => string} */
  #text = (at, size) => decoder.decode(this.#bytes(at, size));
  #view = () => new DataView(this.#memory().buffer);

  /**
   * Fills the module's buffer, and returns the size of the text in it.
   * @param {string} text
   * @param {Uint8Array} rest
   */
  #put(text, rest = new Uint8Array()) {
    const first = encoder.encode(text);
    const at = this.#exports.buffer(first.length + rest.length);
    this.#memory().set(first, at);
    this.#memory().set(rest, at + first.length);
    return first.length;
  }

  /** @returns {Record<string, (...numbers: number[]) => unknown>} */
  #hostImports() {
    const system = this.#system;
    const [bytes, text] = [this.#bytes, this.#text];
    /** @type {OutputFile[]} */
    const outputs = [];
    return {
      monotonic_ms: () => performance.now(),
      unix_ms: () => Date.now(),
      sleep_ms: ms => system.sleep?.(ms),
      out_of_memory: () => { this.#isOutOfMemory = true; },
      event: (at, size) => {
        const event = JSON.parse(text(at, size));
        if (event.event === 'exit') this.exit(event.code);
        else system.onEvent(event);
      },
      respond: (id, head, headSize, body, bodySize) => {
        this.#requests.get(id)?.({...JSON.parse(text(head, headSize)), body: bytes(body, bodySize).slice()});
        this.#requests.delete(id);
      },
      set_listening: (listener, isListening) => this.network?.setListening(listener, isListening !== 0),
      send: (socket, at, size, then) => this.network?.send(socket, bytes(at, size), then),
      set_paused: (socket, isPaused) => this.network?.setPaused(socket, isPaused !== 0),
      open_file: (at, size, forWriting, mode) => resultOrErrno(() => system.files.open(text(at, size), forWriting !== 0, mode)),
      stat_file: (at, size, descriptor, out) => resultOrErrno(() => {
        const {mode, size: length, dev = 0, ino = 0} = system.files.stat(at === 0 ? descriptor : text(at, size));
        [mode, length, dev, ino].forEach((field, i) => this.#view().setFloat64(out + 8 * i, field, true));
      }),
      claim_output: (at, size) => resultOrErrno(() => {
        const output = system.claimOutput?.(text(at, size));
        return output ? outputs.push(output) : 0;
      }),
      begin_output: (output, mode) => resultOrErrno(() => outputs[output - 1].begin(mode)),
      end_output: (output, descriptor, isComplete) => resultOrErrno(() => outputs[output - 1].end(descriptor, isComplete !== 0)),
      open_output_end: output => resultOrErrno(() => outputs[output - 1].openEnd()),
      release_output: output => resultOrErrno(() => outputs[output - 1].release()),
      verify_signature: (scheme, digest, pem, pemSize, data, dataSize, signature, signatureSize) =>
        system.verify(scheme, digest, text(pem, pemSize), bytes(data, dataSize), bytes(signature, signatureSize)),
      key_type: (at, size, isPem) => system.keyType(bytes(at, size), isPem !== 0),
    };
  }

  /**
   * Reads or writes the first part of a list of buffers that is not empty, which the C library repeats as needed.
   * @param {number} list
   * @param {number} count
   * @param {number} out
   * @param {(part: Uint8Array) => number} transfer
   */
  #transfer(list, count, out, transfer) {
    const view = this.#view();
    let done = 0;
    for (let at = list; at < list + 8 * count; at += 8) {
      const size = view.getUint32(at + 4, true);
      if (size === 0) continue;
      done = resultOrErrno(() => transfer(this.#bytes(view.getUint32(at, true), size)));
      break;
    }
    view.setUint32(out, Math.max(done, 0), true);
    return Math.max(-done, 0);
  }

  /** @returns {Record<string, (...numbers: number[]) => unknown>} */
  #wasiImports() {
    const {files, print} = this.#system;
    return {
      fd_read: (descriptor, list, count, out) => this.#transfer(list, count, out, part => files.read(descriptor, part)),
      fd_write: (descriptor, list, count, out) => this.#transfer(list, count, out, part => {
        if (descriptor > 2) return files.write(descriptor, part);
        print(descriptor, part.slice());
        return part.length;
      }),
      fd_close: descriptor => -resultOrErrno(() => files.close(descriptor)),
      fd_seek: () => ERRNO.ESPIPE,
      clock_time_get: (clock, _precision, out) => {
        this.#view().setBigUint64(out, BigInt(Math.floor(clock === 0 ? Date.now() : performance.now())) * 1_000_000n, true);
        return 0;
      },
      // The module has an empty environment.
      environ_sizes_get: (count, size) => {
        for (const at of [count, size]) this.#view().setUint32(at, 0, true);
        return 0;
      },
      environ_get: () => 0,
    };
  }
}

module.exports = {Engine};
