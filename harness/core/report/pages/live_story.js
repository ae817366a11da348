// What happens in the running cluster, and the look at it again and again.

// --- what happens ---

const mostEvents = 600;
const mostImportant = 200;
let follows = true;  // the newest event is in sight

function buildEvent(event) {
  const kinds = [`of-${event.kind}`, event.failed && 'failed', event.routine && 'routine'];
  const waits = event.kind === 'request' && event.took_ms === undefined && !event.result;
  const result = waits ? 'waits' : event.result;
  const often = event.times > 1 ? ` ×${event.times}` : '';
  const line = make('li', {className: kinds.filter(Boolean).join(' ')}, make('time', {}, clock(event.ms)),
      make('span', {}, make('span.who', {}, event.who), make('span.what', {}, event.what), often,
          event.kind === 'request' && ' ', event.kind === 'request' && brokerMark(event.broker),
          result && make('span.result', {}, ` ${result}`)));
  if (event.took_ms > 0) line.title = `response after ${duration(event.took_ms)}`;
  line.event = event;
  return line;
}

const wanted = event => (event.routine ? $('routine').checked : true) && (event.important || !$('important').checked) &&
    `${event.who} ${event.what} ${event.result || ''}`.toLowerCase().includes($('search').value.toLowerCase());

// Returns what comes before the newest `most` items, except for the latest important ones.
function surplus(items, most) {
  const earlier = items.slice(0, -most);
  const kept = new Set(earlier.filter(({event}) => event.important).slice(-mostImportant));
  return earlier.filter(item => !kept.has(item));
}

const lastEventId = () => [...events.keys()].reduce((last, id) => Math.max(last, id), 0);

function showEvents(fresh) {
  const list = $('events').lastElementChild;
  for (const event of fresh) {
    events.get(event.id)?.line?.remove();
    const entry = {event, line: null};
    events.set(event.id, entry);
    if (!wanted(event)) continue;
    entry.line = buildEvent(event);
    let after = list.lastElementChild;
    while (after && (after.event.ms > event.ms || (after.event.ms === event.ms && after.event.id > event.id)))
      after = after.previousElementSibling;
    after ? after.after(entry.line) : list.prepend(entry.line);
  }
  const unshown = follows ? surplus([...list.children], mostEvents) : [];
  for (const line of unshown) line.remove();
  for (const {event, line} of surplus([...events.values()], 5000)) {
    line?.remove();
    events.delete(event.id);
  }
  if (unshown.length || (events.size < lastEventId() && !$('important').checked)) $('events-cut').hidden = false;
  if (follows && fresh.length) $('events').scrollTop = $('events').scrollHeight;
}
function showAllEvents() {
  $('events').lastElementChild.replaceChildren();
  $('events-cut').hidden = true;
  const all = [...events.values()].map(entry => entry.event);
  events.clear();
  showEvents(all);
}
$('events').addEventListener('scroll', () => {
  const list = $('events');
  follows = list.scrollHeight - list.scrollTop - list.clientHeight < 40;
  $('newest').hidden = follows;
}, {passive: true});
// Lines for a test take room away.
new ResizeObserver(() => { if (follows) $('events').scrollTop = $('events').scrollHeight; }).observe($('events'));
$('newest').addEventListener('click', () => { $('events').scrollTop = $('events').scrollHeight; });
$('search').addEventListener('input', showAllEvents);
$('important').addEventListener('change', showAllEvents);
$('routine').addEventListener('change', showAllEvents);

// --- the header, and the round ---

