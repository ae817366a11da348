// Partitions, groups, transactions and subscriptions of the running cluster.

// --- partitions: only rows that can be seen are there ---

let partitions = [];  // all
let shown = [];       // that the filter leaves
/** @type {string | null} The key of one. */
let chosen = null;
let rows = [];

const chosenPartition = () => partitions.find(one => one.key === chosen);
// In a narrow list a row has two lines, and so has the head.
const rowHeightNow = () => $('partitions').firstElementChild.offsetHeight || 32;

function readPartitions() {
  const before = new Map(partitions.map(partition => [partition.key, partition.leo]));
  const troubled = troubledPartitions(state.diagnosis);
  partitions = state.topics.flatMap(topic => topic.partitions.map((numbers, number) => {
    const partition = {topic: topic.name, number, key: `${topic.name}-${number}`,
                       replicas: topic.replicas[number], isr: topic.isr[number]};
    state.columns.forEach((column, i) => { partition[column] = numbers[i]; });
    partition.changed = before.has(partition.key) && before.get(partition.key) !== partition.leo;
    const trouble = state.diagnosis[troubled.get(partition.key)];
    if (trouble) partition.trouble = {kind: trouble.kind};
    return partition;
  }));
  const place = ({key}) => troubled.get(key) ?? state.diagnosis.length;
  if (troubled.size) partitions.sort((a, b) => place(a) - place(b));
}

function choosePartitions() {
  const words = $('filter').value.toLowerCase().split(/\s+/).filter(Boolean);
  const fits = (partition, word) => {
    const [, name, value] = /^(leader|epoch):(.*)$/.exec(word) || [];
    if (name) return String(partition[name === 'epoch' ? 'leader_epoch' : name]) === value;
    return partition.key.toLowerCase().includes(word);
  };
  const internal = $('internal').checked;
  shown = partitions.filter(partition => (internal || !partition.topic.startsWith('__')) &&
                                         words.every(word => fits(partition, word)));
  const leaderless = shown.filter(partition => partition.leader < 0).length;
  const shrunk = shown.filter(({isr, replicas}) => isr.length < replicas.length).length;
  $('partition-count').textContent = [counted(shown.length, 'partition'), leaderless && `${grouped(leaderless)} without a leader`,
                                      shrunk && `${grouped(shrunk)} under-replicated`].filter(Boolean).join(', ');
}

function showPartitions() {
  choosePartitions();
  const list = $('partitions');
  const rowHeight = rowHeightNow();
  $('depth').style.height = `${Math.max(1, shown.length) * rowHeight}px`;
  const first = Math.max(0, Math.floor(list.scrollTop / rowHeight) - 2);
  const count = Math.min(shown.length - first, Math.ceil((list.clientHeight || 452) / rowHeight) + 4);
  const deepest = shown.reduce((most, partition) => Math.max(most, partition.leo), 1);
  list.style.setProperty('--digits', grouped(deepest).length);
  while (rows.length < count) {
    const cells = ['name', '', 'isr', 'number second', '', 'number quiet', 'number', 'number', 'number'];
    const row = make('div.row', {role: 'option'}, ...cells.map(name => make('span', {className: name})));
    row.onclick = () => choose(row.partition.key);
    rows.push(row);
    $('depth').append(row);
  }
  rows.forEach((row, i) => {
    row.hidden = i >= count;
    if (row.hidden) return;
    row.style.top = `${(first + i) * rowHeight}px`;
    fillRow(row, shown[first + i], first + i, deepest);
  });
  showChosen();
}

function fillRow(row, partition, place, deepest) {
  row.partition = partition;
  row.id = `p-${place}`;
  row.setAttribute('aria-selected', partition.key === chosen);
  row.classList.toggle('changed', partition.changed);
  const look = JSON.stringify([partition, deepest]);
  if (row.look === look) return;
  row.look = look;
  const {leader, leader_epoch: epoch, log_start: start, lso, hw, leo} = partition;
  const [name, mark, replicas, ofEpoch, log, ...numbers] = row.children;
  const {key, trouble} = partition;
  const marks = [...lossMarks(partition)];
  if (trouble && !marks.length) marks.push(make(`span.pill.${troubleColour(trouble)}`, {title: troubleLabels[trouble.kind]}, troubleLabels[trouble.kind]));
  name.replaceChildren(make('span', {title: key}, make('bdi', {dir: 'ltr'}, key)), ...marks);
  replicas.replaceChildren(...replicaMarks(partition));
  mark.replaceChildren(brokerMark(leader));
  ofEpoch.textContent = epoch;
  const part = offset => `${Math.max(0, offset / deepest * 100).toFixed(2)}%`;
  const tank = make('span.tank', {style: `--of: var(${brokerColour(leader)})`,
                                  title: hw > lso ? `${hw - lso} held back by an open transaction` : ''});
  if (leo > start) tank.append(make('i', {style: `left: ${part(start)}; width: ${part(lso - start)}`}));
  if (hw > lso) tank.append(make('i.open', {style: `left: ${part(lso)}; width: ${part(hw - lso)}`}));
  log.replaceChildren(tank);
  [start, lso, hw, leo].forEach((offset, i) => {
    numbers[i].textContent = offset < 0 ? '–' : grouped(offset);
    numbers[i].classList.toggle('warn', i === 1 && hw > lso);
  });
}

