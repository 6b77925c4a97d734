#include "cli/advise/evidence.h"

#include <algorithm>

#include "base/hash.h"

namespace meridian::cli {

void Evidence::Note(Finding finding, const std::string& label) {
  std::set<std::string>& labels = findings[finding];
  if (labels.size() < kLabelsMax) labels.insert(label);
}

void Evidence::NoteKey(ByteView key, bool has_id) {
  has_ids = has_ids || has_id;
  if (key_hashes.size() < kKeysCounted) key_hashes.insert(HashOf(key));
}

void Evidence::NotePartner(const Bytes& prefix) {
  if (partners.size() < kPartnersMax) partners.insert(prefix);
}

void Evidence::Add(const Evidence& other) {
  for (const auto& [finding, labels] : other.findings) {
    for (const std::string& label : labels) Note(finding, label);
  }
  for (const auto& [region, counts] : other.requests) {
    requests[region].reads += counts.reads;
    requests[region].writes += counts.writes;
  }
  for (const std::uint64_t hash : other.key_hashes) {
    if (key_hashes.size() < kKeysCounted) key_hashes.insert(hash);
  }
  for (const Bytes& partner : other.partners) NotePartner(partner);
  stored_keys += other.stored_keys;
  has_ids = has_ids || other.has_ids;
  shared_bytes = std::min(shared_bytes, other.shared_bytes);
}

std::uint64_t Evidence::RequestCount() const {
  std::uint64_t count = 0;
  for (const auto& [region, counts] : requests) count += counts.reads + counts.writes;
  return count;
}

}  // namespace meridian::cli
