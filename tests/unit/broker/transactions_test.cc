// What holds readers of committed records back, and which transactions they are told of.

#include "sim/broker/transactions.h"
#include "tests/catch.h"

namespace broker_transactions_test {

using namespace wt;
using broker::TransactionIndex;
using broker::TransactionOwner;

namespace {

TransactionOwner producer(std::uint64_t id) {
  TransactionOwner owner;
  owner.id = id;
  return owner;
}

}  // namespace

TEST_CASE("a transaction holds readers back until its marker is below the high watermark") {
  TransactionIndex index;
  index.show_below(10);
  CHECK_FALSE(index.first_unstable_offset());
  index.add(producer(1), 10);
  index.add(producer(1), 11);
  CHECK(index.first_unstable_offset() == 10);
  index.end(producer(1), 12, true);
  CHECK(index.first_unstable_offset() == 10);
  index.show_below(12);
  CHECK(index.first_unstable_offset() == 10);
  index.show_below(13);
  CHECK_FALSE(index.first_unstable_offset());
}

TEST_CASE("the oldest transaction counts, whoever ends first") {
  TransactionIndex index;
  index.add(producer(1), 0);
  index.add(producer(2), 2);
  index.end(producer(2), 3, true);
  index.show_below(4);
  CHECK(index.first_unstable_offset() == 0);
  CHECK(index.open_since(producer(1)) == 0);
  CHECK_FALSE(index.open_since(producer(2)));
}

TEST_CASE("readers are told of aborted transactions that reach into what they get") {
  TransactionIndex index;
  index.add(producer(1), 0);
  index.add(producer(2), 2);
  index.end(producer(2), 3, false);
  index.end(producer(1), 5, false);
  index.add(producer(1), 6);
  index.end(producer(1), 7, true);
  REQUIRE(index.aborted(0, 8).size() == 2);
  CHECK(index.aborted(0, 8)[0].owner == producer(2));
  CHECK(index.aborted(0, 8)[0].next_unstable_offset == 0);
  CHECK(index.aborted(4, 8).size() == 1);
  CHECK(index.aborted(5, 8).size() == 1);
  CHECK(index.aborted(6, 8).empty());
  CHECK(index.aborted(0, 2).size() == 1);
}

TEST_CASE("a marker without records leaves nothing behind") {
  TransactionIndex index;
  index.end(producer(1), 0, false);
  CHECK(index.aborted(0, 10).empty());
  CHECK_FALSE(index.first_unstable_offset());
}

TEST_CASE("what cannot be read any more is forgotten, and what is open is not") {
  TransactionIndex index;
  index.add(producer(1), 0);
  index.add(producer(2), 1);
  index.end(producer(2), 2, false);
  index.trim(2);
  CHECK(index.aborted_count() == 1);
  index.trim(3);
  CHECK(index.aborted_count() == 0);
  CHECK(index.first_unstable_offset() == 0);
}

TEST_CASE("damaged bytes are no index") {
  TransactionIndex index;
  index.add(producer(1), 4);
  ByteWriter out;
  index.encode(out);
  for (std::size_t size = 0; size < out.size(); ++size) {
    TransactionIndex copy;
    ByteReader in(out.view().first(size));
    CHECK_FALSE(copy.decode(in));
  }
}

}  // namespace broker_transactions_test
