#include "harness/check/oracle/expected_output.h"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_join.h>

#include <algorithm>
#include <array>
#include <set>

#include "harness/core/text/text.h"

namespace wt::harness::oracle {
namespace {

// Keeps only those of its elements that precede no other one. They are few, because the runs without faults
// agree in most of their order.
template <class Element, class Precedes>
void add_to_frontier(const Element& element, const Precedes& precedes, std::vector<Element>& frontier) {
  if (std::ranges::any_of(frontier, [&](const Element& one) { return precedes(element, one); })) return;
  std::erase_if(frontier, [&](const Element& one) { return precedes(one, element); });
  frontier.push_back(element);
}

std::map<std::string, const Row*> last_rows_by_key(const Rows& rows) {
  std::map<std::string, const Row*> last;
  for (const Row& row : rows) last[row.key] = &row;
  return last;
}

// Whether the baseline's `count` records of this form may have the same ids, as after a repeated call.
bool repeats_ids(const Row& row, std::size_t count, const Masks& masks) {
  return std::ranges::all_of(row.ids, [&](const Part& id) {
    const auto& groups = masks.all().at(id.path).groups_of_form;
    return groups.contains(row.form) && groups.at(row.form).size() < count;
  });
}

// Finds the parts of `ones` that `others` lacks or has with another text.
void add_unequal(const Parts& ones, const Parts& others, std::set<std::string>& paths) {
  std::map<std::pair<std::string_view, std::string_view>, const Part*> by_place;
  for (const Part& other : others) by_place[{other.path, other.place}] = &other;
  for (const Part& one : ones) {
    const auto found = by_place.find({one.path, one.place});
    if (found == by_place.end() || *found->second != one) paths.insert(one.path);
  }
}

}  // namespace

std::vector<std::string> parts_at_issue(const Difference& difference) {
  using Kind = Difference::Kind;
  std::set<std::string> paths;
  if (difference.kind == Kind::changed) {
    add_unequal(difference.row->parts, difference.other->parts, paths);
    add_unequal(difference.other->parts, difference.row->parts, paths);
  } else if (difference.kind == Kind::copy_with_new_id || difference.kind == Kind::split_id) {
    add_unequal(difference.row->ids, difference.other->ids, paths);
  } else if (difference.kind == Kind::shared_id) {
    for (const Part& id : difference.row->ids) {
      const auto is_same = [&id](const Part& one) { return one.path == id.path && one.text == id.text; };
      if (std::ranges::any_of(difference.other->ids, is_same)) paths.insert(id.path);
    }
  }
  return {paths.begin(), paths.end()};
}

VerdictKind verdict_kind_of(const Difference& difference) {
  using enum Difference::Kind;
  if (difference.kind == missing) return VerdictKind::lost;
  if (difference.kind == copy || difference.kind == copy_with_new_id) return VerdictKind::duplicate;
  return difference.kind == early ? VerdictKind::reordered : VerdictKind::wrong_value;
}

Verdict describe(const Difference& difference, const RecordNames& names) {
  constexpr std::size_t kLongestQuote_bytes = 90;
  constexpr std::size_t kMostNamed = 4;
  std::vector<std::string> paths = parts_at_issue(difference);
  const bool with_partition = std::ranges::count(paths, "partition") > 0;
  paths.resize(std::min(paths.size(), kMostNamed));
  const std::string parts = printable(absl::StrJoin(paths, ", "));
  const auto shown = [&](const Row* row) {
    return names.of(*row->record, kLongestQuote_bytes, paths) +
           (with_partition ? absl::StrCat(" in partition ", row->record->at.partition) : "");
  };
  const std::string record = shown(difference.row);
  const auto made = [&](Symptom symptom, const std::string& words) {
    return Verdict{verdict_kind_of(difference),
                   difference.topic,
                   difference.topic + " " + words + ".",
                   "",
                   "",
                   symptom,
                   parts,
                   difference.row->record->key.value_or("") + " " + difference.row->record->readable_value()};
  };
  switch (difference.kind) {
    case Difference::Kind::missing:
      return made(Symptom::lost_by_service, "lacks " + record);
    case Difference::Kind::extra:
      return made(Symptom::new_record, "has a record that the runs without faults never wrote: " + record);
    case Difference::Kind::changed:
      return made(Symptom::changed_record,
                  "has " + record + " in place of " + shown(difference.other) + "; they differ in " + parts);
    case Difference::Kind::copy:
      return made(Symptom::repeated_send, "has " + record + " more often than without faults");
    case Difference::Kind::copy_with_new_id:
      return made(Symptom::copy_with_new_id,
                  "has " + shown(difference.other) + " again as " + record + ", with another " + parts);
    case Difference::Kind::shared_id:
      return made(Symptom::shared_id,
                  "has the same " + parts + " in " + shown(difference.other) + " and in " + record);
    case Difference::Kind::split_id:
      return made(Symptom::split_id, "has another " + parts + " in " + record + " than in " +
                                         shown(difference.other) + ", which share it without faults");
    case Difference::Kind::stale:
      return made(Symptom::stale_value,
                  "is compacted, and keeps " + record + " in place of " + shown(difference.other));
    case Difference::Kind::early:
      break;
  }
  return made(Symptom::none, "has " + record + " ahead of " + shown(difference.other) +
                                 ", which precedes it without faults");
}

RecordNames ExpectedOutput::names() const {
  std::vector<Parts> parts;
  for (std::size_t index = 0; index < std::min(forms_.size(), RecordNames::kMostExamples); ++index)
    parts.push_back(forms_[index].example.parts);
  return RecordNames(parts);
}

ExpectedOutput::ExpectedOutput(Promise promise, const BaselineWrites& baseline, bool has_order)
    : masks_(std::move(promise), baseline), has_order_(has_order && masks_.promise().latest.empty()) {
  std::vector<Rows> runs;
  for (const Writes& run : baseline.runs) {
    const Rows& rows = runs.emplace_back(masks_.rows(run.of_service(masks_.promise().topic), run));
    for (std::size_t rank = 0; rank < rows.size(); ++rank) {
      const auto [index, is_new] = indexes_.try_emplace(rows[rank].form, forms_.size());
      if (is_new) forms_.push_back({rows[rank], std::vector<Occurrence>(baseline.runs.size())});
      Occurrence& occurrence = forms_[index->second].runs[runs.size() - 1];
      if (occurrence.count++ == 0) occurrence = {1, rank, rank, rows[rank].record->at.partition};
      occurrence.last = rank;
    }
  }
  for (Form& form : forms_) {
    // A rebalance may have left a copy even in the first run.
    form.count = form.runs.front().count;
    for (std::size_t variant = 1; variant < baseline.variants; ++variant)
      form.count = std::min(form.count, std::max<std::size_t>(1, form.runs[variant].count));
    form.is_periodic =
        baseline.ends_with_idle_run && form.runs.back().count > std::max<std::size_t>(1, form.count);
    form.is_in_all_runs = std::ranges::all_of(form.runs, [](const Occurrence& one) { return one.count > 0; });
    has_periodic_records_ = has_periodic_records_ || form.is_periodic;
    has_counted_records_ = has_counted_records_ || (form.count > 0 && !form.is_periodic);
  }
  if (has_order_ && !masks_.hides_key()) learn_sequences(runs);
  if (has_periodic_records_) learn_periods(runs.back(), *baseline.runs.back().history);
  if (has_order_ && !masks_.hides_key() &&
      baseline.runs.front().history->compacted_topics.contains(masks_.promise().topic))
    learn_last_values(runs);
}

void ExpectedOutput::learn_periods(const Rows& rows, const History& idle) {
  std::map<std::size_t, std::set<TimeNs>> times;
  for (const Row& row : rows) {
    if (is_periodic(row) && row.record->write())
      times[indexes_.at(row.form)].insert(idle.time_of_write(*row.record));
  }
  for (const auto& [index, all] : times) {
    // A new instance may need as long for its first one as the first instance did.
    DurationNs longest_ns = 0;
    for (TimeNs last_ns = 0; const TimeNs time_ns : all)
      longest_ns = std::max(longest_ns, time_ns - std::exchange(last_ns, time_ns));
    if (idle.end_ns - *all.rbegin() <= longest_ns) forms_[index].period_ns = longest_ns;
  }
}

void ExpectedOutput::compare_periodic(const Rows& rows, const History& run, const Disturbance& disturbance,
                                      std::vector<Difference>& differences) const {
  if (!has_periodic_records_) return;
  std::set<std::string_view> later;
  for (const Row& row : rows) {
    if (run.time_of_write(*row.record) >= disturbance.last_ns) later.insert(row.form);
  }
  for (const Form& form : forms_) {
    if (form.period_ns > 0 && form.is_in_all_runs && run.end_ns - disturbance.over_ns > form.period_ns &&
        !later.contains(form.example.form))
      differences.push_back({Difference::Kind::missing, masks_.promise().topic, &form.example});
  }
}

void ExpectedOutput::learn_last_values(const std::vector<Rows>& runs) {
  for (const Rows& rows : runs) {
    for (const auto& [key, row] : last_rows_by_key(rows)) {
      if (&rows == &runs.front()) last_forms_[key] = indexes_.at(row->form);
      if (is_periodic(*row) || (last_forms_.contains(key) && last_forms_.at(key) != indexes_.at(row->form)))
        last_forms_.erase(key);
    }
  }
}

// Compaction keeps only the last record of a key, so there even an identical copy does harm if it comes last.
void ExpectedOutput::compare_last_values(const Rows& rows, std::vector<Difference>& differences) const {
  if (last_forms_.empty()) return;
  std::map<std::string_view, std::size_t> counts;
  for (const Row& row : rows) ++counts[row.form];
  for (const auto& [key, row] : last_rows_by_key(rows)) {
    const Form* const form = counted_form(*row);
    if (form == nullptr || !last_forms_.contains(key)) continue;
    const Form& usual = forms_[last_forms_.at(key)];
    if (form != &usual && counts[usual.example.form] >= usual.count && counts[row->form] > form->count)
      differences.push_back({Difference::Kind::stale, masks_.promise().topic, row, &usual.example});
  }
}

bool ExpectedOutput::may_share(const std::string& path, const Row& one, const Row& other) const {
  const auto& groups = masks_.all().at(path).groups_of_form;
  // A record that the runs without faults lack is a difference by itself.
  if (!groups.contains(one.form) || !groups.contains(other.form)) return !groups.empty();
  return std::ranges::any_of(groups.at(one.form),
                             [&](std::size_t group) { return groups.at(other.form).contains(group); });
}

void ExpectedOutput::compare_shared_ids(const Rows& rows, std::vector<Difference>& differences) const {
  for (const auto& [path, mask] : masks_.all()) {
    if (mask.groups_of_form.empty()) continue;
    // A copy with a new id is a difference by itself, so only the last row of each form counts.
    std::set<std::string_view> seen;
    std::map<std::size_t, std::pair<const Row*, std::string>> values;
    for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
      const Form* const form = counted_form(*row);
      const auto id = std::ranges::find(row->ids, path, &Part::path);
      const auto groups = mask.groups_of_form.find(row->form);
      if (form == nullptr || form->count > 1 || std::ranges::count(row->ids, path, &Part::path) != 1 ||
          groups == mask.groups_of_form.end() || groups->second.size() > 1 || !seen.insert(row->form).second)
        continue;
      const auto& [other, value] = values.try_emplace(*groups->second.begin(), &*row, id->text).first->second;
      if (value != id->text)
        differences.push_back({Difference::Kind::split_id, masks_.promise().topic, other, &*row});
    }
  }
}

