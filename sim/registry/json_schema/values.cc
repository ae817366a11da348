// Validates a value against the text of a schema. The graph would not do, because it lacks the keywords that
// the registry does not compare.
#include "sim/registry/json_schema/values.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/registry/json_schema/pattern.h"
#include "sim/registry/values/walk.h"

namespace wt::registry::json_schema {
namespace {

// Each subschema that is applied counts as so much output.
constexpr std::size_t kSubschema_bytes = 8;
// References and combinations nest without entering the value.
constexpr std::size_t kMaxNestedSubschemas = 4 * kMaxValueDepth;
constexpr std::size_t kMaxKeptPatterns = 64;

using Patterns = std::map<std::string, Pattern>;

bool has_type(const JsonValue& value, std::string_view type, Draft draft) {
  if (type == "integer") {
    return value.is_integer() || (value.is_number() && draft > Draft::v4 &&
                                  value.to_decimal()->is_multiple_of(*Decimal::parse("1")));
  }
  return (type == "null" && value.is_null()) || (type == "boolean" && value.is_boolean()) ||
         (type == "number" && value.is_number()) || (type == "string" && value.is_string()) ||
         (type == "array" && value.is_array()) || (type == "object" && value.is_object());
}

class Validator {
 public:
  Validator(Resolver& resolver, Patterns& patterns) : resolver_(resolver), patterns_(patterns) {}

  Status run(const JsonValue& value) && {
    check(0, value);
    return std::move(walk_).result().status();
  }

 private:
  // One subschema that is being applied to one value.
  struct Task {
    LocationId location;
    const JsonValue& schema;
    Draft draft;
    const JsonValue& value;
    std::vector<bool> evaluated;  // It marks the items or members that a keyword has covered.
  };

  // Returns the location of a keyword, if the schema has it and is of the draft `first` or a later one.
  std::optional<LocationId> keyword(const Task& task, std::string_view name, Draft first = Draft::v4) {
    return task.draft < first ? std::nullopt : resolver_.child(task.location, name);
  }

  std::vector<LocationId> items_at(std::optional<LocationId> list) {
    std::vector<LocationId> items(list ? resolver_.value_at(*list).items().size() : 0);
    walk_.spend(items.size());
    for (std::size_t index = 0; index < items.size(); ++index)
      items[index] = *resolver_.child(*list, std::to_string(index));
    return items;
  }

  std::span<const JsonMember> members_at(std::optional<LocationId> object) {
    const std::span<const JsonMember> members =
        object ? resolver_.value_at(*object).members() : std::span<const JsonMember>();
    return walk_.spend(members.size()) ? members : std::span<const JsonMember>();
  }

  void require(bool holds, const Task& task, std::string_view name) {
    if (holds) return;
    const JsonValue& wanted = *task.schema.find(name);
    const bool is_short = !wanted.is_array() && !wanted.is_object();
    const std::string shown = wanted.is_string() ? quoted_excerpt(wanted.text())
                              : is_short         ? print_json(wanted)
                                                 : "";
    walk_.reject(task.value, "valid by the keyword " + quote_json(name) + (is_short ? ": " + shown : ""));
  }

  // Returns what the subschema has evaluated.
  std::vector<bool> check(LocationId location, const JsonValue& value) {
    const std::size_t size = value.items().size() + value.members().size();
    if (depth_ == kMaxNestedSubschemas)
      walk_.give_up("more than " + std::to_string(kMaxNestedSubschemas) + " subschemas are nested");
    if (!walk_.spend(kSubschema_bytes + size / 8)) return {};
    Task task{location, resolver_.value_at(location), resolver_.draft_at(location), value,
              std::vector<bool>(size)};
    if (task.schema.is_boolean() && !task.schema.is_true()) walk_.fail("the schema allows no value");
    ++depth_;
    // Up to draft 7, a "$ref" hides the keywords beside it.
    if (!check_references(task) || task.draft >= Draft::v2019_09) {
      check_type_and_values(task);
      check_combinations(task);
      if (value.is_number()) check_number(task);
      if (value.is_string()) check_string(task);
      if (value.is_array()) check_array(task);
      if (value.is_object()) check_object(task);
    }
    --depth_;
    return std::move(task.evaluated);
  }

