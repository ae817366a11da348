// What the user has done, as steps from which the code for a test is written. Besides the calls they say which rules have
// fired, which calls went on beside later ones, and what time has passed.

/**
 * @typedef {object} Step
 * @property {number} id
 * @property {'call' | 'idle' | 'join' | 'fired' | 'held'} kind An idle step is time without a click, and a join is the end
 *     of a call in the background.
 * @property {string} command
 * @property {Fields} fields
 * @property {number} [memberIndex] The member has no name of its own, and its id differs from run to run.
 * @property {number} [addedRule] The id that `add_rule` has returned.
 * @property { {hits: number, holding: number}} [seen] That rule's counts at the last look.
 * @property {number} [call] The id of the step that a join ends.
 * @property {number} [count] How many the rule of a held step holds.
 * @property {number} [startMs] The virtual time at which a call began.
 * @property {number} [lastEvent] The id of the last event before a call.
 * @property {boolean} [isOrphan] This advance was under way at a reload, so no response will tell of its end.
 * @property {boolean} [isByOthers] No call of the page was under way when this rule fired.
 * @property {string} [failure] The code of a call's error.
 * @property {boolean} [isPending]
 * @property {boolean} [isBackground] Later steps do not wait for this call.
 * @property {boolean} [isHidden] It has no line until something depends on it.
 * @property {boolean} [isSpent] This rule was used up before the code begins.
 */

/**
 * @typedef {ClusterView & {time_ns: number, start_ns: number, settled: boolean, rules: RuleState[],
 *     events: {id: number, resets?: boolean}[], transactions: {state: string}[], groups: {state: string, members: unknown[]}[],
 *     topics: {name: string, partitions: number[][], replicas: number[][], isr: number[][]}[]}} LiveView
 */

const mostSteps = 2000;
const ownEffectMs = 1000;  // What changes later than this after a call began is the work of a timer.
// On another cluster the heartbeats have another phase, so a session may end that much later.
const timerSpreadMs = 3000;
const shortestIdleMs = 1000;  // A shorter time gets no line, and is added to the next one.

const newScript = () => ({
  /** @type {Step[]} */
  steps: [],
  lastId: 0,
  isCut: false,
  startNs: 0,      // of its cluster, or 0 until the saved steps are restored
  accountedMs: 0,  // The steps account for the virtual time up to here.
  course: 0,
  lastReset: 0,    // the id of its event
  isDisturbed: false,
});
let script = newScript();

/** @param {LiveView} view */
const virtualMs = view => (view.time_ns - view.start_ns) / 1e6;
const pendingCalls = () => script.steps.filter(step => step.isPending);
/** @param {unknown} rule */
const originOf = rule => rule === undefined ? undefined : script.steps.find(step => step.addedRule === rule);

// A page may not be allowed to remember, and its storage may be full.
function saveScript() {
  try {
    if (!host && script.startNs) sessionStorage.setItem('wavetank-script', JSON.stringify(script));
  } catch { /* The code then lasts until the next reload. */ }
}

/** @param {LiveView} view */
function restoreScript(view) {
  try {
    const saved = host ? null : JSON.parse(sessionStorage.getItem('wavetank-script') ?? 'null');
    if (saved?.startNs === view.start_ns) script = saved;
  } catch { /* The code begins anew. */ }
  script.startNs = view.start_ns;
  // Their responses went to the page before this one.
  for (const step of pendingCalls())
    Object.assign(step, step.command === 'advance' ? {isOrphan: true} : {isPending: false, isBackground: true});
}

/**
 * Drops the oldest steps. The rules that are still there stay in reserve, because later steps may depend on them.
 * @param {number} count
 * @param {RuleState[]} rules
 */
function dropSteps(count, rules) {
  const named = new Set(script.steps.slice(count).map(step => step.fields.rule));
  const reserve = script.steps.slice(0, count).flatMap(step => {
    if (step.addedRule !== undefined && named.has(step.addedRule)) return [step];
    const rule = rules.find(one => one.rule === step.addedRule);
    return rule ? [{...step, isHidden: true, isSpent: rule.left === 0}] : [];
  });
  script.steps.splice(0, count, ...reserve);
}

/**
 * @param {Step['kind']} kind
 * @param {string} command
 * @param {Fields} fields
 * @param {Partial<Step>} more
 */
function addStep(kind, command, fields, more = {}) {
  /** @type {Step} */
  const step = {id: ++script.lastId, kind, command, fields, ...more};
  const origin = originOf(fields.rule);
  if (origin?.isSpent) step.isHidden = true; else if (origin) origin.isHidden = false;
  script.steps.push(step);
  return step;
}

/**
 * Time without a click matters only while a fault lasts, and shows only once a timer has changed something.
 * @param {LiveView} view
 */
function passIdleTime(view) {
  const ms = virtualMs(view) - script.accountedMs;
  if (ms <= 0) return;
  script.accountedMs += ms;
  if (!script.isDisturbed || script.steps.every(step => step.isHidden)) return;
  const last = script.steps[script.steps.length - 1];
  if (last.kind === 'idle' && last.isHidden) last.fields.ms = Number(last.fields.ms) + ms;
  else addStep('idle', 'advance', {ms}, {isHidden: true});
}

