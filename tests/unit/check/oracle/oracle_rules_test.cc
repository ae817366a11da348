// Every rule of the comparison, the masks, the excuses and the promises, from both sides.
#include <absl/strings/str_join.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>

#include "harness/check/oracle/progress.h"
#include "sim/formats/text/calendar.h"
#include "sim/kernel/hash.h"
#include "tests/catch.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::comparison {
namespace {

// The service has received tea, jam and oil, with the keys t, j and o, and commits them at the end. Its steps
// are separated by blanks:
//
//   TOPIC[:PARTITION]/KEY/VALUE[/HEADER=TEXT]  A write. It may begin with ! (a fault refuses it), * (in a
//                                              transaction), ~ (without idempotence) or ^ (its library's
//                                              retry).
//   again, restart, twice                      jam is delivered again, the service restarts, the test repeats
//                                              jam.
//   open, never                                It commits only tea, or nothing.
//   peer                                       It has a database.
//   ?Metadata                                  The fault hits this request.
//
// In a value, _ is a blank and ' a double quote. $id is a new id and $same the last one. $ms, $iso and $bytes
// show the clock, and $due the next day. $pid names the process, and $jam is the value of jam, which `drawn`
// makes anew.
class Play : Script {
 public:
  Play(const std::string& steps, int world) : world_(world) {
    history.wall_start_ns = (1'790'000'000 + world * (400 * kSecondsOfDay + 3'723)) * kSecond_ns;
    jam_ = steps.starts_with("drawn") ? new_id() : "jam";
    write(kTest, "orders", "t", "tea");
    write(kTest, "orders", "j", jam_);
    write(kTest, "orders", "o", "oil");
    for (int order = 0; order < 3; ++order) read(pid_, "orders", order);
    request(pid_, "OffsetFetch", "retry").group = "billing";
    for (const std::string& step : std::vector<std::string>(absl::StrSplit(steps, ' '))) take(step);
    if (committed_ != 0) commit(pid_, "orders", committed_ < 0 ? ends["orders"] : committed_);
    history.wall_end_ns = history.wall_start_ns + history.end_ns;
  }

  Observation observed() const { return {.history = history}; }

 private:
  std::string new_id() {
    return last_id_ = std::to_string(mix64(100 * static_cast<std::uint64_t>(world_) + ++ids_));
  }

  std::string expanded(std::string text) {
    const std::int64_t now_ms = (history.wall_start_ns + history.end_ns) / kMillisecond_ns;
    std::string bytes;
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(now_ms >> shift);
    for (std::size_t at = 0; (at = text.find("$id")) != std::string::npos;) text.replace(at, 3, new_id());
    return absl::StrReplaceAll(text, {{"_", " "},
                                      {"'", "\""},
                                      {"$same", last_id_},
                                      {"$jam", jam_},
                                      {"$bytes", bytes},
                                      {"$ms", std::to_string(now_ms)},
                                      {"$due", std::to_string(now_ms + 86'400'000)},
                                      {"$iso", moment_text(moment_of_ticks(now_ms, 3), TimeForm::instant, 3)},
                                      {"$pid", std::to_string(pid_ + 100 * world_)}});
  }

  void take(const std::string& step) {
    if (step == "again") read(pid_, "orders", 1);
    if (step == "twice") read(pid_, "orders", write(kTest, "orders", "j", jam_).at.offset);
    if (step == "open" || step == "never") committed_ = step == "open" ? 1 : 0;
    if (step.starts_with("?")) request(pid_, step.substr(1), "out").hit = true;
    if (step == "peer") history.has_peer = true;
    if (step == "restart") {
      kill();
      history.processes[pid_ = kReplacement].declared_main = kReplacement;
      request(pid_, "Fetch", "orders");
    }
    const std::vector<std::string> fields =
        absl::StrSplit(step.substr(step.find_first_not_of("!*~^") % (step.size() + 1)), '/');
    if (fields.size() >= 3) add_write(step[0], fields);
  }