  // Applies another subschema to the value of the task.
  void apply(Task& task, LocationId location) {
    const std::vector<bool> evaluated = check(location, task.value);
    for (std::size_t index = 0; index < evaluated.size() && walk_.ok(); ++index)
      task.evaluated[index] = task.evaluated[index] || evaluated[index];
  }

  // Tells whether the checks of `attempt` pass, and does not count it as an error if they do not.
  template <class Attempt>
  bool passes(const Attempt& attempt) {
    if (!walk_.ok()) return false;
    attempt();
    const bool has_passed = walk_.ok();
    walk_.recover();
    return has_passed;
  }

  // Applies a subschema to an item or a member.
  void check_part(Task& task, LocationId location, std::size_t index) {
    if (task.value.is_array()) {
      const ValueWalk::Step step(walk_, index);
      check(location, task.value.items()[index]);
    } else {
      const ValueWalk::Step step(walk_, task.value.members()[index].key);
      check(location, task.value.members()[index].value);
    }
    if (walk_.ok()) task.evaluated[index] = true;
  }

  void check_unevaluated(Task& task, std::string_view name) {
    const std::optional<LocationId> rest = keyword(task, name, Draft::v2019_09);
    for (std::size_t index = 0; rest && index < task.evaluated.size(); ++index) {
      if (!task.evaluated[index]) check_part(task, *rest, index);
    }
  }

  // Returns whether the schema has a reference. As in the comparison, a dynamic one counts as a plain one.
  bool check_references(Task& task) {
    for (const std::string_view name : {"$ref", "$dynamicRef", "$recursiveRef"}) {
      const JsonValue* const uri = task.schema.find(name);
      if (uri == nullptr || (name != "$ref" && task.draft < Draft::v2019_09)) continue;
      // Only a meta-schema is accepted as a target without being there.
      if (const std::optional<LocationId> target = resolver_.resolve(task.location, uri->text()))
        apply(task, *target);
    }
    return task.schema.find("$ref") != nullptr;
  }

  std::string canonical_text(const JsonValue& value) {
    if (!walk_.ok()) return "";
    std::string text = print_json(value, {.numbers = JsonNumbers::canonical, .sort_keys = true});
    walk_.spend(text.size());
    return text;
  }

  void check_type_and_values(const Task& task) {
    const auto is_type = [&task](const JsonValue& type) {
      return has_type(task.value, type.text(), task.draft);
    };
    if (const JsonValue* const type = task.schema.find("type"))
      require(is_type(*type) || std::ranges::any_of(type->items(), is_type), task, "type");
    if (const JsonValue* const only = task.schema.find("const"); only != nullptr && task.draft >= Draft::v6)
      require(canonical_text(*only) == canonical_text(task.value), task, "const");
    const JsonValue* const values = task.schema.find("enum");
    if (values != nullptr && walk_.spend(values->items().size()))
      require(std::ranges::find(values->items(), task.value) != values->items().end(), task, "enum");
  }

  void check_combinations(Task& task) {
    const auto fits = [&](LocationId branch) { return passes([&] { apply(task, branch); }); };
    for (const LocationId branch : items_at(keyword(task, "allOf"))) apply(task, branch);
    if (const auto any = keyword(task, "anyOf"))
      require(std::ranges::count_if(items_at(any), fits) > 0, task, "anyOf");
    if (const auto one = keyword(task, "oneOf"))
      require(std::ranges::count_if(items_at(one), fits) == 1, task, "oneOf");
    if (const auto negated = keyword(task, "not")) require(!fits(*negated), task, "not");
    if (const auto condition = keyword(task, "if", Draft::v7)) {
      if (const auto branch = keyword(task, fits(*condition) ? "then" : "else")) apply(task, *branch);
    }
  }

