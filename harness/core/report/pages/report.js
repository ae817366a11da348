// A recorded run: its events in a list, and what each was about. The timeline is in timeline.js.

let run = null;    // as run_report.cc has written it
let listed = [];   // numbers of the events that the list shows
let chosen = -1;   // the number of one
let found = null;  // for each event whether it matches what is searched; null: nothing is

// Columns of an event. Only a loss has the last three.
const [AT, TOOK, KIND, BROKER, WHO, WHAT, RESULT, FLAGS, PARTITION, FIRST_LOST, LAST_LOST] = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10];
const FAILED = 1;
const ROUTINE = 2;
const kindOf = event => run.kinds[event[KIND]];
const textOf = event => [WHO, WHAT, RESULT].map(column => run.texts[event[column]]);
const isLoss = event => event.length > PARTITION;

async function unpack(element) {
  const bytes = Uint8Array.from(atob(element.textContent), letter => letter.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return JSON.parse(await new Response(stream).text());
}

// --- the list: only rows that can be seen are there ---

const rowHeight = 42;
const rows = [];

function chooseListed() {
  const routine = $('routine').checked;
  listed = [];
  run.events.forEach((event, number) => {
    if ((routine || !(event[FLAGS] & ROUTINE)) && (!found || found[number])) listed.push(number);
  });
  $('depth').style.height = `${listed.length * rowHeight}px`;
}

function fillEvent(row, number, place) {
  const event = run.events[number];
  const [who, what, result] = textOf(event);
  row.id = `e-${place}`;
  row.number = number;
  row.style.top = `${place * rowHeight}px`;
  row.className = ['event', `of-${kindOf(event)}`, event[FLAGS] & FAILED && 'failed',
                   event[FLAGS] & ROUTINE && 'routine'].filter(Boolean).join(' ');
  row.setAttribute('aria-selected', number === chosen);
  row.title = `${who} ${what} ${result}`;
  row.children[0].textContent = clock(event[AT] / 1000);
  row.children[1].textContent = who;
  row.children[2].textContent = result;
  row.children[3].textContent = what;
}

function showList() {
  const list = $('events');
  const first = Math.max(0, Math.floor(list.scrollTop / rowHeight) - 3);
  const count = Math.min(listed.length - first, Math.ceil(list.clientHeight / rowHeight) + 7);
  while (rows.length < count) {
    const row = make('div.event', {role: 'option'}, make('time'), make('span.who'), make('span.result'), make('span.what'));
    row.onclick = () => openEvent(row.number);
    rows.push(row);
    $('depth').append(row);
  }
  rows.forEach((row, i) => {
    row.hidden = i >= count;
    if (!row.hidden) fillEvent(row, listed[first + i], first + i);
  });
}

// --- one event ---

const chunks = new Map();
function detailsOf(number) {
  const chunk = Math.floor(number / run.chunk);
  if (!chunks.has(chunk)) chunks.set(chunk, unpack(document.getElementsByClassName('details')[chunk]));
  return chunks.get(chunk).then(details => details[number % run.chunk]);
}

// JSON as people read it: a line for each field, no brackets. What was too long has been cut and is no JSON any more.
function pretty(text) {
  const out = make('pre');
  const write = (value, indent, name) => {
    const lead = '  '.repeat(indent);
    if (name !== undefined) out.append(lead, make('b', {}, `${name} `));
    if (value === null || typeof value !== 'object') return out.append(`${value === null ? '–' : value === '' ? "''" : value}\n`);
    if (!Object.keys(value).length) return out.append('none\n');
    if (Array.isArray(value) && value.every(one => typeof one !== 'object')) return out.append(`${value.join(', ')}\n`);
    if (name !== undefined) out.append('\n');
    const deeper = indent + (name === undefined ? 0 : 1);
    if (!Array.isArray(value)) return Object.entries(value).forEach(([key, one]) => write(one, deeper, key));
    value.forEach((one, i) => value.length > 1 ? write(one, deeper, i + 1) : write(one, deeper));
  };
  try { write(JSON.parse(text), 0); } catch { out.textContent = text; }
  return out;
}

async function showDetails() {
  const number = chosen;
  const event = run.events[number];
  const [who, what, result] = textOf(event);
  const is_request = kindOf(event) === 'request';
  const took = event[TOOK] >= 0 ? `, response after ${duration(event[TOOK] / 1000)}` : is_request ? ', no response' : '';
  const parts = [
    make('h3', {}, `${what}`),
    make(`p.${event[FLAGS] & FAILED ? 'bad' : 'second'}`, {}, result),
    make('p.quiet', {}, `${who} `, ...(is_request ? ['to broker ', brokerMark(event[BROKER]), ' '] : []), `at ${clock(event[AT] / 1000)}${took}`),
  ];
  $('details').replaceChildren(...parts);
  if (!is_request) return;
  const [request, answer] = await detailsOf(number);
  if (number !== chosen) return;
  if (request) $('details').append(make('h4', {}, 'request'), pretty(request));
  if (answer) $('details').append(make('h4', {}, 'response'), pretty(answer));
}

function choose(number, scroll = false) {
  chosen = number;
  const place = listed.indexOf(number);
  const list = $('events');
  if (place >= 0) list.setAttribute('aria-activedescendant', `e-${place}`);
  const top = place * rowHeight;
  const hidden = top < list.scrollTop || top + rowHeight > list.scrollTop + list.clientHeight;
  if (place >= 0 && (scroll || hidden)) list.scrollTop = top - (scroll ? list.clientHeight / 2 : 60);
  showList();
  showDetails();
  timeline.show(number);
}

// What a click opens must come into the window, which the page may not fit.
function openEvent(number, scroll = false) {
  choose(number, scroll);
  $('details').scrollIntoView({block: 'nearest'});
}

$('events').addEventListener('scroll', showList, {passive: true});
$('events').addEventListener('keydown', event => {
  const steps = {ArrowDown: 1, ArrowUp: -1, PageDown: 15, PageUp: -15, Home: -Infinity, End: Infinity};
  if (!(event.key in steps) || !listed.length) return;
  event.preventDefault();
  choose(listed[Math.min(listed.length - 1, Math.max(0, listed.indexOf(chosen) + steps[event.key]))]);
});
$('routine').addEventListener('change', () => { chooseListed(); showList(); });

// --- search: every text is looked at once ---

function search() {
  const words = $('search').value.toLowerCase().split(/\s+/).filter(Boolean);
  found = null;
  if (words.length) {
    const texts = run.texts.map(text => text.toLowerCase());
    const has = words.map(word => texts.map(text => text.includes(word)));
    found = run.events.map(event => has.every(of => of[event[WHO]] || of[event[WHAT]] || of[event[RESULT]]));
  }
  chooseListed();
  $('found').textContent = words.length ? counted(listed.length, 'event') : '';
  $('events').scrollTop = 0;
  showList();
  timeline.draw();
}
$('search').addEventListener('input', search);
$('search').addEventListener('keydown', event => {
  if (event.key !== 'Enter' || !listed.length) return;
  const next = listed.find(number => number > chosen);
  openEvent(next === undefined ? listed[0] : next, true);
});

$('lost').addEventListener('click', () => {
  const losses = [...run.events.keys()].filter(number => isLoss(run.events[number]));
  if (losses.length) openEvent(losses.find(number => number > chosen) ?? losses[0], true);
});

// Without a time, the fault is the first action of a rule.
function chooseFault(us) {
  const isFault = event => us === undefined ? kindOf(event) === 'rule' : event[AT] >= us;
  const number = listed.find(one => isFault(run.events[one]));
  if (number !== undefined) choose(number, true);
}

addEventListener('DOMContentLoaded', async () => {
  run = await unpack($('run'));
  const {name, events, end_us: end, seed, version, problem, finding, notice} = run;
  document.title = `${name} – Wavetank`;
  $('name').textContent = name;
  const earlier = run.dropped ? ` (${grouped(run.dropped)} earlier ones are left out)` : '';
  $('facts').textContent = `${counted(events.length, 'event')}${earlier} in ${duration(end / 1000)}, ` +
      `${new Date(run.start_ms).toISOString().slice(0, 16).replace('T', ' ')} UTC, seed ${seed}`;
  $('facts').title = `${$('facts').textContent}, made by version ${version}`;
  $('lost').textContent = `${counted(run.lost_acknowledged, 'acknowledged record')} lost`;
  $('lost').hidden = !run.lost_acknowledged;
  $('problem').textContent = [finding && `An invariant was violated: ${finding}`, problem && `Not to the end of the run: ${problem}`,
                              notice && `${notice[0].toUpperCase()}${notice.slice(1)}.`].filter(Boolean).join('\n');
  $('problem').hidden = !$('problem').textContent;
  $('diagnosis').replaceChildren(...run.diagnosis.map(buildTrouble));
  $('diagnosis').hidden = !run.diagnosis.length;
  $('deliveries').lastChild.replaceChildren(...run.deliveries.map(text => make('li', {}, text)));
  $('deliveries').hidden = !run.deliveries.length;
  $('events').style.setProperty('--time', `${clock(end / 1000).length}ch`);
  chooseListed();
  timeline.begin();
  showList();
  if (run.opens_at >= 0) choose(run.opens_at, true);
  if ($('finding-data')) showFinding(await unpack($('finding-data')), chooseFault);
  document.body.dataset.ready = 'yes';
});
