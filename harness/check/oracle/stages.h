// The order of the topics in a pipeline of services.
#pragma once

#include "harness/check/traffic/history.h"

namespace wt::harness::oracle {

class Stages {
 public:
  explicit Stages(const traffic::History& history);

  // Whether services carry the records of one topic on to the other.
  bool leads_to(const std::string& from, const std::string& to) const;
  // The number of topics that lead to this one.
  std::size_t depth_of(const std::string& topic) const;
  std::string writer_of(const std::string& topic) const;

 private:
  std::map<std::string, std::set<std::string>> sources_;
  std::map<std::string, std::string> writers_;
};

}  // namespace wt::harness::oracle
