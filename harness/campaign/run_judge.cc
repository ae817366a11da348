#include "harness/campaign/run_judge.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "harness/campaign/run_tally.h"
#include "harness/check/history/history_losses.h"
#include "harness/core/simulation/campaign_notes.h"
#include "harness/core/text/text.h"
#include "sim/clients/actor.h"

namespace wavetank {
inline namespace v1 {
namespace sim {
namespace {

using wt::clients::Gap;
namespace scenario = wt::harness::scenario;

// It outlasts the default sessions and transactions of simulated and real clients.
constexpr wt::DurationNs kJudgePatience_ns = 2 * wt::kMinute_ns;

}  // namespace

RunJudge::RunJudge(wt::harness::Session& session, wt::clients::History& history,
                   wt::harness::check::Witness& witness)
    : session_(session),
      cluster_(session.simulated().cluster()),
      history_(history),
      witness_(witness),
      deletions_(cluster_, history, witness) {
  session.simulated().on_execute([this](std::string_view) { look(); });
  witness_.set_deletion_listener(
      [this](const wt::controller::TopicState& topic) { deletions_.check_topic(topic); });
}

RunJudge::~RunJudge() {
  session_.simulated().on_execute(nullptr);
  witness_.set_deletion_listener(nullptr);
}

// It runs before each command, so it sees a client before that can be removed.
void RunJudge::look() {
  witness_.look();
  const auto& clients = session_.simulated().clients().all();
  if (std::exchange(client_count_, clients.size()) >= clients.size() || has_raw_connection_) return;
  has_raw_connection_ = std::ranges::any_of(clients, [](const auto& one) {
    return one.second.actor != nullptr && one.second.actor->options().pulsar_connection;
  });
}

scenario::Judgement RunJudge::read_and_judge(wt::DurationNs longest_timeout_ns) {
  scenario::SocketStage stage(session_, {});
  scenario::JudgeOptions options;
  options.patience_ns = kJudgePatience_ns + longest_timeout_ns;
  options.allows_zombie = options.ends_run = options.excuses_own_doing = true;
  options.subscribes = cluster_.options().pulsar;
  options.wants_exactly_once = wants_exactly_once_;
  options.can_read = !wt::cluster::uses_sasl(cluster_.options().security.protocol);
  if (options.can_read) stage.execute(wt::cluster::parse_answer(wt::harness::kHealBeginsNote));
  scenario::Judgement judgement = scenario::judge(stage, history_, witness_, options);
  if (options.can_read) return judgement;
  judgement.check = "liveness.reader";
  judgement.stuck = judgement.obstacle = "the cluster demands SASL, and simulated clients do not log in";
  return judgement;
}

void RunJudge::finish_exactly_once(scenario::Judgement& judgement) {
  const wt::controller::ImagePtr image = cluster_.image();
  for (const std::string& name : witness_.known().deleted) {
    if (const wt::controller::TopicState* const topic = image->topic(name)) deletions_.check_topic(*topic);
  }
  std::ranges::copy(deletions_.anomalies(), std::back_inserter(judgement.anomalies));
  if (!deletions_.unread().empty())
    judgement.left_out.emplace_back(Gap::not_exactly_once,
                                    "expect_exactly_once() does not cover " +
                                        wt::clients::name_list(deletions_.unread()) +
                                        ", which was deleted while its log could not be read.");
  std::set<std::string> topics;
  for (const wt::clients::History::Write& write : history_.writes) {
    if (history_.clients[write.client].origin == wt::clients::History::Origin::real_client)
      topics.insert(write.place.first);
  }
  if (!topics.empty())
    judgement.left_out.emplace_back(
        Gap::not_exactly_once, "expect_exactly_once() does not cover what real clients have written to " +
                                   wt::clients::name_list(topics) + ".");
}

void RunJudge::judge(wt::harness::search::Played& played, wt::DurationNs longest_timeout_ns) {
  session_.simulated().on_execute(nullptr);
  look();
  if (has_raw_connection_) {
    played.failure = "pulsar_connection";
    played.failure_text =
        "The history checker cannot follow a 'pulsar_connection', so a campaign cannot have one.";
    return;
  }
  scenario::Judgement judgement = read_and_judge(longest_timeout_ns);
  if (wants_exactly_once_) finish_exactly_once(judgement);
  const auto fail = [&played](const std::string& check, const std::string& what) {
    if (!played.failure.empty()) return;
    played.failure = check;
    played.failure_text = wt::harness::printable_lines(what);
  };
  if (const auto& finding = cluster_.kernel().finding()) fail(finding->check, finding->message);
  for (const wt::clients::Anomaly& anomaly : judgement.anomalies)
    fail(check_name(anomaly.kind), anomaly.what);
  if (judgement.of_storage) fail(check_name(judgement.of_storage->kind), judgement.of_storage->what);
  // A function may leave its cluster unreadable, for example by ACLs. Run::heal() is what demands a recovery.
  if (!judgement.stuck.empty() && wants_exactly_once_) fail(judgement.check, judgement.stuck);
  if (!judgement.stuck.empty() && !wants_exactly_once_)
    judgement.left_out.emplace_back(
        Gap::unfinished, "The final logs were not checked in a run, because " + judgement.obstacle + ".");
  // The tally tells a run without records from a whole campaign without any.
  const bool has_failed_sends =
      std::erase_if(judgement.left_out, [](const auto& one) { return one.first == Gap::no_send; }) > 0;
  if (has_failed_sends || history_.writes.empty()) played.remarks.notes.emplace(kNoRecordNote);
  for (const auto& [gap, sentence] : judgement.left_out)
    played.remarks.notes.insert(wt::harness::printable(sentence));
  RunTally::put_omissions(judgement.left_out, played.details);
}

}  // namespace sim
}  // namespace v1
}  // namespace wavetank
