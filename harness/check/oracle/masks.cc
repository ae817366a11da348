#include "harness/check/oracle/masks.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/numbers.h>

#include <algorithm>
#include <bitset>
#include <unordered_set>

namespace wt::harness::oracle {
namespace {

// The parts that one run has at one path.
struct Sample {
  const History* run = nullptr;
  std::vector<const Part*> parts;
};
using Samples = std::vector<Sample>;
using TextSet = std::unordered_set<std::string_view>;

bool is_below_any(const std::string& path, const std::vector<std::string>& roots) {
  return std::ranges::any_of(roots, [&path](const std::string& root) { return is_below(path, root); });
}

void append_part(const Part& part, std::string& form) {
  form.append(part.path).append(1, '\0').append(part.place).append(1, static_cast<char>(part.type));
  form.append(std::to_string(part.text.size())).append(1, ':').append(part.text);
}

// Returns whether the text had a drawn word.
bool name_drawn_words(Part& part, const Writes& run) {
  std::string named;
  for (const std::string_view word : words_of(part.text)) {
    const auto name = run.names.find(std::string(word));
    named += name == run.names.end() ? word : name->second;
  }
  return std::exchange(part.text, named) != named;
}

// Each element of the array gets a row, with the other parts of its record.
void add_items(Row row, const std::string& array, Rows& rows) {
  std::vector<Parts> items;
  std::string last_index;
  Parts shared;
  for (Part& part : row.parts) {
    if (!part.path.starts_with(array + "[]")) {
      shared.push_back(std::move(part));
      continue;
    }
    std::size_t end = 0;
    for (auto depth = std::ranges::count(array, '[') + 1; depth > 0; --depth)
      end = part.place.find(']', end) + 1;
    if (std::exchange(last_index, part.place.substr(0, end)) != part.place.substr(0, end) || items.empty())
      items.emplace_back();
    part.place.erase(0, end);
    items.back().push_back(std::move(part));
  }
  // A record with an empty array has no item.
  const auto is_empty_array = [&array](const Part& part) { return part.path == array && part.text == "[]"; };
  if (items.empty() && std::ranges::none_of(shared, is_empty_array)) items.emplace_back();
  for (Parts& item : items) {
    item.insert(item.begin(), shared.begin(), shared.end());
    rows.push_back({row.record, std::move(item)});
  }
}

void keep_latest(const std::vector<std::string>& grouping, Rows& rows) {
  std::unordered_set<std::string> seen;
  Rows latest;
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    std::string group;
    for (const Part& part : row->parts) {
      if (is_below(part.path, "key") || is_below_any(part.path, grouping)) append_part(part, group);
    }
    if (seen.insert(std::move(group)).second) latest.push_back(std::move(*row));
  }
  rows.assign(std::make_move_iterator(latest.rbegin()), std::make_move_iterator(latest.rend()));
}

// Returns the samples of those runs for each path of the first of them.
std::map<std::string, Samples> samples_of(const std::vector<Rows>& runs, const BaselineWrites& baseline,
                                          const std::vector<std::size_t>& chosen) {
  std::map<std::string, Samples> samples;
  for (const std::size_t index : chosen) {
    Columns columns = columns_of(runs[index]);
    for (const auto& [path, parts] : columns) {
      if (index == chosen.front()) samples[path];
    }
    for (auto& [path, all] : samples) all.push_back({baseline.runs[index].history, std::move(columns[path])});
  }
  return samples;
}

TextSet texts_of(const Sample& sample) {
  TextSet texts;
  for (const Part* part : sample.parts) texts.insert(part->text);
  return texts;
}

// Whether all runs have the part, and `set_of` gives different sets for two of them.
template <class SetOf>
bool differ(const Samples& samples, const SetOf& set_of) {
  const auto first = set_of(samples.front());
  return std::ranges::none_of(samples, [](const Sample& one) { return one.parts.empty(); }) &&
         std::any_of(samples.begin() + 1, samples.end(),
                     [&](const Sample& one) { return set_of(one) != first; });
}

// The predicate gets each part that a mask can cover, and its run.
template <class Predicate>
bool all_parts(const Samples& samples, const Predicate& predicate) {
  return std::ranges::all_of(samples, [&](const Sample& sample) {
    return std::ranges::all_of(sample.parts, [&](const Part* part) {
      return part->type == Part::Type::nothing || predicate(*part, *sample.run);
    });
  });
}

std::optional<Mask> clock_mask(const Samples& samples) {
  std::optional<double> first_s;
  all_parts(samples, [&first_s](const Part& part, const History& run) {
    first_s = seconds_into_run(part.text, run);
    return false;
  });
  for (const double offset_s : {0.0, first_s.value_or(0)}) {
    if (all_parts(samples,
                  [=](const Part& part, const History& run) { return is_time_of_run(part, run, offset_s); }))
      return Mask{Mask::Kind::clock, offset_s};
  }
  return std::nullopt;
}

// Fractions and small numbers are measurements, unless they count up by one as a sequence does.
bool is_measured(const Sample& sample) {
  constexpr double kSmallestId = 1e6;
  std::set<double> numbers;
  for (const Part* part : sample.parts) {
    double number = 0;
    if (part->text.find_first_not_of("0123456789.-") != std::string::npos ||
        !absl::SimpleAtod(part->text, &number))
      return false;
    if (absl::StrContains(part->text, '.')) return true;
    numbers.insert(number);
  }
  return *numbers.rbegin() < kSmallestId &&
         *numbers.rbegin() - *numbers.begin() >= static_cast<double>(numbers.size());
}

// A short value says nothing by not repeating, if each run has only one.
bool is_identifier(const Samples& samples) {
  constexpr std::size_t kShortestSingle_bytes = 8;
  constexpr std::size_t kFewest_bytes = 4;
  const bool is_single = samples.front().parts.size() == 1;
  TextSet seen;
  return !std::ranges::all_of(samples, is_measured) &&
         all_parts(samples, [&](const Part& part, const History&) {
           return (!is_single || part.text.size() >= kShortestSingle_bytes) &&
                  (part.type != Part::Type::bytes || part.text.size() >= kFewest_bytes) &&
                  seen.insert(part.text).second;
         });
}

// Whether the values are ids, apart from their repetitions within a run. One value for a whole run names the
// instance.
bool is_shared_identifier(Samples samples) {
  for (Sample& sample : samples) {
    TextSet seen;
    std::erase_if(sample.parts, [&seen](const Part* part) {
      return part->type == Part::Type::nothing || !seen.insert(part->text).second;
    });
    if (sample.parts.size() < 2) return false;
  }
  return is_identifier(samples);
}

// The headers of W3C Trace Context, B3, Jaeger, OpenTracing, X-Ray, Google Cloud, Datadog, Elastic, Sentry,
// New Relic and SkyWalking.
bool is_trace_header(const std::string& path) {
  constexpr std::array kNames = {"traceparent",
                                 "tracestate",
                                 "b3",
                                 "x-b3-traceid",
                                 "x-b3-spanid",
                                 "x-b3-parentspanid",
                                 "x-b3-sampled",
                                 "uber-trace-id",
                                 "ot-tracer-traceid",
                                 "ot-tracer-spanid",
                                 "x-amzn-trace-id",
                                 "x-cloud-trace-context",
                                 "x-datadog-trace-id",
                                 "x-datadog-parent-id",
                                 "x-datadog-tags",
                                 "dd-pathway-ctx-base64",
                                 "elasticapmtraceparent",
                                 "elastic-apm-traceparent",
                                 "sentry-trace",
                                 "baggage",
                                 "newrelic",
                                 "sw8"};
  const std::string lower = absl::AsciiStrToLower(path);
  return std::ranges::any_of(
      kNames, [&lower](const std::string& name) { return is_below(lower, "headers." + name); });
}

// Takes texts of one length. The range of a time includes its high bytes, which may not have varied yet.
std::vector<ByteRange> varying_ranges(const Samples& samples, std::size_t length) {
  std::vector<ByteRange> ranges;
  std::size_t time_end = 0;
  const auto time_around = [&](std::size_t at) -> std::optional<ByteRange> {
    for (const std::size_t size : {8U, 4U, 5U, 6U, 7U, 9U}) {
      for (std::size_t first = std::max(time_end, at + 1 - std::min(size, at + 1));
           first <= at && first + size <= length; ++first) {
        if (all_parts(samples, [&](const Part& part, const History& run) {
              return is_time_of_run({"", "", Part::Type::bytes, part.text.substr(first, size)}, run);
            }))
          return ByteRange{first, first + size - 1};
      }
    }
    return std::nullopt;
  };
  for (std::size_t at = 0; at < length; ++at) {
    const auto bytes_at = [at](const Sample& sample) {
      std::bitset<256> bytes;
      for (const Part* part : sample.parts) bytes.set(static_cast<unsigned char>(part->text[at]));
      return bytes;
    };
    if (!differ(samples, bytes_at)) continue;
    if (const std::optional<ByteRange> time = time_around(at)) {
      ranges.push_back(*time);
      at = time->last;
      time_end = at + 1;
    } else if (at > time_end && !ranges.empty() && ranges.back().last + 1 == at) {
      ranges.back().last = at;
    } else {
      ranges.push_back({at, at});
    }
  }
  return ranges;
}

}  // namespace

