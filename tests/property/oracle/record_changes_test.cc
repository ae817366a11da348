// One part of one record is changed, dropped, doubled or moved. The oracle must report that, unless a mask or
// a promise that its report prints covers the part.
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include "sim/kernel/random.h"
#include "sim/registry/avro/parser.h"
#include "sim/registry/avro/values.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"
#include "tests/unit/check/oracle/histories.h"

namespace wt::harness::oracle::test::record_changes {
namespace {

enum class Format : std::uint8_t { json, text, avro, bytes };
enum class Source : std::uint8_t { data, constant, clock, id, process, promised };
enum class Change : std::uint8_t { alter, drop, repeat, move };

// Each field has one number, until a change drops or doubles it.
struct Message {
  std::string topic = "out";
  std::int32_t partition = 0;
  std::vector<std::int64_t> key;
  std::vector<std::int64_t> header;
  std::vector<std::vector<std::int64_t>> fields;
};
using Messages = std::vector<Message>;

class Service {
 public:
  Service(std::uint64_t seed, Format format) : format_(format) {
    RandomStream random(seed);
    records_ = random.between(3, 6);
    for (std::int64_t more = random.between(1, 4); more > 0; --more)
      sources_.push_back(static_cast<Source>(random.below(6)));
    sources_.insert(sources_.begin() + random.between(0, std::ssize(sources_)), Source::data);
    for (std::size_t field = 0; field < sources_.size(); ++field) {
      if (sources_[field] == Source::promised)
        promises_.all.push_back({.topic = "out", .varies = {path_of(field)}});
    }
    baseline = measure({{run(0), run(1), run(2)}, {run(0), run(0)}, run(0)}, promises_);
  }

  std::size_t fields() const { return sources_.size(); }
  Source source(std::size_t field) const { return sources_[field]; }

  std::string path_of(std::size_t field) const {
    if (format_ == Format::text) return absl::StrCat("value#", 2 * field);
    if (format_ == Format::bytes) return absl::StrCat("value@", 9 * field + 1, "-", 9 * field + 8);
    return absl::StrCat("value.f", field, "[]");
  }

  // The mask on bytes may be narrower than their field.
  bool prints(std::size_t field) const {
    const std::string lines =
        absl::StrJoin(baseline.mask_lines, " ") + absl::StrJoin(baseline.promise_lines, " ");
    for (std::size_t byte = 9 * field + 1; format_ == Format::bytes && byte < 9 * field + 9; ++byte) {
      if (absl::StrContains(lines, absl::StrCat("value@", byte, "-"))) return true;
    }
    return absl::StrContains(lines, path_of(field));
  }

  Messages messages(std::int64_t world) const {
    RandomStream random(static_cast<std::uint64_t>(world));
    Messages all;
    for (std::int64_t n = 0; n < records_; ++n) {
      Message& message = all.emplace_back(Message{.key = {n % 2}, .header = {n}});
      for (const Source source : sources_) {
        const std::array values = {100 * (n + 1),
                                   std::int64_t{7},
                                   start_s(world) * 1000 + n,
                                   static_cast<std::int64_t>(random.next() >> 2),
                                   0x1111 * (world + 1),
                                   n};
        message.fields.push_back({values.at(static_cast<std::size_t>(source))});
      }
    }
    return all;
  }

  Observation run(const Messages& all, std::int64_t world) const {
    Script script;
    script.feed();
    for (int order = 0; order < 3; ++order) script.read(kService, "orders", order);
    for (const Message& message : all) {
      WrittenRecord& record = script.write(kService, message.topic, absl::StrJoin(message.key, "+"), "");
      record.at.partition = message.partition;
      if (message.key.empty()) record.key.reset();
      for (const std::int64_t tenant : message.header)
        record.headers.push_back({"tenant", std::to_string(tenant)});
      encode(message, record);
    }
    script.commit(kService, "orders", 3);
    script.history.wall_start_ns = script.history.wall_end_ns = start_s(world) * kSecond_ns;
    return {.history = script.history};
  }

  Baseline baseline;

