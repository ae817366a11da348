// pulsar_loader URL WINDOW MESSAGES SECONDS: one producer keeps so many unbatched messages of 100 bytes in
// flight, and checks every receipt. It prints the number of receipts and the seconds that they took.
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <stdexcept>

#include "tests/bench/sockets/plain_socket.h"

namespace {

using bench::Socket;

// A command's type is also the number of its field in BaseCommand.
enum Type : std::uint8_t {
  connect_type = 2,
  connected_type = 3,
  producer_type = 5,
  send_type = 6,
  receipt_type = 7,
  producer_success_type = 17,
  ping_type = 18,
  lookup_type = 23,
  lookup_response_type = 24,
};

constexpr std::string_view kScheme = "pulsar://";
constexpr std::string_view kTopic = "persistent://public/default/bench-raw";
constexpr std::size_t kTypeAt = 5;  // The command's size and the tag of its type come first.

void require(bool holds, const char* problem) {
  if (!holds) throw std::runtime_error(problem);
}

std::string varint(std::uint64_t value) {
  std::string out;
  for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
  return out + static_cast<char>(value);
}

std::string field(std::uint64_t number, std::uint64_t value) {
  return varint(number << 3) + varint(value);
}

std::string field(std::uint64_t number, std::string_view bytes) {
  return varint(number << 3 | 2) + varint(bytes.size()).append(bytes);
}

std::string sized(std::string_view bytes) {
  bench::Writer out;
  out.int32(static_cast<std::int64_t>(bytes.size()));
  out.raw(bytes);
  return out.take();
}

std::string command(Type type, std::string_view fields) {
  return sized(field(1, type) + field(type, fields));
}

std::string ask(const Socket& socket, Type type, std::string_view fields, Type expected) {
  require(bench::send_all(socket.get(), sized(command(type, fields))), "a request cannot be sent");
  std::string response = bench::receive_frame(socket.get()).value_or("");
  require(response.size() > kTypeAt && response[kTypeAt] == expected, "a request has failed");
  return response;
}

Socket open(std::string_view url) {
  const auto address = bench::parse_address(std::string(url.substr(std::min(kScheme.size(), url.size()))));
  Socket socket = address ? bench::dial(*address) : Socket();
  require(static_cast<bool>(socket), "no broker is at that URL");
  ask(socket, connect_type, field(1, "pulsar_loader") + field(4, 19), connected_type);
  return socket;
}

Socket open_producer(std::string_view url) {
  const std::string found = ask(open(url), lookup_type, field(1, kTopic) + field(2, 1), lookup_response_type);
  const std::size_t at = found.find(kScheme);
  require(at != std::string::npos, "the topic has no owner");
  Socket socket = open(found.substr(at, static_cast<std::uint8_t>(found[at - 1])));
  ask(socket, producer_type, field(1, kTopic) + field(2, 1) + field(3, 2), producer_success_type);
  return socket;
}

// The part of a SEND behind its command. Without deduplication no broker reads its sequence id, so one serves
// all.
std::string message() {
  const std::string body = sized(field(1, "loader") + field(2, 0) + field(3, 1)) + std::string(100, 'x');
  bench::Writer out;
  out.int16(0x0e01);
  out.int32(bench::crc32c(body));
  out.raw(body);
  return out.take();
}

// Removes the whole frames from `input`, and returns how many receipts have come in all.
std::uint64_t take_receipts(std::string& input, std::uint64_t received) {
  std::string_view rest = input;
  while (rest.size() >= 4 && rest.size() - 4 >= bench::big_endian32(rest.data())) {
    const std::string_view frame = rest.substr(4, bench::big_endian32(rest.data()));
    rest.remove_prefix(4 + frame.size());
    if (frame.at(kTypeAt) == ping_type) continue;
    require(frame[kTypeAt] == receipt_type &&
                frame.substr(kTypeAt + 3).starts_with(field(1, 1) + field(2, received)),
            "a message has no receipt");
    ++received;
  }
  input.erase(0, input.size() - rest.size());
  return received;
}

void load(const Socket& socket, std::uint64_t window, std::uint64_t messages, double seconds) {
  const std::string tail = message();
  const double start_s = bench::monotonic_s();
  std::array<char, 65536> buffer{};
  std::string input;
  std::uint64_t sent = 0;
  for (std::uint64_t received = 0; received < messages; received = take_receipts(input, received)) {
    std::string output;
    for (; sent < std::min(messages, received + window); ++sent)
      output += sized(command(send_type, field(1, 1) + field(2, sent)) + tail);
    require(bench::send_all(socket.get(), output), "a message cannot be sent");
    const ssize_t got = recv(socket.get(), buffer.data(), buffer.size(), 0);
    require(got > 0, "the broker has closed the connection");
    input.append(buffer.data(), static_cast<std::size_t>(got));
    if (bench::monotonic_s() - start_s > seconds) messages = sent;
  }
  std::printf("%llu %.4f\n", static_cast<unsigned long long>(sent), bench::monotonic_s() - start_s);
}

}  // namespace

int main(int count, char** words) {
  try {
    require(count == 5 && std::stoull(words[2]) > 0, "usage: pulsar_loader URL WINDOW MESSAGES SECONDS");
    load(open_producer(words[1]), std::stoull(words[2]), std::stoull(words[3]), std::stod(words[4]));
    return 0;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "pulsar_loader: %s\n", error.what());
    return 1;
  }
}
