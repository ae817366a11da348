// The `wavetank` command on the WebAssembly module: node main.js serve --topic orders
//
// The module parses the arguments. This file adds what belongs to a process: its output, signals, parent and child.
'use strict';
const OLDEST_NODE = 18;
if (parseInt(process.versions.node) < OLDEST_NODE) {
  console.error(`wavetank: The WebAssembly module needs Node ${OLDEST_NODE} or later, and this is Node ${process.versions.node}.`);
  process.exit(1);
}
const {fstatSync} = require('node:fs');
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
  if (event.event === 'print') (event.descriptor === 1 ? process.stdout : process.stderr).write(event.bytes);
  if (event.event === 'listen') watchForEnd(event.exitWithParent);
  if (event.event === 'ready') announce(event);
});
run.ended.then(async code => {
  const commandCode = await endCommand?.() ?? 0;
  process.exitCode = failureCode || Math.max(code, commandCode);
  if (process.env.WAVETANK_STOP_ON_INPUT) process.stdin.destroy();
});

process.stderr.on('error', () => {});
process.stdout.on('error', (/** @type {NodeJS.ErrnoException} */ error) => {
  // A reader such as `head` has only had enough.
  if (error.code !== 'EPIPE' && !failureCode) process.stderr.write('wavetank: standard output could not be written\n');
  process.exitCode = failureCode = EXIT_DAMAGED;
});

/**
 * @param {string} sentence
 * @param {number} code
 */
function fail(sentence, code) {
  process.stderr.write(`wavetank: ${sentence}\n`);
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
function announce({line, privateLine, command}) {
  if (command.length > 0) return startCommand(command, JSON.parse(line));
  process.stdout.write(`${isReadByFixture() ? privateLine : line}\n`);
}

// A fixture reads from a pipe or a socket. A terminal or a log file gets no password.
function isReadByFixture() {
  try {
    const status = fstatSync(1);
    return !status.isFile() && !status.isCharacterDevice();
  } catch {
    return false;  // Older versions of Node cannot ask a console of Windows.
  }
}

/**
 * @param {string[]} command
 * @param {Record<string, string>} addresses
 */
function startCommand([program, ...words], {kafka, pulsar, registry, control}) {
  const env = {...process.env, KAFKA_BOOTSTRAP_SERVERS: kafka, SPRING_KAFKA_BOOTSTRAP_SERVERS: kafka,
               PULSAR_SERVICE_URL: pulsar, SCHEMA_REGISTRY_URL: registry, WAVETANK_CONTROL: control};
  /** @type {import('node:child_process').ChildProcess | undefined} */
  let child;
  // Node throws some errors of a start, and emits the others.
  /** @type {Promise<number>} */
  const ended = new Promise((resolve, reject) => {
    child = require('node:child_process').spawn(program, words, {env, stdio: 'inherit'});
    child.on('error', reject).on('exit', (code, signal) => {
      run.stop({hasCommandExited: true});
      resolve(signal ? 128 + require('node:os').constants.signals[signal] : code ?? 0);
    });
  }).catch(error => {
    const reason = require('node:util').getSystemErrorMap().get(error.errno)?.[1] ?? error.message;
    const advice = process.platform === 'win32' ? " Write 'cmd /c' before a script such as npm or mvn." : '';
    fail(`Cannot run '${program}': ${reason}.${advice}`, EXIT_NO_COMMAND);
    return EXIT_NO_COMMAND;
  });
  endCommand = () => {
    // On Windows, kill() would end only the cmd.exe in front of a script.
    if (process.platform === 'win32' && child?.pid && child.exitCode === null && child.signalCode === null) {
      require('node:child_process').spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f'], {windowsHide: true});
    }
    child?.kill();
    setTimeout(() => child?.kill('SIGKILL'), KILL_AFTER_MS).unref();
    return ended;
  };
}
