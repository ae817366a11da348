// Every anomaly, with the two parts of its name. Results and files have the names, so they never change.
// Two records have one position, or the two protocols see different orders.
WT_ANOMALY(inconsistent, "history", "inconsistent")
// A record that its producer or topic must keep once is stored twice.
WT_ANOMALY(duplicate, "history", "duplicate")
// An acknowledged or read record is missing, or was deleted without a cause.
WT_ANOMALY(lost, "history", "lost")
// A client has read a record whose producer was told that it was refused.
WT_ANOMALY(refused_read, "history", "refused-read")
// A client has read a record of an aborted transaction.
WT_ANOMALY(aborted_read, "history", "aborted-read")
// A reader of committed records has read one before its commit was requested.
WT_ANOMALY(early_read, "history", "early-read")
// Only a part of a transaction is present.
WT_ANOMALY(torn, "history", "torn")
// A record precedes one that was acknowledged before it was sent.
WT_ANOMALY(order, "history", "order")
// A reader has gone back without a seek.
WT_ANOMALY(backwards, "history", "backwards")
// A reader has left out a record.
WT_ANOMALY(skipped, "history", "skipped")
// A group has passed a record that none of its members received.
WT_ANOMALY(unseen, "history", "unseen")
// A former member has committed an offset below that of another member.
WT_ANOMALY(rewound, "history", "rewound")
// A client has read a record that nobody sent.
WT_ANOMALY(unsent, "history", "unsent")
// A record that was acknowledged before a reset is present after it.
WT_ANOMALY(uncleared, "history", "uncleared")
// A message has left the backlog although only aborted transactions acknowledged it.
WT_ANOMALY(aborted_ack, "history", "aborted-ack")
// A subscription has delivered a message before an earlier one that it must keep in order.
WT_ANOMALY(overtaken, "history", "overtaken")
// A subscription ends with another value of a key than Kafka's consumers.
WT_ANOMALY(stale, "history", "stale")
// A compacted read has a message that a finished compaction should have removed.
WT_ANOMALY(uncompacted, "history", "uncompacted")
// A subscription has no backlog, but a message reached none of its consumers.
WT_ANOMALY(undelivered, "history", "undelivered")
// A message came again after its acknowledgement was confirmed.
WT_ANOMALY(undone, "history", "undone")
// A share group has passed an unacknowledged record below its delivery limit.
WT_ANOMALY(abandoned, "history", "abandoned")
// A share group has delivered an accepted or rejected record again, or a search's test has got a message twice.
WT_ANOMALY(redelivered, "history", "redelivered")
// A key, null, header, time, schema version or entry format differs from what was sent.
WT_ANOMALY(altered, "history", "altered")
// A group has lost a committed offset, or has one that nobody committed.
WT_ANOMALY(offset, "history", "offset")
// Two committed transactions have processed one input.
WT_ANOMALY(reprocessed, "history", "reprocessed")
// A group has passed an input that has no committed output.
WT_ANOMALY(unprocessed, "history", "unprocessed")
// A Pulsar consumer goes on at the wrong message, or gets a wrong last message id.
WT_ANOMALY(position, "history", "position")
// A look-up or a description contradicts the history.
WT_ANOMALY(response, "history", "response")
// No order of the requests explains a schema's id, version or refusal.
WT_ANOMALY(schema, "history", "schema")
// A producer has written after another one had replaced it.
WT_ANOMALY(unfenced, "history", "unfenced")
// A confirmed administrative change has had no effect, or has lost it.
WT_ANOMALY(unapplied, "history", "unapplied")
// A zombie that Kafka does not fence either explains all other anomalies.
WT_ANOMALY(zombie, "history", "zombie")
// A member has committed a partition that was not assigned to it.
WT_ANOMALY(foreign_commit, "history", "foreign-commit")
// The commits and objects of a log do not cover it without a gap.
WT_ANOMALY(damaged, "storage", "damaged")
// A producer was told an offset at which something else is stored.
WT_ANOMALY(misplaced, "storage", "misplaced")
// A reader has got a record that is not stored at its offset, or not committed.
WT_ANOMALY(misread, "storage", "misread")
// A reader of the whole log has not got a stored record.
WT_ANOMALY(withheld, "storage", "withheld")
// Two replicas have different committed records.
WT_ANOMALY(diverged, "storage", "diverged")
// A broker reports damage that nothing has caused.
WT_ANOMALY(false_alarm, "storage", "false-alarm")
