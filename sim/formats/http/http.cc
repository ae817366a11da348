#include "sim/formats/http/http.h"

#include <algorithm>
#include <charconv>
#include <utility>

namespace wt::http {
namespace {

constexpr std::string_view kLineEnd = "\r\n";

std::string lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return out;
}

std::string_view trimmed(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

// The text up to the separator, which is taken away with it.
std::string_view next_part(std::string_view& rest, char separator) {
  const std::size_t at = rest.find(separator);
  const std::string_view part = rest.substr(0, at);
  rest.remove_prefix(at == std::string_view::npos ? rest.size() : at + 1);
  return part;
}

std::optional<std::size_t> number(std::string_view text, int base) {
  std::size_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (error != std::errc() || end != text.data() + text.size() || text.empty()) return std::nullopt;
  return value;
}

bool is_token(std::string_view text) {
  const auto fits = [](char c) { return c > ' ' && c < 127 && c != ':' && c != '"'; };
  return !text.empty() && std::all_of(text.begin(), text.end(), fits);
}

}  // namespace

const std::string* Request::header(std::string_view name) const {
  const auto found = headers.find(std::string(name));
  return found == headers.end() ? nullptr : &found->second;
}

std::string_view Request::parameter(std::string_view name) const {
  const auto found = query.find(std::string(name));
  return found == query.end() ? std::string_view() : found->second;
}

std::optional<std::string> percent_decode(std::string_view text, bool form) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out += form && text[i] == '+' ? ' ' : text[i];
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    const std::optional<std::size_t> value = digits.size() == 2 ? number(digits, 16) : std::nullopt;
    if (!value) return std::nullopt;
    out += static_cast<char>(*value);
    i += 2;
  }
  return out;
}

// --- reading ---

RequestReader::State RequestReader::fail(State why) {
  part_ = Part::failed;
  failure_ = why;
  return why;
}

RequestReader::State RequestReader::feed(std::string_view bytes) {
  if (part_ != Part::failed) buffer_ += bytes;
  return state();
}

RequestReader::State RequestReader::state() {
  while (part_ != Part::whole && part_ != Part::failed && step()) {
  }
  if (part_ == Part::failed) return failure_;
  return part_ == Part::whole ? State::ready : State::incomplete;
}

Request RequestReader::pop() {
  buffer_.erase(0, std::exchange(at_, 0));
  part_ = Part::head;
  continue_wanted_ = false;
  return std::exchange(request_, Request());
}

bool RequestReader::wants_continue() {
  return part_ != Part::head && std::exchange(continue_wanted_, false);
}

std::optional<std::string_view> RequestReader::take_line() {
  const std::size_t end = buffer_.find(kLineEnd, at_);
  if (end == std::string::npos) {
    if (buffer_.size() - at_ > limits_.head_bytes) fail(State::too_large);
    return std::nullopt;
  }
  const std::string_view line = std::string_view(buffer_).substr(at_, end - at_);
  at_ = end + kLineEnd.size();
  return line;
}

// Reads one part; false when it is not there yet, or can never be.
bool RequestReader::step() {
  if (part_ == Part::head) {
    while (buffer_.compare(at_, kLineEnd.size(), kLineEnd) == 0) at_ += kLineEnd.size();  // between requests
    const std::size_t end = buffer_.find("\r\n\r\n", at_);
    const std::size_t size_bytes = (end == std::string::npos ? buffer_.size() : end) - at_;
    if (size_bytes > limits_.head_bytes) return fail(State::too_large), false;
    if (end == std::string::npos) return false;
    const std::string head = buffer_.substr(at_, size_bytes);
    at_ = end + 4;
    if (!read_head(head)) return fail(State::bad), false;
    return read_body_form();
  }
  if (part_ == Part::body || part_ == Part::chunk) {
    const bool chunk = part_ == Part::chunk;
    if (buffer_.size() - at_ < wanted_bytes_ + (chunk ? kLineEnd.size() : 0)) return false;
    request_.body.append(buffer_, at_, wanted_bytes_);
    at_ += wanted_bytes_;
    if (chunk && buffer_.compare(at_, kLineEnd.size(), kLineEnd) != 0) return fail(State::bad), false;
    if (chunk) at_ += kLineEnd.size();
    part_ = chunk ? Part::chunk_size : Part::whole;
    return true;
  }
  const std::optional<std::string_view> line = take_line();
  if (!line) return false;
  if (part_ == Part::trailer) {
    if (line->empty()) part_ = Part::whole;
    return true;
  }
  const std::optional<std::size_t> size_bytes = number(trimmed(line->substr(0, line->find(';'))), 16);
  if (!size_bytes) return fail(State::bad), false;
  if (*size_bytes > limits_.body_bytes - request_.body.size()) return fail(State::too_large), false;
  wanted_bytes_ = *size_bytes;
  part_ = wanted_bytes_ == 0 ? Part::trailer : Part::chunk;
  return true;
}

