// The load and the dump that are under way. Their data is too large for one command, so they take several.
#pragma once

#include <cstdint>
#include <memory>

namespace wt::cluster::dump {

class Dumper;
class Parser;

// A cluster has at most one of each. A new one takes the place of one that its caller has abandoned.
struct Transfers {
  std::int64_t last_id = 0;
  std::int64_t load_id = 0;
  std::shared_ptr<Parser> parser;
  struct Dump {
    std::int64_t id = 0;
    std::shared_ptr<Dumper> dumper;
  };
  Dump dump;
  Dump save;  // The periodic dump of `serve --data` must not end one of the user's.
};

}  // namespace wt::cluster::dump