// Returns what is broken, and what is merely disturbed.
function statusParts() {
  if (isGone) return [['no response'], []];
  if (!state) return [[], ['connecting']];
  const down = state.brokers.filter(broker => broker.status !== 'running').length;
  const {lost_acknowledged: lost, dropped_losses: unlisted} = state.counts;
  const cuts = cutsOf(state.links).length;
  const harm = [state.finding && `an invariant was violated: ${state.finding}`,
                (lost || unlisted) && `${unlisted ? 'at least ' : ''}${counted(lost, 'acknowledged record')} lost`].filter(Boolean);
  const faults = [state.diagnosis.length && !harm.length && 'see the diagnosis',
                  down && `${counted(down, 'broker')} not running`, cuts && `${counted(cuts, 'link')} cut`,
                  !state.settled && 'not settled'].filter(Boolean);
  return [harm, faults];
}

function showStatusLine() {
  const [harm, faults] = statusParts();
  const line = $('state');
  line.className = harm.length ? 'broken' : faults.length ? 'waits' : '';
  const sentence = [...harm, ...faults].join(' · ') || 'settled';
  if (line.title !== sentence) {
    line.title = sentence;
    const alarm = harm.join(' · ');
    line.replaceChildren(make('span', {}, make('b.bad', {}, alarm), sentence.slice(alarm.length)));
  }
}

function showState() {
  showStatusLine();
  $('now').textContent = clock(virtualMs(state));
  $('events').style.setProperty('--time', `${$('now').textContent.length}ch`);
  $('clock').textContent = {frozen: 'frozen', flow: 'flows'}[state.clock] || '';
  suggest('topic', state.topics.map(topic => topic.name).filter(name => !name.startsWith('__')).slice(0, 500));
  suggest('group', state.groups.map(group => group.group));
}

// A host may replace its cluster, and the page cannot load itself again there.
function forgetCluster() {
  state = startedNs = chosen = null;
  change = 0;
  accessOffset = -1;
  events.clear();
  showAllEvents();
  script = newScript();
  showCode();
}

async function lookOnce() {
  if (!pointList) await readDefinitions().then(buildRuleForm).then(showCode);
  const answer = await call('GET', `/v1/overview?after=${change}`, undefined, longestLookMs);
  if (state && (startedNs !== answer.start_ns || answer.time_ns < state.time_ns || answer.change < change))
    return host ? forgetCluster() : location.reload();  // another cluster
  startedNs = answer.start_ns;
  const isFirstLook = !state;
  state = answer;
  change = answer.change;
  if (isFirstLook) {
    restoreScript(state);
    showRuleReach();
  }
  followCluster(state);
  showCode();
  readPartitions();
  showState();
  showDiagnosis(isFirstLook);
  showCluster();
  showPartitions();
  showLists();
  showDeliveries();
  showRegistry();
  showEvents(answer.events);
  showSkips();
  showDetails();
}

// These queries wait out a failover, so no look waits for them. They take turns, to leave the connections to the clicks.
let detailRounds = 0;
async function showDetails() {
  if (detailRounds++ > 0) return;
  while (detailRounds > 0) {
    detailRounds = 1;
    for (const show of [() => showAccess(state.quorum.high_watermark), () => showReplicas(chosenPartition()), showEntryFormat,
                        showShares, showStorage]) {
      if (state) await show().catch(() => {});  // The check of its health reports a cluster that is gone.
    }
    detailRounds--;
  }
}

// One look at a time, so that an older response never replaces a newer one.
let lastLook = Promise.resolve();
const look = () => lastLook = lastLook.then(lookOnce, lookOnce);

const longestPause = 5000;  // One slow response must not leave the page stale for minutes.
let rounds = 0;  // The first one also reads the definitions.

// As often as it can be without being a burden to the cluster.
async function round() {
  const began = performance.now();
  let pause = 400;
  try {
    if (!document.hidden) await look();
    if (state && rounds++ > 0) pause = Math.min(longestPause, Math.max(pause, 8 * (performance.now() - began)));
  } catch (error) {
    setTimeout(() => isGone || complain(`The page cannot follow the cluster: ${error.message}`), 2 * healthPauseMs);
    pause = 2000;
  }
  setTimeout(round, pause);
}
document.addEventListener('visibilitychange', () => !document.hidden && state && look().catch(() => {}));
round();
checkHealth();