bool RequestReader::read_head(std::string_view head) {
  const std::size_t first_end = std::min(head.find(kLineEnd), head.size());
  std::string_view first = head.substr(0, first_end);
  const std::string_view method = next_part(first, ' ');
  const std::string_view target = next_part(first, ' ');
  if (!is_token(method) || (first != "HTTP/1.1" && first != "HTTP/1.0")) return false;
  request_.method = method;
  if (!read_target(target)) return false;
  while (head.find(kLineEnd) != std::string_view::npos) {
    head.remove_prefix(head.find(kLineEnd) + kLineEnd.size());
    const std::string_view line = head.substr(0, head.find(kLineEnd));
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos || !is_token(line.substr(0, colon))) return false;
    request_.headers[lower(line.substr(0, colon))] = trimmed(line.substr(colon + 1));
  }
  const std::string* connection = request_.header("connection");
  const std::string wish = connection == nullptr ? "" : lower(*connection);
  request_.keep_alive = first == "HTTP/1.1" ? wish != "close" : wish == "keep-alive";
  return true;
}

bool RequestReader::read_target(std::string_view target) {
  // Some clients name the whole address.
  if (const std::size_t scheme = target.find("://"); scheme < target.find('/')) {
    target.remove_prefix(scheme + 3);
    target.remove_prefix(std::min(target.find('/'), target.size()));
  }
  request_.target = target;
  std::string_view query = target;
  std::string_view path = next_part(query, '?');
  if (!path.empty() && path.front() != '/') return false;
  while (!path.empty()) {
    const std::optional<std::string> segment = percent_decode(next_part(path, '/'), false);
    if (!segment) return false;
    if (!segment->empty()) request_.path.push_back(*segment);
  }
  while (!query.empty()) {
    std::string_view value = next_part(query, '&');
    const std::string_view name = next_part(value, '=');
    const std::optional<std::string> decoded_name = percent_decode(name, true);
    const std::optional<std::string> decoded_value = percent_decode(value, true);
    if (!decoded_name || !decoded_value) return false;
    if (!decoded_name->empty()) request_.query[*decoded_name] = *decoded_value;
  }
  return true;
}

bool RequestReader::read_body_form() {
  const std::string* expects = request_.header("expect");
  continue_wanted_ = expects != nullptr && lower(*expects) == "100-continue";
  const std::string* coding = request_.header("transfer-encoding");
  const std::string* length = request_.header("content-length");
  if (coding != nullptr) {
    // With both, two readers could see two different requests.
    if (lower(*coding) != "chunked" || length != nullptr) return fail(State::bad), false;
    part_ = Part::chunk_size;
    return true;
  }
  const std::optional<std::size_t> size_bytes =
      length == nullptr ? std::optional<std::size_t>(0) : number(*length, 10);
  if (!size_bytes) return fail(State::bad), false;
  if (*size_bytes > limits_.body_bytes) return fail(State::too_large), false;
  wanted_bytes_ = *size_bytes;
  part_ = Part::body;
  return true;
}

// --- writing ---

std::string_view reason_of(int status) {
  static constexpr std::pair<int, std::string_view> kReasons[] = {
      {200, "OK"},
      {204, "No Content"},
      {307, "Temporary Redirect"},
      {400, "Bad Request"},
      {401, "Unauthorized"},
      {403, "Forbidden"},
      {404, "Not Found"},
      {405, "Method Not Allowed"},
      {406, "Not Acceptable"},
      {409, "Conflict"},
      {412, "Precondition Failed"},
      {413, "Content Too Large"},
      {422, "Unprocessable Entity"},
      {500, "Internal Server Error"},
      {503, "Service Unavailable"},
  };
  for (const auto& [code, reason] : kReasons) {
    if (code == status) return reason;
  }
  return "Unknown";
}

std::string to_bytes(const Response& response, bool keep_alive) {
  std::string out = "HTTP/1.1 " + std::to_string(response.status) + " ";
  out += reason_of(response.status);
  out += kLineEnd;
  for (const auto& [name, value] : response.headers) out += name + ": " + value + "\r\n";
  if (!response.content_type.empty()) out += "Content-Type: " + response.content_type + "\r\n";
  if (response.status != 204) out += "Content-Length: " + std::to_string(response.body.size()) + "\r\n";
  if (!keep_alive) out += "Connection: close\r\n";
  out += kLineEnd;
  if (response.status != 204) out += response.body;
  return out;
}

}  // namespace wt::http
