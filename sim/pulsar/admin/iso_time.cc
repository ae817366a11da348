#include "sim/pulsar/admin/iso_time.h"

#include "sim/formats/text/calendar.h"

namespace wt::pulsar {

std::string iso_time(std::int64_t time_ms) {
  return moment_text(moment_of_ticks(time_ms, 3), TimeForm::instant, 3);
}

}  // namespace wt::pulsar