 private:
  static std::int64_t start_s(std::int64_t world) { return 1'790'000'000 + world * 34'563'723; }
  Observation run(std::int64_t world) const { return run(messages(world), world); }

  void encode(const Message& message, WrittenRecord& record) const {
    std::vector<std::string> members;
    std::vector<std::string> types;
    std::vector<std::int64_t> numbers;
    std::string bytes;
    for (const std::vector<std::int64_t>& field : message.fields) {
      types.push_back(
          absl::StrCat(R"({"name":"f)", members.size(), R"(","type":{"type":"array","items":"long"}})"));
      members.push_back(absl::StrCat("\"f", members.size(), "\":[", absl::StrJoin(field, ","), "]"));
      for (const std::int64_t number : field) {
        numbers.push_back(number);
        bytes += '\x01';
        for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
      }
    }
    const std::string json = "{" + absl::StrJoin(members, ",") + "}";
    record.value = format_ == Format::text    ? absl::StrJoin(numbers, " ")
                   : format_ == Format::bytes ? bytes
                                              : json;
    if (format_ != Format::avro) return;
    namespace avro = registry::avro;
    const auto schema = avro::parse_definition(
        R"({"type":"record","name":"r","fields":[)" + absl::StrJoin(types, ",") + "]}", avro::Dialect{});
    record.value = avro::encode_value(schema.value(), registry::parse_value(json).value()).value();
    record.value_json = avro::decode_value(*schema, *record.value).value();
  }

  Format format_;
  std::int64_t records_ = 0;
  std::vector<Source> sources_;
  Promises promises_;
};

// Returns whether anything has changed. A part moves by changing places with that of another record.
bool apply(Change change, std::vector<std::int64_t>& part, std::vector<std::int64_t>& of_other,
           RandomStream& random) {
  if (change == Change::alter) part[0] ^= std::int64_t{1} << random.below(60);
  if (change == Change::drop) part.clear();
  if (change == Change::repeat) part.push_back(part[0]);
  if (change == Change::move) std::swap(part, of_other);
  return change != Change::move || part != of_other;
}

TEST_CASE("The oracle reports every change to a record that no printed line covers") {
  const Format format = GENERATE(Format::json, Format::text, Format::avro, Format::bytes);
  for (const std::uint64_t seed : wt::test::drawn_seeds(12)) {
    CAPTURE(format, seed);
    const Service service(seed, format);
    RandomStream random(seed);
    REQUIRE(service.baseline.doubts.empty());
    const Messages usual = service.messages(3);
    const auto is_reported = [&service](const Messages& all) {
      return is_failure(judge(service.baseline, service.run(all, 3), {}).verdict.kind);
    };
    CAPTURE(service.baseline.mask_lines, service.baseline.promise_lines);
    REQUIRE_FALSE(is_reported(usual));
    // Two records further on, the key is the same.
    const std::size_t at = random.below(usual.size() - 2);
    for (const Change change : {Change::alter, Change::drop, Change::repeat, Change::move}) {
      CAPTURE(change, at);
      for (std::size_t field = 0; field < service.fields(); ++field) {
        CAPTURE(field, service.source(field));
        const bool is_data =
            service.source(field) == Source::data || service.source(field) == Source::constant;
        REQUIRE(service.prints(field) == !is_data);
        Messages all = usual;
        if (!apply(change, all[at].fields[field], all[at + 1].fields[field], random)) continue;
        // A mask keeps the presence of its part.
        const bool changes_shape = change == Change::drop || change == Change::repeat;
        if (is_data || (changes_shape && service.source(field) != Source::promised))
          REQUIRE(is_reported(all));
      }
      for (const auto part : {&Message::key, &Message::header}) {
        Messages all = usual;
        if (apply(change, all[at].*part, all[at + 1].*part, random)) REQUIRE(is_reported(all));
      }
      Messages all = usual;
      const auto record = all.begin() + static_cast<std::ptrdiff_t>(at);
      if (change == Change::alter)
        random.below(2) == 0 ? void(record->partition = 1) : void(record->topic = "other");
      if (change == Change::drop) all.erase(record);
      if (change == Change::repeat) all.push_back(usual[at]);
      if (change == Change::move) std::iter_swap(record, record + 2);
      REQUIRE(is_reported(all));
    }
  }
}

}  // namespace
}  // namespace wt::harness::oracle::test::record_changes
