#include "harness/core/report/pages.h"

#include "wavetank_pages.h"

namespace wt::harness {

std::string_view live_page() {
  return kLivePage;
}
std::string_view report_page_before() {
  constexpr std::string_view page = kReportPage;
  return page.substr(0, page.find(kRunMark));
}
std::string_view report_page_after() {
  constexpr std::string_view page = kReportPage;
  return page.substr(page.find(kRunMark) + std::string_view(kRunMark).size());
}

}  // namespace wt::harness
