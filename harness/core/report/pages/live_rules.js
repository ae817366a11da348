// The form for a fault rule, which has an input for every field of the command add_rule, and the list of rules.

/**
 * @typedef { {about: {point: string, where: string, actions: string[]}[], kafka_apis: string[], kafka_errors: string[],
 *     pulsar_commands: string[], pulsar_errors: string[]}} PointList
 * @typedef { {rule: number, point: string, action: string, hits: number, holding: number, left?: number, count?: number,
 *     steps?: number, api_name?: string, error_name?: string, delay_us?: number, target_broker?: number, skip?: number,
 *     every?: number, probability_ppm?: number, restart: boolean} & Fields} RuleState
 */

/** @type {PointList} */
let pointList;
/** @type {Map<string, HTMLInputElement>} */
const ruleInputs = new Map();

/**
 * Returns where the form shows a field: in its sentence, where it may be required, among the further fields, or not at all.
 * @param {string} name
 * @param {string} point
 * @param {string} action The action "answers" stands for the field of that name.
 * @returns {'required' | 'sentence' | 'more' | 'hidden'}
 */
function placeOfField(name, point, action) {
  switch (name) {
    case 'topic': return 'sentence';
    case 'api': return point.startsWith('pulsar.') ? 'hidden' : 'more';
    case 'command': return point.startsWith('pulsar.') ? 'more' : 'hidden';
    case 'error': return action === 'answer' || action === 'answer_after' ? 'required' : 'hidden';
    case 'answers': return action === 'answers' ? 'required' : 'hidden';
    case 'delay_ms': return action === 'delay' || action === 'throttle' ? 'required' : action === 'answers' ? 'hidden' : 'more';
    case 'to': return action === 'crash_broker' ? 'required' : action === 'move_leader' ? 'sentence' : 'hidden';
    case 'restart': return /^(kill|pause)_client/.test(action) ? 'sentence' : 'hidden';
    case 'once': return action === 'answers' ? 'hidden' : 'sentence';
    case 'times': case 'nth': return action === 'answers' ? 'hidden' : 'more';
    default: return 'more';
  }
}

/**
 * @param {string} name
 * @param {Schema} schema
 */
function buildRuleInput(name, {type, description, minimum, maximum}) {
  const input = make('input', {id: `rule-${name}`, name, autocomplete: 'off'});
  if (type === 'boolean') input.type = 'checkbox';
  if (type === 'integer' || type === 'number')
    Object.assign(input, {type: 'number', step: type === 'number' ? 'any' : 1, min: minimum ?? '', max: maximum ?? ''});
  if (type === 'array') input.placeholder = 'NOT_COORDINATOR, NONE, close';
  if (byId(`${name}-names`)) input.setAttribute('list', `${name}-names`);
  ruleInputs.set(name, input);
  const words = make('span', {}, name.replaceAll('_', ' '));
  return make('label', {title: description}, ...(type === 'boolean' ? [input, words] : [words, input]));
}

/**
 * @param {string} field
 * @param {string[]} names
 */
const suggest = (field, names) => keep(byId(`${field}-names`), names, String, (/** @type {string} */ value) => make('option', {value}));

async function buildRuleForm() {
  pointList = await runCommand('get_points');
  for (const label of new Set(pointList.about.map(({point}) => point.split('.')[0]))) {
    const members = pointList.about.filter(({point}) => point.split('.')[0] === label);
    byId('point').append(make('optgroup', {label}, ...members.map(({point}) => make('option', {value: point}, point))));
  }
  suggest('api', pointList.kafka_apis);
  suggest('command', pointList.pulsar_commands);
  const fields = Object.entries(requestSchema('add_rule').properties ?? {});
  // A field that has a shorthand, such as a number that has a name, is entered in that form.
  const replaced = fields.map(([, {description}]) => /shorthand for `(\w+)`/.exec(description ?? '')?.[1]);
  for (const [name, schema] of fields) {
    if (!['point', 'action', ...replaced].includes(name)) byId('more-fields').append(buildRuleInput(name, schema));
  }
  Object.assign(byId('rule-topic'), {placeholder: 'any', title: 'Without a topic, the rule also acts on the internal ones.'});
  byId('rule-once').checked = true;
  byId('point').value = 'broker.derived.before';  // The page's own write passes it, on either kind of log.
  showActions();
}

function showActions() {
  const {point, where, actions} = pointList.about.find(one => one.point === byId('point').value) ?? pointList.about[0];
  const before = byId('action').value;
  const offered = actions.includes('answer') ? [...actions, 'answers'] : actions;
  byId('point-help').textContent = where;
  byId('action').replaceChildren(...offered.map(value =>
      make('option', {value}, value === 'answers' ? 'answer in turn' : value.replaceAll('_', ' '))));
  byId('action').value = [before, 'crash_leader', 'crash'].find(action => offered.includes(action)) ?? offered[0];
  suggest('error', point.startsWith('pulsar.') ? pointList.pulsar_errors : point.startsWith('registry.') ? [] : pointList.kafka_errors);
  arrangeRuleForm();
}