  void add_write(char mark, const std::vector<std::string>& fields) {
    const std::pair<std::string, std::string> place = absl::StrSplit(fields[0], ':');
    const std::int64_t last_ms = history.records.back().timestamp_ms;
    const std::string key = expanded(fields[1]);
    WrittenRecord& record = write(pid_, place.first, key, expanded(fields[2]));
    record.at.partition = place.second.empty() ? 0 : std::stoi(place.second);
    if (key.empty()) record.key.reset();
    if (fields[2] == "null") record.value.reset();
    for (std::size_t i = 3; i < fields.size(); ++i) {
      const std::pair<std::string, std::string> header = absl::StrSplit(fields[i], '=');
      record.headers.push_back({header.first, expanded(header.second)});
    }
    record.transactional = mark == '*';
    record.idempotent = mark != '~' && mark != '^';
    if (mark == '^') record.timestamp_ms = last_ms;
    if (mark == '!') {
      history.requests.back().hit = true;
      history.hit_records.push_back(record);
      history.records.pop_back();
    } else if (place.first == "retry") {
      read(pid_, "retry", ends["retry"] - 1);
      commit(pid_, "retry", ends["retry"]);
    }
  }

  int world_;
  int pid_ = kService;
  std::uint64_t ids_ = 0;
  std::int64_t committed_ = -1;
  std::string last_id_;
  std::string jam_;
};

struct Vector {
  std::string usual;
  std::string faulty;
  std::string verdict;
  std::string promise{};
  std::string proposal{};  // the words after the topic
  std::string schedule{};  // the steps of the run with another schedule, if they are not the usual ones
  std::string idle{};
};

Baseline measured(const Vector& row) {
  const auto run = [&row](const std::string& steps, int world) {
    return Play(steps.empty() ? row.usual : steps, world).observed();
  };
  return measure({{run("", 0), run("", 1), run("", 2)}, {run(row.schedule, 0), run("", 0)}, run(row.idle, 0)},
                 promised(row.promise));
}

Judgement judged(const Baseline& baseline, const std::string& steps) {
  // The run has another world than the first one, so that no id agrees by chance.
  return judge(baseline, Play(steps, 3).observed(), {.count = 1, .struck_ns = 0});
}

std::string words_of(const Proposal& proposal) {
  CHECK_THAT(proposal.condition, Catch::StartsWith("If "));
  const std::string text =
      absl::StrReplaceAll(proposal.promise.text(), {{"\"", "'"}, {"promise { topic: ", ""}, {" }", ""}});
  return text.substr(text.find(' ') + 1);
}

void check_all(const std::vector<Vector>& rows) {
  for (const Vector& row : rows) {
    CAPTURE(row.usual, row.faulty, row.promise, row.schedule, row.idle);
    const Baseline baseline = measured(row);
    const Judgement result = judged(baseline, row.faulty);
    std::vector<Proposal> proposals = result.proposals;
    std::string verdict = verdict_name(result.verdict.kind);
    for (const Doubt& doubt : baseline.doubts) {
      verdict = doubt.kind == Doubt::Kind::unstable ? "unstable"
                : doubt.kind == Doubt::Kind::blind  ? "blind"
                                                    : "nothing";
      if (doubt.proposal) proposals.push_back(*doubt.proposal);
    }
    CAPTURE(result.verdict.sentence, baseline.mask_lines);
    CHECK(verdict == row.verdict);
    CHECK((proposals.empty() ? "" : words_of(proposals.front())) == row.proposal);
    if (proposals.empty()) continue;
    Vector accepted = row;
    accepted.promise = proposals.front().promise.text();
    CHECK(measured(accepted).doubts.empty());
    CHECK_FALSE(is_failure(judged(measured(accepted), row.faulty).verdict.kind));
  }
}

const std::string kAll = "out/t/1 out/j/2 out/o/3";
const std::string kNoJam = "out/t/1 out/o/3";

// Three records whose values follow a pattern, in which # is their number.
std::string three(const std::string& value) {
  return absl::StrReplaceAll("out/t/" + value, {{"#", "1"}}) +
         absl::StrReplaceAll(" out/j/" + value, {{"#", "2"}}) +
         absl::StrReplaceAll(" out/o/" + value, {{"#", "3"}});
}