function revealIdleTime() {
  const last = script.steps.at(-1);
  if (last?.kind === 'idle' && last.isHidden) {
    last.fields.ms = Number(last.fields.ms) + timerSpreadMs;
    script.accountedMs += timerSpreadMs;
  }
  let carriedMs = 0;
  script.steps = script.steps.filter((step, i, all) => {
    if (step.kind !== 'idle') return true;
    carriedMs += Number(step.fields.ms);
    if (carriedMs < shortestIdleMs || all[i + 1]?.kind === 'idle') return false;
    Object.assign(step, {isHidden: false, fields: {ms: Math.round(carriedMs / 100) * 100}});
    carriedMs = 0;
    return true;
  });
}

/** @param {LiveView} view */
function leavePendingCalls(view) {
  for (const step of pendingCalls()) step.isBackground = true;
  passIdleTime(view);
}

/**
 * Returns a hash of what the timers of a disturbed cluster can change.
 * @param {LiveView} view
 */
function courseOf({brokers, quorum, topics, transactions, groups}) {
  const states = [...transactions, ...groups].flatMap(one => [...one.state].map(letter => letter.charCodeAt(0)));
  const numbers = [quorum.leader, ...brokers.flatMap(({status, fenced}) => [Number(status === 'down'), Number(fenced)]),
                   ...states, ...groups.map(group => group.members.length),
                   ...topics.flatMap(({partitions: all, isr}) => all.flatMap(([leader], i) => [leader, isr[i].length]))];
  return numbers.reduce((hash, number) => (Math.imul(hash, 16777619) + number + 2) | 0, 1);
}

/** @param {LiveView} view */
function isDisturbed({settled, brokers, quorum, links, rules, topics}) {
  return !settled || links.length > 0 || rules.some(rule => rule.holding > 0) || brokers.some(broker => broker.fenced) ||
      [...brokers, ...quorum.controllers].some(server => server.status !== 'running') ||
      topics.some(({replicas, isr}) => isr.some((inSync, i) => inSync.length < replicas[i].length));
}

/**
 * @param {Step} origin
 * @param {LiveView} view
 */
function followRule(origin, view) {
  const fields = {rule: origin.addedRule};
  const rule = view.rules.find(one => one.rule === origin.addedRule);
  const before = origin.seen;
  origin.seen = rule && {hits: rule.hits, holding: rule.holding};
  if (!rule && !before) return;
  const later = script.steps.filter(step => step.fields.rule === origin.addedRule);
  if (!rule) {
    if (!origin.isHidden && !later.some(step => step.command === 'remove_rule')) addStep('call', 'remove_rule', fields);
    return;
  }
  const waiting = pendingCalls().length;
  if (rule.holding > (before?.holding ?? 0) && (waiting > 0 || !before?.holding)) {
    leavePendingCalls(view);
    addStep('held', 'wait_for_rule', fields, {count: Math.max(1, Math.min(rule.holding, waiting)), isByOthers: !waiting});
  } else if (rule.hits > (before?.hits ?? 0) && later.every(step => step.kind === 'call')) {
    addStep('fired', 'wait_for_rule', fields, {isByOthers: !waiting});
  }
}

/**
 * A reset by somebody else undoes the earlier steps, so the code must have it too.
 * @param {LiveView} view
 */
function followResets(view) {
  const reset = view.events.findLast(event => event.resets);
  if (!reset || reset.id <= script.lastReset) return;
  script.lastReset = reset.id;
  if (script.steps.some(step => !step.isHidden)) addStep('call', 'reset', {});
}

/**
 * Adds what has happened between two looks.
 * @param {LiveView} view
 */
function followCluster(view) {
  const awaited = pendingCalls().findLast(step => !step.isBackground);
  if (!awaited) passIdleTime(view);
  const isOwnEffect = awaited && awaited.command !== 'advance' && virtualMs(view) - (awaited.startMs ?? 0) < ownEffectMs;
  const course = courseOf(view);
  if (course !== script.course && !isOwnEffect) revealIdleTime();
  script.course = course;
  script.isDisturbed = isDisturbed(view) || pendingCalls().length > 0;
  if (!script.isDisturbed) script.steps = script.steps.filter(step => step.kind !== 'idle' || !step.isHidden);
  for (const origin of script.steps.filter(step => step.addedRule !== undefined)) followRule(origin, view);
  followResets(view);
  if (script.steps.length > mostSteps) {
    dropSteps(script.steps.length - mostSteps, view.rules);
    script.isCut = true;
  }
}

/**
 * @param {string} command
 * @param {Fields} fields
 * @param {Partial<Step>} more
 * @param {LiveView} view
 */
function beginCall(command, fields, more, view) {
  leavePendingCalls(view);
  return addStep('call', command, fields, {...more, isPending: true, startMs: virtualMs(view)});
}

/** @param {Step} step */
function dropCall(step) {
  script.steps = script.steps.filter(one => one !== step);
}

/**
 * A call that has timed out goes on inside the cluster, so nothing waits for its end.
 * @param {Step} step
 * @param {string | undefined} failure
 * @param {LiveView} view
 */
function endCall(step, failure, view) {
  step.isPending = false;
  if (failure === 'timed_out') {
    step.isBackground = true;
    return;
  }
  step.failure = failure;
  if (!step.isBackground) script.accountedMs = Math.max(script.accountedMs, virtualMs(view));
  else if (script.steps.includes(step)) addStep('join', step.command, {}, {call: step.id});
}