function choose(key) {
  chosen = chosen === key ? null : key;
  showPartitions();
  showDetails();
  if (chosen) reveal($('chosen'));
}

// The format can change, and the live view lacks it, so it is asked for with each new change of the timeline.
async function showEntryFormat() {
  const topic = chosenPartition()?.topic;
  if (topic === undefined) return;
  const look = `${chosen} ${state.change}`;
  if ($('entry-format').asked === look) return;
  $('entry-format').asked = look;
  const details = await runCommand('get_topic', {topic}).catch(() => null);  // The topic may be gone.
  if (details && chosen?.startsWith(`${topic}-`)) $('entry-format').textContent = `entry format ${details.properties.kafkaEntryFormat ?? 'pulsar'}`;
}

function showChosen() {
  const partition = chosenPartition();
  $('chosen').hidden = !partition;
  if (!partition || $('chosen-name').textContent !== chosen) $('replicas').replaceChildren();
  followRecords(partition);
  const place = shown.indexOf(partition);
  if (place >= 0) $('partitions').setAttribute('aria-activedescendant', `p-${place}`);
  if (!partition) return;
  const {topic, number, leader, replicas, isr} = partition;
  const replicated = state.log_kind === 'replicated';
  const others = state.brokers.filter(({id, status}) => id !== leader && status === 'running' && isr.includes(id));
  // The command would wait for the next leader, and crash that one.
  const canCrash = state.brokers.some(({id, status}) => id === leader && status !== 'down');
  const look = JSON.stringify([chosen, leader, canCrash, isr, others.map(broker => broker.id)]);
  if ($('leader-actions').look === look) return;
  $('leader-actions').look = look;
  const where = {topic, partition: number};
  if ($('chosen-name').textContent !== chosen) $('entry-format').textContent = '';
  $('chosen-name').textContent = chosen;
  $('leader-actions').replaceChildren(...[
    ...others.slice(0, 8).map(({id}) => button(`Move to ${id}`, '', () => act('move_leader', {...where, to: id}))),
    leader !== replicas[0] && isr.includes(replicas[0]) && button('Elect preferred', '', () => act('elect_leader', where)),
    leader < 0 && replicated && button('Unclean election', 'harm', () => act('elect_leader', {...where, unclean: true})),
    canCrash && button('Crash its leader', 'harm', () => act('crash_leader', {topic, partition: number})),
  ].filter(Boolean));
}

$('write').addEventListener('submit', event => {
  event.preventDefault();
  const {topic, number} = chosenPartition();
  act('write_records', {topic, records: [{value: $('new-value').value, partition: number}]});
});

$('partitions').addEventListener('scroll', showPartitions, {passive: true});
$('partitions').addEventListener('keydown', event => {
  const steps = {ArrowDown: 1, ArrowUp: -1, PageDown: 12, PageUp: -12, Home: -Infinity, End: Infinity};
  if (event.key === 'Enter' && chosen) {
    $('chosen').focus({preventScroll: true});
    reveal($('chosen'));
  }
  if (event.key === 'Escape' && chosen) choose(chosen);
  if (!(event.key in steps) || !shown.length) return;
  event.preventDefault();
  const from = shown.findIndex(partition => partition.key === chosen);
  const to = Math.min(shown.length - 1, Math.max(0, from + steps[event.key]));
  chosen = shown[to].key;
  const list = $('partitions');
  const rowHeight = rowHeightNow();
  list.scrollTop = Math.min(Math.max(list.scrollTop, (to + 2) * rowHeight - list.clientHeight), to * rowHeight);
  showPartitions();
  showDetails();
});
$('filter').addEventListener('input', () => { $('partitions').scrollTop = 0; showPartitions(); });
$('internal').addEventListener('change', () => { showCluster(); showPartitions(); });
addEventListener('resize', () => state && showPartitions());

// --- groups, transactions, subscriptions ---

const mostOwned = 40;
const mostSubscriptions = 200;  // From so many on, the overview adds no further topic.

