// The list of the chosen partition's latest records, which follows the log for as long as it is open.

/**
 * @typedef { {key: string, topic: string, number: number, leader: number, leader_epoch: number, writable: number,
 *     log_start: number, lso: number, hw: number}} ListedPartition
 * @typedef { {records: StoredRecord[], isCut: boolean}} LatestRecords
 */

const mostCommitted = 10;
const mostOfAnyState = 20;
const readPauseMs = 1000;
const cleanerPauseMs = 15_000;  // Compaction removes records without moving an offset.
const readPoints = /\*|^(objects\.get|metadata\.(get|list)|ledgers\.read)$/;
/** @type { {key: string, log: string, readAt: number, virtualMs: number} | undefined} */
let openList;
let isReading = false;

/**
 * Returns the last offset from which `limit` records can be read, or `start`. Markers, aborted records and compaction
 * leave gaps of any size, so it looks back in doubling steps and then halves the interval.
 * @param {Fields & {limit: number}} fields
 * @param {number} start
 * @param {number} end
 */
async function startOfLatest(fields, start, end) {
  /** @param {number} from */
  const isEnough = async from => {
    /** @type { {records: StoredRecord[], more?: unknown}} */
    const {records, more} = await runCommand('read_records', {...fields, from, decode: false});
    return records.every(({offset}) => offset < end) && (records.length === fields.limit || Boolean(more));
  };
  let low = Math.max(start, end - fields.limit);
  let high = low + 1;
  while (low > start && !await isEnough(low)) [low, high] = [Math.max(start, 2 * low - end), low];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (await isEnough(middle)) low = middle; else high = middle;
  }
  return low;
}

/**
 * Reads up to `limit` records in [from, end). Large ones take several pages.
 * @param {Fields & {limit: number}} fields
 * @param {number} from
 * @param {number} end
 */
async function readBetween(fields, from, end) {
  /** @type {StoredRecord[]} */
  const records = [];
  for (let next = from; next < end && records.length < fields.limit;) {
    const page = await runCommand('read_records', {...fields, from: next});
    records.push(...page.records);
    next = page.more?.[0].offset ?? end;
  }
  return records.filter(({offset}) => offset < end);
}

/**
 * @param {Fields} fields
 * @param {number} start
 * @param {number} end
 * @param {number} count
 * @returns {Promise<LatestRecords>}
 */
async function readLatest(fields, start, end, count) {
  const oneMore = {...fields, limit: count + 1};
  const from = await startOfLatest(oneMore, start, end);
  const records = await readBetween(oneMore, from, end);
  return {records: records.slice(-count), isCut: from > start || records.length > count};
}

/**
 * @param {Fields} place
 * @param {StoredRecord[]} records
 */
async function abortedAmong(place, records) {
  const fields = {...place, only_aborted: true, decode: false, limit: records.length};
  const aborted = records.length ? await readBetween(fields, records[0].offset, records[records.length - 1].offset + 1) : [];
  return new Set(aborted.map(({offset}) => offset));
}

/** @param {string} words */
const listNote = words => make('li.quiet', {}, words);

/**
 * The latest committed records are listed however many aborted ones follow them.
 * @param {ListedPartition} partition
 */
async function linesBelowLso({topic, number, log_start: start, lso}) {
  const place = {topic, partition: number};
  const committed = await readLatest(place, start, lso, mostCommitted);
  const first = committed.isCut ? committed.records[0]?.offset : start;
  const all = first + committed.records.length === lso ? committed :
      await readLatest({...place, uncommitted: true}, start, lso, mostOfAnyState);
  const aborted = all === committed ? new Set() : await abortedAmong(place, all.records);
  const wholeFrom = all.records[0]?.offset ?? lso;
  const earlier = committed.records.filter(({offset}) => offset < wholeFrom);
  const lastCommitted = committed.records.at(-1)?.offset ?? -1;
  const cut = earlier.length ? `Before offset ${grouped(wholeFrom)}, only the latest committed records are listed.` :
                               `The records before offset ${grouped(wholeFrom)} are left out.`;
  return [...(all.isCut ? [listNote(cut)] : []), ...[...earlier, ...all.records].map(record =>
      buildRecord(topic, record, aborted.has(record.offset) ? 'aborted' : record.offset > lastCommitted ? 'undecided' : undefined))];
}