Columns columns_of(const Rows& rows) {
  Columns columns;
  for (const Row& row : rows) {
    for (const Part& part : row.parts) columns[part.path].push_back(&part);
  }
  return columns;
}

Masks::Masks(Promise promise) : promise_(std::move(promise)) {
  for (const auto* names : {&promise_.varies, &promise_.ids, &promise_.latest}) {
    for (const std::string& name : *names) add_cut_for(name, promised_cuts_);
  }
}

Masks::Masks(Promise promise, const BaselineWrites& baseline) : Masks(std::move(promise)) {
  std::vector<Rows> runs;
  runs.reserve(baseline.runs.size());
  for (const Writes& run : baseline.runs) runs.push_back(unmasked_rows(run.of_service(promise_.topic), run));
  learn_cuts(runs, baseline);
  for (Rows& rows : runs) {
    for (Row& row : rows) row.parts = cut_parts(std::move(row.parts), cuts_);
  }
  std::vector<std::string> shared_ids;
  for (const auto& [path, samples] : samples_of(runs, baseline, baseline.comparable)) {
    if (is_below_any(path, promise_.ids)) {
      masks_[path] = {.kind = Mask::Kind::id, .is_promised = true};
    } else if (is_trace_header(path) && differ(samples, texts_of)) {
      masks_[path] = {Mask::Kind::trace};
    } else if (path != "partition" && differ(samples, texts_of)) {
      masks_[path] =
          clock_mask(samples).value_or(Mask{is_identifier(samples) ? Mask::Kind::id : Mask::Kind::free});
      if (masks_[path].kind == Mask::Kind::free && is_shared_identifier(samples)) shared_ids.push_back(path);
    }
  }
  learn_pool(runs, baseline);
  for (const std::string& path : shared_ids) learn_groups(path, runs, baseline);
}

