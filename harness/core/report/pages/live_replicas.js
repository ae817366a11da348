// The replicas and the lost records of partitions. Only a replicated log has copies with offsets of their own.

/**
 * @typedef { {broker: number, log_start: number, leo: number, hw: number, flushed: number}} ReplicaLog
 * @typedef { {leader: number, isr: number[], elr: number[], replica_logs: ReplicaLog[]}} ReplicatedPartition
 * @typedef { {key: string, topic: string, number: number, replicas: number[], isr: number[], lost: number, lost_acknowledged: number}} PartitionRow
 * @typedef { {topic: string, partition: number, leader_epoch: number, first_offset: number, last_offset: number,
 *     acknowledged: number, cause: string}} Loss
 */

const mostLossLines = 10;
/** @type {Record<string, string>} */
const lossCauses = {
  not_replicated: 'the new leader had not fetched them', unclean_election: 'an unclean election',
  last_known_leader: 'the last known leader came back without them', lost_disk: 'the last in-sync replica came back without them',
};

/** @param {PartitionRow} partition */
function replicaMarks({replicas, isr}) {
  return replicas.map(id => make(`span.replica${isr.includes(id) ? '' : '.behind'}`,
      {style: `--of: var(${brokerColour(id)})`, title: `broker ${id} is ${isr.includes(id) ? 'in' : 'out of'} sync`}, String(id)));
}

/** @param {PartitionRow} partition */
function lossMarks({lost, lost_acknowledged: acknowledged}) {
  const title = `${grouped(acknowledged)} of them had been acknowledged`;
  return lost ? [make(`span.pill.lost.${acknowledged ? 'bad' : 'warn'}`, {title}, `${grouped(lost)} lost`)] : [];
}

/** @param {Loss} loss */
function lossLine({first_offset: first, last_offset: last, leader_epoch: epoch, acknowledged, cause}) {
  return make('li', {}, make(`b.${acknowledged ? 'bad' : 'warn'}`, {}, `lost offsets ${grouped(first)} to ${grouped(last)} of epoch ${epoch}`),
      make('span.second', {}, `${grouped(acknowledged)} acknowledged; cause: ${lossCauses[cause] ?? cause}`));
}

/** @param {PartitionRow} partition */
async function replicaLines({topic, number, lost}) {
  /** @type {ReplicatedPartition} */
  const found = await runCommand('get_partition', {topic, partition: number});
  /** @type {Loss[]} */
  const all = lost ? (await runCommand('get_losses')).losses : [];
  const losses = all.filter(loss => loss.topic === topic && loss.partition === number);
  return [...found.replica_logs.map(log => replicaLine(found, log)),
          ...(losses.length > mostLossLines ? [make('li.quiet', {}, `${grouped(losses.length - mostLossLines)} earlier losses`)] : []),
          ...losses.slice(-mostLossLines).map(lossLine)];
}

/**
 * @param {ReplicatedPartition} partition
 * @param {ReplicaLog} log
 */
function replicaLine({leader, isr, elr}, log) {
  let role = isr.includes(log.broker) ? 'in sync' : 'out of sync';
  if (elr.includes(log.broker)) role = 'eligible leader replica';
  if (log.broker === leader) role = 'leader';
  const offsets = `start ${grouped(log.log_start)}, HW ${grouped(log.hw)}, LEO ${grouped(log.leo)}, ` +
                  `flushed ${grouped(log.flushed)}`;
  return make('li', {}, brokerMark(log.broker), make('b', {}, role), make('span.second', {}, offsets));
}

/** @param {PartitionRow | undefined} partition */
async function showReplicas(partition) {
  const lines = partition ? await replicaLines(partition).catch(() => []) : [];  // Its topic may just have been deleted.
  if (partition?.key === chosen) byId('replicas').replaceChildren(...lines);
}
