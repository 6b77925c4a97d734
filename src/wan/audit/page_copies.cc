#include "wan/audit/page_copies.h"

#include <algorithm>
#include <set>

#include "base/hash.h"

namespace meridian::wan {
namespace {

constexpr unsigned kSumBits = 40;

std::uint64_t KeyPartOf(ByteView storage_key) {
  return HashOf(storage_key) >> kSumBits;
}

std::size_t PlaceOf(const PageCopies& page, NodeId speaker) {
  const auto at = std::ranges::find(page.nodes, speaker);
  return at == page.nodes.end() ? 0 : static_cast<std::size_t>(at - page.nodes.begin());
}

std::uint64_t MarkAt(const RowCopies& row, std::size_t node) {
  const local::RowPrint* const copy = CopyAt(row, node);
  return copy == nullptr ? 0 : MarkOf(*copy);
}

// Adds one node's copy of a row.
void AddCopy(const local::RowPrint& print, std::size_t node, std::size_t nodes, RowCopies& row) {
  row.of.resize(nodes, 0);
  auto same = std::ranges::find(row.prints, print.digest, &local::RowPrint::digest);
  if (same == row.prints.end()) {
    row.prints.push_back(print);
    same = row.prints.end() - 1;
  }
  row.of[node] = static_cast<std::uint8_t>(same - row.prints.begin() + 1);
}

}  // namespace

std::uint64_t MarkOf(const local::RowPrint& row) {
  std::uint64_t sum = 0;
  for (const local::VersionPrint& version : row.versions) {
    if (version.live) sum += version.print.value;
  }
  if (sum == 0) return 0;
  return (KeyPartOf(row.storage_key) << kSumBits) | (sum & ((std::uint64_t{1} << kSumBits) - 1));
}

const local::RowPrint* CopyAt(const RowCopies& row, std::size_t node) {
  return row.of[node] == 0 ? nullptr : &row.prints[row.of[node] - 1U];
}

std::optional<PageCopies> CopiesOf(const local::LeafPage& page, const Bytes& to,
                                   const NodeAnswers& answers) {
  PageCopies copies{page, to, {}, {}, {}, {}};
  std::vector<const local::PageRows*> listed;
  for (const auto& [node, told] : answers) {
    const auto at = std::ranges::find(told.pages, page, &local::PageRows::page);
    if (at == told.pages.end()) continue;
    listed.push_back(&*at);
    copies.nodes.push_back(node);
    copies.doubt.push_back(at->deviates ? 1 : 0);
    copies.now_ms.push_back(at->now_ms);
    if (!at->to.empty() && (copies.to.empty() || at->to < copies.to)) copies.to = at->to;
  }
  if (listed.empty()) return std::nullopt;
  std::map<ByteView, RowCopies> rows;
  for (std::size_t node = 0; node < listed.size(); ++node) {
    for (const local::RowPrint& print : listed[node]->rows) {
      if (!copies.to.empty() && print.storage_key >= copies.to) break;
      AddCopy(print, node, listed.size(), rows[print.storage_key]);
    }
  }
  for (auto& [key, row] : rows) copies.rows.push_back(std::move(row));
  return copies;
}

std::vector<Fixed64> MarksOf(const PageCopies& page, NodeId speaker) {
  std::vector<Fixed64> marks;
  const std::size_t node = PlaceOf(page, speaker);
  for (const RowCopies& row : page.rows) {
    if (const std::uint64_t mark = MarkAt(row, node); mark != 0) marks.push_back({mark});
  }
  return marks;
}

void KeepDiffering(const std::vector<Fixed64>& marks, NodeId speaker, PageCopies& page) {
  std::multiset<std::uint64_t> unmatched;
  for (const Fixed64 mark : marks) unmatched.insert(mark.value);
  const std::size_t node = PlaceOf(page, speaker);
  std::erase_if(page.rows, [&](const RowCopies& row) {
    const auto same = unmatched.find(MarkAt(row, node));
    if (same == unmatched.end()) return false;
    unmatched.erase(same);
    return true;
  });
  std::set<std::uint64_t> keys;
  for (const std::uint64_t mark : unmatched) {
    keys.insert(mark >> kSumBits);
    page.unmatched.push_back({mark});
  }
  // Of rows that are not live here only those that are where the marks come from.
  std::erase_if(page.rows, [&](const RowCopies& row) {
    return MarkAt(row, node) == 0 && !keys.contains(KeyPartOf(row.prints[0].storage_key));
  });
}

}  // namespace meridian::wan