// The part is an id if the same records share a value in every run. That of a batch depends on the schedule.
void Masks::learn_groups(const std::string& path, const std::vector<Rows>& runs,
                         const BaselineWrites& baseline) {
  using Forms = std::set<std::string>;
  Mask& mask = masks_.at(path);
  mask.kind = Mask::Kind::id;

  std::set<std::set<Forms>> patterns;
  for (std::size_t index = 0; index < runs.size(); ++index) {
    std::map<std::string, Forms> by_value;
    for (Row row : runs[index]) {
      apply(row, *baseline.runs[index].history);
      for (const Part& id : row.ids) {
        if (id.path == path) by_value[id.text].insert(row.form);
      }
    }
    std::set<Forms> pattern;
    for (auto& [value, forms] : by_value) pattern.insert(std::move(forms));
    patterns.insert(std::move(pattern));
  }
  if (patterns.size() > 1) {
    mask.kind = Mask::Kind::free;
    return;
  }
  for (std::size_t group = 0; const Forms& forms : *patterns.begin()) {
    for (const std::string& form : forms) mask.groups_of_form[form].insert(group);
    ++group;
  }
}

// A text is cut only where its words or bytes have the same places in all variants.
void Masks::learn_cuts(const std::vector<Rows>& runs, const BaselineWrites& baseline) {
  std::vector<std::size_t> every(runs.size());
  for (std::size_t i = 0; i < every.size(); ++i) every[i] = i;
  const std::map<std::string, Samples> of_all = samples_of(runs, baseline, every);
  for (const auto& [path, samples] : samples_of(runs, baseline, baseline.comparable)) {
    const bool varies = differ(samples, texts_of);
    if (!varies && !(of_all.contains(path) && differ(of_all.at(path), texts_of))) continue;
    if (is_below_any(path, promise_.ids) || (varies && clock_mask(samples))) continue;
    const bool is_text =
        all_parts(samples, [](const Part& part, const History&) { return !is_binary(part.text); });
    const auto sizes = [is_text](const Sample& sample) {
      std::set<std::size_t> all;
      for (const Part* part : sample.parts)
        all.insert(is_text ? words_of(part->text).size() : part->text.size());
      return all;
    };
    if (differ(samples, sizes)) continue;
    cuts_[path].into_words = is_text;
    for (const std::size_t length : is_text ? std::set<std::size_t>() : sizes(samples.front())) {
      Samples alike = samples;
      for (Sample& sample : alike)
        std::erase_if(sample.parts, [length](const Part* part) { return part->text.size() != length; });
      if (auto ranges = varying_ranges(alike, length); !ranges.empty())
        cuts_[path].ranges[length] = std::move(ranges);
    }
  }
}

