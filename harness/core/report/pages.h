// The pages, as they were when the program was built: made of the files in pages/.
#pragma once

#include <string_view>

namespace wt::harness {

// Of a running cluster; it asks the control API.
std::string_view live_page();
// Of a recorded run, which goes in between.
std::string_view report_page_before();
std::string_view report_page_after();

}  // namespace wt::harness
