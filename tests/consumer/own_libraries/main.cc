// Passes a value through the program's own Boost, Abseil and Protobuf, and through a cluster.
#include <absl/strings/str_cat.h>
#include <google/protobuf/wrappers.pb.h>
#include <wavetank/cluster.h>

#include <boost/json/src.hpp>

int main() {
  google::protobuf::StringValue order;
  order.set_value(absl::StrCat(R"({"id":)", 7, "}"));
  wavetank::Cluster sim;
  sim.create_topic("orders");
  sim.write("orders", {wavetank::TopicRecord{order.SerializeAsString()}});

  google::protobuf::StringValue stored;
  if (!stored.ParseFromString(sim.records("orders").at(0).value.value())) return 1;
  return boost::json::parse(stored.value()).at("id").as_int64() == 7 ? 0 : 1;
}