function arrangeRuleForm() {
  for (const [name, input] of ruleInputs) {
    const place = placeOfField(name, byId('point').value, byId('action').value);
    const label = /** @type {HTMLElement} */ (input.parentElement);
    label.hidden = input.disabled = place === 'hidden';
    input.required = place === 'required';
    const part = place === 'more' || place === 'hidden' ? 'more-fields' : name === 'topic' ? 'filter-fields' : 'action-fields';
    byId(part).append(label);
  }
  countMoreFields();
  showRuleReach();
}

function showRuleReach() {
  byId('rule-reach').textContent = state ? whyWriteMisses(ruleOfForm(), state) : '';
}

/** @param {HTMLInputElement} input */
const isFilled = input => !input.disabled && (input.type === 'checkbox' ? input.checked : input.value.trim() !== '');

// Further fields apply also while they are folded away, so their button counts them.
function countMoreFields() {
  const count = [...byId('more-fields').querySelectorAll('input')].filter(isFilled).length;
  byId('more').textContent = count ? `More (${count} set)` : 'More';
}

function ruleOfForm() {
  /** @type {Fields} */
  const rule = {point: byId('point').value};
  if (byId('action').value !== 'answers') rule.action = byId('action').value;
  const schemas = requestSchema('add_rule').properties ?? {};
  for (const [name, input] of ruleInputs) {
    if (!isFilled(input)) continue;
    if (input.type === 'checkbox') rule[name] = true;
    else if (input.type === 'number') rule[name] = input.valueAsNumber;
    else rule[name] = schemas[name].type === 'array' ? input.value.split(/[\s,]+/).filter(Boolean) : input.value.trim();
  }
  return rule;
}

/** @param {RuleState} rule */
function ruleConditions(rule) {
  const filters = ['topic', 'partition', 'client_id', 'group', 'transactional_id', 'broker', 'connection'];
  return [rule.api_name, ...filters.filter(name => name in rule).map(name => `${name.replace('_', ' ')} ${rule[name]}`),
          rule.skip && `after occurrence ${rule.skip}`, rule.every && `1 of ${rule.every} occurrences`,
          rule.probability_ppm && `${rule.probability_ppm / 10000}% of occurrences`].filter(Boolean);
}

/** @param {RuleState} rule */
function ruleAction({action, steps, error_name: error, delay_us: delay, target_broker: target, restart}) {
  if (steps) return `${counted(steps, 'answer')} in turn`;
  const isTime = action === 'delay' || action === 'throttle';
  return [action.replaceAll('_', ' '), error, target !== undefined && `${action === 'move_leader' ? 'to ' : ''}${target}`,
          delay && `${isTime ? 'by' : 'after'} ${duration(delay / 1000)}`, restart && 'and restart it'].filter(Boolean).join(' ');
}

/** @param {RuleState} rule */
function buildRule(rule) {
  const hits = rule.hits === 0 ? 'not hit yet' : rule.hits === 1 ? 'hit once' : `hit ${grouped(rule.hits)} times`;
  const left = rule.left === undefined ? '' : rule.left === 0 ? ', used up' : `, ${grouped(rule.left)} left`;
  /** @param {string} command */
  const run = command => () => act(command, {rule: rule.rule});
  const miss = rule.hits === 0 && whyWriteMisses(rule, state);
  return make('li.ruled', {}, make('span.quiet', {}, `rule ${rule.rule}`),
      make('span.words', {}, make('code', {}, rule.point), ...ruleConditions(rule).map(words => make('span.pill', {}, words)),
          make('strong', {}, ruleAction(rule)), make(`span.${rule.hits ? 'warn' : 'second'}`, {}, hits + left),
          miss && make('span.quiet.reach', {}, miss)),
      make('span.does', {}, rule.holding > 0 && button(`Release ${rule.holding}`, 'main', run('release_rule')),
          button('Remove', '', run('remove_rule'))));
}

byId('point').addEventListener('change', showActions);
byId('action').addEventListener('change', arrangeRuleForm);
byId('more').addEventListener('click', () => {
  byId('more-fields').hidden = !byId('more-fields').hidden;
  byId('more').ariaExpanded = String(!byId('more-fields').hidden);
  reveal(byId('rule'));
});
byId('rule').addEventListener('input', ({target}) => {
  // These three exclude each other.
  const counts = ['once', 'times', 'nth'].map(name => byId(`rule-${name}`));
  if (counts.some(input => input === target && isFilled(input))) {
    for (const other of counts.filter(input => input !== target)) Object.assign(other, other.type === 'checkbox' ? {checked: false} : {value: ''});
  }
  countMoreFields();
  showRuleReach();
});
// The browser can point at a wrong value only where it can be seen.
byId('more-fields').addEventListener('invalid', () => { byId('more-fields').hidden = false; }, true);
byId('rule').addEventListener('submit', async event => {
  event.preventDefault();
  const rule = ruleOfForm();
  await look().catch(() => {});  // The topic may be new.
  const unknown = whyTopicIsUnknown(rule, state.topics.map(topic => topic.name));
  if (unknown) return complain(unknown);
  if (await act('add_rule', rule) && byId('rules').lastElementChild) reveal(byId('rules').lastElementChild);
});