void ExpectedOutput::learn_sequences(const std::vector<Rows>& runs) {
  std::set<std::string> keys;
  for (const Form& form : forms_) {
    if (form.count > 1 && !form.is_periodic && !form.example.key.empty()) keys.insert(form.example.key);
  }
  for (const Rows& rows : runs) {
    std::map<std::string, std::vector<std::size_t>> sequences;
    for (const Row& row : rows) {
      if (keys.contains(row.key) && counted_form(row) != nullptr)
        sequences[row.key].push_back(indexes_.at(row.form));
    }
    if (&rows == &runs.front()) sequences_ = sequences;
    std::erase_if(sequences_, [&](const auto& one) { return sequences[one.first] != one.second; });
  }
}

std::vector<const Row*> ExpectedOutput::examples(bool periodic) const {
  std::vector<const Row*> rows;
  for (const Form& form : forms_) {
    if (form.is_periodic == periodic && (periodic || form.count > 0)) rows.push_back(&form.example);
  }
  return rows;
}

bool ExpectedOutput::is_periodic(const Row& row) const {
  const auto found = has_periodic_records_ ? indexes_.find(row.form) : indexes_.end();
  return found != indexes_.end() && forms_[found->second].is_periodic;
}

const ExpectedOutput::Form* ExpectedOutput::counted_form(const Row& row) const {
  const auto found = indexes_.find(row.form);
  const Form* const form = found == indexes_.end() ? nullptr : &forms_[found->second];
  return form != nullptr && form->count > 0 && !form->is_periodic ? form : nullptr;
}

