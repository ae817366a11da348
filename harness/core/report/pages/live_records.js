// Records with their headers and decoded values, and the texts of schemas.

/**
 * @typedef { {registry: string, type: string, version: number, id?: number, subject?: string, message?: string}} RecordSchema
 * @typedef { {offset: number, schema?: RecordSchema, key_schema?: RecordSchema, header_list?: ({name: string} & Fields)[]}
 *     & Fields} StoredRecord
 */

const mostShownLetters = 2000;
const mostShownBytes = 48;
const mostShownHeaders = 20;
const recordStates = {
  aborted: 'Its transaction was aborted, so only read_uncommitted consumers get it.',
  open: 'Its transaction is open, and keeps the LSO at this offset.',
  undecided: 'It belongs to an open Pulsar transaction, or lies behind one.',
  'behind the LSO': 'It may belong to the open transaction. No read_committed consumer gets it before that ends.',
};
const jsonToken = /"(?:[^"\\]|\\.)*"|\{\}|\[\]|[{}[\],:]|[^\s"{}[\],:]+/g;

/**
 * Colours the strings and numbers of JSON or of a line of code.
 * @param {string} text
 */
function highlighted(text) {
  return text.split(/("(?:[^"\\]|\\.)*":?|(?<![\w.:/-])-?\d[\d.]*(?![\w:/]))/).map((part, i) => {
    if (i % 2 === 0) return part;
    return make(`span.${part.endsWith(':') ? 'key' : part.startsWith('"') ? 'string' : 'figure'}`, {}, part);
  });
}

/**
 * Lays JSON out token by token, because parsing it would round 64-bit integers.
 * @param {string} json
 * @param {string} lineBreak It is empty for a single line.
 */
function laidOut(json, lineBreak) {
  let depth = 0;
  const newLine = () => lineBreak && lineBreak + '  '.repeat(Math.min(Math.max(0, depth), 32));
  return (json.match(jsonToken) ?? []).map(token => {
    if (token === '{' || token === '[') depth++;
    if (token === '}' || token === ']') depth--;
    return {'{': `{${newLine()}`, '[': `[${newLine()}`, '}': `${newLine()}}`, ']': `${newLine()}]`, ',': `,${newLine() || ' '}`,
            ':': ': '}[token] ?? token;
  }).join('');
}

/** @param {string} text */
const cutShort = text => text.length <= mostShownLetters ? [] : [make('span.quiet', {}, ` … ${grouped(text.length)} characters in all`)];

/** @param {Uint8Array} bytes */
function bytesElement(bytes) {
  const hex = [...bytes.subarray(0, mostShownBytes)].map(byte => byte.toString(16).padStart(2, '0')).join(' ');
  return make('code', {}, hex, make('span.quiet', {}, `${bytes.length > mostShownBytes ? ' …' : ''} (${counted(bytes.length, 'byte')})`));
}

/**
 * Shows a key or a value decoded if that is possible, as text if it is readable, and otherwise as bytes.
 * @param {Fields} holder A record or a header.
 * @param {string} part
 */
function contentElement(holder, part) {
  const [plain, base64, json] = ['', '_base64', '_json'].map(suffix => /** @type {string | undefined} */ (holder[part + suffix]));
  if (json !== undefined) return make('code', {}, ...highlighted(laidOut(json.slice(0, mostShownLetters), '')), ...cutShort(json));
  if (base64 !== undefined) return bytesElement(Uint8Array.from(atob(base64), letter => letter.charCodeAt(0)));
  if (typeof plain !== 'string') return make('code.quiet', {}, 'null');
  if (/[^\P{Cc}\t\r\n]/u.test(plain)) return bytesElement(new TextEncoder().encode(plain));
  return plain ? make('code', {}, plain.slice(0, mostShownLetters), ...cutShort(plain)) : make('code.quiet', {}, 'empty');
}

/**
 * @param { {subject: string} | {topic: string}} owner
 * @param {number} version
 */
async function showSchema(owner, version) {
  try {
    const {type, definition} = await runCommand('get_schema', {...owner, version});
    byId('schema-title').textContent = `${Object.values(owner)[0]}, version ${version}`;
    byId('schema-type').textContent = type;
    const text = /^\s*[[{]/.test(definition) ? laidOut(definition, '\n') : definition;
    byId('schema-text').replaceChildren(...highlighted(text || 'This type has no definition.'));
    /** @type {HTMLDialogElement} */ (document.getElementById('schema')).showModal();
  } catch (error) {
    complain(/** @type {Error} */ (error).message);
  }
}

/**
 * @param {string} topic
 * @param {RecordSchema} schema
 */
function schemaButton(topic, {type, subject, version, id, message}) {
  const made = button(`${type} v${version}`, 'schema', () => showSchema(subject === undefined ? {topic} : {subject}, version));
  made.title = [subject, message, id !== undefined && `id ${id}`].filter(Boolean).join(', ');
  return made;
}

/**
 * @param {string} topic
 * @param {StoredRecord} record
 * @param {keyof typeof recordStates} [state] It is absent for a record that every consumer can read.
 */
function buildRecord(topic, record, state) {
  /** @type {(part: string, schema?: RecordSchema) => HTMLElement[]} */
  const line = (part, schema) => [make('dt', {}, part), make(`dd.${part}`, {}, contentElement(record, part),
      schema && schemaButton(topic, schema), record[`${part}_error`] && make('p.bad', {}, record[`${part}_error`]))];
  const all = record.header_list ?? [];
  const headers = all.slice(0, mostShownHeaders).map(header =>
      make('span.pill', {}, make('code.key', {}, `${header.name}: `), contentElement(header, 'value')));
  if (all.length > headers.length) headers.push(make('span.quiet', {}, `and ${grouped(all.length - headers.length)} more`));
  const hasKey = typeof (record.key ?? record.key_base64) === 'string';
  return make('li.record', {}, make('span.offset', {title: 'offset'}, grouped(record.offset)),
      make('dl', {}, ...(hasKey ? line('key', record.key_schema) : []), ...line('value', record.schema),
          ...(headers.length ? [make('dt', {}, 'headers'), make('dd.headers', {}, ...headers)] : [])),
      state && make(`span.pill.${state === 'aborted' ? 'bad' : 'warn'}`, {title: recordStates[state]}, state));
}
