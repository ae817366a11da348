// Turns the commands that the page has run into lines for a test. A line uses the fixture's own method where there is
// one, and the typed interface otherwise.

/**
 * @typedef {object} Context What the line of a step needs to know of the other steps.
 * @property {string} [variable] It receives the step's rule, or its call in the background, or is the call that a join ends.
 * @property {Step} [origin] The step that has added the rule which this one names.
 * @property {string} [failure] The code of the error that the step expects.
 * @property {boolean} [isStarted] The step is a call in the background.
 * @property {boolean} [needsPause] No later line waits until that call has begun.
 */

/** @type {Record<string, string>} These methods take the fields of their command, in the order in which the page gives them. */
const shortMethods = {
  crash_broker: 'crash', stop_broker: 'stop', restart_broker: 'restart', pause_broker: 'pause', resume_broker: 'resume',
  crash_leader: 'crash_leader', move_leader: 'move_leader', expire_member: 'expire', abort_transaction: 'abort',
  reset: 'reset',
};
const builderMethods = ['topic', 'partition', 'client_id', 'group', 'transactional_id', 'broker', 'api', 'command', 'once',
                        'times', 'nth', 'skip', 'every', 'probability', 'restart', 'may_stay_unused'];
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
 * Returns the expression for a call, and whether it uses the typed interface.
 * @param {Language} language
 * @param {Step} step
 * @param {Context} context
 * @returns {[string, boolean]}
 */
function callExpression(language, step, {origin, failure, isStarted}) {
  // The methods of Go's fixture end the test at an error, and may not run in another goroutine.
  const mustBeTyped = language === languages.go && (isStarted || failure !== undefined);
  const fields = {...step.fields};
  const rule = `rule${origin?.addedRule}`;
  if (origin && fitsBuilder(origin.fields)) {
    if (!mustBeTyped) return [`${rule}.${language.method(step.command.replace('_rule', ''))}()`, false];
    fields.rule = new Code(`int64(${rule}.ID)`);
  } else if (origin) {
    fields.rule = new Code(language.ruleId(rule));
  }
  if (step.memberIndex !== undefined) fields.member = new Code(language.memberId(JSON.stringify(fields.group), step.memberIndex));
  const short = mustBeTyped ? undefined : shortCall(language, {...step, fields});
  return short ? [short, false] : [typedCall(language, step.command, fields), true];
}

/**
 * @param {string} name A key of `languages`.
 * @param {Step} step
 * @param {Context} context
 */
function programLine(name, step, context) {
  const [language, write] = [languages[name], statements[name]];
  const {variable = '', origin, failure, isStarted, needsPause} = context;
  if (step.kind === 'join') return write.join(variable, failure);
  if (step.kind === 'fired' || step.kind === 'held') {
    const rule = `rule${step.fields.rule}`;
    if (origin && fitsBuilder(origin.fields)) return write.awaitRule(rule, step.count);
    return write.requireHit(typedCall(language, 'get_rule', {rule: new Code(language.ruleId(rule))}), rule);
  }
  const [call, isTyped] = callExpression(language, step, context);
  if (isStarted) return write.start(variable, call, step.command) + (needsPause ? `\n${write.pause}` : '');
  if (failure) return write.failing(call, failure, step.command);
  return language.statement(call, variable, isTyped ? step.command : undefined);
}

/**
 * @param {Step} step
 * @param {Context} context
 */
function curlLine({kind, command, fields, memberIndex, count}, {variable, origin, failure, isStarted, needsPause}) {
  /** @param {object} body */
  const quoted = body => `'${JSON.stringify(body).replaceAll("'", "'\\''")}'`;
  /** @type {(name: string, body: string) => string} */
  const curl = (name, body) => `curl -s ${location.origin}/v1/commands/${name} -d ${body}`;
  if (kind === 'join') return `wait $${variable}`;
  if (variable && !isStarted) return `${variable}=$(${curl(command, quoted(fields))} | grep -o '"rule":[0-9]*' | cut -d: -f2)`;
  let [before, body] = ['', quoted(fields)];
  if (origin) body = `'{"rule":'"$rule${origin.addedRule}"'${count ? `,"holding":${count}` : ''}}'`;
  if (kind === 'fired' || kind === 'held') return `${curl(command, body)} | grep -o '"hit":true'`;
  if (memberIndex !== undefined) {
    const group = quoted({group: fields.group});
    before = `member=$(${curl('get_group', group)} | grep -o '"member_id":"[^"]*"' | sed -n ${memberIndex + 1}p | cut -d: -f2-)\n`;
    body = `${group.slice(0, -2)},"member":'"$member"'}'`;
  }
  const line = before + curl(command, body) + (failure ? ` | grep -o '"code":"${failure}"'` : '');
  return isStarted ? `${line} &\n${variable}=$!${needsPause ? '\nsleep 0.5' : ''}` : line;
}

