// How each language writes a call. The names of the typed interfaces must agree with those of tools/generate.

/** An expression that is pasted as it is, where a value would be quoted. */
class Code {
  /** @param {string} text */
  constructor(text) {
    this.text = text;
  }
}

/**
 * @typedef {Record<string, unknown>} Fields
 * @typedef { {name: string, code: string, schema: Schema, required: boolean}} Argument
 * @typedef {object} Language
 * @property {string} label
 * @property {string} tank The expression for the cluster.
 * @property {(name: string) => string} method
 * @property {(ms: number) => string} duration
 * @property {(items: string[], item: Schema) => string} list
 * @property {(type: string, members: Argument[]) => string} struct
 * @property {(command: string, request: string) => string} typed
 * @property {(expression: string, variable?: string, command?: string) => string} statement
 *     `command` is given for a call of the typed interface.
 * @property {(variable: string) => string} ruleId
 * @property {(group: string, index: number) => string} memberId
 * @property {[RegExp, string][]} imports What a line that matches needs at the top of its file.
 */

/** @param {string} name */
const pascalCase = name => name.replace(/(?:^|_)(.)/g, (_, letter) => letter.toUpperCase());
/** @param {string} name */
const camelCase = name => name[0] + pascalCase(name).slice(1);
/** @param {string} name */
const goName = name => name.split('_').map(word => /^(api|id|ppm)$/.test(word) ? word.toUpperCase() : pascalCase(word)).join('');
/**
 * @param {Argument[]} members
 * @param {(member: Argument) => string} write
 */
const listOf = (members, write) => members.map(write).join(', ');

/**
 * Returns a time in the largest of seconds, milliseconds and microseconds that makes it a whole number.
 * @param {number} ms
 * @returns {[number, 'second' | 'millisecond' | 'microsecond']}
 */
function wholeTime(ms) {
  if (ms % 1000 === 0) return [ms / 1000, 'second'];
  return Number.isInteger(ms) ? [ms, 'millisecond'] : [Math.round(ms * 1000), 'microsecond'];
}

/** @param {Argument} member */
function goMember({name, code, schema, required}) {
  if (required || schema.default === false || schema.type === 'array') return `${goName(name)}: ${code}`;
  const type = schema.format === 'int64' ? '[int64]' : schema.type === 'number' ? '[float64]' : '';
  return `${goName(name)}: api.Ptr${type}(${code})`;
}

