#include "api/evidence.h"

namespace meridian::api {
namespace {

constexpr std::uint8_t kEvidenceVersion = 1;

}  // namespace

Bytes EncodeEvidence(const Evidence& evidence) {
  return EncodeVersioned(kEvidenceVersion, evidence);
}

Result<Evidence> DecodeEvidence(ByteView bytes) {
  return DecodeVersioned<Evidence>(kEvidenceVersion, bytes);
}

}  // namespace meridian::api
