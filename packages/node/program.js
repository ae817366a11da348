// Chooses between the native program and the WebAssembly module.
'use strict';
const {spawnSync} = require('node:child_process');
const {closeSync, existsSync, openSync, readSync} = require('node:fs');
const {delimiter, isAbsolute, join} = require('node:path');

const NATIVE = join(__dirname, 'bin', 'wavetank');
const WASM_MAIN = join(__dirname, 'wasm', 'main.js');
const ATTACH_INSTEAD = 'Start the container image and set WAVETANK_ATTACH to its control address.';
/** @type {Record<string, {machine: number, loader: string}>} */
const PROCESSORS = {x64: {machine: 62, loader: '/lib64/ld-linux-x86-64.so.2'},
                    arm64: {machine: 183, loader: '/lib/ld-linux-aarch64.so.1'}};
const MACH_O = 0xfeedfacf;

/**
 * Returns the first bytes of a file, or zeros if it cannot be read.
 * @param {string} path
 */
function headerOf(path) {
  const header = Buffer.alloc(20);
  let file;
  try {
    file = openSync(path, 'r');
    readSync(file, header, 0, header.length, 0);
  } catch {
    // It is no program then.
  }
  if (file !== undefined) closeSync(file);
  return header;
}

// The package has no program for macOS. A `wavetank` on PATH may also be the script of a package.
function programForMac() {
  const folders = process.platform === 'darwin' ? (process.env.PATH ?? '').split(delimiter).filter(isAbsolute) : [];
  return folders.map(folder => join(folder, 'wavetank')).find(path => headerOf(path).readUInt32LE() === MACH_O);
}

// Node would hand a program for another processor to the shell, so the ELF header's machine field is checked first.
// Alpine lacks the loader of the C library.
function hasNativeProgram() {
  const processor = PROCESSORS[process.arch];
  if (process.platform !== 'linux' || !processor || !existsSync(processor.loader) || !existsSync(NATIVE)) return false;
  return headerOf(NATIVE).readUInt16LE(18) === processor.machine;
}

/** @type {boolean | undefined} */
let starts;

// Only a start shows whether the machine's C library is new enough.
function nativeProgramStarts() {
  starts ??= spawnSync(NATIVE, ['version'], {stdio: 'ignore'}).status === 0;
  return starts;
}

function hasModule() {
  return existsSync(join(__dirname, 'wasm', 'wavetank.wasm'));
}

/** Throws an error with advice unless the package has the module. */
function checkModule() {
  if (hasModule()) return;
  throw new Error(`This package has no program for this machine, and was made without the WebAssembly module. ${ATTACH_INSTEAD}`);
}

/**
 * Returns the path of the native program, or nothing if the module is to be used. It throws an error with advice if
 * neither can run.
 * @returns {string | undefined}
 */
function nativeProgram() {
  const {WAVETANK_PROGRAM: named, WAVETANK_ENGINE: engine} = process.env;
  if (named) return named;
  if (engine && engine !== 'native' && engine !== 'wasm') throw new Error(`WAVETANK_ENGINE is '${engine}'; set it to native or wasm.`);
  // Without a fallback, the program's own failure says most.
  if (engine !== 'wasm' && hasNativeProgram() && (engine === 'native' || !hasModule() || nativeProgramStarts())) return NATIVE;
  const installed = engine === 'wasm' ? undefined : programForMac();
  if (installed) return installed;
  if (engine === 'native') throw new Error(`This package has no native program for this machine. ${ATTACH_INSTEAD}`);
  checkModule();
  return undefined;
}

module.exports = {ATTACH_INSTEAD, WASM_MAIN, checkModule, nativeProgram};
