#include "cli/transfer/cluster_nodes.h"

#include <algorithm>
#include <charconv>

namespace meridian::cli {
namespace {

std::vector<ByteView> PartsOfNodes(ByteView text, char separator) {
  std::vector<ByteView> parts;
  while (true) {
    const std::size_t end = text.find(separator);
    parts.push_back(text.substr(0, end));
    if (end == ByteView::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

std::uint16_t LeadingNumber(ByteView text) {
  std::uint16_t number = 0;
  std::from_chars(text.begin(), text.end(), number);
  return number;
}

}  // namespace

// A line is: id, ip:port@bus[,hostname], flags, primary, ping, pong, epoch, link, and the slots.
std::vector<ClusterPrimary> PrimariesIn(ByteView nodes) {
  static constexpr std::size_t kFirstSlots = 8;
  std::vector<ClusterPrimary> primaries;
  for (const ByteView line : PartsOfNodes(nodes, '\n')) {
    const std::vector<ByteView> fields = PartsOfNodes(line, ' ');
    if (fields.size() < kFirstSlots) continue;
    const auto has_flag = [&](ByteView flag) { return fields[2].find(flag) != ByteView::npos; };
    const bool is_gone = fields.size() == kFirstSlots && (has_flag("fail") || has_flag("noaddr"));
    if (!has_flag("master") || is_gone) continue;
    const std::vector<ByteView> names = PartsOfNodes(fields[1], ',');
    const ByteView address = names[0].substr(0, names[0].find('@'));
    const std::size_t colon = address.rfind(':');
    const bool has_hostname =
        names.size() > 1 && !names[1].empty() && names[1].find('=') == ByteView::npos;
    ClusterPrimary primary{Bytes(fields[0]),
                           Bytes(has_hostname ? names[1] : address.substr(0, colon)),
                           LeadingNumber(address.substr(colon + 1))};
    for (std::size_t i = kFirstSlots; i < fields.size(); ++i) {
      if (fields[i].starts_with('[')) {
        primary.moves_slots = true;
      } else if (!fields[i].empty()) {
        const std::vector<ByteView> ends = PartsOfNodes(fields[i], '-');
        primary.slots.emplace_back(LeadingNumber(ends.front()), LeadingNumber(ends.back()));
      }
    }
    primaries.push_back(std::move(primary));
  }
  std::ranges::sort(primaries, {}, &ClusterPrimary::id);
  return primaries;
}

}  // namespace meridian::cli
