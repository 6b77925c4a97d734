// Writes a value to the key `cart` in us-east, and prints what it reads back.

#include <iostream>
#include <string>
#include <vector>

#include "client/blocking_client.h"
#include "client/topology_file.h"

namespace {

int ReportFailure(const std::string& message) {
  std::cerr << "cart: " << message << '\n';
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (arguments.size() < 2) return ReportFailure("usage: cart TOPOLOGY VALUE [CREDENTIALS]");
  const auto topology = meridian::client::LoadTopology(arguments[0]);
  if (!topology) return ReportFailure(topology.error().message);
  const auto* region = topology->FindRegion("us-east");
  if (region == nullptr) return ReportFailure("the topology has no region us-east");
  const auto client = meridian::client::BlockingClient::Open(
      *topology, {.region = region->id, .credentials = arguments.size() > 2 ? arguments[2] : ""});
  if (!client) return ReportFailure(client.error().message);

  const auto written = (*client)->Put("default", "cart", arguments[1]);
  if (written.status != meridian::api::Status::kOk) return ReportFailure(written.message);
  const auto read = (*client)->Get("default", "cart");
  if (read.status != meridian::api::Status::kOk) return ReportFailure(read.message);
  std::cout << read.values.front() << '\n';
}
