// The `wavetank` command on the WebAssembly module: node main.js serve --topic orders
//
// The module parses the arguments. This file adds what belongs to a process: its output, signals, parent and child.
'use strict';
const OLDEST_NODE = 18;
if (parseInt(process.versions.node) < OLDEST_NODE) {
  console.error(`wavetank: The WebAssembly module needs Node ${OLDEST_NODE} or later, and this is Node ${process.versions.node}.`);
  process.exit(1);
}
const {fstatSync, renameSync, writeFileSync} = require('node:fs');
const {Run} = require('./host.js');

const EXIT_DAMAGED = 4;
const EXIT_NO_COMMAND = 127;
const LOOK_MS = 200;
const KILL_AFTER_MS = 5000;
const parent = process.ppid;
let failureCode = 0;
/** @type {(() => Promise<number>) | undefined} It ends the command after `--`, and resolves with its exit code. */
let endCommand;

const run = new Run(process.argv.slice(2), event => {
  if (event.event === 'print') output(event.descriptor).write(event.bytes);
  if (event.event === 'listen') watchForEnd(event.exitWithParent);
  if (event.event === 'ready') announce(event);
});
run.ended.then(async code => {
  const commandCode = await endCommand?.() ?? 0;
  process.exitCode = failureCode || Math.max(code, commandCode);
  if (process.env.WAVETANK_STOP_ON_INPUT) process.stdin.destroy();
});

/** @param {number} descriptor */
function output(descriptor) {
  const stream = descriptor === 1 ? process.stdout : process.stderr;
  if (stream.listenerCount('error') === 0) {
    stream.on('error', () => { if (descriptor === 1) process.exitCode = failureCode = EXIT_DAMAGED; });
  }
  return stream;
}

/**
 * @param {string} sentence
 * @param {number} code
 */
function fail(sentence, code) {
  output(2).write(`wavetank: ${sentence}\n`);
  failureCode = code;
  run.stop();
}

// On Windows an orphan keeps the id of its parent.
function isParentGone() {
  try {
    return process.platform === 'win32' ? !process.kill(parent, 0) : process.ppid !== parent;
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'ESRCH';
  }
}

/** @param {boolean} exitsWithParent */
function watchForEnd(exitsWithParent) {
  const stop = () => { run.stop(); };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK']) process.on(signal, stop);
  if (exitsWithParent) setInterval(() => { if (isParentGone()) stop(); }, LOOK_MS).unref();
  // Windows has no signal with which a fixture could let the recording be completed.
  if (process.env.WAVETANK_STOP_ON_INPUT) process.stdin.on('data', stop).on('end', stop).on('error', stop);
}

/** @param {import('./engine.js').Ready} ready */
function announce({line, privateLine, readyFile, command}) {
  try {
    // Whoever waits for the file never reads half of it.
    if (readyFile) writeFileSync(`${readyFile}.new`, `${line}\n`);
    if (readyFile) renameSync(`${readyFile}.new`, readyFile);
  } catch {
    return fail(`Cannot write the file '${readyFile}'.`, 1);
  }
  if (command.length > 0) return startCommand(command, JSON.parse(line));
  // A fixture reads from a pipe or a socket. A terminal or a log file gets no password.
  const status = fstatSync(1);
  output(1).write(`${status.isFile() || status.isCharacterDevice() ? line : privateLine}\n`);
}

/**
 * @param {string[]} command
 * @param {Record<string, string>} addresses
 */
function startCommand([program, ...words], {kafka, pulsar, registry, control}) {
  const env = {...process.env, KAFKA_BOOTSTRAP_SERVERS: kafka, SPRING_KAFKA_BOOTSTRAP_SERVERS: kafka,
               PULSAR_SERVICE_URL: pulsar, SCHEMA_REGISTRY_URL: registry, WAVETANK_CONTROL: control};
  const child = require('node:child_process').spawn(program, words, {env, stdio: 'inherit'});
  /** @type {Promise<number>} */
  const ended = new Promise(resolve => {
    child.on('error', error => {
      fail(`Cannot start '${program}': ${error.message}.`, EXIT_NO_COMMAND);
      resolve(EXIT_NO_COMMAND);
    });
    child.on('exit', (code, signal) => {
      run.stop();
      resolve(signal ? 128 + require('node:os').constants.signals[signal] : code ?? 0);
    });
  });
  endCommand = () => {
    child.kill();
    setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS).unref();
    return ended;
  };
}
