// Saves the recordings of failed tests for the module, as harness/host/system/kept_recordings.cc does natively.
'use strict';
const crypto = require('node:crypto');
const fs = require('node:fs');
const os = require('node:os');
const path = require('node:path');

const SNAPSHOT_PREFIX = Buffer.from('{"recording_to_keep":');
const KEPT_NAME = /^wavetank-[^-]*-.{6}\.wtj$/;
const MOST_FILES = 1000;
const MOST_NAME_LETTERS = 80;
const DEFAULT_MIB = 256;

function createFolder() {
  const chosen = process.env.WAVETANK_RECORDINGS;
  const user = process.geteuid?.() ?? 0;
  const folder = path.resolve(chosen || path.join(os.tmpdir(), `wavetank-recordings-${user}`));
  fs.mkdirSync(folder, {recursive: true, mode: chosen ? 0o777 : 0o700});
  // Everybody can write to the folder for temporary files, so another user may have taken the name.
  const found = fs.lstatSync(folder);
  if (!chosen && (!found.isDirectory() || found.uid !== user)) throw new Error(`'${folder}' is not this user's folder`);
  return folder;
}

function limitBytes() {
  const text = process.env.WAVETANK_RECORDINGS_MIB || String(DEFAULT_MIB);
  if (/^\d+$/.test(text)) return Number(text) * 2 ** 20;
  console.error(`wavetank: warning: WAVETANK_RECORDINGS_MIB is no whole number, so ${DEFAULT_MIB} applies.`);
  return DEFAULT_MIB * 2 ** 20;
}

/** @param {string} newest */
function prune(newest) {
  const folder = path.dirname(newest);
  const others = fs.readdirSync(folder).filter(name => KEPT_NAME.test(name)).flatMap(name => {
    const file = path.join(folder, name);
    const found = fs.statSync(file, {throwIfNoEntry: false});
    return found?.isFile() && file !== newest ? [{file, size: found.size, time: found.mtimeMs}] : [];
  });
  let room = limitBytes() - fs.statSync(newest).size;
  others.sort((one, other) => other.time - one.time).forEach(({file, size}, index) => {
    room -= size;
    if (room < 0 || index + 1 >= MOST_FILES) fs.rmSync(file, {force: true});
  });
}

/**
 * @param {string} name
 * @param {Buffer} bytes
 */
function save(name, bytes) {
  const stem = (name || 'test').slice(0, MOST_NAME_LETTERS).replace(/\W/g, '_');
  const file = path.join(createFolder(), `wavetank-${stem}-${crypto.randomBytes(3).toString('hex')}.wtj`);
  fs.writeFileSync(file, bytes, {flag: 'wx', mode: 0o600});
  prune(file);
  return file;
}

/**
 * The module responds to `keep_recording` with the recording itself, which must not leave this process.
 * @param {import('./engine.js').HttpResponse} response
 * @returns {import('./engine.js').HttpResponse}
 */
function withKeptRecording(response) {
  if (!SNAPSHOT_PREFIX.equals(response.body.subarray(0, SNAPSHOT_PREFIX.length))) return response;
  const snapshot = JSON.parse(Buffer.from(response.body).toString()).recording_to_keep;
  try {
    const file = snapshot.path || save(snapshot.name, Buffer.from(snapshot.base64, 'base64'));
    const word = process.platform === 'win32' ? `"${file}"` : `'${file.replaceAll("'", "'\\''")}'`;
    const caveat = snapshot.problem && `The end of the run is missing: ${snapshot.problem}.\n`;
    const text = `${caveat}To replay it: wavetank replay ${word}\nTo see all of it: wavetank report ${word}\n`;
    return {...response, body: Buffer.from(JSON.stringify({path: file, text}))};
  } catch (error) {
    const message = `Check WAVETANK_RECORDINGS, because no recording can be created: ${/** @type {Error} */ (error).message}.`;
    return {...response, status: 503, body: Buffer.from(JSON.stringify({error: {code: 'unavailable', message}}))};
  }
}

module.exports = {withKeptRecording};
