#include "sim/kafka/server/answer_room.h"

namespace wt::kafka {

std::size_t AnswerRoom::size_of(const Table& table, const void* answer) const {
  const Part part{&table, answer, version_, true};
  return encoded_size({&part, 1}).value_or(0);
}

}  // namespace wt::kafka