// One part whose distinct values are the same in every run, but go to other records, is an id from that pool.
void Masks::learn_pool(const std::vector<Rows>& runs, const BaselineWrites& baseline) {
  const auto forms_of = [&](std::size_t index) {
    std::unordered_set<std::string> forms;
    for (Row row : runs[index]) {
      apply(row, *baseline.runs[index].history);
      forms.insert(std::move(row.form));
    }
    return forms;
  };
  const auto agree = [&] {
    const std::unordered_set<std::string> first = forms_of(0);
    for (std::size_t index = 1; index < runs.size(); ++index) {
      if (forms_of(index) != first) return false;
    }
    return true;
  };
  if (agree()) return;
  for (const auto& [path, parts] : columns_of(runs.front())) {
    const TextSet texts = texts_of({nullptr, parts});
    if (is_below(path, "key") || path == "partition" || masks_.contains(path) || texts.size() < parts.size())
      continue;
    Mask& mask = masks_[path] = {Mask::Kind::id};
    for (const Part* part : parts) mask.pool.insert(part->text);
    if (agree()) return;
    masks_.erase(path);
  }
}

Rows Masks::unmasked_rows(const Records& records, const Writes& run) const {
  Rows rows;
  for (const WrittenRecord* record : records) {
    Row row{record, leaves_of(*record)};
    bool has_drawn_key = false;
    for (Part& part : row.parts) {
      if (!run.names.empty() && name_drawn_words(part, run) && is_below(part.path, "key"))
        has_drawn_key = true;
    }
    if (has_drawn_key) std::erase_if(row.parts, [](const Part& part) { return part.path == "partition"; });
    row.parts = cut_parts(std::move(row.parts), promised_cuts_);
    if (promise_.items.empty()) {
      rows.push_back(std::move(row));
    } else {
      add_items(std::move(row), promise_.items, rows);
    }
  }
  if (!promise_.latest.empty()) keep_latest(promise_.latest, rows);
  const bool key_varies =
      std::ranges::any_of(promise_.varies, [](const auto& one) { return is_below(one, "key"); });
  for (Row& row : rows) {
    std::erase_if(row.parts, [&](const Part& part) {
      return is_below_any(part.path, promise_.varies) || (key_varies && part.path == "partition");
    });
  }
  return rows;
}

Rows Masks::rows(const Records& records, const Writes& run) const {
  Rows all = unmasked_rows(records, run);
  for (Row& row : all) {
    row.parts = cut_parts(std::move(row.parts), cuts_);
    apply(row, *run.history);
  }
  return all;
}

bool Masks::hides_key() const {
  return std::ranges::any_of(masks_, [](const auto& mask) { return is_below(mask.first, "key"); });
}

void Masks::apply(Row& row, const History& run) const {
  std::erase_if(row.parts, [this](const Part& part) {
    const auto mask = masks_.find(part.path);
    return mask != masks_.end() && mask->second.kind == Mask::Kind::trace;
  });
  if (hides_key()) std::erase_if(row.parts, [](const Part& part) { return part.path == "partition"; });
  for (Part& part : row.parts) {
    const auto found = part.type == Part::Type::nothing ? masks_.end() : masks_.find(part.path);
    if (found != masks_.end()) {
      const Mask& mask = found->second;
      const bool fits = mask.kind == Mask::Kind::clock ? is_time_of_run(part, run, mask.offset_s)
                                                       : mask.pool.empty() || mask.pool.contains(part.text);
      if (fits && mask.kind == Mask::Kind::id) row.ids.push_back(part);
      if (fits) part.text.clear();
    }
    append_part(part, row.form);
    if (is_below(part.path, "key")) append_part(part, row.key);
  }
}

}  // namespace wt::harness::oracle
