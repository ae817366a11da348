// The storage panel shows the activation barrier, the stores and the stream of one partition. Sizing the stores takes
// time, so the panel is loaded only once somebody has asked for it, and less often than the overview.

const storagePauseMs = 2000;
/** @type { {topic: string, partition: number, readAt: number} | undefined} */
let shownStorage;

/**
 * @param {string} name
 * @param {string} description
 */
function storageLine(name, description) {
  return make('li', {}, make('b', {}, name), make('span.second', {}, description));
}

/** @param { {name: string, status: string, keys: number, bytes?: number}} store */
function storeLine(store) {
  const size = counted(store.keys, 'key') + (store.bytes === undefined ? '' : `, ${counted(store.bytes, 'byte')}`);
  return storageLine(store.name, store.status === 'down' ? `down, ${size}` : size);
}

/**
 * @param {string} topic
 * @param {number} partition
 */
async function streamLines(topic, partition) {
  const stream = await runCommand('get_partition_storage', {topic, partition, limit: 20});
  const head = `stream ${stream.stream}, ${stream.profile}, offsets ${stream.trim_offset} to ${stream.committed_end}, ` +
               `session of broker ${stream.session_broker} in leader epoch ${stream.session_leader_epoch}`;
  const lines = [storageLine(`${topic}-${partition}`, stream.problem || head)];
  for (const commit of stream.commits) {
    lines.push(storageLine(`${commit.start_offset} to ${commit.end_offset}`, commit.stores.join(', ') || 'lost'));
  }
  if (stream.next_from !== undefined) lines.push(storageLine('…', `more commits from offset ${stream.next_from}`));
  return lines;
}

async function showStorage() {
  const asked = shownStorage;
  if (!asked || performance.now() - asked.readAt < storagePauseMs) return;
  asked.readAt = performance.now();
  let lines;
  try {
    /** @type { {activation: string, obstacle: string, stores: Parameters<typeof storeLine>[0][],
     *          not_ready: {broker: number, step: string, reason: string}[]}} */
    const storage = await runCommand('get_storage');
    lines = [
        storageLine('activation', `${storage.activation} ${storage.obstacle}`),
        ...storage.not_ready.map(broker => storageLine(`broker ${broker.broker}`, `${broker.step} ${broker.reason}`)),
        ...storage.stores.map(storeLine),
        ...(asked.topic ? await streamLines(asked.topic, asked.partition) : [])];
  } catch (error) {
    lines = [make('li.bad', {}, /** @type {Error} */ (error).message)];
  }
  if (asked === shownStorage) byId('storage').replaceChildren(...lines);
}

byId('storage-form').addEventListener('submit', event => {
  event.preventDefault();
  shownStorage = {topic: byId('storage-topic').value, partition: Number(byId('storage-partition').value), readAt: -Infinity};
  showStorage().then(() => reveal(byId('storage')));
});
