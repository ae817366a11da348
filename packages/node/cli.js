#!/usr/bin/env node
// The `wavetank` command of the npm package: the native program where it can run, and otherwise the module.
'use strict';
const {spawn} = require('node:child_process');
const {realpathSync} = require('node:fs');
const {constants} = require('node:os');
const {nativeProgram} = require('./program.js');

/** @param {string} program */
function runNative(program) {
  const words = process.argv.slice(2);
  // Only recent versions of Node can replace their own process.
  /** @type {any} */ (process).execve?.(program, [program, ...words], process.env);
  const child = spawn(program, words, {stdio: 'inherit'});
  for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) process.on(signal, () => child.kill(signal));
  const parent = process.ppid;
  if (words.includes('--exit-with-parent')) setInterval(() => { if (process.ppid !== parent) child.kill(); }, 200).unref();
  child.on('error', fail).on('exit', (code, signal) => { process.exitCode = signal ? 128 + constants.signals[signal] : code ?? 0; });
}

/** @param {unknown} error */
function fail(error) {
  console.error(`wavetank: ${/** @type {Error} */ (error).message}`);
  process.exitCode = 1;
}

try {
  const {WAVETANK_PROGRAM: named} = process.env;
  // The variable may name this very command.
  if (named && realpathSync(named) === __filename) delete process.env.WAVETANK_PROGRAM;
  const program = nativeProgram();
  if (program) runNative(program);
  else require('./wasm/main.js');
} catch (error) {
  fail(error);
}
