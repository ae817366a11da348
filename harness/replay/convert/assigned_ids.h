// Gives names to the ids that brokers have assigned, so that raw steps do not depend on their values.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "harness/replay/convert/names.h"
#include "harness/replay/convert/transcript.h"

namespace wt::harness::convert {

class AssignedIds {
 public:
  using StepRef = std::shared_ptr<scenario::Step>;

  // The step gets this response. It saves an id only once a later step uses that.
  void offer(const json::object& response, bool is_pulsar, const std::string& client, const StepRef& step);
  void offer_topic(const std::string& topic, const std::string& id, const StepRef& step);
  // Replaces each known id in the fields with its name.
  void name_ids(json::object& fields, bool is_pulsar);

 private:
  struct Source {
    StepRef step;
    std::string pointer;
    std::string stem;
    std::string name{};  // It is empty until the id is used.
  };
  void offer_at(const std::string& pointer, const json::object& fields, bool is_pulsar,
                const std::string& client, const StepRef& step);

  std::map<std::string, Source> sources_;  // by the kind and the value of the id
  UniqueNames names_;
};

}  // namespace wt::harness::convert
