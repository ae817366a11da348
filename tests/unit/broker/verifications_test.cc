// Guards between the question whether a transaction is open and the append of its first batch.

#include "sim/broker/verifications.h"
#include "tests/catch.h"

namespace verifications_test {

using namespace wt;
using broker::VerificationGuards;
using broker::VerificationRequest;

namespace {

VerificationRequest batch(std::int32_t first_sequence, std::int16_t epoch = 0) {
  VerificationRequest request;
  request.producer_id = 7;
  request.epoch = epoch;
  request.first_sequence = first_sequence;
  return request;
}

}  // namespace

TEST_CASE("batches that ask at the same time share a guard and remember who came first") {
  VerificationGuards guards;
  const auto first = guards.take(batch(5), 0);
  CHECK(guards.take(batch(0), 0) == first);
  CHECK(guards.take(batch(9), 0) == first);
  CHECK(guards.fits(7, first));
  CHECK(guards.find(7)->lowest_sequence == 0);
  CHECK(guards.take(batch(3, 1), 0) == first);
  CHECK(guards.find(7)->lowest_sequence == 3);
}

TEST_CASE("the first batch that asks decides whether its producer must begin with sequence 0") {
  VerificationGuards guards;
  VerificationRequest newer = batch(0);
  newer.starts_at_zero = true;
  guards.take(batch(0), 0);
  guards.take(newer, 0);
  CHECK_FALSE(guards.find(7)->starts_at_zero);
  guards.drop(7);
  guards.take(newer, 0);
  guards.take(batch(0), 0);
  CHECK(guards.find(7)->starts_at_zero);
}

TEST_CASE("E12: a guard of the next transaction does not fit a late batch") {
  VerificationGuards guards;
  const auto old = guards.take(batch(0), 0);
  guards.drop(7);
  CHECK_FALSE(guards.fits(7, old));
  const auto next = guards.take(batch(0), 0);
  CHECK_FALSE(guards.fits(7, old));
  CHECK(guards.fits(7, next));
  guards.clear();
  CHECK(guards.take(batch(0), 0) > next);
}

TEST_CASE("E14: no guard never fits") {
  VerificationGuards guards;
  CHECK_FALSE(guards.fits(7, broker::kNoGuard));
  guards.take(batch(0), 0);
  CHECK_FALSE(guards.fits(7, broker::kNoGuard));
}

TEST_CASE("guards that nobody came back for go") {
  VerificationGuards guards;
  guards.take(batch(0), 1000);
  guards.expire(1999, 1000);
  CHECK(guards.size() == 1);
  guards.expire(2000, 1000);
  CHECK(guards.size() == 0);
}

}  // namespace verifications_test