TEST_CASE("key, partition, headers, value, count and order all count") {
  check_all({
      {kAll, kAll, "passed"},
      {kAll, "out/t/1 out/j/9 out/o/3", "wrong-value"},
      {kAll, "out/t/1 out/x/2 out/o/3", "lost"},
      {kAll, "out/t/1 out:1/j/2 out/o/3", "wrong-value"},
      {"out//1 out//2", "out//1 out:1//2", "passed"},
      {kAll, "out/t/1 out/j/2/a=b out/o/3", "wrong-value"},
      {"out/t/1/a=b/c=d", "out/t/1/c=d/a=b", "passed"},
      {"out/t/1/a=b/a=c", "out/t/1/a=c/a=b", "wrong-value"},
      {"out/t/1/a=b out/j/2/a=b", "out/t/1/a=b out/j/2", "wrong-value"},
      {"out/t/null", "out/t/", "wrong-value"},
      {"out/t/{'a':1,'b':2}", "out/t/{'b':2,_'a':1}", "passed"},
      {"out/t/{'a':1}", "out/t/{'a':'1'}", "wrong-value"},
      {"out/t/{'a':1}", "out/t/{'a':1,'off':true}", "wrong-value"},
      {"out/t/{'a':{'b':1}}", "out/t/{'a.b':1}", "wrong-value"},
      {"out/t/[1,2]", "out/t/[2,1]", "wrong-value"},
      {"out/t/09:00:00 out/j/10:00:00", "out/t/09:00:00 out/j/09:00:00", "wrong-value"},
      {"out//2000004711 out//2000004712", "out//2000004711 out//2000004711", "lost"},
      {kAll, kAll + " again out/j/4", "wrong-value"},
      {kAll, kAll + " alerts/x/restarted", "wrong-value", "", "ignore: true"},
      {kAll, "out/o/3 out/j/2 out/t/1", "passed"},
      {"out/a/1 out/a/2", "out/a/2 out/a/1", "reordered", "", "allow: 'reordered'"},
      {"out/a/1 out/a/2", "out/a/2 out/a/1", "passed", "", "", "out/a/2 out/a/1"},
      {"out/a/1 out/a/2 out/a/3", "out/a/3 out/a/1 out/a/2", "reordered", "", "allow: 'reordered'",
       "out/a/1 out/a/3 out/a/2"},
      {"out/a/on out/a/off out/a/on", "out/a/on out/a/on out/a/off", "reordered", "", "allow: 'reordered'"},
      {"out/a/on out/a/off out/a/on", "out/a/on again out/a/on out/a/off out/a/on", "redelivered"},
  });
}

TEST_CASE("a gap in a database's serial numbers gets a proposal, and other numbers get none") {
  const std::string usual = "out/t/{'id':1} out/j/{'id':2} out/o/{'id':3}";
  const std::string gap = "out/t/{'id':1} out/j/{'id':3} out/o/{'id':4}";
  check_all({
      {usual, "peer " + gap, "wrong-value", "", "id: 'value.id'"},
      {usual, "peer " + gap + " again out/j/{'id':3}", "wrong-value", "", "id: 'value.id'"},
      {"out/1/tea out/2/jam", "peer out/2/tea out/3/jam", "lost", "", "id: 'key'"},
      {"out/t/{'id':1}", "peer out/t/{'id':2}", "wrong-value", "", "id: 'value.id'"},
      {usual, gap, "wrong-value"},
      {usual, "peer out/t/{'id':1} out/j/{'id':4} out/o/{'id':4}", "wrong-value"},
      {usual, "peer out/t/{'id':1} out/o/{'id':4}", "lost"},
      {usual, "peer " + usual + " again out/j/{'id':4}", "wrong-value"},
      {"out/t/{'sum':5} out/j/{'sum':9}", "peer out/t/{'sum':5} out/j/{'sum':13}", "wrong-value"},
      {"out/t/{'sum':5}", "peer out/t/{'sum':10}", "wrong-value"},
  });
}