void ExpectedOutput::compare(const Rows& rows, std::vector<Difference>& differences) const {
  using Kind = Difference::Kind;
  const auto add = [&](Kind kind, const Row& row, const Row* other) {
    differences.push_back({kind, masks_.promise().topic, &row, other});
  };
  std::vector<std::size_t> matched(forms_.size());
  std::unordered_map<std::string_view, const Row*> first_of_form;
  std::unordered_map<std::string, const Row*> first_with_ids;
  std::unordered_map<std::string, const Row*> owners;
  first_of_form.reserve(rows.size());
  first_with_ids.reserve(rows.size());
  owners.reserve(rows.size());
  for (const Row& row : rows) {
    if (is_periodic(row)) continue;
    std::string identity = row.form;
    for (const Part& id : row.ids) {
      const std::string name = id.path + '\0' + id.text;
      const Row* const owner = owners.try_emplace(name, &row).first->second;
      if (owner->form != row.form && owner->record != row.record && !may_share(id.path, *owner, row))
        add(Kind::shared_id, row, owner);
      identity += '\0' + name;
    }
    const Row* const first = first_of_form.try_emplace(row.form, &row).first->second;
    const Row* const original = first_with_ids.try_emplace(std::move(identity), &row).first->second;
    const Form* const form = counted_form(row);
    std::size_t* const count =
        form == nullptr ? nullptr : &matched[static_cast<std::size_t>(form - forms_.data())];
    // With ids, a copy cannot stand in for a record that looks the same.
    if (form != nullptr && *count < form->count &&
        (original == &row || repeats_ids(row, form->count, masks_))) {
      ++*count;
    } else if (original != &row) {
      add(Kind::copy, row, original);
    } else {
      add(form == nullptr ? Kind::extra : Kind::copy_with_new_id, row, first);
    }
  }
  const std::size_t before = differences.size();
  add_missing(rows, matched, differences);
  if (has_order_) compare_order(rows, differences.size() == before, differences);
  compare_last_values(rows, differences);
  compare_shared_ids(rows, differences);
}

