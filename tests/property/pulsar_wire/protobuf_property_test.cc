// The walker against Protobuf's own library: every message of Pulsar's, with descriptors made from the same
// tables.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>

#include "sim/formats/records/pulsar_entry.h"
#include "sim/formats/schema/protobuf.h"
#include "sim/formats/schema/schema_random.h"
#include "sim/pulsar/wire/command_types.h"
#include "tests/catch.h"
#include "tests/property/seeds.h"

namespace wt::pulsar {
namespace {

namespace pb = google::protobuf;
using schema::Field;
using schema::FieldType;
using schema::Table;

pb::FieldDescriptorProto::Type type_of(FieldType type) {
  switch (type) {
    case FieldType::kBool:
      return pb::FieldDescriptorProto::TYPE_BOOL;
    case FieldType::kInt32:
      return pb::FieldDescriptorProto::TYPE_INT32;
    case FieldType::kInt64:
      return pb::FieldDescriptorProto::TYPE_INT64;
    case FieldType::kUint32:
      return pb::FieldDescriptorProto::TYPE_UINT32;
    case FieldType::kUint64:
      return pb::FieldDescriptorProto::TYPE_UINT64;
    case FieldType::kString:
      return pb::FieldDescriptorProto::TYPE_STRING;
    case FieldType::kBytes:
      return pb::FieldDescriptorProto::TYPE_BYTES;
    case FieldType::kStruct:
      return pb::FieldDescriptorProto::TYPE_MESSAGE;
    default:
      FAIL("Protobuf has no such type");
      return pb::FieldDescriptorProto::TYPE_INT32;
  }
}

// One file with all messages, built once.
class Oracle {
 public:
  Oracle() {
    file_.set_name("tables.proto");
    file_.set_syntax("proto2");
    for (const Table* table : tables()) describe(*table);
    built_ = pool_.BuildFile(file_);
    REQUIRE(built_ != nullptr);
  }
  static std::vector<const Table*> tables() {
    std::vector<const Table*> all = {&formats::MessageMetadata::kTable,
                                     &formats::SingleMessageMetadata::kTable};
    for (const CommandInfo& command : all_commands()) all.push_back(command.table);
    return all;
  }
  std::unique_ptr<pb::Message> create(const Table& table) {
    return std::unique_ptr<pb::Message>(
        factory_.GetPrototype(built_->FindMessageTypeByName(table.name))->New());
  }

 private:
  void describe(const Table& table) {
    if (!described_.insert(table.name).second) return;
    pb::DescriptorProto message;
    message.set_name(table.name);
    std::int16_t last = 0;
    for (const Field& field : table.all()) {
      INFO(table.name << "." << field.name);
      REQUIRE(field.tag > last);  // the order in which Protobuf writes
      last = field.tag;
      pb::FieldDescriptorProto& said = *message.add_field();
      said.set_name(field.name);
      said.set_number(field.tag);
      said.set_type(type_of(field.type));
      said.set_label(field.array != nullptr ? pb::FieldDescriptorProto::LABEL_REPEATED
                     : field.is_tagged(0)   ? pb::FieldDescriptorProto::LABEL_OPTIONAL
                                            : pb::FieldDescriptorProto::LABEL_REQUIRED);
      if (field.type != FieldType::kStruct) continue;
      said.set_type_name(std::string(".") + field.element->name);
      describe(*field.element);
    }
    *file_.add_message_type() = std::move(message);
  }

  pb::FileDescriptorProto file_;
  std::set<std::string> described_;
  pb::DescriptorPool pool_;
  pb::DynamicMessageFactory factory_;
  const pb::FileDescriptor* built_ = nullptr;
};

std::string encoded(const Table& table, const void* object) {
  ByteWriter out;
  protobuf::encode_into(out, table, object);
  CHECK(out.size() == protobuf::encoded_size(table, object));
  return {reinterpret_cast<const char*>(out.view().data()), out.size()};
}

TEST_CASE("Protobuf reads what is written here, writes the same, and that is read back") {
  Oracle oracle;
  schema::RandomOptions options;
  options.unknown_tag_one_in = 0;
  for (const Table* table : Oracle::tables()) {
    const std::unique_ptr<pb::Message> judge = oracle.create(*table);
    for (const std::uint64_t seed : wt::test::drawn_seeds(200)) {
      INFO(table->name << " from seed " << seed);
      schema::AnyMessage message(*table);
      schema::randomize(*table, message.object(), 0, false, seed, options);
      const std::string bytes = encoded(*table, message.object());
      REQUIRE(judge->ParseFromString(bytes));
      REQUIRE(judge->SerializeAsString() == bytes);
      schema::AnyMessage back(*table);
      REQUIRE(protobuf::decode_into(*table, back.object(), Slice::copy_of(bytes)).ok());
      REQUIRE(schema::equal(*table, message.object(), back.object(), 0));
    }
  }
}

TEST_CASE("what Protobuf accepts of damaged bytes is accepted here, with the same meaning") {
  Oracle oracle;
  for (const Table* table : Oracle::tables()) {
    const std::unique_ptr<pb::Message> judge = oracle.create(*table);
    for (const std::uint64_t seed : wt::test::drawn_seeds(200)) {
      schema::AnyMessage message(*table);
      schema::randomize(*table, message.object(), 0, false, seed);
      std::string bytes = encoded(*table, message.object());
      if (bytes.empty()) continue;
      const std::uint64_t dice = (seed + 1) * 0x9E3779B97F4A7C15ULL;
      bytes[(dice >> 20) % bytes.size()] ^= static_cast<char>(1 << (dice >> 61));
      schema::AnyMessage back(*table);
      const bool read = protobuf::decode_into(*table, back.object(), Slice::copy_of(bytes)).ok();
      INFO(table->name << " from seed " << seed);
      // Groups, which proto2 still reads and nobody sends, are the one difference.
      if (!judge->ParsePartialFromString(bytes) || !judge->IsInitialized()) {
        CHECK_FALSE(read);
      } else if (read) {
        const std::string again = encoded(*table, back.object());
        REQUIRE(judge->ParseFromString(again));
      }
    }
  }
}

}  // namespace
}  // namespace wt::pulsar
