// Runs the module's commands in the browser, where files are in memory and ports are only numbers.

/** @typedef {import('../../../packages/node/wasm/engine.js')} EngineExports */
/** @type {EngineExports} */
const {Engine: BrowserEngine} = /** @type {any} */ (window).wavetankEngine;

/** @param {string} base64 */
function compileModule(base64) {
  const text = atob(base64);
  const packed = new Uint8Array(text.length);
  for (let i = 0; i < text.length; ++i) packed[i] = text.charCodeAt(i);
  const bytes = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
  return WebAssembly.compileStreaming(new Response(bytes, {headers: {'Content-Type': 'application/wasm'}}));
}

/**
 * @param {Map<string, Uint8Array>} inputs
 * @param {Uint8Array<ArrayBuffer>[]} written It receives what is written to any file.
 * @returns {import('../../../packages/node/wasm/engine.js').Files}
 */
function memoryFiles(inputs, written) {
  const [FIRST_DESCRIPTOR, REGULAR_FILE] = [3, 0o100000];
  /** @type {{bytes: Uint8Array, at: number}[]} */
  const opened = [];
  /** @param {string} path */
  const bytesOf = path => {
    const bytes = inputs.get(path);
    if (!bytes) throw Object.assign(new Error(`There is no file ${path}.`), {code: 'ENOENT'});
    return bytes;
  };
  return {
    open: (path, forWriting) => FIRST_DESCRIPTOR - 1 + opened.push({bytes: forWriting ? new Uint8Array() : bytesOf(path), at: 0}),
    stat: file => ({mode: REGULAR_FILE, size: (typeof file === 'string' ? bytesOf(file) : opened[file - FIRST_DESCRIPTOR].bytes).length}),
    read(descriptor, into) {
      const file = opened[descriptor - FIRST_DESCRIPTOR];
      const part = file.bytes.subarray(file.at, file.at + into.length);
      into.set(part);
      file.at += part.length;
      return part.length;
    },
    write(_, bytes) {
      written.push(bytes.slice());
      return bytes.length;
    },
    close() {},
  };
}

/**
 * Starts a command in an instance of its own. `ready` resolves when a cluster serves, and `ended` with the results.
 * @param {WebAssembly.Module} compiled
 * @param {string[]} words
 * @param {Map<string, Uint8Array>} inputs
 */
function startCommand(compiled, words, inputs = new Map()) {
  /** @type {Uint8Array<ArrayBuffer>[]} */
  const written = [];
  const decoder = new TextDecoder();
  let errors = '';
  /** @type {(value?: unknown) => void} */
  let onReady;
  /** @type {(result: {code: number, errors: string, file: Blob}) => void} */
  let onExit;
  const ready = new Promise(resolve => { onReady = resolve; });
  /** @type {Promise<Parameters<typeof onExit>[0]>} */
  const ended = new Promise(resolve => { onExit = resolve; });
  const withoutKeys = () => {
    engine.exit(2, 'The browser cannot check the signed tokens of this recording. Use `wavetank report`.');
    return false;
  };
  const engine = new BrowserEngine({
    files: memoryFiles(inputs, written), verify: withoutKeys, keyType: () => 0,
    defer: work => { setTimeout(work); },
    print: (descriptor, bytes) => { if (descriptor === 2) errors += decoder.decode(bytes, {stream: true}); },
    onEvent(event) {
      if (event.event === 'ready') onReady();
      if (event.event === 'exit') onExit({code: event.code, errors: errors.replace(/^wavetank: /gm, '').trim(), file: new Blob(written)});
      if (event.event === 'listen') queueMicrotask(() => engine.start({ports: event.listeners.map((_, i) => 9092 + i), control_port: 8080}));
    },
  });
  engine.run(compiled, words).catch(error => engine.exit(1, String(error)));
  /** @type {(method: string, target: string, body?: string) => Promise<{status: number, text: string}>} */
  const request = (method, target, body) => new Promise(resolve => {
    engine.request({method, target}, new TextEncoder().encode(body ?? ''),
                   response => resolve({status: response.status, text: new TextDecoder().decode(response.body)}));
  });
  return {ready, ended, request};
}
