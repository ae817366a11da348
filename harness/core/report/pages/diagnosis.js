// The sentences that open both pages.

/** @typedef { {kind: string, text: string, partitions: string[]}} Trouble */

/** @type {Record<string, string>} */
const troubleLabels = {lost: 'Lost records', leader: 'Unavailable', fenced: 'Fenced', refused: 'Refused', duplicate: 'Duplicate',
                       reordered: 'Out of order', lso: 'Stuck LSO', silent: 'Not received', repeated: 'Received again',
                       aborted: 'Aborted records', group: 'Stuck group', subscription: 'Subscription'};

/** @param {Trouble} trouble */
const troubleColour = ({kind}) => ['lost', 'leader', 'fenced', 'refused', 'duplicate', 'reordered'].includes(kind) ? 'bad' : 'warn';

/** @param {Trouble} trouble */
function buildTrouble(trouble) {
  return make('li', {}, make(`b.${troubleColour(trouble)}`, {}, troubleLabels[trouble.kind]), make('span', {}, trouble.text));
}

/**
 * Returns the place of the first sentence that affects each partition.
 * @param {Trouble[]} troubles
 * @returns {Map<string, number>}
 */
function troubledPartitions(troubles) {
  const places = new Map();
  troubles.forEach((trouble, place) => {
    for (const name of trouble.partitions) if (!places.has(name)) places.set(name, place);
  });
  return places;
}