TEST_CASE("a mask covers only the part that varied, which must still be a time or an id") {
  const std::string lines = three("{'lines':[{'id':'$id','tax':#}]}");
  const std::string stamped = three("{'n':#,'at':$ms}");
  const std::string ids = three("{'n':#,'id':'$id'}");
  check_all({
      {lines, lines, "passed"},
      {lines, three("{'lines':[{'id':'$id','tax':0}]}"), "wrong-value"},
      {stamped, stamped + " again out/j/{'n':2,'at':$ms}", "redelivered"},
      {stamped, three("{'n':#,'at':0}"), "wrong-value"},
      {stamped, three("{'n':#,'at':'$ms'}"), "wrong-value"},
      {stamped, three("{'n':#}"), "wrong-value"},
      {three("#_at_$iso"), three("#_at_$iso") + " again out/j/2_at_$iso", "redelivered"},
      {three("#_at_$iso"), three("#_at_1970-01-01T00:00:00Z"), "wrong-value"},
      {three("#_at_$iso"), three("#_on_$iso"), "wrong-value", "", "varies: 'value#2'"},
      {three("#:$due"), three("#:$due") + " again out/j/2:$due", "redelivered"},
      {three("#:$due"), three("#:$ms"), "wrong-value"},
      {three("$bytes#"), three("$bytes#") + " again out/j/$bytes2", "redelivered"},
      {three("$bytes#"), three("$bytes7"), "wrong-value"},
      {three("#/by=$pid"), "out/t/1/by=$pid restart out/j/2/by=$pid out/o/3/by=$pid", "passed"},
      {three("#/by=$pid"), three("#/by="), "wrong-value"},
      {three("#_$pid#"), "out/t/1_5 out/j/2_5 out/o/3_6", "wrong-value"},
      {three("#_#$pid"), "out/t/1_5 out/j/2_5 out/o/3_6", "passed"},
      {three("#_0.$id"), "out/t/1_0.5 out/j/2_0.5 out/o/3_0.6", "passed"},
      {ids, ids + " again out/o/{'n':3,'id':'$same'}", "redelivered"},
      {ids, ids + " again out/o/{'n':3,'id':'$id'}", "duplicate", "", "varies: 'value.id'"},
      {ids, three("{'n':#,'id':'fixed'}"), "wrong-value"},
      {ids, three("{'n':#,'id':null}"), "wrong-value"},
      {"out/$id/1 out/$id/2", "out:1/$id/1 out/$id/2", "passed"},
      {three("$id"), three("$id"), "blind"},
      {three("$id"), three("$id"), "passed", "id: 'value'"},
      {"drawn out/t/1 out/$jam/for_$jam", "drawn out/t/1 out:1/$jam/for_$jam", "passed"},
      {"drawn out/t/1 out/j/for_$jam", "drawn out/t/1 out/j/for_$id", "wrong-value"},
  });
}

TEST_CASE("runs with another schedule teach orders, pools and periodic records, and no mask") {
  const std::string swapped = "out/o/1 out/j/2 out/t/3";
  const std::string beat = " beat//alive";
  check_all({
      {kAll, "out/j/1 out/t/2 out/o/3", "passed", "", "", swapped},
      {kAll, "out/t/1 out/j/1 out/o/3", "wrong-value", "", "", swapped},
      {kAll, "out/t/1 out/j/2 out/o/4", "wrong-value", "", "id: 'value'", swapped},
      {kAll, "out/j/1 out/t/2 out/o/3", "wrong-value"},
      {kAll + beat, kAll + beat + beat + beat, "passed", "", "", "", kAll + beat + beat},
      {kAll + beat, kAll, "passed", "", "", "", kAll + beat + beat},
      {kAll + beat, kAll + beat + beat, "duplicate", "", "ignore: true"},
      {kAll + beat, kNoJam + beat, "lost", "", "", "", kAll + beat + beat},
      {"beat//alive", "beat//alive", "nothing", "", "", "", "beat//alive beat//alive"},
      {kAll + " beat//1", kAll, "unstable", "", "ignore: true", "", kAll + " beat//1 beat//2"},
      {"beat//1", "beat//1", "unstable", "", "", "", "beat//1 beat//2"},
      {"out//{'n':2,'all':[5,6]}", "out//{'n':2,'all':[5,6]}", "unstable", "",
       "items: 'value.all' varies: 'value.n'", "out//{'n':1,'all':[5]} out//{'n':1,'all':[6]}"},
      {"sum/a/1 sum/a/6", "sum/a/3 sum/a/6", "unstable", "", "latest: 'key'", "sum/a/5 sum/a/6"},
      {"sum/a/{'h':1,'n':2} sum/a/{'h':2,'n':2}", "sum/a/{'h':1,'n':2} sum/a/{'h':2,'n':2}", "unstable", "",
       "latest: 'value.h'", "sum/a/{'h':1,'n':1} sum/a/{'h':1,'n':2} sum/a/{'h':2,'n':2}"},
      {"out/a/{'all':[1,2]}", "out/a/{'all':[1,2]}", "unstable", "", "items: 'value.all'",
       "out/a/{'all':[1]} out/a/{'all':[2]}"},
  });
}

