#include "harness/core/secrets/http_filter.h"

#include <re2/re2.h>

#include "absl/strings/str_cat.h"
#include "harness/core/secrets/names.h"
#include "sim/cluster/security_tokens.h"
#include "sim/formats/http/http.h"

namespace wt::harness::secrets {
namespace {

// Clients send JSON under the type of a form too, and forms to paths that are not the token endpoint's.
bool is_form(const std::string& body) {
  static const RE2 kStart(R"([\w.%-]+=)", RE2::Latin1);
  re2::StringPiece rest(body);
  return RE2::Consume(&rest, kStart);
}

class HttpFilter final : public ConnectionFilter {
 public:
  explicit HttpFilter(const Logins& logins) : logins_(logins) {}

  void take(const Slice& bytes, std::vector<Slice>& passed) override {
    using State = http::RequestReader::State;
    if (is_refused_) return;
    std::string text;
    State state = reader_.feed(bytes.text());
    for (; state == State::ready; state = reader_.state()) write_request(reader_.pop(), text);
    // The client sends its body only when the server has seen the head, and the body's size may change.
    if (state == State::incomplete && reader_.wants_continue()) {
      absl::StrAppend(&text, head_of(reader_.head()),
                      "expect:100-continue\r\ntransfer-encoding:chunked\r\n\r\n");
      has_passed_head_ = true;
    }
    // The server refuses these in the same way as the request itself.
    is_refused_ = state != State::incomplete;
    if (state == State::bad) text += "(\r\n\r\n\r\n";
    if (state == State::too_large)
      text += has_passed_head_ ? "fffffff\r\n" : "POST / HTTP/1.1\r\ncontent-length:268435455\r\n\r\n";
    if (!text.empty()) passed.push_back(Slice::copy_of(text));
  }

  void respond(SliceList& bytes) override {
    constexpr std::string_view kStart = R"({"access_token":")";
    if (!awaits_token_ || bytes.empty()) return;
    std::string text(flatten(bytes).text());
    for (std::size_t at = text.find(kStart); at != std::string::npos; at = text.find(kStart, at)) {
      at += kStart.size();
      const std::size_t size = text.find('"', at) - at;
      text.replace(at, size, logins_.issued_token(text.substr(at, size)));
    }
    bytes = {Slice::copy_of(text)};
  }

 private:
  std::string head_of(const http::Request& request) const;

  void write_request(const http::Request& request, std::string& text) {
    awaits_token_ = awaits_token_ || request.target.starts_with(cluster::kTokenPath);
    const std::string body = is_form(request.body) || (request.target.starts_with(cluster::kTokenPath) &&
                                                       !request.body.starts_with('{'))
                                 ? logins_.form(request.body)
                                 : in_json_body(request.target, request.body);
    if (!std::exchange(has_passed_head_, false)) {
      absl::StrAppend(&text, head_of(request), "content-length:", body.size(), "\r\n\r\n", body);
      return;
    }
    if (!body.empty()) absl::StrAppend(&text, absl::Hex(body.size()), "\r\n", body, "\r\n");
    text += "0\r\n\r\n";
  }

  const Logins& logins_;
  http::RequestReader reader_;
  bool has_passed_head_ = false;
  bool is_refused_ = false;
  bool awaits_token_ = false;
};

// Returns the lines of the head, apart from those that say where the body ends.
std::string HttpFilter::head_of(const http::Request& request) const {
  std::string target = in_admin_target(request.target.empty() ? "/" : request.target);
  if (const std::size_t query = target.find('?'); query != std::string::npos)
    target = target.substr(0, query + 1) + logins_.form(target.substr(query + 1));
  std::string head = absl::StrCat(request.method, " ", target, " HTTP/1.1\r\n");
  for (const auto& [name, value] : request.headers) {
    if (name == "content-length" || name == "transfer-encoding" || name == "expect" || name == "connection")
      continue;
    const bool is_secret = name == "cookie" || name.ends_with("-authorization") || is_secret_name(name);
    absl::StrAppend(&head, name, ":",
                    name == "authorization" ? logins_.authorization(value)
                    : is_secret             ? kHidden
                                            : value,
                    "\r\n");
  }
  return request.keep_alive ? head : head + "connection:close\r\n";
}

}  // namespace

std::unique_ptr<ConnectionFilter> make_http_filter(const Logins& logins) {
  return std::make_unique<HttpFilter>(logins);
}

}  // namespace wt::harness::secrets
