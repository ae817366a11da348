// The check at the end of a C++ test. A destructor cannot throw, so a problem waits here until the test
// framework takes it. One that nobody takes makes the program exit with 1.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <vector>

namespace wavetank {
inline namespace v1 {
namespace detail {

// What one cluster has yet to check.
class TestEnd {
 public:
  // Returns the cluster's response to a query.
  using Query = std::function<std::string(const std::string&)>;

  void add_rule(std::uint32_t id);
  // The rules so far belong to the set-up of several tests, so only the cluster's end checks them.
  void begin_test();
  // The program has been told of this many warnings that are errors.
  void note_known_failures(std::int64_t count);
  // Each returns why the test fails, or an empty text. No problem is returned twice.
  std::string check_test(const Query& query);
  std::string check_all(const Query& query);

 private:
  std::string check(const Query& query, std::size_t first_rule);

  std::mutex mutex_;
  std::vector<std::uint32_t> rules_;
  std::size_t first_of_test_ = 0;
  std::int64_t known_failures_ = 0;
  bool has_died_ = false;
};

void add_test_problem(const std::string& problem);
std::string take_test_problems();

}  // namespace detail
}  // namespace v1
}  // namespace wavetank
