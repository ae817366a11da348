#include "harness/process/supervisor/postgres.h"

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>
#include <absl/strings/str_split.h>
#include <unistd.h>

#include <cerrno>
#include <clocale>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <map>

#include "harness/process/supervisor/problem.h"

namespace wt::harness::process {
namespace {

constexpr const char* kPostgresData = WT_RUN_FOLDER "/postgres/data";

std::string variable_or(const Variables& variables, const char* name, const std::string& otherwise) {
  const auto found = variables.find(name);
  return found == variables.end() || found->second.empty() ? otherwise : found->second;
}

// Debian and Red Hat keep the server off PATH, in a folder for each version.
std::string find_postgres(const std::string& search_path, const std::string& root) {
  namespace fs = std::filesystem;
  std::vector<std::string> folders = absl::StrSplit(search_path, ':', absl::SkipEmpty());
  std::multimap<long, std::string, std::greater<>> by_version;
  std::error_code error;
  for (const char* prefix : {"/usr/lib/postgresql/", "/usr/pgsql-"}) {
    const std::string stem = root + prefix;
    for (const auto& entry : fs::directory_iterator(fs::path(stem).parent_path(), error)) {
      const std::string path = entry.path();
      if (path.starts_with(stem))
        by_version.emplace(std::strtol(path.c_str() + stem.size(), nullptr, 10), path + "/bin");
    }
  }
  for (const auto& entry : by_version) folders.push_back(entry.second);
  for (const std::string& folder : folders) {
    const fs::path programs = fs::canonical(folder + "/initdb", error).parent_path();
    if (!error && ::access((programs / "postgres").c_str(), X_OK) == 0) return programs;
  }
  throw Problem{"process.start",
                "is not installed. Run 'apt install postgresql', 'dnf install postgresql-server' or 'conda "
                "install -c conda-forge postgresql', or put the folder of its initdb on PATH."};
}

std::string escaped_for_url(const std::string& text) {
  std::string out;
  for (const char letter : text) {
    const auto byte = static_cast<unsigned char>(letter);
    const bool is_plain = absl::ascii_isalnum(byte) || letter == '_' || letter == '-' || letter == '.';
    out += is_plain ? std::string(1, letter) : absl::StrCat("%", absl::Hex(byte, absl::kZeroPad2));
  }
  return out;
}

std::string read_data_file(const std::string& run_folder, const char* name) {
  std::ifstream file(run_folder + "/postgres/data/" + name, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

void append_settings(const std::string& run_folder, const std::string& lines) {
  if (!(std::ofstream(run_folder + "/postgres/data/postgresql.conf", std::ios::app) << lines << std::flush))
    throw_system_problem("writing postgresql.conf", errno);
}

}  // namespace

Postgres::Postgres(const Variables& variables, const std::string& root)
    : programs_(find_postgres(variable_or(variables, "PATH", ""), root)),
      user_(variable_or(variables, "PGUSER", kName)),
      password_(variable_or(variables, "PGPASSWORD", kName)),
      database_(variable_or(variables, "PGDATABASE", kName)) {}

// With TZ, initdb does not try every time zone of the machine. As on a usual server, lower() knows Unicode.
Postgres::Command Postgres::initialisation() const {
  Command command = {"/usr/bin/env",        "TZ=UTC",       programs_ + "/initdb", "--no-sync",
                     "--no-locale",         "--auth=trust", "--encoding=UTF8",     "--wal-segsize=1",
                     "--username=" + user_, kPostgresData};
  if (const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr)) {
    ::freelocale(unicode);
    command.emplace_back("--lc-ctype=C.UTF-8");
  }
  return command;
}

Postgres::Command Postgres::creation() const {
  if (database_ == kName) return {};
  return {programs_ + "/createdb", "--maintenance-db=postgres", "--", database_};
}

Postgres::Command Postgres::offline_preparation() const {
  constexpr const char* kScript = R"(server=$1 data=$2 statement=$3; shift 3; "$@" >/dev/null
[ -z "$statement" ] || printf '%s\n' "$statement" |
  "$server" --single -F -D "$data" -c exit_on_error=on -c log_checkpoints=off postgres >/dev/null)";
  const std::string statement =
      creation().empty() ? ""
                         : "CREATE DATABASE \"" + absl::StrReplaceAll(database_, {{"\"", "\"\""}}) + "\"";
  Command command = initialisation();
  command.insert(command.begin(),
                 {"/bin/sh", "-ec", kScript, "sh", programs_ + "/postgres", kPostgresData, statement});
  return command;
}

// ALTER SYSTEM cannot override these, on which the clients' variables rely.
Postgres::Command Postgres::server(const std::string& addresses) const {
  return {programs_ + "/postgres",        "-D", kPostgresData, "-c", absl::StrCat("port=", port_), "-c",
          "listen_addresses=" + addresses};
}

// These settings make the start and the idle time cheap. A crash of processes loses no write without fsync.
void Postgres::write_settings(const std::string& run_folder) {
  append_settings(run_folder, R"(
max_connections = 100
unix_socket_directories = ''
shared_buffers = 8MB
max_files_per_process = 100
fsync = off
full_page_writes = off
jit = off
autovacuum = off
max_logical_replication_workers = 0
checkpoint_timeout = 1d
bgwriter_delay = 10s
log_min_messages = fatal
log_line_prefix = 'postgres: '
)");
}

// The level `fatal` would hide what log_statement and its like ask for. The second file is the catalogue
// pg_db_role_setting, to which ALTER DATABASE and ALTER ROLE write.
void Postgres::allow_wanted_log(const std::string& run_folder) {
  if (absl::StrContains(altered_settings(run_folder) + read_data_file(run_folder, "global/2964"), "log_"))
    append_settings(run_folder, "log_min_messages = warning\n");
}

std::string Postgres::altered_settings(const std::string& run_folder) {
  return read_data_file(run_folder, "postgresql.auto.conf");
}

// pg_ctl waits for the same line.
bool Postgres::is_ready(const std::string& run_folder) {
  return absl::StrContains(read_data_file(run_folder, "postmaster.pid"), "\nready");
}

Variables Postgres::client_variables() const {
  const std::string place = absl::StrCat("127.0.0.1:", port_, "/", escaped_for_url(database_));
  return {{"PGHOST", "127.0.0.1"},
          {"PGPORT", std::to_string(port_)},
          {"PGSSLMODE", "disable"},
          {"PGUSER", user_},
          {"PGPASSWORD", password_},
          {"PGDATABASE", database_},
          {"DATABASE_URL", absl::StrCat("postgresql://", escaped_for_url(user_), ":",
                                        escaped_for_url(password_), "@", place)},
          {"SPRING_DATASOURCE_URL", "jdbc:postgresql://" + place},
          {"SPRING_DATASOURCE_USERNAME", user_},
          {"SPRING_DATASOURCE_PASSWORD", password_}};
}

std::vector<std::string> Postgres::sequence_shift(std::int64_t number, std::int64_t width,
                                                  std::int64_t ranges) {
  const std::string shift =
      absl::StrCat("$$BEGIN PERFORM setval(id, ", number, " + nth % ", ranges, " * ", width,
                   ") FROM (SELECT *, rank() OVER (ORDER BY id) AS nth FROM (SELECT *, format('%I.%I', "
                   "schemaname, sequencename)::regclass AS id FROM pg_sequences) named) ranked WHERE "
                   "coalesce(last_value, start_value) < ",
                   number, " AND max_value > ", number + ranges * width, "; END$$");
  return {"psql", "-Xqc",
          absl::StrCat(
              "DO ", shift,
              "; CREATE SCHEMA wavetank; CREATE FUNCTION wavetank.shift() RETURNS event_trigger LANGUAGE "
              "plpgsql AS ",
              shift, "; CREATE EVENT TRIGGER wavetank ON ddl_command_end EXECUTE FUNCTION wavetank.shift()")};
}

}  // namespace wt::harness::process
