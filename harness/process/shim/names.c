// The name server. A name without a dot is that of a container in a compose file, and all of those are here.
// A test command without peers has no containers, and may expect a lookup to fail.
#include "descriptors.h"

enum { kHeader_bytes = 12, kLongestName_bytes = 255, kTypeAndClass_bytes = 4, kAddressType = 1 };

static bool is_local_name(const char* name) {
  bool has_dot = false;
  for (; *name != 0; ++name) {
    if (is_same_text(name, ".localhost") || is_same_text(name, ".docker.internal")) return true;
    has_dot |= *name == '.';
  }
  return !has_dot && (!is_test() || tree->test.peer_serial != 0);
}

// The format is that of RFC 1035, section 4.1. Any question but that for an IPv4 address gets no record.
long answer_name_query(Object* socket, const Transfer* query, uint32_t server) {
  static const char kRecord[] = {
      (char)0xc0, kHeader_bytes, 0, kAddressType, 0, 1, 0, 0, 1, 0, 0, 4, 127, 0, 0, 1};
  char packet[kHeader_bytes + kLongestName_bytes + 1 + kTypeAndClass_bytes + sizeof kRecord] = {0};
  char name[kLongestName_bytes + 1] = {0};
  gather(query, 0, packet, smaller(query->size, kHeader_bytes + kLongestName_bytes));
  const long length = (long)strlen(join_text(name, sizeof name, packet + kHeader_bytes, ""));
  for (long place = 0; place < length; place += 1 + (unsigned char)packet[kHeader_bytes + place])
    name[place] = '.';
  const bool exists = is_local_name(name + 1);
  if (!exists && !is_test()) give_up(problem_host_name, 0, name + 1);
  if (!exists) warn(problem_unknown_host, 0, name + 1);
  const char* type = packet + kHeader_bytes + length + 1;
  const bool has_record = exists && type[0] == 0 && type[1] == kAddressType;
  const char flags_and_counts[] = {
      (char)0x85, (char)(exists ? 0x80 : 0x83), 0, 1, 0, (char)has_record, 0, 0, 0, 0};
  memcpy(packet + 2, flags_and_counts, sizeof flags_and_counts);
  long size = type + kTypeAndClass_bytes - packet;
  memcpy(packet + size, kRecord, sizeof kRecord);
  if (has_record) size += sizeof kRecord;
  memcpy(add_datagram(socket, server, kDnsPort, size), packet, size);
  return query->size;
}