  static std::optional<Decimal> number_at(const Task& task, std::string_view name) {
    const JsonValue* const bound = task.schema.find(name);
    return bound == nullptr ? std::nullopt : bound->to_decimal();
  }

  void check_bounds(const Task& task, const Decimal& number, std::string_view lower, std::string_view upper) {
    if (const std::optional<Decimal> bound = number_at(task, lower)) require(number >= *bound, task, lower);
    if (const std::optional<Decimal> bound = number_at(task, upper)) require(number <= *bound, task, upper);
  }

  void check_count(const Task& task, std::int64_t count, std::string_view lower, std::string_view upper) {
    check_bounds(task, *Decimal::parse(std::to_string(count)), lower, upper);
  }

  // In draft 4, an exclusive bound is a flag on the plain one.
  static std::optional<Decimal> exclusive_bound(const Task& task, std::string_view name,
                                                std::string_view plain) {
    const JsonValue* const given = task.schema.find(name);
    return number_at(task, given != nullptr && given->is_true() ? plain : name);
  }

  void check_number(const Task& task) {
    const Decimal number = *task.value.to_decimal();
    check_bounds(task, number, "minimum", "maximum");
    if (const std::optional<Decimal> bound = exclusive_bound(task, "exclusiveMinimum", "minimum"))
      require(number > *bound, task, "exclusiveMinimum");
    if (const std::optional<Decimal> bound = exclusive_bound(task, "exclusiveMaximum", "maximum"))
      require(number < *bound, task, "exclusiveMaximum");
    if (const std::optional<Decimal> divisor = number_at(task, "multipleOf")) {
      // Long division takes quadratic time.
      const std::size_t digits = divisor->canonical_text().size();
      if (walk_.spend(digits * (digits + task.value.text().size())))
        require(number.is_multiple_of(*divisor), task, "multipleOf");
    }
  }

  bool matches(const std::string& pattern, std::string_view text) {
    if (!walk_.spend(1 + text.size() / 8)) return false;
    if (patterns_.size() > kMaxKeptPatterns) patterns_.clear();
    const auto [entry, is_new] = patterns_.try_emplace(pattern, pattern);
    if (is_new) walk_.spend(entry->second.size());
    if (!entry->second.is_supported())
      walk_.give_up("RE2 cannot match the pattern " + quoted_excerpt(pattern));
    return walk_.ok() && entry->second.matches(text);
  }

  void check_string(const Task& task) {
    const std::string& text = task.value.text();
    if (!walk_.spend(text.size() / 8)) return;
    const auto begins_character = [](char byte) {
      return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U;
    };
    check_count(task, std::ranges::count_if(text, begins_character), "minLength", "maxLength");
    if (const JsonValue* const pattern = task.schema.find("pattern"))
      require(matches(pattern->text(), text), task, "pattern");
  }

  void check_array(Task& task) {
    const std::span<const JsonValue> items = task.value.items();
    check_count(task, std::ssize(items), "minItems", "maxItems");
    std::optional<LocationId> tuple = keyword(task, "prefixItems", Draft::v2019_09);
    std::optional<LocationId> rest = keyword(task, "items");
    if (rest && resolver_.value_at(*rest).is_array())
      tuple = std::exchange(rest, keyword(task, "additionalItems"));
    const std::vector<LocationId> first = items_at(tuple);
    for (std::size_t index = 0; index < items.size() && (rest || index < first.size()) && walk_.ok(); ++index)
      check_part(task, index < first.size() ? first[index] : *rest, index);
    if (const JsonValue* const unique = task.schema.find("uniqueItems");
        unique != nullptr && unique->is_true()) {
      std::set<std::string> seen;
      for (const JsonValue& item : items) seen.insert(canonical_text(item));
      require(seen.size() == items.size(), task, "uniqueItems");
    }
    if (const auto contained = keyword(task, "contains", Draft::v6)) check_contains(task, *contained);
    check_unevaluated(task, "unevaluatedItems");
  }