/** @type {Record<string, Language>} */
const languages = {
  cpp: {
    label: 'C++',
    tank: 'tank',
    method: name => name,
    duration: ms => `std::chrono::${wholeTime(ms)[1]}s(${wholeTime(ms)[0]})`,
    list: items => `{${items.join(', ')}}`,
    // A nested struct is a std::optional, which takes no designated initializers.
    struct: (_, members) => `{${listOf(members, ({name, code, schema}) =>
      `.${name} = ${schema.$ref ? `wavetank::api::${resolved(schema).title}` : ''}${code}`)}}`,
    typed: (command, request) => `wavetank::api::Client(tank).${command}(${request})`,
    statement: (expression, variable) => `${variable ? `auto ${variable} = ` : ''}${expression};`,
    ruleId: variable => `${variable}.rule`,
    memberId: (group, index) => `tank.group(${group}).members.at(${index}).member_id`,
    imports: [[/\btank\b/, '#include <wavetank/cluster.h>'], [/wavetank::api::/, '#include <wavetank/api.h>'],
              [/std::chrono::/, '#include <chrono>'], [/std::async/, '#include <future>'],
              [/std::logic_error/, '#include <stdexcept>'], [/std::this_thread::/, '#include <thread>']],
  },
  python: {
    label: 'Python',
    tank: 'wavetank',
    method: name => name,
    duration: ms => String(ms / 1000),
    list: items => `[${items.join(', ')}]`,
    struct: (type, members) => type.endsWith('Request') ?
        listOf(members, ({name, code}) => `${name === 'from' ? 'from_' : name}=${code}`) :
        `{${listOf(members, ({name, code}) => `"${name}": ${code}`)}}`,
    typed: (command, request) => `wavetank.api.${command}(${request})`,
    statement: (expression, variable) => `${variable ? `${variable} = ` : ''}${expression}`,
    ruleId: variable => `${variable}["rule"]`,
    memberId: (group, index) => `wavetank.group(${group}).members[${index}].member_id`,
    imports: [[/\btime\.sleep/, 'import time'], [/\bThreadPoolExecutor\b/, 'from concurrent.futures import ThreadPoolExecutor'],
              [/\bWavetankError\b/, 'from wavetank import WavetankError']],
  },
  java: {
    label: 'Java',
    tank: 'tank',
    method: camelCase,
    duration(ms) {
      const [count, unit] = wholeTime(ms);
      return {second: `Duration.ofSeconds(${count})`, millisecond: `Duration.ofMillis(${literal(this, count)})`,
              microsecond: `Duration.ofNanos(${count}_000L)`}[unit];
    },
    list: items => `List.of(${items.join(', ')})`,
    struct: (type, members) => `new Api.${type}(${listOf(members.filter(one => one.required), one => one.code)})` +
        members.filter(one => !one.required).map(({name, code}) => `.${camelCase(name)}(${code})`).join(''),
    typed: (command, request) => `tank.api().${camelCase(command)}(${request})`,
    statement: (expression, variable) => `${variable ? `var ${variable} = ` : ''}${expression};`,
    ruleId: variable => `${variable}.rule()`,
    memberId: (group, index) => `tank.api().getGroup(new Api.GetGroupRequest(${group})).members().get(${index}).memberId()`,
    imports: [[/\bDuration\./, 'import java.time.Duration;'], [/\bList\./, 'import java.util.List;'],
              [/\bCompletableFuture\./, 'import java.util.concurrent.CompletableFuture;'],
              [/\bCompletionException\b/, 'import java.util.concurrent.CompletionException;'],
              [/\bLockSupport\./, 'import java.util.concurrent.locks.LockSupport;'],
              [/\bApi\./, 'import wavetank.Api;'], [/\bWavetankException\b/, 'import wavetank.WavetankException;']],
  },
  go: {
    label: 'Go',
    tank: 'tank',
    method: goName,
    duration: ms => `${wholeTime(ms)[0]} * time.${pascalCase(wholeTime(ms)[1])}`,
    list: (items, item) => `[]${item.title ? `api.${item.title}` : 'string'}{${items.join(', ')}}`,
    struct: (type, members) => `api.${type}{${listOf(members, goMember)}}`,
    typed: (command, request) => `tank.API().${goName(command)}(${request})`,
    statement(expression, variable, command) {
      if (!command) return `${variable ? `${variable} := ` : ''}${expression}`;
      const check = 'err != nil {\n\tt.Fatal(err)\n}';
      if (variable) return `${variable}, err := ${expression}\nif ${check}`;
      return `if ${hasResponse(command) ? '_, ' : ''}err := ${expression}; ${check}`;
    },
    ruleId: variable => `${variable}.Rule`,
    memberId: (group, index) => `tank.Group(${group}).Members[${index}].MemberID`,
    imports: [[/\* time\./, 'import "time"'], [/\(api\./, 'import "wavetank/api"']],
  },
  node: {
    label: 'Node',
    tank: 'tank',
    method: camelCase,
    duration: String,
    list: items => `[${items.join(', ')}]`,
    struct: (_, members) => `{${listOf(members, ({name, code}) => `${name}: ${code}`)}}`,
    typed: (command, request) => `tank.api.${camelCase(command)}(${request})`,
    statement: (expression, variable) => `${variable ? `const ${variable} = ` : ''}await ${expression};`,
    ruleId: variable => `${variable}.rule`,
    memberId: (group, index) => `(await tank.group(${group})).members[${index}].member_id`,
    imports: [],
  },
};

/**
 * JSON's strings and numbers mean the same in all five languages.
 * @param {Language} language
 * @param {unknown} value
 * @param {Schema} schema
 * @returns {string}
 */
function literal(language, value, schema = {}) {
  if (value instanceof Code) return value.text;
  if (value === true && language === languages.python) return 'True';
  if (typeof value === 'number' && language === languages.java && Math.abs(value) >= 2 ** 31) return `${value}L`;
  if (Array.isArray(value)) {
    const item = resolved(schema.items ?? {});
    return language.list(value.map(one => literal(language, one, item)), item);
  }
  if (typeof value !== 'object') return JSON.stringify(value);
  const fields = /** @type {Fields} */ (value);
  // C++ and the constructors of Java take the members in the order of their definition.
  const members = Object.entries(schema.properties ?? {}).filter(([name]) => name in fields).map(([name, member]) =>
      ({name, code: literal(language, fields[name], resolved(member)), schema: member, required: !!schema.required?.includes(name)}));
  return language.struct(schema.title ?? '', members);
}

/**
 * @param {Language} language
 * @param {string} command
 * @param {Fields} fields
 */
function typedCall(language, command, fields) {
  const schema = {...requestSchema(command), title: `${pascalCase(command)}Request`};
  const needsStruct = language === languages.go || language === languages.java;
  const isEmpty = Object.keys((needsStruct ? schema.properties : fields) ?? {}).length === 0;
  return language.typed(command, isEmpty ? '' : literal(language, fields, schema));
}