TEST_CASE("an identical copy needs its evidence") {
  const std::string plain = "~out/t/1 ~out/j/2";
  const std::string atomic = "*out/t/1 *out/j/2";
  check_all({
      {kAll, kAll + " out/j/2", "duplicate"},
      {kAll, kAll + " again out/j/2", "redelivered"},
      {kAll, kAll + " out/j/2 again", "duplicate"},
      {kAll, kAll + " restart out/j/2", "redelivered"},
      {kAll, kAll + " again out/j/2", "duplicate", "exactly_once: true"},
      {kAll, kAll + " again out/j/2", "redelivered", "topic: 'other' exactly_once: true"},
      {plain, plain + " ^out/j/2", "redelivered"},
      {plain, plain + " ~out/j/2", "duplicate"},
      {atomic, atomic + " again *out/j/2", "duplicate", "", "allow: 'duplicate'"},
      {atomic, atomic + " *out/j/2", "duplicate"},
      {atomic, atomic + " twice *out/j/2", "redelivered"},
      {kAll, kAll + " twice out/j/4", "unexplained"},
  });
}

TEST_CASE("a dead letter stands for one record that the fault hit") {
  const std::string refused = "out/t/1 !out/j/2 out/o/3";
  const std::string denying = "out/t/1 out/j/2 denied/o/oil";
  check_all({
      {kAll, refused + " parked/j/jam", "diverted"},
      {kAll, refused + " parked/x/{'failed':'jam'}", "diverted"},
      {kAll, refused + " parked/j/2", "diverted"},
      {kAll, refused, "lost"},
      {kAll, kNoJam + " parked/j/jam", "lost"},
      {kAll, "out/t/1 ?Metadata parked/j/jam out/o/3", "diverted"},
      {kAll, "out/t/1 ?Metadata out/o/3", "lost"},
      {kAll, "out/t/1 ?Heartbeat parked/j/jam out/o/3", "lost"},
      {kAll, refused + " parked/j/failed", "lost", "", "dead_letters: true"},
      {kAll, refused + " parked/t/tea", "lost", "", "dead_letters: true"},
      {kAll, "out/t/1 !out/j/2 parked/j/jam parked/o/oil", "lost"},
      {kAll, "out/t/1 !out/j/2 parked/j/jam parked/o/oil", "lost", "topic: 'parked' dead_letters: true"},
      {"out/t/1 out/j/2 my.dlq/o/oil", "out/t/1 !out/j/2 my.dlq/j/jam my.dlq/o/oil", "diverted"},
      {"out/t/1 out/j/2 deadlines/o/oil", "out/t/1 !out/j/2 deadlines/j/jam deadlines/o/oil", "lost", "",
       "dead_letters: true"},
      {denying, "out/t/1 !out/j/2 denied/j/jam denied/o/oil", "diverted",
       "topic: 'denied' dead_letters: true"},
  });
}