/**
 * Adds an assertion for each rule that is still waiting to fire, so that no test passes without its fault. A rule that
 * was removed before it fired must not fail the test.
 * @param {Step[]} steps
 * @returns {Step[]}
 */
function withUnfiredRules(steps) {
  /** @param {(step: Step) => boolean} test */
  const rulesOf = test => new Set(steps.filter(test).map(step => step.fields.rule));
  const fired = rulesOf(step => step.kind === 'fired' || step.kind === 'held');
  const removed = rulesOf(step => step.command === 'remove_rule');
  /** @param {Step} step */
  const isUnfired = ({addedRule, fields}) => addedRule !== undefined && !fired.has(addedRule) && !fields.may_stay_unused;
  /** @param {Step} step */
  const hasCount = step => ['once', 'times', 'nth', 'answers'].some(name => name in step.fields);
  /** @type {Step[]} */
  const assertions = steps.filter(step => isUnfired(step) && !removed.has(step.addedRule)).map(({id, addedRule}) =>
      ({id: -id, kind: 'fired', command: 'wait_for_rule', fields: {rule: addedRule}}));
  return [...steps.map(step => isUnfired(step) && removed.has(step.addedRule) && hasCount(step) ?
      {...step, fields: {...step.fields, may_stay_unused: true}} : step), ...assertions];
}

/**
 * A rule gets a variable only if a later line uses it, because Go rejects unused ones.
 * @param {Step[]} steps
 * @returns {Context[]}
 */
function contextsOf(steps) {
  const origins = new Map(steps.filter(step => step.addedRule !== undefined).map(step => [/** @type {unknown} */ (step.addedRule), step]));
  const named = new Set(steps.map(step => step.fields.rule));
  const started = new Map(steps.filter(step => step.isBackground).map((step, i) => [step.id, {variable: `call${i + 1}`, failure: step.failure}]));
  return steps.map((step, i) => {
    const origin = origins.get(step.fields.rule);
    if (step.kind === 'join') return started.get(step.call ?? 0) ?? {};
    if (step.isBackground) return {...started.get(step.id), origin, isStarted: true, needsPause: steps[i + 1]?.kind !== 'held'};
    const isNamed = step.addedRule !== undefined && named.has(step.addedRule);
    return {origin, failure: step.failure, variable: isNamed ? `rule${step.addedRule}` : undefined};
  });
}

/**
 * @param {Step} step
 * @param {Context} context
 */
function remarkOn({id, kind, fields, isByOthers}, {origin}) {
  if (kind === 'idle') return `This time passed without a click. It is up to ${timerSpreadMs / 1000} s longer here, for timers with another phase.`;
  if (isByOthers) return `No click has fired rule ${fields.rule}. If a client did, run that client before this line.`;
  if (id < 0) return `Rule ${fields.rule} has not fired on the page. Your code must fire it before this line.`;
  return 'rule' in fields && !origin ? `Rule ${fields.rule} was not added on this page.` : '';
}

/**
 * Returns the imports, and a text for each step that is shown and for each assertion at the end.
 * @param {string} name A key of `languages`, or "curl".
 * @param {Step[]} all
 * @param {boolean} isCut Whether earlier steps are missing.
 */
function snippets(name, all, isCut) {
  const visible = all.filter(step => !step.isHidden);
  const ids = new Set(visible.map(step => step.id));
  const steps = withUnfiredRules(visible.filter(step => step.call === undefined || ids.has(step.call)));
  const contexts = contextsOf(steps);
  const lines = steps.map((step, i) => {
    const remarks = [i === 0 && isCut ? 'Earlier steps are left out.' : '', remarkOn(step, contexts[i])].filter(Boolean);
    const code = name === 'curl' ? curlLine(step, contexts[i]) : programLine(name, step, contexts[i]);
    return {step, text: [...remarks.map(remark => `${statements[name]?.comment ?? '#'} ${remark}`), code].join('\n')};
  });
  const outsideStrings = lines.map(line => line.text).join('\n').replace(/"(?:[^"\\]|\\.)*"/g, '""');
  const imports = (languages[name]?.imports ?? []).filter(([use]) => use.test(outsideStrings)).map(([, line]) => line);
  return {imports, lines};
}
