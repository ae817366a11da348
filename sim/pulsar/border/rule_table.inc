// The rules that are no row of the policies, the settings or the topic configs: whose rule it is, its name,
// what it means for the other protocol's clients (sim/config/reach.h), and its words in the manual.
// clang-format off
WT_RULE(pulsar, "Shared", none, "The access mode `Shared`")
WT_RULE(pulsar, "Exclusive", passes, "The access mode `Exclusive`")
WT_RULE(pulsar, "ExclusiveWithFencing", passes, "The access mode `ExclusiveWithFencing`")
WT_RULE(pulsar, "WaitForExclusive", passes, "The access mode `WaitForExclusive`")
WT_RULE(pulsar, "backlogQuota", passes, "A `backlogQuota` that holds or rejects producers")
WT_RULE(pulsar, "permissions", binds, "The `permissions` of a role on a namespace or a topic")
WT_RULE(pulsar, "subscription_permissions", none, "The permissions on a subscription")
WT_RULE(pulsar, "termination", binds, "The termination of a topic")
WT_RULE(pulsar, "system_topic", binds_with_kop, "Nobody writes to a system topic, such as `__change_events`")
WT_RULE(kafka, "acl.Write", passes, "An ACL for `Write` on a topic")
WT_RULE(kafka, "acl.Read", passes, "An ACL for `Read` on a topic")
WT_RULE(kafka, "acl.Create", passes, "An ACL for `Create` on a topic or the cluster")
WT_RULE(kafka, "acl.Delete", passes, "An ACL for `Delete` on a topic")
WT_RULE(kafka, "acl.Alter", passes, "An ACL for `Alter` on a topic")
WT_RULE(kafka, "acl.other", none, "Any other ACL, such as one for a group, a transactional id or configs")
