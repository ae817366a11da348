// Whether a rule can be fired from this page.

// Whether a write goes to objects or to ledgers depends on its topic's storage profile.
const writtenPoints = {
  shared: /^(append\.(?!recovery)|broker\.derived\.before|objects\.put|metadata\.cas|ledgers\.add)/,
  replicated: /^(broker\.derived\.before|disk\.write|replica\.(fetch|appended|hw))/,
};
const clientFilters = ['client_id', 'group', 'transactional_id', 'connection', 'api', 'api_key', 'command'];

/**
 * Returns why the page's own write does not fire a rule, or an empty text.
 * @param {Fields} rule From the form or from the cluster.
 * @param {ClusterView} view
 */
function whyWriteMisses(rule, view) {
  const point = String(rule.point);
  if (point.includes('*')) return '';
  const miss = '“Write a record” does not fire this rule';
  if (/^(kafka|pulsar|registry|group|txn|share)\./.test(point) || clientFilters.some(name => name in rule))
    return `${miss}, because it uses no client.`;
  if (point === 'disk.flush') return `${miss}, unless its topic has flush.messages=1.`;
  return writtenPoints[view.log_kind === 'shared' ? 'shared' : 'replicated'].test(point) ? '' : `${miss}, because it does not pass this point.`;
}

/**
 * Returns why the form refuses the topic of a rule, or an empty text. The cluster takes any name, since a test may create
 * the topic later.
 * @param {Fields} rule
 * @param {string[]} topics
 */
function whyTopicIsUnknown({point, topic, may_stay_unused: mayStayUnused}, topics) {
  // Patterns, Pulsar's full names and the registry's subjects are no names of topics.
  if (typeof topic !== 'string' || mayStayUnused || /[*/]/.test(topic) || String(point).startsWith('registry.')) return '';
  return topics.includes(topic) ? '' : `There is no topic “${topic}”. If it will be created later, tick “may stay unused” under More.`;
}
