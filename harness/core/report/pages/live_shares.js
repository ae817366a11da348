// The locks and delivery counts of share groups.

/**
 * @typedef { {first_offset: number, last_offset: number, state: string, delivery_count: number, member_id?: string,
 *     client_id?: string, lock_expires_in_ms?: number}} ShareRange
 * @typedef { {topic: string, partition: number, start_offset: number, lag?: number, ranges: ShareRange[]}} SharePartition
 */

// Each share group takes a query of its own in every round.
const mostShareGroups = 10;
const mostSharePartitions = 40;
const mostShareRanges = 12;

/** @param {ShareRange} range */
function buildShareRange(range) {
  const {first_offset: first, last_offset: last, state: status, delivery_count: deliveries} = range;
  const lock = `locked by ${range.client_id ?? range.member_id} for ${Math.ceil((range.lock_expires_in_ms ?? 0) / 1000)} s`;
  const count = status === 'acquired' ? `delivery ${deliveries}` : `delivered ${deliveries === 1 ? 'once' : `${deliveries} times`}`;
  return make(`span.range.${status}`, {}, make('b', {}, first === last ? grouped(first) : `${grouped(first)}–${grouped(last)}`),
      ` ${status === 'acquired' ? lock : status}${deliveries > 0 && status !== 'acknowledged' ? `, ${count}` : ''}`);
}

/** @param {SharePartition} partition */
function buildSharePartition({topic, partition, start_offset: start, lag, ranges}) {
  const progress = start < 0 ? 'not fetched yet' : `starts at ${grouped(start)}, ${lag === undefined ? 'lag unknown' : `${grouped(lag)} unfinished`}`;
  return make('div.member', {}, make('span', {}, `${topic}-${partition}`), make('span.quiet', {}, progress),
      make('span.ranges', {}, ...ranges.slice(0, mostShareRanges).map(buildShareRange),
          ranges.length > mostShareRanges && make('span.quiet', {}, `and ${counted(ranges.length - mostShareRanges, 'more range')}`)));
}

/** @param {string} words */
const shareNote = words => make('div.member.quiet', {}, words);

/** @param {unknown} group */
async function shareLines(group) {
  /** @type { {partitions: SharePartition[]}} */
  const {partitions: all} = await runCommand('get_share_group', {share_group: group});
  return [...all.slice(0, mostSharePartitions).map(buildSharePartition),
          ...(all.length > mostSharePartitions ? [shareNote(`and ${counted(all.length - mostSharePartitions, 'more partition')}`)] : [])];
}

// The locks change all the time, so they are filled in apart from the group and its buttons.
async function showShares() {
  for (const [i, element] of [...byId('groups').querySelectorAll('.shares')].entries()) {
    const group = element.closest('.group')?.getAttribute('data-key');
    element.replaceChildren(...i < mostShareGroups ? await shareLines(group).catch(error => [shareNote(error.message)]) :
                                                     [shareNote(`Locks are shown for the first ${mostShareGroups} share groups.`)]);
  }
}
