#include "harness/core/journal/replay.h"

#include <algorithm>
#include <map>
#include <set>

#include "harness/core/journal/build_info.h"
#include "harness/core/journal/exact_comparison.h"
#include "harness/core/journal/input_feeder.h"
#include "harness/core/journal/payloads.h"
#include "harness/core/journal/response_comparison.h"

namespace wt::harness {
namespace {

using Fed = InputFeeder::Fed;

std::string who_made(const JournalHead& head) {
  const bool other_libraries = head.library_versions != library_versions();
  return "the recording was made by version " + head.code_version +
         (other_libraries ? " (" + head.library_versions + ")" : "") + ", this is version " + code_version() +
         (other_libraries ? " (" + library_versions() + ")" : "");
}

// One replay in progress.
class Replayer final : public OutputReceiver {
 public:
  Replayer(JournalReader journal, Simulated& simulated, const ReplayOptions& options)
      : journal_(std::move(journal)),
        options_(options),
        foreign_(is_of_another_release(journal_.head())),
        translator_(foreign_ ? options.translator : nullptr),
        index_(foreign_ ? index_recording(journal_) : RecordingIndex()),
        boundary_(simulated, *this, journal_.head().output_window_bytes),
        kernel_(simulated.kernel()),
        hashes_(journal_.head().format),
        // A run that had no sockets gets some when it is resumed.
        exact_(boundary_, journal_.head().start_step,
               !options.resume_at || !journal_.head().listeners.empty()),
        responses_(index_, journal_.head().format),
        feeder_(boundary_, journal_.head().format, foreign_ ? &index_ : nullptr, translator_,
                [this](ConnectionId recorded, const std::string& listener) {
                  responses_.add_connection(recorded, listener);
                }) {}

  ReplayResult run();
  void on_outputs(std::vector<Output>& outputs) override;

 private:
  bool is_exact() const { return !exact_.difference(); }
  // Each of these returns whether the replay goes on.
  bool start();
  bool process(const Entry& entry);
  bool feed(const Entry& entry);
  bool goes_on_inexactly();
  void follow(const Entry& entry);
  void unblock_readers(const Entry& entry);
  void sum_up_other_release(ReplayResult& result);
  void record(const Entry& entry);
  void hand_over();

  JournalReader journal_;
  const ReplayOptions& options_;
  const bool foreign_;
  Translator* const translator_;
  const RecordingIndex index_;
  Boundary boundary_;
  Kernel& kernel_;
  OutputHashes hashes_;
  ExactComparison exact_;
  ResponseComparison responses_;
  InputFeeder feeder_;

