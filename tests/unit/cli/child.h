// Runs the program as a child of the test.
#pragma once

#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <string>
#include <vector>

#include "tests/catch.h"

namespace program_test {

inline const std::string kProgram = WT_BUILD_DIR "/bin/wavetank";

// A child process with its standard output.
class Child {
 public:
  explicit Child(std::vector<std::string> arguments, const std::string& errors = "/dev/null",
                 rlim_t most_file_bytes = RLIM_INFINITY) {
    int ends[2];
    REQUIRE(::pipe(ends) == 0);
    process_ = ::fork();
    REQUIRE(process_ >= 0);
    if (process_ == 0) {
      ::dup2(ends[1], 1);
      ::close(ends[0]);
      std::freopen(errors.c_str(), "w", stderr);
      const rlimit limit{most_file_bytes, most_file_bytes};
      if (most_file_bytes != RLIM_INFINITY) ::setrlimit(RLIMIT_FSIZE, &limit);
      std::vector<char*> argv{const_cast<char*>(kProgram.c_str())};
      for (std::string& argument : arguments) argv.push_back(argument.data());
      argv.push_back(nullptr);
      ::execv(kProgram.c_str(), argv.data());
      ::_exit(127);
    }
    ::close(ends[1]);
    out_ = ::fdopen(ends[0], "r");
  }
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;
  ~Child() {
    if (process_ > 0) ::kill(process_, SIGKILL);
    wait();
    std::fclose(out_);
  }
  std::string line() {
    std::string text;
    for (int c; (c = std::fgetc(out_)) != EOF && c != '\n';) text += static_cast<char>(c);
    return text;
  }
  std::string rest() {
    std::string text;
    for (int c; (c = std::fgetc(out_)) != EOF;) text += static_cast<char>(c);
    return text;
  }
  void signal(int number) { ::kill(process_, number); }
  int wait() {
    if (process_ <= 0) return code_;
    int status = 0;
    ::waitpid(process_, &status, 0);
    process_ = 0;
    code_ = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    return code_;
  }

 private:
  pid_t process_ = 0;
  int code_ = -1;
  FILE* out_ = nullptr;
};

}  // namespace program_test
