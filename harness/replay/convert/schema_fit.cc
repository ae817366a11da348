#include "harness/replay/convert/schema_fit.h"

#include <utility>

namespace wt::harness::convert {

void fit_to_schema(json::object& fields, const google::protobuf::Descriptor& type,
                   std::set<std::string>& notes) {
  using Field = google::protobuf::FieldDescriptor;
  for (int i = 0; i < type.field_count(); ++i) {
    const Field& field = *type.field(i);
    const std::string name(fields.contains(std::string(field.name())) ? field.name() : field.json_name());
    if (field.containing_oneof() != nullptr) {
      const std::string word = text_at(fields, "do");
      if (word == field.name() || word == field.json_name())
        fit_to_schema(fields, *field.message_type(), notes);
      continue;
    }
    if (type.oneof_decl_count() > 0 || !fields.contains(name)) continue;
    const auto fit = [&notes](json::value& value, const Field& as) {
      if (as.cpp_type() == Field::CPPTYPE_STRING && !value.is_string()) value = json::serialize(value);
      if (as.cpp_type() != Field::CPPTYPE_MESSAGE) return;
      if (!value.is_object()) value.emplace_object();
      fit_to_schema(value.get_object(), *as.message_type(), notes);
    };
    json::value& value = fields.at(name);
    if (field.is_map() && value.is_object()) {
      json::object kept;
      for (const auto& entry : value.get_object()) {
        if (entry.value().is_null()) {
          notes.insert("A scenario cannot set " + std::string(cluster::key_of(entry)) + " to null.");
        } else {
          fit(kept[entry.key()] = entry.value(), *field.message_type()->map_value());
        }
      }
      value = std::move(kept);
    } else if (value.is_null() || field.is_map() || (field.is_repeated() && !value.is_array())) {
      fields.erase(name);
    } else if (field.is_repeated()) {
      for (json::value& item : value.get_array()) fit(item, field);
    } else {
      fit(value, field);
    }
  }
}

}  // namespace wt::harness::convert
