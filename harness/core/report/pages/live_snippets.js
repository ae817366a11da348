// Turns the commands that the page has run into lines for a test. A line uses the fixture's own method where there is
// one, and the typed interface otherwise.

/**
 * @typedef {object} Step
 * @property {string} command
 * @property {Fields} fields
 * @property {number} [memberIndex] The member has no name of its own, and its id differs from run to run.
 * @property {number} [addedRule] The id that `add_rule` has returned.
 * @property {boolean} [pending]
 */

/** @type {Record<string, string>} These methods take the fields of their command, in the order in which the page gives them. */
const shortMethods = {
  crash_broker: 'crash', stop_broker: 'stop', restart_broker: 'restart', pause_broker: 'pause', resume_broker: 'resume',
  crash_leader: 'crash_leader', move_leader: 'move_leader', expire_member: 'expire', abort_transaction: 'abort',
};
const builderMethods = ['topic', 'partition', 'client_id', 'group', 'transactional_id', 'broker', 'api', 'command', 'once',
                        'times', 'nth', 'skip', 'every', 'probability', 'restart'];
const builderArguments = ['point', 'action', 'error', 'delay_ms', 'to', 'answers'];

/** @param {Fields} rule */
const fitsBuilder = rule => Object.keys(rule).every(name => builderMethods.includes(name) || builderArguments.includes(name));

/**
 * @param {Language} language
 * @param {Fields} rule
 */
function builderCall(language, rule) {
  /** @type {(name: string, argument?: string) => string} */
  const method = (name, argument = '') => `.${language.method(name)}(${argument})`;
  /** @param {unknown} value */
  const write = value => literal(language, value);
  let chain = language.tank + method('on', write(rule.point));
  for (const name of builderMethods.filter(one => one in rule)) chain += method(name, rule[name] === true ? '' : write(rule[name]));
  const action = String(rule.action);
  const delay = 'delay_ms' in rule && language.duration(Number(rule.delay_ms));
  if (delay && (action === 'delay' || action === 'throttle')) return chain + method(action, delay);
  if (delay) chain += method('after', delay);
  if (Array.isArray(rule.answers)) {
    const isVariadic = language === languages.go || language === languages.java;
    return chain + method('answers', isVariadic ? rule.answers.map(write).join(', ') : write(rule.answers));
  }
  const argument = rule.error ?? rule.to;
  if (argument === undefined) return chain + method(action);
  return chain + method(action === 'move_leader' && language === languages.go ? 'move_leader_to' : action, write(argument));
}

/**
 * Returns the call of a fixture's own method, or nothing if it has none for this step.
 * @param {Language} language
 * @param {Step} step
 */
function shortCall(language, {command, fields}) {
  /** @type {(name: string, ...values: unknown[]) => string} */
  const method = (name, ...values) =>
      `${language.tank}.${language.method(name)}(${values.map(value => literal(language, value)).join(', ')})`;
  if (command in shortMethods) return method(shortMethods[command], ...Object.values(fields));
  if (command === 'advance') return method('advance', new Code(language.duration(Number(fields.ms))));
  if (command === 'add_rule' && fitsBuilder(fields)) return builderCall(language, fields);
  if (language !== languages.python) return undefined;
  if (command === 'read_records')
    return method('records', fields.topic, new Code(`partition=${fields.partition}`), new Code(`start=${fields.from}`));
  if (command !== 'write_records') return undefined;
  const [{value, partition}] = /** @type {Fields[]} */ (fields.records);
  return method('write', fields.topic, value, new Code(`partition=${partition}`));
}

/**
 * @param {Language} language
 * @param {Step} step
 * @param {string | undefined} variable It receives the result.
 * @param {Step | undefined} origin The step that has added the rule which this one names.
 */
function programLine(language, step, variable, origin) {
  const fields = {...step.fields};
  if (origin && fitsBuilder(origin.fields))
    return language.statement(`rule${origin.addedRule}.${language.method(step.command.replace('_rule', ''))}()`);
  if (origin) fields.rule = new Code(language.ruleId(`rule${origin.addedRule}`));
  if (step.memberIndex !== undefined) fields.member = new Code(language.memberId(JSON.stringify(fields.group), step.memberIndex));
  const short = shortCall(language, {...step, fields});
  if (short) return language.statement(short, variable);
  return language.statement(typedCall(language, step.command, fields), variable, step.command);
}

/**
 * @param {Step} step
 * @param {string | undefined} variable
 * @param {Step | undefined} origin
 */
function curlLine({command, fields, memberIndex}, variable, origin) {
  /** @param {object} body */
  const quoted = body => `'${JSON.stringify(body).replaceAll("'", "'\\''")}'`;
  /** @type {(name: string, body: string) => string} */
  const curl = (name, body) => `curl -s ${location.origin}/v1/commands/${name} -d ${body}`;
  if (variable) return `${variable}=$(${curl(command, quoted(fields))} | grep -o '"rule":[0-9]*' | cut -d: -f2)`;
  if (origin) return curl(command, `'{"rule":'"$rule${origin.addedRule}"'}'`);
  if (memberIndex === undefined) return curl(command, quoted(fields));
  const group = quoted({group: fields.group});
  return `member=$(${curl('get_group', group)} | grep -o '"member_id":"[^"]*"' | sed -n ${memberIndex + 1}p | cut -d: -f2-)\n` +
      curl(command, `${group.slice(0, -2)},"member":'"$member"'}'`);
}

/**
 * Returns one text for each step. A rule gets a variable only if a later line uses it, because Go rejects unused ones.
 * @param {string} name A key of `languages`, or "curl".
 * @param {Step[]} steps
 */
function snippets(name, steps) {
  const origins = steps.map(({fields}) => 'rule' in fields ? steps.find(one => one.addedRule === fields.rule) : undefined);
  const lines = steps.map((step, i) => {
    const variable = origins.includes(step) ? `rule${step.addedRule}` : undefined;
    return name === 'curl' ? curlLine(step, variable, origins[i]) : programLine(languages[name], step, variable, origins[i]);
  });
  const outsideStrings = lines.join('\n').replace(/"(?:[^"\\]|\\.)*"/g, '""');
  const imports = (languages[name]?.imports ?? []).filter(([use]) => use.test(outsideStrings)).map(([, line]) => line);
  return {imports, lines};
}
