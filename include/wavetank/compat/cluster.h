// The part of wavetank/cluster.h that keeps programs of earlier releases compiling. Only that header includes
// it.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "wavetank/types.h"

namespace wavetank {
inline namespace v1 {
namespace detail {

template <class Text>
using IfText = std::enable_if_t<std::is_convertible_v<const Text&, std::string_view>, int>;

// The second argument of Cluster::write. It takes the place of overloads, which would keep a program from
// passing &Cluster::write to std::async or std::bind.
// NOLINTBEGIN(google-explicit-constructor): the conversions are its purpose.
class RecordsToWrite {
 public:
  RecordsToWrite() = default;
  RecordsToWrite(std::initializer_list<TopicRecord> records) : records_(records) {}
  RecordsToWrite(std::size_t count, const TopicRecord& record) : records_(count, record) {}
  template <class Iterator, class = decltype(TopicRecord(*std::declval<Iterator>()))>
  RecordsToWrite(Iterator first, Iterator last) : records_(first, last) {}
  template <class List, std::enable_if_t<std::is_convertible_v<List, std::vector<TopicRecord>>, int> = 0>
  RecordsToWrite(List&& records) {  // NOLINT(bugprone-forwarding-reference-overload): it is constrained.
    std::vector<TopicRecord> converted = std::forward<List>(records);
    records_.swap(converted);
  }
  template <class Record, std::enable_if_t<std::is_same_v<Record, TopicRecord>, int> = 0>
  RecordsToWrite(const Record& record) : records_(1, record) {}
  template <class Text, IfText<Text> = 0>
  RecordsToWrite(const Text& value) {
    add(value);
  }
  template <class Text, IfText<Text> = 0>
  RecordsToWrite(std::initializer_list<Text> values) {
    for (const Text& value : values) add(value);
  }
  template <class Text, IfText<Text> = 0>
  RecordsToWrite(const std::vector<Text>& values) {
    for (const Text& value : values) add(value);
  }

  std::vector<TopicRecord> take() { return std::move(records_); }

 private:
  void add(std::string_view value) { records_.emplace_back().value.emplace(value); }

  std::vector<TopicRecord> records_;
};
// NOLINTEND(google-explicit-constructor)

}  // namespace detail
}  // namespace v1
}  // namespace wavetank

// The declarations of Cluster::write in 0.3.0 and in 0.4.0.
#if WAVETANK_COMPAT == 3
#define WAVETANK_DETAIL_FORMER_WRITE \
  std::vector<TopicRecord> write(const std::string& topic, std::vector<TopicRecord> records);
#elif WAVETANK_COMPAT == 4
#define WAVETANK_DETAIL_FORMER_WRITE                                                                     \
  std::vector<TopicRecord> write(const std::string& topic, std::vector<TopicRecord> records);            \
  template <class Records, std::enable_if_t<!std::is_convertible_v<Records, std::vector<TopicRecord>> && \
                                                std::is_convertible_v<Records, detail::RecordsToWrite>,  \
                                            int> = 0>                                                    \
  std::vector<TopicRecord> write(const std::string& topic, Records&& records) {                          \
    return write_all(topic, detail::RecordsToWrite(std::forward<Records>(records)).take());              \
  }                                                                                                      \
  template <class Text, detail::IfText<Text> = 0>                                                        \
  std::vector<TopicRecord> write(const std::string& topic, std::initializer_list<Text> values) {         \
    return write_all(topic, detail::RecordsToWrite(values).take());                                      \
  }
#endif
