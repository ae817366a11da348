#include <algorithm>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "sim/formats/http/http.h"

namespace wt::http {

namespace beast = boost::beast::http;

constexpr std::string_view kLastChunk = "0\r\n\r\n";

struct RequestReader::Parser : beast::request_parser<beast::string_body> {};

RequestReader::RequestReader(const Limits& limits) : limits_(limits) {}
RequestReader::~RequestReader() = default;

RequestReader::State RequestReader::feed(std::string_view bytes) {
  if (state_ == State::incomplete || state_ == State::ready) unparsed_ += bytes;
  return state();
}

RequestReader::State RequestReader::state() {
  if (state_ == State::incomplete) parse();
  return state_;
}

Request RequestReader::pop() {
  request_.body = std::move(parser_->get().body());
  parser_.reset();
  state_ = State::incomplete;
  continue_wanted_ = false;
  return std::exchange(request_, Request());
}

bool RequestReader::wants_continue() {
  return std::exchange(continue_wanted_, false);
}

void RequestReader::parse() {
  std::string_view rest = unparsed_;
  if (!parser_) {
    rest.remove_prefix(std::min(rest.find_first_not_of("\r\n"), rest.size()));  // Some clients end a body so.
    if (!rest.empty()) {
      parser_ = std::make_unique<Parser>();
      parser_->header_limit(static_cast<std::uint32_t>(limits_.head_bytes));
      parser_->body_limit(limits_.body_bytes);
    }
  }
  for (boost::beast::error_code error; !error && !rest.empty() && state_ == State::incomplete;) {
    const bool had_head = parser_->is_header_done();
    // Beast 1.81 asserts that it gets all five bytes of the last chunk. Later versions take them in parts.
    if (had_head && parser_->chunked() && rest.starts_with('0') && rest.size() < kLastChunk.size()) break;
    // Beast has no limit for the line of a chunk or for a trailer, so it gets no more than a head may have.
    const std::size_t offered = std::min(rest.size(), limits_.head_bytes);
    const std::size_t taken = parser_->put(boost::asio::const_buffer(rest.data(), offered), error);
    rest.remove_prefix(taken);
    if (error == beast::error::need_more) {
      if (taken > 0) error = {};
      if (taken == 0 && offered == limits_.head_bytes) state_ = State::too_large;
    } else if (error) {
      const bool is_over_limit = error == beast::error::header_limit || error == beast::error::body_limit;
      state_ = is_over_limit ? State::too_large : State::bad;
    } else if (!had_head && parser_->is_header_done() && !take_head()) {
      state_ = State::bad;
    } else if (parser_->is_done()) {
      state_ = State::ready;
    }
  }
  unparsed_.erase(0, unparsed_.size() - rest.size());
}

bool RequestReader::take_head() {
  const Parser::value_type& head = parser_->get();
  request_.method = std::string(head.method_string());
  request_.keep_alive = parser_->keep_alive();
  for (const auto& field : head)
    request_.headers[absl::AsciiStrToLower(std::string(field.name_string()))] = std::string(field.value());
  continue_wanted_ = boost::beast::iequals(head[beast::field::expect], "100-continue");
  // Beast would take the body in any other coding for the next request.
  const std::string* coding = request_.header("transfer-encoding");
  return (coding == nullptr || boost::beast::iequals(*coding, "chunked")) &&
         take_target({head.target().data(), head.target().size()});
}

bool RequestReader::take_target(std::string_view target) {
  // Some clients name the whole address.
  if (const std::size_t scheme = target.find("://"); scheme < target.find('/'))
    target.remove_prefix(std::min(target.find('/', scheme + 3), target.size()));
  request_.target = target;
  using Halves = std::pair<std::string, std::string>;
  const Halves parts = absl::StrSplit(request_.target, absl::MaxSplits('?', 1));
  if (!parts.first.empty() && parts.first.front() != '/') return false;
  for (const absl::string_view written : absl::StrSplit(parts.first, '/', absl::SkipEmpty())) {
    const std::optional<std::string> segment = percent_decode({written.data(), written.size()}, false);
    if (!segment) return false;
    request_.path.push_back(*segment);
  }
  for (const absl::string_view written : absl::StrSplit(parts.second, '&', absl::SkipEmpty())) {
    const Halves parameter = absl::StrSplit(written, absl::MaxSplits('=', 1));
    const std::optional<std::string> name = percent_decode(parameter.first, true);
    const std::optional<std::string> value = percent_decode(parameter.second, true);
    if (!name || !value) return false;
    if (!name->empty()) request_.query[*name] = *value;
  }
  return true;
}

std::string_view reason_of(int status) {
  const auto reason = beast::obsolete_reason(beast::int_to_status(static_cast<unsigned>(status)));
  return {reason.data(), reason.size()};
}

}  // namespace wt::http
