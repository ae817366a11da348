#include "sim/formats/json/json_writer.h"

#include <boost/json/serialize.hpp>

#include "sim/formats/text/utf8.h"

namespace wt {

// A comma, unless something has just been opened or named.
void JsonWriter::separate() {
  if (text_.empty()) return;
  const char last = text_.back();
  if (last != '{' && last != '[' && last != ':') text_ += ',';
}

JsonWriter& JsonWriter::open(char bracket) {
  separate();
  text_ += bracket;
  return *this;
}

JsonWriter& JsonWriter::close(char bracket) {
  text_ += bracket;
  return *this;
}

JsonWriter& JsonWriter::name(std::string_view member) {
  value(member);
  text_ += ':';
  return *this;
}

JsonWriter& JsonWriter::value(std::string_view text) {
  return raw(boost::json::serialize(boost::json::string_view(as_utf8(std::string(text)))));
}

JsonWriter& JsonWriter::value(Thousandths number) {
  std::string text = std::to_string(number.value / 1000);
  if (number.value < 0 && number.value > -1000) text.insert(0, 1, '-');
  std::string fraction = std::to_string(1000 + std::abs(number.value % 1000)).substr(1);
  while (fraction.size() > 1 && fraction.back() == '0') fraction.pop_back();
  return raw(text + "." + fraction);
}

JsonWriter& JsonWriter::raw(std::string_view json) {
  separate();
  text_ += json;
  return *this;
}

std::string json_list(const std::vector<std::string>& texts) {
  JsonWriter out;
  out.begin_list();
  for (const std::string& text : texts) out.value(text);
  out.end_list();
  return out.take();
}

}  // namespace wt
