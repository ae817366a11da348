// A Produce in one call, where nothing can come between its steps: docs/development/design-reasons.md.
#pragma once

#include "sim/broker/broker.h"
#include "sim/kafka/server/producer_names.h"
#include "sim/kafka/wire/single_produce.h"

namespace wt::kafka {

class ProduceNow {
 public:
  // Looks, and leaves no mark.
  ProduceNow(broker::Broker& broker, const SingleProduce& request);

  // Whether the records would reach their partition, and that is clear. Else handle_produce() has to do it.
  bool is_possible() const;
  bool is_admitted_by(ProducerNames& names) const {
    return names.admit(found_, form_.header, request_.topic);
  }
  // These say what an authorizer must allow.
  std::string_view topic() const noexcept { return found_.topic; }
  std::optional<std::string_view> transactional_id() const noexcept {
    return form_.header.transactional() ? request_.transactional_id : std::nullopt;
  }
  // Does what handle_produce() does; gives the frame of its answer.
  Slice carry_out(ConnectionId connection, ByteWriter& scratch);
  // After carry_out(), whether the answer is a success. A refusal has been traced.
  bool is_stored() const noexcept { return error_ == ErrorCode::kNone; }
  ErrorCode error() const noexcept { return error_; }

 private:
  broker::Broker& broker_;
  const SingleProduce& request_;
  const broker::Found found_;
  const formats::BatchVerdict form_;
  ErrorCode error_ = ErrorCode::kNone;
};

}  // namespace wt::kafka