void ExpectedOutput::add_missing(const Rows& rows, const std::vector<std::size_t>& matched,
                                 std::vector<Difference>& differences) const {
  const auto ends_before = [](std::size_t Occurrence::*end) {
    return [end](const Form* one, const Form* other) {
      return std::ranges::equal(one->runs, other->runs, std::less(), end, &Occurrence::first);
    };
  };
  std::optional<Sequence> frontier;
  for (std::size_t index = 0; index < forms_.size(); ++index) {
    const Form& form = forms_[index];
    if (form.is_periodic || matched[index] == form.count) continue;
    if (!frontier) {
      frontier.emplace();
      for (const Row& row : rows) {
        const Form* const present = counted_form(row);
        if (present != nullptr && present->is_in_all_runs && std::ranges::count(*frontier, present) == 0)
          add_to_frontier(present, ends_before(&Occurrence::first), *frontier);
      }
    }
    const bool is_overtaken = form.is_in_all_runs && std::ranges::any_of(*frontier, [&](const Form* present) {
                                return ends_before(&Occurrence::last)(&form, present);
                              });
    differences.insert(
        differences.end(), form.count - matched[index],
        {Difference::Kind::missing, masks_.promise().topic, &form.example, nullptr, is_overtaken});
  }
}

// Only the records of one key in one partition have an order, and only if all runs without faults agree in
// it.
void ExpectedOutput::compare_order(const Rows& rows, bool is_complete,
                                   std::vector<Difference>& differences) const {
  using Entry = std::pair<const Form*, const Row*>;
  const auto precedes = [](const Entry& one, const Entry& other) {
    return std::ranges::equal(one.first->runs, other.first->runs,
                              [](const Occurrence& a, const Occurrence& b) {
                                return a.partition == b.partition && a.first < b.first;
                              });
  };
  const std::size_t before = differences.size();
  std::unordered_map<std::string, std::vector<Entry>> lanes;
  std::vector<bool> seen(forms_.size());
  std::map<std::string, std::size_t> reached;
  for (const Row& row : rows) {
    const Form* const form = counted_form(row);
    if (form == nullptr) continue;
    if (const auto sequence = sequences_.find(row.key); sequence != sequences_.end()) {
      std::size_t& next = reached[row.key];
      if (next < sequence->second.size() && &forms_[sequence->second[next]] == form) ++next;
    }
    const auto index = static_cast<std::size_t>(form - forms_.data());
    if (!form->is_in_all_runs || seen[index]) continue;
    seen[index] = true;
    const Entry entry(form, &row);
    std::vector<Entry>& lane =
        lanes[std::to_string(row.record->at.partition) + " " + row.record->key.value_or("")];
    const auto early = std::ranges::find_if(lane, [&](const Entry& one) { return precedes(entry, one); });
    if (early != lane.end())
      differences.push_back({Difference::Kind::early, masks_.promise().topic, early->second, &row});
    add_to_frontier(entry, precedes, lane);
  }
  if (!is_complete || differences.size() > before) return;
  for (const auto& [key, sequence] : sequences_) {
    if (const std::size_t next = reached[key]; next > 0 && next < sequence.size())
      differences.push_back({Difference::Kind::early, masks_.promise().topic, &forms_[sequence[next]].example,
                             &forms_[sequence[next - 1]].example});
  }
}

}  // namespace wt::harness::oracle
