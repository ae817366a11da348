// The timeline's events about fenced producers and dead letters, which the diagnosis repeats.
#pragma once

#include <deque>
#include <map>
#include <string>

#include "harness/core/timeline/event.h"
#include "harness/core/timeline/traced_texts.h"
#include "harness/core/timeline/trouble_history.h"

namespace wt::harness {

class IncidentEvents {
 public:
  IncidentEvents(const Kernel& kernel, EventList& events, TroubleHistory& history)
      : kernel_(kernel), events_(events), history_(history) {}

  // Returns false if records with that label never matter here.
  bool on_record(const TraceRecord& record, const TracedTexts& texts);
  // From now on another writer lists all requests, including the rejected ones.
  void leave_out_requests() noexcept { lists_requests_ = false; }

 private:
  struct Fence {
    std::int16_t epoch = 0;  // the last one that it has made invalid
    TimeNs time_ns = 0;
    const char* cause = "";
  };
  // The first of the two records that trace a rejected request.
  struct Request {
    std::string client;
    std::int16_t api_key = 0;
    std::int32_t broker = -1;
  };
  // The first of the two records that trace dead letters.
  struct Letters {
    std::string partition;
    std::int64_t first_offset = 0;
    std::int64_t count = 0;
  };

  void add_fence(const std::string& id, std::uint64_t epoch, const char* cause);
  void add_time_out(const std::string& id);
  void add_rejection(const TraceRecord& record, const std::string& id);
  void add_pulsar_fence(const TraceRecord& record, const TracedTexts& texts);
  void add_dead_letters(const TraceRecord& record, const TracedTexts& texts);
  TroubleHistory::Incident& incident_of(const std::string& subject);
  std::string at(TimeNs time_ns) const;

  const Kernel& kernel_;
  EventList& events_;
  TroubleHistory& history_;
  bool lists_requests_ = true;
  std::map<std::string, std::deque<Fence>> fences_;  // the latest of each transactional id
  Request request_;
  Letters letters_;
};

}  // namespace wt::harness