/** @param {ListedPartition} partition */
async function linesFromLso({topic, number, lso, hw}) {
  if (lso >= hw) return [];
  const place = {topic, partition: number};
  const first = await readBetween({...place, uncommitted: true, limit: 1}, lso, lso + 1);
  const {records, isCut} = await readLatest({...place, uncommitted: true}, lso + 1, hw, mostOfAnyState);
  const aborted = await abortedAmong(place, records);
  return [make('li.warn', {}, `An open transaction holds back everything from offset ${grouped(lso)} on.`),
          ...first.map(record => buildRecord(topic, record, 'open')),
          ...(isCut ? [listNote(`The records from here to offset ${grouped((records[0]?.offset ?? hw) - 1)} are left out.`)] : []),
          ...records.map(record => buildRecord(topic, record, aborted.has(record.offset) ? 'aborted' : 'behind the LSO'))];
}

/** @param {ListedPartition} partition */
const logLook = ({leader_epoch: epoch, log_start: start, lso, hw}) => [epoch, start, lso, hw].join();

/** @param {ListedPartition} partition */
async function fillRecords(partition) {
  const list = {key: partition.key, log: logLook(partition), readAt: performance.now(), virtualMs: virtualMs(state)};
  const before = openList;
  const lines = [...await linesBelowLso(partition), ...await linesFromLso(partition)];
  if (partition.key !== chosen || (before && !openList)) return;
  openList = list;
  if (!lines.length) lines.push(listNote('no records'));
  // A part that somebody has marked stays marked.
  if (lines.map(line => line.textContent).join('') !== byId('records').textContent) byId('records').replaceChildren(...lines);
  byId('records-stale').hidden = true;
  byId('close-records').hidden = false;
}

function closeRecords() {
  openList = undefined;
  byId('records').replaceChildren();
  byId('records-stale').hidden = byId('close-records').hidden = true;
}

/**
 * A read that nobody has asked for must not fire a rule, nor wait for a leader.
 * @param {ListedPartition} partition
 */
function canReadUnasked({leader, writable}) {
  const {settled, brokers, rules} = state;
  return settled && writable && brokers.every(({id, status, fenced}) => status === 'running' || (fenced && id !== leader)) &&
      !rules.some(rule => rule.left !== 0 && readPoints.test(rule.point));
}

/** @param {ListedPartition | undefined} partition The chosen one. */
function followRecords(partition) {
  if (!openList) return;
  if (!partition || partition.key !== openList.key) return closeRecords();
  const hasChanged = logLook(partition) !== openList.log;
  const canRead = !isReading && canReadUnasked(partition);
  if (hasChanged && !canRead) byId('records-stale').hidden = false;
  const isDue = hasChanged || !byId('records-stale').hidden || virtualMs(state) - openList.virtualMs > cleanerPauseMs;
  if (!isDue || !canRead || performance.now() - openList.readAt < readPauseMs) return;
  isReading = true;
  openList.readAt = performance.now();
  fillRecords(partition).catch(() => { byId('records-stale').hidden = !openList; }).finally(() => { isReading = false; });
}

// The call for the test comes first, so that it is the one which meets a fault.
async function openRecords() {
  const {key, topic, number, log_start: start, lso} = chosenPartition();
  const from = Math.max(0, start, lso - mostCommitted);
  if (!await act('read_records', {topic, partition: number, limit: mostCommitted, from}) || chosenPartition()?.key !== key) return;
  await fillRecords(chosenPartition());
  reveal(byId('records'));
}

byId('read').addEventListener('click', () => openRecords().catch(error => complain(error.message)));
byId('close-records').addEventListener('click', closeRecords);
