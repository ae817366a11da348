#include "harness/process/readers/http_reader.h"

#include <absl/strings/ascii.h>
#include <absl/strings/str_join.h>
#include <absl/strings/str_split.h>

#include <algorithm>
#include <boost/beast/http/parser.hpp>
#include <utility>
#include <vector>

namespace wt::harness::process {
namespace {

namespace http = boost::beast::http;
using HttpError = boost::beast::error_code;

// Beast throws for a field of 64 KiB.
constexpr std::uint32_t kMostHead_bytes = 60'000;
constexpr std::size_t kKeptBody_bytes = 1000;

// Beast's own bodies would reserve whatever length a head claims.
struct BodyStart {
  using value_type = std::string;
  struct Reader {
    template <class Head>
    Reader(Head& /*head*/, std::string& body) : kept(body) {}
    static void init(const boost::optional<std::uint64_t>& /*length*/, HttpError& error) { error = {}; }
    std::size_t put(boost::asio::const_buffer bytes, HttpError& error) const {
      kept.append(static_cast<const char*>(bytes.data()),
                  std::min(bytes.size(), kKeptBody_bytes - kept.size()));
      error = {};
      return bytes.size();
    }
    static void finish(HttpError& error) { error = {}; }
    std::string& kept;
  };
  using reader = Reader;
};

}  // namespace

std::string HttpMessage::path() const {
  const std::string whole = target.substr(0, target.find('?'));
  const std::size_t scheme = whole.starts_with('/') ? std::string::npos : whole.find("://");
  return scheme == std::string::npos ? whole
                                     : whole.substr(std::min(whole.size(), whole.find('/', scheme + 3)));
}

std::string HttpMessage::name() const {
  return method + " " + without_ids(path(), '/');
}

bool is_safe_method(std::string_view name) {
  const std::string_view method = name.substr(0, name.find(' '));
  return method == "GET" || method == "HEAD" || method == "OPTIONS";
}

bool may_begin_request(std::string_view bytes) {
  const std::size_t end = std::min(bytes.size(), bytes.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ"));
  const std::string_view target = bytes.substr(end);
  if (target.size() < 2)
    return http::string_to_verb({bytes.data(), end}) != http::verb::unknown &&
           (target.empty() || target == " ");
  return end > 0 &&
         (target.starts_with(" /") || target.starts_with(" http") || bytes.starts_with("OPTIONS *"));
}

std::string without_ids(std::string_view name, char separator) {
  std::vector<std::string> segments = absl::StrSplit(std::string(name), separator);
  for (std::string& segment : segments) {
    const bool is_version = segment.size() == 2 && segment[0] == 'v';
    if (!is_version && std::ranges::any_of(segment, absl::ascii_isdigit)) segment = "#";
  }
  return absl::StrJoin(segments, std::string(1, separator));
}

struct HttpReader::State {
  Direction direction = Direction::requests;
  std::optional<http::request_parser<BodyStart>> requests;
  std::optional<http::response_parser<BodyStart>> responses;
  std::string unparsed;
  HttpMessage message;
  bool is_lost = false;

  void take_line(const http::request<BodyStart>& head) {
    message.method = std::string(head.method_string());
    message.target = std::string(head.target());
  }
  void take_line(const http::response<BodyStart>& head) {
    message.status = static_cast<int>(head.result_int());
  }

  template <class Parser>
  Piece read(std::optional<Parser>& parser, std::string_view bytes, bool lacks_body) {
    if (!parser) {
      parser.emplace().header_limit(kMostHead_bytes);
      parser->body_limit(UINT64_MAX);
      parser->skip(lacks_body);
    }
    const bool had_head = parser->is_header_done();
    std::string_view rest = unparsed.append(bytes);
    for (HttpError error; !error && !rest.empty() && !parser->is_done();) {
      const std::size_t offered = std::min<std::size_t>(rest.size(), kMostHead_bytes);
      const std::size_t taken = parser->put(boost::asio::const_buffer(rest.data(), offered), error);
      is_lost = error && (error != http::error::need_more || offered < rest.size());
      rest.remove_prefix(taken);
    }
    if (is_lost) return {bytes};
    Piece piece{bytes, !had_head && parser->is_header_done(), parser->is_done()};
    if (piece.ends_head) {
      message = {};
      take_line(parser->get());
      if (parser->content_length()) message.length = *parser->content_length();
      message.ends_with_connection = parser->need_eof();
    }
    if (parser->is_header_done()) message.body = parser->get().body();
    if (piece.ends_message) {
      piece.bytes.remove_suffix(std::min(bytes.size(), std::exchange(rest, "").size()));
      parser.reset();
    }
    unparsed = std::string(rest);
    return piece;
  }
};

HttpReader::HttpReader(Direction direction) : state_(std::make_unique<State>()) {
  state_->direction = direction;
}
HttpReader::HttpReader(HttpReader&&) noexcept = default;
HttpReader& HttpReader::operator=(HttpReader&&) noexcept = default;
HttpReader::~HttpReader() = default;

HttpReader::Piece HttpReader::read(std::string_view& bytes, std::string_view request) {
  if (state_->is_lost) return {std::exchange(bytes, "")};
  const Piece piece = state_->direction == Direction::requests
                          ? state_->read(state_->requests, bytes, false)
                          : state_->read(state_->responses, bytes, request.starts_with("HEAD "));
  bytes.remove_prefix(piece.bytes.size());
  return piece;
}

const HttpMessage& HttpReader::message() const {
  return state_->message;
}

bool HttpReader::is_lost() const {
  return state_->is_lost;
}

}  // namespace wt::harness::process