TEST_CASE("a run without the input of a dead letter shows what else may differ") {
  const Baseline baseline = measured({kAll + " mail/j/sent sum/a/6"});
  const Observation without = Play(kNoJam + " sum/a/4", 0).observed();
  const auto verdict = [&](const std::string& rest, const Observation* other) {
    const Observation run = Play("out/t/1 !out/j/2 parked/j/jam out/o/3 " + rest, 0).observed();
    const Judgement result = judge(baseline, run, {.count = 1, .at_requests = 1}, other);
    CHECK(result.wants_run_without.size() == (other == nullptr ? 1 : 0));
    if (other == nullptr) CHECK(result.wants_run_without.at(0).value == "jam");
    return verdict_name(result.verdict.kind);
  };
  CHECK(verdict("sum/a/4", &without) == "diverted");
  CHECK(verdict("sum/a/6", &without) == "diverted");
  CHECK(verdict("mail/j/sent", &without) == "lost");
  CHECK(verdict("sum/a/8", &without) == "wrong-value");
  CHECK(verdict("sum/a/4", nullptr) == "wrong-value");
  CHECK(verdict("sum/a/6", nullptr) == "diverted");
  CHECK(verdict("", nullptr) == "unexplained");
}

TEST_CASE("a failed broker explains a dead letter, but no loss") {
  const Baseline baseline = measured({kAll});
  const auto verdict = [&baseline](const std::string& steps, bool fails_broker) {
    const FaultFacts faults{.count = 1, .struck_ns = 0, .fails_broker = fails_broker};
    return verdict_name(judge(baseline, Play(steps, 3).observed(), faults).verdict.kind);
  };
  CHECK(verdict("out/t/1 parked/j/jam out/o/3", true) == "diverted");
  CHECK(verdict("out/t/1 parked/j/jam out/o/3", false) == "lost");
  CHECK(verdict("out/t/1 out/o/3", true) == "lost");
  CHECK(verdict("out/t/1 parked/j/jam parked/o/oil", true) == "unexplained");
}

TEST_CASE("an unreadable record excuses only as much as its own effects") {
  const auto checked = [](const std::string& steps, const std::string& lines) {
    Observation run = Play(steps, 0).observed();
    run.check = CheckOutput{.text = absl::StrReplaceAll(lines, {{" ", "\n"}})};
    return run;
  };
  const Observation usual = checked(kAll, "t j o");
  const Baseline baseline = measure({{usual, usual, usual}});
  const Observation without = checked(kNoJam, "t o");
  const auto verdict = [&](const std::string& steps, const std::string& lines) {
    const FaultFacts facts{.count = 1, .struck_ns = 0, .unreadable_inputs = {usual.history.records[1]}};
    return verdict_name(judge(baseline, checked(steps, lines), facts, &without).verdict.kind);
  };
  CHECK(verdict(kNoJam + " out/j/?", "t ? o") == "passed");
  CHECK(verdict(kNoJam + " errors/j/1 errors/j/2", "t o") == "diverted");
  CHECK(verdict(kNoJam + " out/j/? out/t/9", "t o") == "unexplained");
  CHECK(verdict(kNoJam, "t ? ! o") == "unexplained");
  CHECK(verdict(kNoJam, "t t o") == "check-differs");
  CHECK(verdict("out/t/1", "t o") == "lost");
}

TEST_CASE("a repeated input excuses no copy that precedes it") {
  const Baseline baseline = measured({"*out/t/1 *out/j/2"});
  const auto verdict = [&baseline](const std::string& steps) {
    const FaultFacts facts{.count = 1, .struck_ns = 0, .repeats_input = true};
    return verdict_name(judge(baseline, Play(steps, 0).observed(), facts).verdict.kind);
  };
  CHECK(verdict("*out/t/1 *out/j/2 again *out/j/2") == "redelivered");
  CHECK(verdict("*out/t/1 *out/t/1 *out/j/2 again") == "duplicate");
}

