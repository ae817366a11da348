#include "harness/process/readers/peer_reader.h"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <utility>

#include "harness/core/text/text.h"
#include "harness/process/readers/sql_text.h"
#include "sim/kernel/hash.h"

namespace wt::harness::process {
namespace {

constexpr std::size_t kMostStepName_bytes = 80;
constexpr std::size_t kMostStepText_bytes = 1000;
constexpr std::size_t kMostResult_bytes = 200;
constexpr std::size_t kMostPeerMessage_bytes = 64 << 20;

}  // namespace

PeerStep Conversation::begin(RunEvent event) {
  event.kind = RunEvent::Kind::step;
  // A plus would separate two faults.
  for (std::string* part : {&event.name, &event.verb, &event.object}) {
    std::ranges::replace(*part, '+', '_');
    *part = printable(shortened(std::move(*part), kMostStepName_bytes));
  }
  for (std::string* text : {&event.text, &event.brief})
    *text = printable(shortened(*text, kMostStepText_bytes));
  event.data = event.data.substr(0, kMostStepText_bytes);
  access = std::max(access, Access::read);
  return begun.emplace_back(std::make_shared<RunEvent>(std::move(event)));
}

void Conversation::add_to_shape(std::string_view text) {
  shape = fold64(shape, hash_text(text));
}

void Conversation::succeed(const PeerStep& step, std::string result, Access of_step) {
  step->result = printable(shortened(std::move(result), kMostResult_bytes));
  step->awaits_response = false;
  step->writes = of_step > Access::read;
  step->is_in_transaction = is_in_transaction;
  access = std::max(access, of_step);
  if (step->writes && uncommitted.size() < kMostOpenSteps) uncommitted.push_back(step);
}

// An error may quote the values that the step's text hides.
void Conversation::fail(const PeerStep& step, const std::string& error) {
  const bool hides = mentions_secret(step->text) || step->text.find('?') != std::string::npos;
  succeed(step, hides ? error.substr(0, error.find_first_of("'\"")) : error, Access::read);
  step->failed = true;
}

void Conversation::commit(const PeerStep& last) {
  if (last && (is_in_transaction || has_changed_file || !uncommitted.empty())) last->commits = true;
  for (const PeerStep& step : std::exchange(uncommitted, {}))
    step->effects = static_cast<int>(std::clamp<std::int64_t>(step->rows, 1, INT16_MAX));
}

void Conversation::follow_savepoints(const RunEvent& statement) {
  if (!is_in_transaction || savepoints.size() == kMostOpenSteps) savepoints.clear();
  if (statement.verb != "SAVEPOINT" && statement.verb != "ROLLBACK") return;
  std::string name = absl::AsciiStrToLower(statement.text.substr(statement.text.rfind(' ') + 1));
  std::erase_if(name, [](char letter) { return letter == '"' || letter == '`'; });
  if (statement.verb == "SAVEPOINT") savepoints[name] = uncommitted.size();
  for (; savepoints.contains(name) && uncommitted.size() > savepoints[name]; uncommitted.pop_back())
    uncommitted.back()->is_undone = true;
}

std::string_view Conversation::buffered(std::string& buffer, std::string_view bytes) {
  is_lost = is_lost || buffer.size() > kMostPeerMessage_bytes;
  return buffer.append(bytes);
}

Access access_of_query(const RunEvent& statement, std::int64_t rows) {
  const bool only_reads = statement.verb == "SELECT"
                              ? !statement.object.ends_with("()") && !selects_own_function(statement.text)
                              : statement.object.empty();
  return rows == 0 || only_reads ? Access::read : Access::unknown;
}

std::string result_of_query(const RunEvent& statement, std::int64_t rows, const std::string& value) {
  const std::string text = absl::AsciiStrToUpper(statement.text);
  if (rows != 1 || value.empty()) return counted(rows, "row");
  if (text.starts_with("SELECT EXISTS")) return value == "t" || value == "1" ? "true" : "false";
  return text.starts_with("SELECT COUNT(") ? value : counted(rows, "row");
}

std::string without_digits(std::string_view text) {
  std::string rest(text);
  std::erase_if(rest, [](char letter) { return absl::ascii_isdigit(static_cast<unsigned char>(letter)); });
  return rest;
}

std::string_view take_bytes(std::string_view& bytes, std::uint64_t count) {
  const std::string_view taken = bytes.substr(0, count);
  bytes.remove_prefix(taken.size());
  return taken;
}

}  // namespace wt::harness::process
