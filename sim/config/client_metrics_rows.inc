// The configs of a subscription to client metrics.
// clang-format off

WT_SUBJECT(always, "Subscriptions")
WT_CONFIG(kIntervalMs, own_def(Type::integer, "interval.ms", "300000"))
WT_CONFIG(kMatch, own_def(Type::list, "match", "").with_rule(Rule::any_items))
WT_CONFIG(kMetrics, own_def(Type::list, "metrics", "").with_rule(Rule::any_items))
