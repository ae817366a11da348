#include "sim/registry/protobuf/well_known.h"

#include <array>
#include <string>

namespace wt::registry::proto {
namespace {

// Each name in the two lists has a space on both sides.
struct WellKnownPackage {
  std::string_view prefix;
  std::string_view messages;
  std::string_view enums;
};

constexpr std::array<WellKnownPackage, 4> kWellKnownPackages = {{
    {"google.protobuf.",
     " Any Api Method Mixin Duration Empty FieldMask SourceContext Struct Value ListValue Timestamp Type "
     "Field"
     " Enum EnumValue Option DoubleValue FloatValue Int64Value UInt64Value Int32Value UInt32Value BoolValue"
     " StringValue BytesValue FileDescriptorSet FileDescriptorProto DescriptorProto"
     " DescriptorProto.ExtensionRange DescriptorProto.ReservedRange ExtensionRangeOptions"
     " ExtensionRangeOptions.Declaration FieldDescriptorProto OneofDescriptorProto EnumDescriptorProto"
     " EnumDescriptorProto.EnumReservedRange EnumValueDescriptorProto ServiceDescriptorProto"
     " MethodDescriptorProto FileOptions MessageOptions FieldOptions FieldOptions.EditionDefault"
     " FieldOptions.FeatureSupport OneofOptions EnumOptions EnumValueOptions ServiceOptions MethodOptions"
     " UninterpretedOption UninterpretedOption.NamePart FeatureSet FeatureSetDefaults SourceCodeInfo"
     " SourceCodeInfo.Location GeneratedCodeInfo GeneratedCodeInfo.Annotation ",
     " NullValue Syntax Field.Kind Field.Cardinality Edition FieldDescriptorProto.Type"
     " FieldDescriptorProto.Label FileOptions.OptimizeMode FieldOptions.CType FieldOptions.JSType"
     " FieldOptions.OptionRetention FieldOptions.OptionTargetType MethodOptions.IdempotencyLevel "},
    {"google.type.",
     " Color Date DateTime TimeZone Decimal Expr Fraction Interval LatLng LocalizedText Money PhoneNumber"
     " PhoneNumber.ShortCode PostalAddress Quaternion TimeOfDay ",
     " CalendarPeriod DayOfWeek Month "},
    {"confluent.type.", " Decimal Variant ", ""},
    {"confluent.", " Meta Rule ", ""},
}};

}  // namespace

std::optional<TypeName::Kind> well_known_kind(std::string_view full_name) {
  for (const WellKnownPackage& package : kWellKnownPackages) {
    if (!full_name.starts_with(package.prefix)) continue;
    const std::string word = " " + std::string(full_name.substr(package.prefix.size())) + " ";
    if (package.messages.find(word) != std::string_view::npos) return TypeName::Kind::message;
    if (package.enums.find(word) != std::string_view::npos) return TypeName::Kind::enumeration;
  }
  return std::nullopt;
}

}  // namespace wt::registry::proto
