#include "client/topology_file.h"

#include "io/process/files.h"

namespace meridian::client {

Result<topology::Topology> LoadTopology(const std::string& file) {
  const Result<Bytes> text = io::ReadFile(file);
  if (!text) return text.failure();
  Result<topology::TopologyFile> parsed = ParseTopologyFile(file, *text);
  if (!parsed) return parsed.failure();
  return std::move(parsed->topology);
}

Result<topology::TopologyFile> ParseTopologyFile(const std::string& file, const Bytes& text) {
  auto parsed = topology::ParseTopologyFile(text);
  if (auto* said = std::get_if<topology::TopologyFile>(&parsed)) return std::move(*said);
  std::string mistakes =
      topology::FormatMistakes(file, std::get<std::vector<topology::TopologyMistake>>(parsed));
  while (mistakes.ends_with('\n')) mistakes.pop_back();
  return Fail(ErrorCode::kInvalidArgument, "the topology is invalid:\n" + mistakes);
}

}  // namespace meridian::client