  std::string obstacle_;  // why the recording could not be followed to its end
  Slice last_call_;
  TimeNs last_entry_ns_ = 0;
  std::optional<std::string> recorded_finding_;  // known once the end is reached
  std::uint64_t undelivered_inputs_ = 0;
  // By recorded connection: how many bytes the recorded client has been sent beyond those of the replay.
  std::map<ConnectionId, std::int64_t> bytes_behind_;
  std::set<ConnectionId> blocked_;
};

ReplayResult Replayer::run() {
  ReplayResult result;
  Entry entry;
  bool going = start();
  const std::uint64_t end_sequence = options_.resume_at ? options_.resume_at->end_sequence : UINT64_MAX;
  while (going && result.entries < end_sequence && journal_.next(entry)) {
    ++result.entries;
    last_entry_ns_ = entry.time_ns;
    going = process(entry);
  }
  if (going && options_.resume_at) hand_over();
  result.difference = exact_.difference();
  result.exact = result.equal = is_exact();
  result.complete = going && journal_.complete();
  result.problem = journal_.problem();
  result.is_damaged = journal_.is_damaged();
  if (kernel_.finding()) result.finding = kernel_.finding()->check + ": " + kernel_.finding()->message;
  result.trace_hash = kernel_.trace().hash();
  result.steps = kernel_.steps();
  if (foreign_) sum_up_other_release(result);
  return result;
}

bool Replayer::start() {
  const JournalHead& head = journal_.head();
  const bool same_start = head.start_step == kernel_.steps();
  if (head.epoch_ns != kernel_.epoch() || head.seed != kernel_.seed() || (!same_start && !foreign_)) {
    obstacle_ = "the simulation has another seed, epoch or start than the recording";
    return exact_.differ(DifferenceKind::unusable, {}, obstacle_);
  }
  feeder_.set_addresses(head.listeners);
  return true;
}

void Replayer::on_outputs(std::vector<Output>& outputs) {
  if (options_.outputs != nullptr) options_.outputs->on_outputs(outputs);
  if (options_.recorder != nullptr) options_.recorder->outputs(outputs);
  bool first_of_instant = true;
  for (const Output& output : outputs) {
    if (!output.bytes.empty()) {
      const ConnectionOutput sum = hashes_.update(output.connection, output.bytes);
      const OutputMark mark{output.connection, total_size(output.bytes),
                            static_cast<std::uint32_t>(sum.hash)};
      if (is_exact()) {
        exact_.add_output(mark, output.bytes, sum.total_bytes - mark.size_bytes, first_of_instant);
        first_of_instant = false;
      }
      if (foreign_) {
        const ConnectionId recorded = feeder_.recorded_id(output.connection);
        const SentOutput sent{kernel_.now(), mark.size_bytes, mark.hash_low};
        const bool as_recorded = responses_.is_recorded(recorded, sent);
        responses_.add_output(recorded, sent,
                              translator_ == nullptr
                                  ? ""
                                  : translator_->on_output(output.connection, output.bytes, as_recorded));
        bytes_behind_[recorded] -= static_cast<std::int64_t>(mark.size_bytes);
        if (output.blocked) blocked_.insert(recorded);
      }
    }
    if (!output.over) continue;
    hashes_.finish(output.connection);
    if (translator_ != nullptr) translator_->on_close(output.connection);
  }
}

bool Replayer::process(const Entry& entry) {
  if (is_exact() && !exact_.check(entry, feeder_.response_hash(), hashes_) && !goes_on_inexactly())
    return false;
  if (foreign_) follow(entry);
  if (!is_exact() && kernel_.finding() && kernel_.now() < entry.time_ns) {
    obstacle_ = "the replay stopped at a violated invariant (" + kernel_.finding()->check + ")";
    return false;
  }
  if (is_input(entry.kind) || entry.kind == EntryKind::executed) record(entry);
  return !is_input(entry.kind) || feed(entry);
}

void Replayer::record(const Entry& entry) {
  if (options_.recorder == nullptr) return;
  if (entry.first_of_batch) options_.recorder->begin_batch();
  options_.recorder->received(entry.kind, entry.connection, entry.payload);
}

// The recorded clients are gone, and nobody waits for the end of an advance any more.
void Replayer::hand_over() {
  boundary_.run_to(options_.resume_at->time_ns);
  if (kernel_.finding()) return;
  Entry input;
  input.first_of_batch = true;
  if (boundary_.jumping()) {
    input.kind = EntryKind::jump_ended;
    record(input);
    boundary_.end_jump();
  }
  input.kind = EntryKind::reset;
  Simulated& simulated = boundary_.simulated();
  for (const ConnectionId connection : simulated.streams().connections_of(simulated.outside_node())) {
    if (!simulated.streams().exists(connection) || kernel_.finding()) continue;
    input.connection = connection;
    record(input);
    boundary_.reset(connection);
    boundary_.settle();
  }
}

bool Replayer::goes_on_inexactly() {
  if (!foreign_) return false;
  if (exact_.difference()->kind == DifferenceKind::unusable) {
    obstacle_ = exact_.difference()->text;
    return false;
  }
  feeder_.leave_exact_replay();
  return true;
}

bool Replayer::feed(const Entry& entry) {
  if (options_.on_input) options_.on_input(entry);
  const Fed fed = feeder_.feed(entry);
  if (fed == Fed::done) return true;
  if (fed == Fed::broken) {
    obstacle_ = "an entry of the recording is broken";
    return exact_.differ(DifferenceKind::unusable, entry, obstacle_);
  }
  if (is_exact()) {
    const bool no_timer = fed == Fed::no_timer;
    exact_.differ(no_timer || foreign_ ? DifferenceKind::inside : DifferenceKind::unusable, entry,
                  no_timer ? "no request waits for the timer of input #" + std::to_string(entry.sequence)
                           : "there is no connection " + std::to_string(entry.connection));
    if (!goes_on_inexactly()) return false;
    if (feeder_.feed(entry) == Fed::done) return true;
  }
  // A connection that is closed already misses nothing when its client closes it, and a request that needs no
  // timer any more has had its response.
  if (entry.kind == EntryKind::bytes || entry.kind == EntryKind::accept) ++undelivered_inputs_;
  return true;
}

// Keeps time and the comparison of responses in step with a recording of another release.
void Replayer::follow(const Entry& entry) {
  const bool time_passes = entry.first_of_batch || entry.kind == EntryKind::output ||
                           entry.kind == EntryKind::end || entry.kind == EntryKind::overflow;
  if (time_passes && !is_exact()) boundary_.run_to(entry.time_ns);
  if (entry.kind == EntryKind::execute) last_call_ = entry.payload;
  if (entry.kind == EntryKind::output_unblocked) blocked_.erase(entry.connection);
  if (entry.kind == EntryKind::output) unblock_readers(entry);
  ExecutedPayload executed;
  if (entry.kind == EntryKind::executed && decode(entry.payload.bytes(), executed)) {
    const bool same = executed.result_hash == feeder_.response_hash();
    responses_.add_call(entry.time_ns,
                        same || translator_ == nullptr ? "" : translator_->name_of_call(last_call_.text()),
                        same);
  }
  EndPayload end;
  if (entry.kind == EntryKind::end && decode(entry.payload.bytes(), end)) recorded_finding_ = end.finding;
}

// Larger responses can use up a connection's output window earlier than in the recorded run. The recorded
// client was reading at this point, so it must not be kept waiting for an unblock entry.
void Replayer::unblock_readers(const Entry& entry) {
  OutputPayload output;
  if (!decode(entry.payload.bytes(), output)) return;
  for (const OutputMark& mark : output.marks) {
    std::int64_t& behind_bytes = bytes_behind_[mark.connection];
    behind_bytes += static_cast<std::int64_t>(std::min<std::uint64_t>(mark.size_bytes, UINT32_MAX));
    if (is_exact() || behind_bytes <= 0 || blocked_.erase(mark.connection) == 0) continue;
    boundary_.unblocked(feeder_.id_now(mark.connection));
    boundary_.settle();
  }
}

void Replayer::sum_up_other_release(ReplayResult& result) {
  result.made_by = journal_.head().code_version.empty() ? "unknown" : journal_.head().code_version;
  result.responses = responses_.finish(journal_.complete() ? kNever_ns : last_entry_ns_);
  ResponseSummary& summary = result.responses;
  summary.undelivered_inputs = undelivered_inputs_;
  summary.translated_ids = translator_ == nullptr ? 0 : translator_->translated_ids();
  if (result.exact) return;

  std::string& text = result.difference->text;
  text = who_made(journal_.head()) + "; ";
  if (!obstacle_.empty()) {
    result.problem = obstacle_;
    text += obstacle_;
    return;
  }
  const std::string finding = kernel_.finding() ? kernel_.finding()->check : "";
  const bool same_end = recorded_finding_.value_or(finding) == finding;
  result.equal = same_end && summary.different == 0 && summary.undelivered_inputs == 0;
  text += "its inputs were fed at their recorded times: " + to_text(summary);
  if (!same_end)
    text += "; the violated invariant was \"" + *recorded_finding_ + "\" and now is \"" + finding + "\"";
  if (!summary.listed.empty()) text += "; first, " + summary.listed.front().text;
}

}  // namespace

bool is_of_another_release(const JournalHead& head) {
  return head.code_version != code_version() || head.library_versions != library_versions();
}

ReplayResult replay(JournalReader journal, Simulated& simulated, const ReplayOptions& options) {
  if (options.trace != nullptr) simulated.kernel().trace().observe(options.trace);
  ReplayResult result = Replayer(std::move(journal), simulated, options).run();
  if (options.trace != nullptr) simulated.kernel().trace().unobserve(options.trace);
  return result;
}

std::string other_release_notice(const ReplayResult& result) {
  if (result.made_by.empty()) return "";
  if (result.difference) return result.difference->text;
  return "the recording was made by version " + result.made_by + ", this is version " + code_version() +
         "; the replay is exact all the same";
}

}  // namespace wt::harness
