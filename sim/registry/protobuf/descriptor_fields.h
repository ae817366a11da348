// The field numbers of the messages in google/protobuf/descriptor.proto.
#pragma once

#include <cstdint>

namespace wt::registry::proto {

// Every element of a descriptor has its name in this field.
inline constexpr std::uint32_t kNameField = 1;

struct FileSetProto {
  static constexpr std::uint32_t kFile = 1;
};

struct FileProto {
  static constexpr std::uint32_t kPackage = 2, kDependency = 3, kMessageType = 4, kEnumType = 5, kService = 6,
                                 kExtension = 7, kOptions = 8, kPublicDependency = 10, kWeakDependency = 11,
                                 kSyntax = 12;
};

struct MessageProto {
  static constexpr std::uint32_t kField = 2, kNestedType = 3, kEnumType = 4, kExtensionRange = 5,
                                 kExtension = 6, kOptions = 7, kOneofDecl = 8, kReservedRange = 9,
                                 kReservedName = 10;
};

// The range of a message excludes its end, and the range of an enum includes it.
struct RangeProto {
  static constexpr std::uint32_t kStart = 1, kEnd = 2;
};

struct FieldProto {
  static constexpr std::uint32_t kExtendee = 2, kNumber = 3, kLabel = 4, kType = 5, kTypeName = 6,
                                 kDefaultValue = 7, kOptions = 8, kOneofIndex = 9, kJsonName = 10,
                                 kProto3Optional = 17;
  // These are the values of `type` that are not scalar.
  static constexpr std::uint32_t kTypeMessage = 11, kTypeEnum = 14;
};

struct EnumProto {
  static constexpr std::uint32_t kValue = 2, kOptions = 3, kReservedRange = 4, kReservedName = 5;
};

struct EnumValueProto {
  static constexpr std::uint32_t kNumber = 2, kOptions = 3;
};

struct ServiceProto {
  static constexpr std::uint32_t kMethod = 2, kOptions = 3;
};

struct MethodProto {
  static constexpr std::uint32_t kInputType = 2, kOutputType = 3, kOptions = 4, kClientStreaming = 5,
                                 kServerStreaming = 6;
};

// The fields in which a file or a message holds its declarations.
struct DeclarationFields {
  std::uint32_t messages;
  std::uint32_t enums;
  std::uint32_t extensions;
};
inline constexpr DeclarationFields kFileDeclarations = {FileProto::kMessageType, FileProto::kEnumType,
                                                        FileProto::kExtension};
inline constexpr DeclarationFields kMessageDeclarations = {MessageProto::kNestedType, MessageProto::kEnumType,
                                                           MessageProto::kExtension};

}  // namespace wt::registry::proto
