#include "io/security/pem.h"

#include <openssl/pem.h>

#include "io/security/openssl_objects.h"

namespace meridian::io {
namespace {

constexpr std::string_view kRegionHeader = "Region: ";
constexpr std::size_t kBlocksMax = 256;

std::string RegionIn(std::string_view header) {
  if (!header.starts_with(kRegionHeader)) return {};
  header.remove_prefix(kRegionHeader.size());
  return std::string(header.substr(0, header.find('\n')));
}

}  // namespace

std::string FormatPem(const PemBlock& block) {
  const BioPtr out(BIO_new(BIO_s_mem()));
  const std::string header =
      block.region.empty() ? "" : std::string(kRegionHeader) + block.region + '\n';
  PEM_write_bio(out.get(), block.label.c_str(), header.c_str(),
                reinterpret_cast<const unsigned char*>(block.content.data()),
                static_cast<long>(block.content.size()));
  char* text = nullptr;
  const long size = BIO_get_mem_data(out.get(), &text);
  return {text, static_cast<std::size_t>(size)};
}

Result<std::vector<PemBlock>> ParsePem(ByteView text) {
  const BioPtr in(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  std::vector<PemBlock> blocks;
  char* label = nullptr;
  char* header = nullptr;
  unsigned char* content = nullptr;
  long size = 0;
  ERR_clear_error();
  while (blocks.size() < kBlocksMax &&
         PEM_read_bio(in.get(), &label, &header, &content, &size) == 1) {
    blocks.push_back({label, RegionIn(header),
                      Bytes(reinterpret_cast<char*>(content), static_cast<std::size_t>(size))});
    OPENSSL_free(label);
    OPENSSL_free(header);
    OPENSSL_clear_free(content, static_cast<std::size_t>(size));
  }
  // That there is no further block is how a good file ends.
  const unsigned long error = ERR_peek_last_error();
  const bool ended = error == 0 || ERR_GET_REASON(error) == PEM_R_NO_START_LINE;
  if (ended) {
    ERR_clear_error();
    return blocks;
  }
  return Fail(ErrorCode::kInvalidArgument, "it is damaged: " + OpensslError());
}

}  // namespace meridian::io