function buildGroup(group) {
  const offsets = new Map(group.offsets.map(offset => [`${offset.topic}-${offset.partition}`, offset]));
  const progress = ({topic, partition}) => {
    const key = `${topic}-${partition}`;
    const offset = offsets.get(key);
    offsets.delete(key);
    const lag = offset && offset.lag > 0 && make('b', {}, ` ${grouped(offset.lag)} behind`);
    return make('span', {title: offset ? `committed ${offset.offset}` : 'nothing committed'}, key, lag);
  };
  const some = (list, build) => list.slice(0, mostOwned).map(build).concat(
      list.length > mostOwned ? [make('span.quiet', {}, `and ${list.length - mostOwned} more`)] : []);
  const namesakes = new Map();
  for (const name of group.members.flatMap(member => [...new Set([member.instance_id, member.client_id])]))
    namesakes.set(name, (namesakes.get(name) ?? 0) + 1);
  const members = group.members.map((member, memberIndex) => {
    const name = member.instance_id || member.client_id;
    const isShared = namesakes.get(name) > 1;
    const expire = () => isShared || !name ? act('expire_member', {group: group.group, member: member.member_id}, {memberIndex}) :
                                             act('expire_member', {group: group.group, member: name});
    return make('div.member', {}, make('span', {title: member.member_id}, name),
        make('span.owned', {}, ...(member.partitions.length ? some(member.partitions, progress) : [make('span.quiet', {}, 'no partition')])),
        make('span.does', {}, button('Expire', 'harm', expire)));
  });
  const rest = [...offsets.values()];
  return make('div.group', {},
      make('div', {}, make('strong', {}, group.group), make('span.pill', {}, group.kind),
          make(`span.${group.state === 'Stable' ? 'second' : 'warn'}`, {}, group.state),
          make('span.second', {}, counted(group.members.length, 'member')),
          group.lag !== undefined && group.kind !== 'share' && make(`span.${group.lag ? 'warn' : 'second'}`, {}, group.lag ? `${grouped(group.lag)} behind` : 'up to date'),
          make('span.quiet', {}, 'coordinator ', brokerMark(group.coordinator))),
      ...members,
      group.kind === 'share' ? make('div.shares') : rest.length > 0 && make('div.member', {}, make('span.quiet', {}, 'nobody reads'), make('span.owned', {}, ...some(rest, progress))));
}

function buildTransaction(transaction) {
  const id = transaction.transactional_id;
  const open = ['Ongoing', 'OPEN'].includes(transaction.state);
  const where = transaction.partitions.map(partition => `${partition.topic}-${partition.partition}`);
  return make('li', {}, make('strong', {}, id), make(`span.${open ? 'warn' : 'second'}`, {}, transaction.state),
      make('span.second', {}, where.slice(0, 6).join(', ') + (where.length > 6 ? ` and ${where.length - 6} more` : '')),
      make('span.quiet', {}, transaction.producer_id < 0 ? 'Pulsar' : `producer ${transaction.producer_id}, epoch ${transaction.epoch}`),
      open && make('span.does', {}, button('Abort', 'harm', () => act('abort_transaction', {transaction: id}))));
}

function buildSubscription({topic, partition, subscription, backlog, consumers}) {
  return make('li', {}, make('strong', {}, subscription), make('span.second', {}, `${topic}-${partition}`),
      make(`span.${backlog ? 'warn' : 'second'}`, {}, backlog ? `${grouped(backlog)} not acknowledged` : 'all acknowledged'),
      make('span.quiet', {}, consumers.map(consumer => consumer.name).join(', ') || 'no consumer'));
}

function showLists() {
  const lists = [['groups', group => group.group, buildGroup], ['transactions', one => one.transactional_id, buildTransaction],
                 ['subscriptions', one => `${one.topic}-${one.partition} ${one.subscription}`, buildSubscription],
                 ['rules', rule => rule.rule, buildRule]];
  for (const [name, keyOf, build] of lists) {
    // The time that a transaction has left would make another row of it each time.
    const items = state[name].map(({left_ms, ...item}) => item);
    keep($(name), items, keyOf, build);
    if ($(`${name}-section`)) $(`${name}-section`).hidden = !items.length;
  }
  for (const name of ['groups', 'transactions']) {
    const [listed, count] = [state[name].length, state.counts[name]];
    $(`${name}-count`).textContent = count > listed ? `the first ${listed} of ${grouped(count)}` : '';
  }
  $('subscriptions-count').textContent = state.subscriptions.length >= mostSubscriptions ? 'those of further topics are left out' : '';
}

// --- the schema registry ---

const mostSubjects = 100;
const mostVersions = 8;

function buildSubject({subject, compatibility, versions, ids}) {
  const buttons = versions.map((version, i) =>
      Object.assign(button(`v${version}`, 'schema', () => showSchema({subject}, version)), {title: `id ${ids[i]}`}));
  return make('li', {}, make('strong', {}, subject), make('span.second', {}, `version ${versions.at(-1)}, id ${ids.at(-1)}`),
      make('span.quiet', {}, `${counted(versions.length, 'version')}, compatibility ${compatibility}`),
      make('span.does', {}, ...buttons.slice(-mostVersions)));
}

function showRegistry() {
  const subjects = state.registry?.subjects ?? [];
  $('registry-section').hidden = !subjects.length;
  keep($('subjects'), subjects.slice(0, mostSubjects), one => one.subject, buildSubject);
  $('subjects-count').textContent = subjects.length > mostSubjects ?
      `the first ${mostSubjects} of ${grouped(subjects.length)} subjects` : counted(subjects.length, 'subject');
}
