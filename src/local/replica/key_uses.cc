#include "local/replica/key_uses.h"

#include <map>
#include <utility>
#include <vector>

namespace meridian::local {

void SendUsesToPrimaries(const topology::Ring& ring, Turn& turn, const KeysUsed& used) {
  const topology::Placement* const placement = ring.topology().FindPlacement(used.placement);
  if (placement == nullptr || !placement->IsCache()) return;
  std::map<NodeId, std::vector<Fixed64>> by_node;
  for (const Fixed64 token : used.tokens) {
    const auto* const list = ring.ListOf(ring.PartitionOfToken(used.placement, {token.value}));
    for (std::size_t i = 0; list != nullptr && i < list->primaries; ++i)
      by_node[list->nodes[i]].push_back(token);
  }
  for (auto& [node, tokens] : by_node) {
    if (ring.Process(node) != ring.self())
      turn.Send(ring.Process(node), Pack(KeysUsed{used.placement, std::move(tokens)}));
  }
}

}  // namespace meridian::local
