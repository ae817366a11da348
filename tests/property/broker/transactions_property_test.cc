// The index of transactions against a model that remembers every record and judges from scratch.
#include <rapidcheck.h>

#include "sim/broker/transactions.h"
#include "tests/catch.h"

namespace wt::broker::transactions_property_test {
namespace {

enum class What : std::uint8_t { data, commit, abort };

struct Record {
  std::uint64_t producer = 0;
  What what = What::data;
};

// One record an offset, from 0.
class Model {
 public:
  void append(const Record& record) { log_.push_back(record); }
  std::int64_t end() const { return static_cast<std::int64_t>(log_.size()); }

  struct Span {
    std::uint64_t producer = 0;
    std::int64_t first = 0;
    std::int64_t marker = -1;  // -1: open
    bool aborted = false;
  };
  std::vector<Span> spans() const {
    std::vector<Span> spans;
    for (std::int64_t offset = 0; offset < end(); ++offset) {
      const Record& record = log_[static_cast<std::size_t>(offset)];
      const auto open = std::find_if(spans.begin(), spans.end(), [&](const Span& span) {
        return span.producer == record.producer && span.marker == -1;
      });
      if (record.what == What::data) {
        if (open == spans.end()) spans.push_back({record.producer, offset});
      } else if (open != spans.end()) {
        open->marker = offset;
        open->aborted = record.what == What::abort;
      }
    }
    return spans;
  }
  std::optional<std::int64_t> first_unstable(std::int64_t high_watermark) const {
    std::optional<std::int64_t> first;
    for (const Span& span : spans()) {
      const bool unstable = span.marker == -1 || span.marker >= high_watermark;
      if (unstable && (!first || span.first < *first)) first = span.first;
    }
    return first;
  }
  std::vector<std::int64_t> aborted(std::int64_t from, std::int64_t to) const {
    std::vector<std::int64_t> markers;
    for (const Span& span : spans()) {
      if (span.aborted && span.marker >= from && span.first < to) markers.push_back(span.marker);
    }
    std::sort(markers.begin(), markers.end());
    return markers;
  }

 private:
  std::vector<Record> log_;
};

void apply(const Record& record, std::int64_t offset, TransactionIndex& index) {
  TransactionOwner owner;
  owner.id = record.producer;
  if (record.what == What::data) {
    index.add(owner, offset);
  } else {
    index.end(owner, offset, record.what == What::commit);
  }
}

std::vector<std::int64_t> markers_of(const std::vector<AbortedTransaction>& aborted) {
  std::vector<std::int64_t> markers;
  markers.reserve(aborted.size());
  for (const AbortedTransaction& transaction : aborted) markers.push_back(transaction.marker_offset);
  return markers;
}

TransactionIndex copy_of(const TransactionIndex& index) {
  ByteWriter out;
  index.encode(out);
  ByteReader in(out.view());
  TransactionIndex copy;
  RC_ASSERT(copy.decode(in));
  RC_ASSERT(in.remaining() == 0u);
  return copy;
}

TEST_CASE("the index answers as the whole log would") {
  const bool held = rc::check([] {
    Model model;
    TransactionIndex index;
    std::int64_t high_watermark = 0;
    index.show_below(high_watermark);
    std::int64_t log_start = 0;
    const int steps = *rc::gen::inRange(1, 60);
    for (int step = 0; step < steps; ++step) {
      Record record;
      record.producer = *rc::gen::inRange<std::uint64_t>(0, 4);
      record.what = static_cast<What>(*rc::gen::weightedElement<int>({{3, 0}, {1, 1}, {2, 2}}));
      apply(record, model.end(), index);
      model.append(record);
      high_watermark = *rc::gen::inRange(high_watermark, model.end() + 1);
      index.show_below(high_watermark);
      if (*rc::gen::inRange(0, 8) == 0) {
        log_start = *rc::gen::inRange(log_start, high_watermark + 1);
        index.trim(log_start);
      }
      if (*rc::gen::inRange(0, 8) == 0) {
        // A new leader shows everything.
        index = copy_of(index);
        high_watermark = model.end();
        index.show_below(high_watermark);
      }
      RC_ASSERT(index.first_unstable_offset() == model.first_unstable(high_watermark));
      const std::int64_t from = *rc::gen::inRange(log_start, model.end() + 1);
      const std::int64_t to = *rc::gen::inRange(from, model.end() + 1);
      RC_ASSERT(markers_of(index.aborted(from, to)) == model.aborted(from, to));
    }
  });
  REQUIRE(held);
}

}  // namespace
}  // namespace wt::broker::transactions_property_test