  void check_contains(Task& task, LocationId contained) {
    const std::vector<bool> before = task.evaluated;
    std::int64_t count = 0;
    for (std::size_t index = 0; index < before.size(); ++index)
      count += passes([&] { check_part(task, contained, index); }) ? 1 : 0;
    if (task.draft < Draft::v2020_12) task.evaluated = before;
    if (task.draft >= Draft::v2019_09) check_count(task, count, "minContains", "maxContains");
    require(count > 0 || keyword(task, "minContains", Draft::v2019_09).has_value(), task, "contains");
  }

  void check_required(const Task& task, const JsonValue& names) {
    for (const JsonValue& name : names.items()) {
      if (walk_.spend(1) && task.value.find(name.text()) == nullptr)
        walk_.fail("the required property " + quoted_excerpt(name.text()) + " is missing");
    }
  }

  void check_dependencies(Task& task, std::optional<LocationId> dependencies) {
    for (const JsonMember& dependency : members_at(dependencies)) {
      if (task.value.find(dependency.key) == nullptr) continue;
      check_required(task, dependency.value);
      if (!dependency.value.is_array()) apply(task, *resolver_.child(*dependencies, dependency.key));
    }
  }

  void check_member(Task& task, std::size_t index) {
    const std::string& name = task.value.members()[index].key;
    if (const auto names = keyword(task, "propertyNames", Draft::v6)) check(*names, JsonValue::string(name));
    const std::optional<LocationId> properties = keyword(task, "properties");
    const std::optional<LocationId> own = properties ? resolver_.child(*properties, name) : std::nullopt;
    if (own) check_part(task, *own, index);
    bool is_declared = own.has_value();
    const std::optional<LocationId> patterns = keyword(task, "patternProperties");
    for (const JsonMember& pattern : members_at(patterns)) {
      if (!matches(pattern.key, name)) continue;
      is_declared = true;
      check_part(task, *resolver_.child(*patterns, pattern.key), index);
    }
    const std::optional<LocationId> additional = keyword(task, "additionalProperties");
    if (additional && !is_declared) check_part(task, *additional, index);
  }

  void check_object(Task& task) {
    check_count(task, std::ssize(task.value.members()), "minProperties", "maxProperties");
    if (const JsonValue* const names = task.schema.find("required")) check_required(task, *names);
    for (std::size_t index = 0; index < task.evaluated.size() && walk_.spend(1); ++index)
      check_member(task, index);
    if (task.draft < Draft::v2019_09) check_dependencies(task, keyword(task, "dependencies"));
    check_dependencies(task, keyword(task, "dependentRequired", Draft::v2019_09));
    check_dependencies(task, keyword(task, "dependentSchemas", Draft::v2019_09));
    check_unevaluated(task, "unevaluatedProperties");
  }

  Resolver& resolver_;
  Patterns& patterns_;
  ValueWalk walk_;
  std::size_t depth_ = 0;
};

class JsonCodec final : public Codec {
 public:
  JsonCodec(SchemaPtr owner, std::span<const Document> documents)
      : owner_(std::move(owner)), resolver_(documents) {}

  StatusOr<DecodedValue> decode(std::string_view data) override {
    StatusOr<std::string> json = compact_json(data);
    if (!json.ok()) return json.status();
    return DecodedValue{*std::move(json), ""};
  }

  StatusOr<std::string> encode(const JsonValue& value, std::string_view) override {
    Status status = Validator(resolver_, patterns_).run(value);
    status.Update(resolver_.status());
    if (!status.ok()) return status;
    return print_json(value);
  }

 private:
  SchemaPtr owner_;
  Resolver resolver_;
  Patterns patterns_;
};

}  // namespace

CodecPtr make_codec(SchemaPtr owner, std::span<const Document> documents) {
  return std::make_unique<JsonCodec>(std::move(owner), documents);
}

}  // namespace wt::registry::json_schema