TEST_CASE("a successor has skipped its input only if it reads from the end") {
  const Baseline baseline = measured({kAll + " never"});
  const auto verdict = [&baseline](bool reads) {
    Script script;
    script.feed();
    script.read(kService, "orders", 0);
    script.write(kService, "out", "t", "1");
    script.kill();
    for (const int pid : {kService, kReplacement}) script.history.processes[pid].declared_main = pid;
    script.request(kReplacement, "ListOffsets", "orders");
    if (reads) script.fetch_at_end(kReplacement, "orders");
    const Observation run{.history = script.history};
    return verdict_name(judge(baseline, run, {.count = 1, .struck_ns = 0}).verdict.kind);
  };
  CHECK(verdict(true) == "lost");
  CHECK(verdict(false) == "stuck");
}

TEST_CASE("a retry topic is left out only where something else shows its effects") {
  const std::string ordered = "retry/j/jam out/a/tea out/a/oil out/a/jam";
  check_all({
      {"retry/j/jam " + kAll, kAll, "lost", "", "ignore: true"},
      {"retry/j/jam " + kAll, "retry/j/jam retry/t/later " + kAll, "wrong-value", "", "ignore: true"},
      {kAll, "retry/t/tea " + kAll, "passed"},
      {"retry/t/tea " + kAll, "retry/j/jam " + kNoJam, "lost"},
      {"retry/j/jam", "", "lost"},
      {ordered, "retry/j/jam out/a/tea out/a/jam out/a/oil", "reordered", "", "allow: 'reordered'"},
  });
}

TEST_CASE("each promise accepts its own difference and no other") {
  const std::string tried = three("{'n':#,'try':1}");
  const std::string windows = "sum/a/{'h':1,'n':3} sum/a/{'h':2,'n':3}";
  const std::string lists = "out/a/{'all':[1,2]} out/b/{'all':[3]}";
  check_all({
      {tried, three("{'n':#,'try':2}"), "wrong-value", "", "varies: 'value.try'"},
      {tried, three("{'n':0,'try':2}"), "wrong-value", "varies: 'value.try'"},
      {tried, three("{'n':#,'try':2}"), "wrong-value", "topic: 'x*' varies: 'value.try'",
       "varies: 'value.try'"},
      {tried, three("{'n':#}"), "passed", "topic: 'o*' varies: 'value.try'"},
      {"out/t/{'a':1,'ab':1}", "out/t/{'a':1,'ab':2}", "wrong-value", "varies: 'value.a'"},
      {"out/t/abcd", "out/t/aXXd", "passed", "varies: 'value@1-2'"},
      {"out/t/abcd", "out/t/aXXe", "wrong-value", "varies: 'value@1-2'"},
      {three("{'n':#,'id':$ms}"), three("{'n':#,'id':$ms}") + " again out/j/{'n':2,'id':$ms}", "duplicate",
       "id: 'value.id'"},
      {kAll, "out/t/7 out/j/8 out/o/9", "passed", "id: 'value'"},
      {kAll, "out/t/7 out/j/7 out/o/9", "wrong-value", "id: 'value'"},
      {windows, "sum/a/{'h':1,'n':1} " + windows, "passed", "latest: 'value.h'"},
      {windows, "sum/a/{'h':1,'n':1} sum/a/{'h':2,'n':3}", "wrong-value", "latest: 'value.h'"},
      {"sum/a/1 sum/a/6", "sum/a/1 open", "stuck", "latest: 'key'"},
      {lists, "out/a/{'all':[1]} out/a/{'all':[2]} out/b/{'all':[3]} out/b/{'all':[]}", "passed",
       "items: 'value.all'"},
      {lists, "out/a/{'all':[1]} out/b/{'all':[2,3]}", "lost", "items: 'value.all'"},
      {kAll + " log//a", kAll + " log//b", "passed", "topic: 'log' ignore: true"},
      {kAll + " log//a", kNoJam, "lost", "topic: 'log' ignore: true"},
      {kAll, kNoJam, "allowed", "topic: 'out' allow: 'lost'"},
      {kAll, kNoJam + " out/x/9", "lost", "allow: WRONG_VALUE"},
  });
}

