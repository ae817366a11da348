// Makes the memory error that its argument names.
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace planted_errors {

struct Group {
  int epoch = 1;
  std::map<int, int> members{{1, 1}};
  std::set<int> fenced{1};
  std::vector<int> owned{1, 2};
  std::deque<int> waiting{1};
  std::optional<int> leader{1};
  std::string name = "billing";
  std::function<void()> on_change;
};

bool use(const Group& group, std::string_view how) {
  if (how == "map") return group.members.contains(1);
  if (how == "set") return group.fenced.empty();
  if (how == "vector") return group.owned.size() == 2;
  if (how == "deque") return group.waiting.empty();
  if (how == "optional") return group.leader.has_value();
  if (how == "string") return group.name.size() == 2;
  if (how == "function") return static_cast<bool>(group.on_change);
  return group.epoch == 1;
}

}  // namespace planted_errors

int main(int argc, char** argv) {
  const std::string_view error = argc > 1 ? argv[1] : "";
  auto owner = std::make_unique<planted_errors::Group>();
  planted_errors::Group& group = *owner;
  // These two stay inside allocated memory, so only the standard library's assertions see them.
  group.owned.pop_back();
  if (error == "index") return group.owned[1];
  group.leader.reset();
  if (error == "empty_optional") return *group.leader;
  owner.reset();
  return use(group, error) ? 1 : 0;  // NOLINT(clang-analyzer-cplusplus.NewDelete): It is the planted error.
}
