// Text is read the same however an editor or a shell has saved it.
#include "harness/core/journal/text_file.h"

#include <filesystem>
#include <sstream>
#include <vector>

#include "tests/catch.h"

namespace wt::harness {
namespace {

using namespace std::string_literals;
using Catch::Contains;
using Lines = std::vector<std::string>;

// An error is returned as the last line.
Lines lines_of(const std::string& bytes) {
  std::istringstream input(bytes);
  TextReader reader(input);
  Lines lines;
  for (std::string line; reader.next_line(line);) lines.push_back(line);
  CHECK(reader.line_number() == lines.size());
  if (!reader.status().ok()) lines.emplace_back(message_of(reader.status()));
  return lines;
}

std::string utf16(std::u16string_view text, bool big_endian) {
  std::string bytes;
  for (const char16_t unit : text) {
    bytes += static_cast<char>(big_endian ? unit >> 8 : unit & 0xFF);
    bytes += static_cast<char>(big_endian ? unit & 0xFF : unit >> 8);
  }
  return bytes;
}

std::string problem_of(std::string_view line) {
  return std::string(message_of(parse_json_line(line).status()));
}

}  // namespace

TEST_CASE("byte order marks, UTF-16 and every kind of line end give the same lines") {
  const Lines expected = {"a größe", "", "€ 😀"};
  CHECK(lines_of("a größe\n\n€ 😀\n") == expected);
  CHECK(lines_of("\xEF\xBB\xBF"s + "a größe\r\n\r\xEF\xBB\xBF€ 😀") == expected);
  const bool big_endian = GENERATE(false, true);
  CHECK(lines_of(utf16(u"\uFEFFa größe\r\n\r\n€ 😀\r\n", big_endian)) == expected);
  CHECK(lines_of("").empty());
}

TEST_CASE("characters and line ends may lie across the pieces in which a file is read") {
  for (std::size_t length = 32'760; length < 32'770; ++length) {
    const Lines expected = {std::string(length, 'x') + "😀", "y"};
    CHECK((lines_of(utf16(u"\uFEFF" + std::u16string(length, u'x') + u"😀\r\ny", false)) == expected));
  }
}

TEST_CASE("files of other kinds are refused") {
  for (const std::string& bytes : {"\xFF\xFE\0\0{\0\0\0"s, "\x1F\x8B\x08\0"s, "WTJOURN1\0\0"s,
                                   utf16(u"a\n", false), utf16(u"a\n", true)})
    CHECK_THAT(lines_of(bytes).back(), Contains("it is not UTF-8 text"));
  CHECK_THAT(lines_of(utf16(u"\uFEFFa😀", false).substr(0, 6)).back(), Contains("not valid UTF-16"));
  CHECK_THAT(lines_of(utf16(u"\uFEFFab", false) + "c").back(), Contains("not valid UTF-16"));
  CHECK_THAT(lines_of("\xFF\xFE{\0\x00\xDC"s).back(), Contains("not valid UTF-16"));
}

TEST_CASE("an endless line is given up after the limit, and the next line is read") {
  std::istringstream input(std::string(5 * kMostLine_bytes, 'x') + "\nnext");
  TextReader reader(input);
  std::string line;
  REQUIRE(reader.next_line(line));
  CHECK(static_cast<std::size_t>(input.tellg()) < 2 * kMostLine_bytes);
  CHECK(problem_of(line) == "The line is longer than the limit of 1 MiB.");
  REQUIRE(reader.next_line(line));
  CHECK(line == "next");
  CHECK(reader.line_number() == 2);
}

TEST_CASE("a line that is no JSON object is described as a line") {
  CHECK(parse_json_line(R"( {"a":1} )").ok());
  CHECK_THAT(problem_of(R"({"ö":1,,})"), Catch::StartsWith("The line is not valid JSON at column 8"));
  CHECK_THAT(problem_of(R"({"a":1} {)"), Catch::StartsWith("The line is not valid JSON at column 9"));
  CHECK_THAT(problem_of("{\"a\":\"gr\xF6\xDF\"}"), Contains("UTF-8"));
  CHECK(problem_of("[]") == "The line must be one JSON object.");
}

TEST_CASE("a whole file is rejected by its size or its first bytes") {
  const std::string path = WT_BUILD_DIR "/text_file_test.txt";
  const auto result_of = [&path](const std::string& start, std::uintmax_t size_bytes) {
    std::ofstream(path, std::ios::binary) << start;
    std::filesystem::resize_file(path, size_bytes);
    const StatusOr<std::string> text = read_text_file(path);
    std::filesystem::remove(path);
    return text.ok() ? *text : std::string(message_of(text.status()));
  };
  CHECK(result_of("\xEF\xBB\xBFstep\r\n", 9) == "step\r\n");
  CHECK(result_of("# a\rstep\r", 9) == "# a\nstep\n");
  CHECK_THAT(result_of("step", 100'000'000), Contains("it is not UTF-8 text"));
  CHECK(result_of(std::string(100'000, '#'), kMostTextFile_bytes + 1) == "it is larger than 256 MiB");
  CHECK(message_of(read_text_file(WT_BUILD_DIR).status()) == "it is a directory");
  CHECK(read_text_file(path).status().code() == StatusCode::kNotFound);
}

}  // namespace wt::harness