TEST_CASE("a missing record is lost only with a proof, and otherwise the service is stuck") {
  check_all({
      {kAll, "out/t/1 out/j/2", "lost"},
      {kAll, "out/t/1 open", "stuck"},
      {kAll, kNoJam + " open", "lost"},
      {kAll, kNoJam + " open", "stuck", "", "", "out/o/3 out/t/1 out/j/2"},
      {kAll, kAll + " open", "stuck"},
      {kAll + " open", kAll + " open", "passed"},
      {kAll, kAll + " open restart", "passed"},
      {kAll + " never", kAll + " never", "passed"},
      {kAll + " never", kNoJam + " never", "lost"},
      {kAll + " never", "out/t/1 out/j/2 never", "stuck"},
  });
}

TEST_CASE("a report lists what is not compared, and prints records as they were written") {
  const std::string usual = three("{'n':#,'at':$ms,'id':'$id'}/by=$pid") + " retry/j/jam log//a beat//alive";
  const Baseline baseline =
      measured({.usual = usual, .promise = "topic: 'log' ignore: true", .idle = usual + " beat//alive"});
  CHECK(absl::StrJoin(baseline.mask_lines, "\n") ==
        "out: headers.by is free, value.at is a time, value.id is an id");
  CHECK(absl::StrJoin(baseline.promise_lines, "\n") == R"(promise { topic: "log" ignore: true })");
  CHECK(absl::StrJoin(baseline.uncompared_lines, "\n") ==
        "log: a promise ignores it\n"
        "beat: the number of records like 'alive', which recur while the service is idle");
  const Judgement result =
      judged(measured({"out/t/{'n':1,'at':$ms}/a=b out/j/2"}), "out/t/{'n':7,'at':$ms} more//x");
  REQUIRE(result.differences.size() == 3);
  CHECK(result.verdict.sentence ==
        "out lacks '2' (key 'j'), although the service has committed all its input.");
  CHECK(result.differences[2].parts == "headers.a, value.n");
  CHECK(
      result.differences[2].sentence ==
      R"(out has '{"n":7,"at":1893691169007}' (key 't', no headers) in place of '{"n":1,"at":1790000000007}' )"
      "(key 't', headers 'a=b'); they differ in headers.a, value.n.");
}

TEST_CASE("two bugs with one verdict have different causes") {
  const Baseline baseline = measured({three("{'a':#,'b':#}")});
  const auto verdict = [&](const std::string& value) { return judged(baseline, three(value)).verdict; };
  CHECK(have_same_cause(verdict("{'a':0,'b':#}"), verdict("{'a':9,'b':#}")));
  CHECK_FALSE(have_same_cause(verdict("{'a':0,'b':#}"), verdict("{'a':#,'b':0}")));
}

TEST_CASE("a promise that matches nothing draws a warning, and such an option an error") {
  const auto warning = [](const std::string& promise) {
    const Baseline baseline = measured({.usual = three("{'n':'a_#','all':[1]}"), .promise = promise});
    return absl::StrJoin(unmatched_promises(baseline).value(), "");
  };
  for (const char* known :
       {"varies: 'value.n#2'", "topic: 'o*' items: 'value.all'", "topic: 'orders' allow: 'lost'"})
    CHECK(warning(known).empty());
  CHECK(warning("topic: 'typo' ignore: true") ==
        R"(promise { topic: "typo" ignore: true } matches no topic of the runs without faults.)");
  CHECK_THAT(warning("id: 'value.m'"), Catch::Contains("matches no part value.m"));
  CHECK_THAT(warning("items: 'value.n'"), Catch::Contains("matches no part value.n[]"));
  Promises options;
  options.add_exactly_once("orders");
  const Baseline baseline = baseline_of(billing(), options);
  CHECK(unmatched_promises(baseline).status().code() == StatusCode::kNotFound);
}

TEST_CASE("a periodic record is no sign of progress") {
  const std::string beats = " beat//alive beat//alive";
  const Baseline baseline = measured({.usual = kAll + " beat//alive", .idle = kAll + beats});
  const Progress short_run = progress_of(baseline, {}, Play(kAll, 0).observed().history);
  const Progress long_run = progress_of(baseline, {}, Play(kAll + beats, 0).observed().history);
  CHECK(long_run.idle_ns > short_run.idle_ns);
}

}  // namespace
}  // namespace wt::harness::oracle::test::comparison
