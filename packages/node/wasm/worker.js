// The thread that runs the module with its sockets and files, so that a test which blocks cannot stop the cluster.
'use strict';
const fs = require('node:fs');
const {isIPv4} = require('node:net');
const {setImmediate: nextTurn} = require('node:timers/promises');
const {parentPort, workerData} = require('node:worker_threads');
const {Engine} = require('./engine.js');
const {Locks} = require('./locks.js');
const {OutputFile} = require('./output_file.js');
const {Sockets, listen} = require('./sockets.js');

const EXIT_USAGE = 2;
const LONGEST_LAST_READ_MS = 5000;
const parent = /** @type {import('node:worker_threads').MessagePort} */ (parentPort);
/** @type {Int32Array} Its one number becomes 1 when the recording is complete and temporary files are gone. */
const hasEnded = workerData;
/** @type {import('./tls.js').TlsEdge | undefined} */
let tlsEdge;
let isStarted = false;
let keepsData = false;
const locks = new Locks();

/** @param {string} path */
function claimOutput(path) {
  const target = locks.take(path);
  return target ? new OutputFile(target, locks, warn) : undefined;
}

/** @type {import('./engine.js').System['verify']} The numbers are those of sim/formats/crypto/crypto.h. */
function verify(scheme, digest, pem, data, signature) {
  const crypto = require('node:crypto');
  const [RSA_PSS, ECDSA] = [1, 2];
  try {
    const key = crypto.createPublicKey(pem);
    if (!pem.includes('-----BEGIN PUBLIC KEY-----') || key.asymmetricKeyType !== (scheme === ECDSA ? 'ec' : 'rsa')) return false;
    const padding = scheme === RSA_PSS ? crypto.constants.RSA_PKCS1_PSS_PADDING : undefined;
    return crypto.verify(['md5', 'sha256', 'sha384', 'sha512'][digest], data, {key, padding, dsaEncoding: 'ieee-p1363'}, signature);
  } catch {
    return false;
  }
}

/** @type {import('./engine.js').System['keyType']} */
function keyType(bytes, isPem) {
  const [UNREADABLE, RSA, EC, OTHER] = [0, 1, 2, 3];
  const key = Buffer.from(bytes);
  // Node would also derive a public key from a private one or from a certificate.
  if (isPem && !key.includes('-----BEGIN PUBLIC KEY-----')) return UNREADABLE;
  try {
    const type = require('node:crypto').createPublicKey({key, format: isPem ? 'pem' : 'der', type: 'spki'}).asymmetricKeyType;
    return type === 'rsa' ? RSA : type === 'ec' ? EC : OTHER;
  } catch {
    return UNREADABLE;
  }
}

/** @type {import('./engine.js').System['print']} */
const print = (descriptor, bytes) => parent.postMessage({event: 'print', descriptor, bytes});

// A double cannot hold the 64-bit file ids of Windows, so the module gets serial numbers in their place.
/** @type {Map<string, number>} */
const fileNumbers = new Map();

/** @type {import('./engine.js').Files['stat']} */
function stat(file) {
  const {mode, size, dev, ino} = typeof file === 'number' ? fs.fstatSync(file, {bigint: true}) : fs.statSync(file, {bigint: true});
  const id = `${dev}:${ino}`;
  if (!fileNumbers.has(id)) fileNumbers.set(id, fileNumbers.size + 1);
  return {mode: Number(mode), size: Number(size), ino: fileNumbers.get(id)};
}

const engine = new Engine({
  print, verify, keyType, claimOutput, defer: setImmediate,
  sleep: ms => { Atomics.wait(hasEnded, 0, 0, ms); },
  // Node closes a worker's files and sockets when the worker ends.
  files: {
    open: (path, forWriting, mode) => forWriting ? locks.create(path, mode) : fs.openSync(path, 'r'),
    stat,
    read: (descriptor, into) => fs.readSync(descriptor, into),
    write: (descriptor, bytes) => fs.writeSync(descriptor, bytes),
    close: fs.closeSync,
  },
  onEvent(event) {
    if (event.event === 'failed') return void setImmediate(() => engine.stop());
    if (event.event === 'ready') keepsData = event.keepsData;
    // The ready line promises open ports.
    if (event.event === 'ready') sockets.settled.then(() => parent.postMessage(event));
    else parent.postMessage(event);
    if (event.event === 'listen') queueMicrotask(() => serve(event));
    // The last responses are written first.
    if (event.event === 'exit') setImmediate(end);
  },
});
const sockets = engine.network = new Sockets(engine, warn);

/** @param {string} sentence */
function warn(sentence) {
  print(2, new TextEncoder().encode(`wavetank: ${sentence}\n`));
}

function end() {
  locks.release();
  tlsEdge?.close();
  Atomics.store(hasEnded, 0, 1);
  Atomics.notify(hasEnded, 0);
  process.exit();
}

/** @param {import('./engine.js').Listen} wanted */
async function serve(wanted) {
  const foreign = [...wanted.listeners, wanted.control].find(({host}) => !isIPv4(host));
  if (foreign) return engine.exit(EXIT_USAGE, `not an IPv4 address: ${foreign.host}`);
  try {
    // Loading Node's TLS would delay the start of every cluster.
    if (wanted.tls) tlsEdge = new (require('./tls.js').TlsEdge)(wanted.tls, engine);
  } catch (error) {
    return engine.exit(EXIT_USAGE, /** @type {Error} */ (error).message);
  }
  let begin = () => {};
  const started = new Promise(resolve => { begin = () => resolve(undefined); });
  try {
    const ports = await sockets.open(wanted, tlsEdge?.handshake, started);
    const control = require('./control.js').createControlServer(engine, sockets, started).on('error', () => {});
    engine.start({ports, control_port: await listen(control, wanted.control), ...tlsEdge?.files});
    isStarted = true;
    begin();
  } catch (error) {
    engine.exit(1, /** @type {Error} */ (error).message);
  }
}

// A producer with acks=0 can exit long before its records are read. The time limit is for a client that keeps sending.
async function readLastInput() {
  const deadline = performance.now() + LONGEST_LAST_READ_MS;
  engine.beginLastRead();
  for (let before = -1; before !== engine.inputCount && performance.now() < deadline;) {
    before = engine.inputCount;
    // Node polls the sockets between two turns.
    await nextTurn();
    await nextTurn();
  }
}

/** @param {boolean} hasCommandExited */
async function stop(hasCommandExited) {
  if (!isStarted) return engine.exit(0);
  if (hasCommandExited || keepsData) await readLastInput();
  engine.stop();
}

parent.on('message', (/** @type {{compiled: WebAssembly.Module, words: string[]} | {hasCommandExited: boolean}} */ message) => {
  if ('words' in message) engine.run(message.compiled, message.words);
  else stop(message.hasCommandExited);
});
