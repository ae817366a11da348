// The functions that the program around the module calls. One instance of the module runs one command.
//
// A function that takes JSON reads it from the buffer that wt_buffer() has returned last.
#include <algorithm>
#include <cstdio>
#include <new>
#include <utility>

#include "harness/cli/commands.h"
#include "harness/core/journal/json_access.h"
#include "harness/wasm/server.h"

#define WT_EXPORT(name) extern "C" __attribute__((export_name(#name)))

namespace wt::harness::wasm {
namespace {

std::string buffer;
// It is never destroyed, because the instance's memory is dropped as a whole.
Server* server = nullptr;

cluster::json::object parsed(std::string_view text) {
  return cluster::parse_object(text).value();
}

// An exception would become a finding, which would blame the cluster.
[[noreturn]] void end_without_memory() {
  report_out_of_memory();
  __builtin_trap();
}

// Returns nothing while a cluster is running.
std::optional<int> run_command(std::vector<std::string> words) {
  if (const Status allowed = check_command(words); !allowed.ok()) return cli::refuse_start(allowed);
  cli::Arguments arguments = cli::parse_arguments(std::move(words));
  using Command = cli::Arguments::Command;
  if (arguments.command == Command::replay) return cli::replay(arguments.replay);
  if (arguments.command == Command::report) return cli::report(arguments.report);
  if (arguments.command == Command::inspect) return cli::inspect(arguments.inspect);
  if (arguments.command == Command::version) return cli::version();
  if (arguments.command == Command::serve) {
    StatusOr<cli::ServedData> data = cli::ServedData::open(arguments.serve.data);
    if (!data.ok()) return cli::complain(message_of(data.status()), kExitDamaged);
    StatusOr<std::unique_ptr<Server>> created = Server::create(std::move(arguments.serve), *std::move(data));
    if (!created.ok()) return cli::refuse_start(created.status());
    server = created->release();
    return std::nullopt;
  }
  if (arguments.command != Command::none)
    return cli::complain("This command needs the native program for Linux.", kExitUsage);
  std::fputs(arguments.out.c_str(), stdout);
  std::fputs(arguments.error.c_str(), stderr);
  return arguments.exit_code;
}

}  // namespace

WT_EXPORT(buffer) char* wt_buffer(std::size_t size_bytes) {
  buffer.resize(size_bytes);
  return buffer.data();
}

WT_EXPORT(run) void wt_run() {
  std::set_new_handler(end_without_memory);
  const std::optional<int> code = run_command(json_access::texts_at(parsed(buffer), "words"));
  std::fflush(stdout);
  if (code) notify("exit", {{"code", *code}});
}

WT_EXPORT(start) void wt_start() {
  const Status started = server->start(parsed(buffer));
  if (!started.ok()) notify("exit", {{"code", cli::refuse_start(started)}});
}

// Returns for how many milliseconds the caller may sleep.
WT_EXPORT(turn) double wt_turn() {
  return static_cast<double>(server->turn()) / kMillisecond_ns;
}

WT_EXPORT(begin_last_read) void wt_begin_last_read() {
  server->connections().set_max_backlog(cli::kLastRead_bytes);
}

WT_EXPORT(stop) int wt_stop() {
  return server->stop();
}

WT_EXPORT(accept) void wt_accept() {
  server->accept(parsed(buffer));
}

WT_EXPORT(refuse_tls) void wt_refuse_tls(std::size_t listener) {
  server->refuse_tls(listener, buffer);
}

// Returns the place to which the caller copies the bytes, before it calls anything else.
WT_EXPORT(receive) std::uint8_t* wt_receive(SocketId socket, std::size_t size_bytes) {
  static Slice latest;  // It keeps the place alive even if the connection is gone.
  Block* const block = Block::create(size_bytes);
  latest = Slice(block, block->data(), size_bytes);
  block->unref();
  server->connections().receive(socket, EntryKind::bytes, latest);
  return block->data();
}

WT_EXPORT(end) void wt_end(SocketId socket, bool is_reset) {
  server->connections().receive(socket, is_reset ? EntryKind::reset : EntryKind::half_close, {});
}

WT_EXPORT(drain) void wt_drain(SocketId socket) {
  server->connections().drain(socket);
}

// The body follows the head in the buffer.
WT_EXPORT(request) void wt_request(std::size_t head_bytes) {
  server->request(parsed(std::string_view(buffer).substr(0, head_bytes)), buffer.substr(head_bytes));
}

WT_EXPORT(abandon) void wt_abandon(RequestId request) {
  server->abandon(request);
}

}  // namespace wt::harness::wasm
