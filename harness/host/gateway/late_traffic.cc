#include "harness/host/gateway/late_traffic.h"

#include <algorithm>
#include <string>

#include "harness/host/system/test_run.h"
#include "sim/formats/byte_reader.h"
#include "sim/kafka/wire/api.h"
#include "sim/pulsar/wire/command_types.h"

namespace wt::harness {
namespace {

PauseSite site_of_work(const BrokerWork& work) {
  if (work.kind == BrokerWork::Kind::opening) return site_opening;
  if (work.kind == BrokerWork::Kind::markers) return site_markers;
  return work.broker < 0 ? site_metadata : site_one_broker;
}

// Behind the length of the command, its first field is the type.
const char* pulsar_command_in(const FrameScanner::Head& head) {
  constexpr std::uint8_t kTagOfType = 0x08;
  const pulsar::CommandInfo* const command = head[4] == kTagOfType ? pulsar::find_command(head[5]) : nullptr;
  return command == nullptr ? "command" : command->name;
}

}  // namespace

// A client that sends much without waiting for responses ends the pause early.
template <class Item>
void LateTraffic::Direction<Item>::hold(Item item, std::size_t size_bytes, TimeNs until_ns) {
  constexpr std::size_t kMaxHeld_bytes = 64 << 20;
  held.push_back(std::move(item));
  held_bytes += size_bytes;
  due_ns = held_bytes > kMaxHeld_bytes ? 0 : std::max(due_ns, until_ns);
}

template <class Item>
void LateTraffic::Direction<Item>::release(TimeNs now_ns, std::vector<Item>& due) {
  if (due_ns > now_ns) return;
  std::ranges::move(held, std::back_inserter(due));
  held.clear();
  held_bytes = 0;
}

DurationNs LateTraffic::pass_request(Link& link, const FrameScanner::Head& head,
                                     std::span<const std::uint8_t> frame) {
  constexpr std::size_t kMaxUnanswered = 1000;  // A Produce with acks=0 gets no response.
  constexpr DurationNs kRecovery_ns =
      50 * kMillisecond_ns;  // With real delays, a leader has to open its log.
  if (!link.is_kafka) return pauses_.pass(site_request, pulsar_command_in(head));
  ByteReader reader(head);
  const kafka::ApiSpec* const api = kafka::find_api(reader.i16());
  if (api == nullptr) return 0;
  reader.i16();
  if (link.unanswered.size() == kMaxUnanswered) link.unanswered.pop_front();
  link.unanswered.emplace_back(reader.i32(), api->name);
  const DurationNs delay_ns = pauses_.pass(site_request, api->name);
  if (!can_lag_) return delay_ns;
  for (const BrokerWork& work : runner_.work_after(frame.empty() ? head : frame)) {
    const PauseSite site = site_of_work(work);
    const std::string subject =
        work.broker < 0 ? api->name : "broker " + std::to_string(work.broker) + " after " + api->name;
    const DurationNs lag_ns = pauses_.pass(site, subject.c_str());
    if (lag_ns == 0) continue;
    runner_.delay_work(work, delay_ns + lag_ns);
    lags_until_ns_ = std::max(lags_until_ns_, wall_.monotonic_ns() + delay_ns + lag_ns + kRecovery_ns);
  }
  return delay_ns;
}

DurationNs LateTraffic::pass_response(Link& link, const FrameScanner::Head& head) const {
  if (!link.is_kafka) return pauses_.pass(site_message, pulsar_command_in(head));
  const std::int32_t correlation_id = ByteReader(head).i32();
  const auto request =
      std::ranges::find_if(link.unanswered, [=](const auto& one) { return one.first == correlation_id; });
  if (request == link.unanswered.end()) return 0;
  const char* const api = request->second;
  link.unanswered.erase(link.unanswered.begin(), request + 1);
  return pauses_.pass(site_response, api);
}

void LateTraffic::pass(std::vector<ConnectionInput>& inputs) {
  const TimeNs now_ns = wall_.monotonic_ns();
  for (ConnectionInput& input : std::exchange(inputs, {})) {
    const auto found = links_.find(input.connection);
    if (found == links_.end()) continue;
    Link& link = found->second;
    DurationNs delay_ns = 0;
    link.in.frames.add(input.bytes.bytes(), [&](const auto& head) {
      delay_ns = std::max(delay_ns, pass_request(link, head, link.in.frames.frame_in(input.bytes.bytes())));
    });
    if (link.in.frames.is_http() && !input.bytes.empty()) delay_ns = pauses_.pass(site_request, "over HTTP");
    const std::size_t size_bytes = input.bytes.size();
    link.in.hold(std::move(input), size_bytes, now_ns + delay_ns);
  }
  for (auto& [connection, link] : links_) link.in.release(now_ns, inputs);
}

void LateTraffic::pass(std::vector<Output>& outputs) {
  const TimeNs now_ns = wall_.monotonic_ns();
  for (Output& output : std::exchange(outputs, {})) {
    const auto found = links_.find(output.connection);
    if (found == links_.end()) continue;
    Link& link = found->second;
    DurationNs delay_ns = 0;
    std::size_t size_bytes = 0;
    for (const Slice& slice : output.bytes) {
      size_bytes += slice.size();
      link.out.frames.add(
          slice.bytes(), [&](const auto& head) { delay_ns = std::max(delay_ns, pass_response(link, head)); });
    }
    link.out.hold(std::move(output), size_bytes, now_ns + delay_ns);
  }
  for (auto& [connection, link] : links_) link.out.release(now_ns, outputs);
}

DurationNs LateTraffic::wait_ns() const {
  TimeNs due_ns = holds_calls() ? lags_until_ns_ : kNever_ns;
  for (const auto& [connection, link] : links_) {
    if (!link.in.held.empty()) due_ns = std::min(due_ns, link.in.due_ns);
    if (!link.out.held.empty()) due_ns = std::min(due_ns, link.out.due_ns);
  }
  return due_ns == kNever_ns ? kNever_ns : std::max<DurationNs>(0, due_ns - wall_.monotonic_ns());
}

}  // namespace wt::harness
