// The functions that the program around the WebAssembly module supplies. packages/node/wasm/engine.js defines
// them for Node and for the browser, and also the few calls of WASI with which the C library reads and
// writes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sim/cluster/json_fields.h"

#define WT_IMPORT(name) __attribute__((import_module("wavetank"), import_name(#name)))

namespace wt::harness::wasm {

// The program around the module numbers its sockets and its HTTP requests.
using SocketId = std::uint32_t;
using RequestId = std::uint32_t;

// These bits say what follows the bytes of send_bytes().
inline constexpr int kEndWriting = 1;
inline constexpr int kClose = 2;
inline constexpr int kReset = 4;
inline constexpr int kReportDrain = 8;

WT_IMPORT(monotonic_ms) double monotonic_ms();
WT_IMPORT(unix_ms) double unix_ms();
WT_IMPORT(sleep_ms) void sleep_on_host(double duration_ms);
WT_IMPORT(out_of_memory) void report_out_of_memory();

WT_IMPORT(event) void send_event(const char* json, std::size_t size_bytes);
WT_IMPORT(respond)
void send_response(RequestId request, const char* head_json, std::size_t head_bytes, const char* body,
                   std::size_t body_bytes);

WT_IMPORT(set_listening) void set_port_listening(std::size_t listener, bool is_listening);
WT_IMPORT(send) void send_bytes(SocketId socket, const std::uint8_t* bytes, std::size_t size_bytes, int then);
WT_IMPORT(set_paused) void set_socket_paused(SocketId socket, bool is_paused);

// These return a negative errno for a failure. A null path stands for the open file `descriptor`.
WT_IMPORT(open_file) int open_host_file(const char* path, std::size_t path_bytes, bool for_writing, int mode);
WT_IMPORT(stat_file)
int stat_host_file(const char* path, std::size_t path_bytes, int descriptor, double* mode_size_device_inode);
// This locks a file until release_output(), and returns its number from 1, or 0 if it is no regular file.
WT_IMPORT(claim_output) int claim_output(const char* path, std::size_t path_bytes);
// This returns the descriptor of a new file, which end_output() puts in that one's place or removes.
WT_IMPORT(begin_output) int begin_output(int output, int mode);
WT_IMPORT(end_output) int end_output(int output, int descriptor, bool is_complete);
WT_IMPORT(open_output_end) int open_output_end(int output);
WT_IMPORT(release_output) void release_output(int output);

WT_IMPORT(verify_signature)
bool verify_on_host(int scheme, int digest, const char* pem, std::size_t pem_bytes, const char* data,
                    std::size_t data_bytes, const char* signature, std::size_t signature_bytes);
// The key is in PEM or in DER form, and the result is a KeyType.
WT_IMPORT(key_type) int key_type_on_host(const char* key, std::size_t size_bytes, bool is_pem);

inline void notify(std::string_view name, cluster::json::object fields) {
  fields["event"] = cluster::json_view(name);
  const std::string text = cluster::json::serialize(fields);
  send_event(text.data(), text.size());
}

}  // namespace wt::harness::wasm
