// The commands and variables with which an installed PostgreSQL becomes a peer.
#pragma once

#include <string>
#include <vector>

#include "harness/process/supervisor/program.h"

namespace wt::harness::process {

class Postgres {
 public:
  using Command = std::vector<std::string>;
  static constexpr const char* kName = "postgres";

  // It takes PATH, PGUSER, PGPASSWORD and PGDATABASE from the variables. Throws a Problem if neither that
  // PATH nor the packages' folders below `root` have a server.
  explicit Postgres(const Variables& variables, const std::string& root = "");

  void set_port(int port) { port_ = port; }
  const std::string& programs() const { return programs_; }
  // The first creates the data folder, and the second needs the server. It may be empty.
  Command initialisation() const;
  Command creation() const;
  // It does the work of both without a server, for a test.
  Command offline_preparation() const;
  Command server(const std::string& addresses = "127.0.0.1") const;
  Variables client_variables() const;

  // These take the real folder of a run. The first two follow the initialisation and the preparation.
  static void write_settings(const std::string& run_folder);
  static void allow_wanted_log(const std::string& run_folder);
  // Returns what ALTER SYSTEM has written.
  static std::string altered_settings(const std::string& run_folder);
  static bool is_ready(const std::string& run_folder);

  // Returns a command after which every sequence, also one that is created later, goes on behind `number`, in
  // one of `ranges` ranges of this width.
  static std::vector<std::string> sequence_shift(std::int64_t number, std::int64_t width,
                                                 std::int64_t ranges);

 private:
  std::string programs_;
  std::string user_;
  std::string password_;
  std::string database_;
  int port_ = 5432;
};

}  // namespace wt::harness::process
