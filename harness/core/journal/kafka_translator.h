// Translates the identifiers in recorded Kafka requests into those that this run has assigned: member ids,
// producer ids, topic ids and fetch session ids.
//
// A recording has only hashes of responses, so the recorded id is first seen when a client uses it. It is
// then paired with an id that this run gave to the same client in a response that is not known to be the
// recorded one. Where that is ambiguous the request stays as it is, and its response shows up as a
// difference.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "harness/core/journal/translator.h"
#include "sim/kafka/wire/frame.h"
#include "sim/network/frame_buffer.h"

namespace wt::harness {

class KafkaTranslator final : public Translator {
 public:
  void on_accept(ConnectionId connection, Service service) override;
  std::string on_output(ConnectionId connection, const SliceList& bytes, bool as_recorded) override;
  void on_close(ConnectionId connection) override { connections_.erase(connection); }
  Slice translate(ConnectionId connection, const Slice& bytes) override;
  std::string translate_call(std::string_view call,
                             const std::function<ConnectionId(ConnectionId)>& connection_now) override;
  std::string name_of_call(std::string_view call) const override;
  std::uint64_t translated_ids() const override { return translated_ids_; }

 private:
  static constexpr std::int64_t kMostFrame_bytes = INT32_MAX;

  enum class IdKind : std::uint8_t { member, producer, topic, fetch_session };
  // An id of any kind, as text.
  using Id = std::pair<IdKind, std::string>;
  // The client that sent a request, as far as its ids depend on that.
  struct Sender {
    ConnectionId connection = 0;
    std::string client_id;
    std::string transactional_id;
  };
  struct Assigned {
    std::string id;
    ConnectionId connection = 0;
  };
  struct Awaited {
    const kafka::ApiSpec* api = nullptr;
    schema::Version version = 0;
    Sender sender;
  };
  struct Connection {
    FrameBuffer requests{kMostFrame_bytes};
    FrameBuffer responses{kMostFrame_bytes};
    std::uint64_t unframed_bytes = 0;         // of a request that is not complete yet
    SliceList held;                           // Those bytes, unless they have been fed already.
    std::map<std::int32_t, Awaited> awaited;  // by correlation id
  };

  // Returns the request with its length prefix if it had to be changed, and otherwise nothing.
  SliceList translate_request(ConnectionId connection, Connection& state, const Slice& frame,
                              bool may_change);
  bool translate_fields(const schema::Table& table, void* object, const Sender& sender);
  bool translate_batches(SliceList& records, const Sender& sender);
  std::string translate_id(const Id& recorded, const Sender& sender);
  void note_assigned(const schema::Table& table, const void* object, const Sender& sender, bool as_recorded,
                     bool top_level);
  static Id owner_of(const Id& id, const Sender& sender);

  std::map<ConnectionId, Connection> connections_;
  // Ids of this run that no recorded id has been paired with yet, oldest first, by their kind and owner.
  std::map<Id, std::deque<Assigned>> unpaired_;
  std::map<Id, std::string> ids_now_;  // by recorded id
  std::set<Id> paired_;                // the values of ids_now_
  std::uint64_t translated_ids_ = 0;
};

}  // namespace wt::harness
