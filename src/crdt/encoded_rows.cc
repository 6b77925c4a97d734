#include "crdt/encoded_rows.h"

#include <algorithm>

#include "base/fail_stop.h"

namespace meridian::crdt {
namespace {

// A count that was read may be a lie, so it reserves no more than this.
constexpr std::uint64_t kEntriesReservedMax = 256;

// Checks the next row, and adds its entry and its dots. `context` only lends its memory.
void IndexRow(codec::Reader& reader, std::size_t first_byte, Context& context, RowBuffer& buffer) {
  const std::size_t bytes_left = reader.unread().size();
  RowBuffer::Entry& entry = buffer.entries.emplace_back();
  entry.first_byte = first_byte;
  entry.first_dot = static_cast<std::uint32_t>(buffer.dots.size());
  const RowKeyView key = RowKeyView::Read(reader);
  entry.placement = key.placement;
  entry.space = key.space;
  entry.token = TokenOf(key.space, key.key);
  entry.has_element = !key.element.empty();
  std::size_t content_bytes = key.key.size() + key.element.size();
  reader(context);
  ReadVersions(reader, context, [&](const Version& version, std::optional<ByteView> value) {
    buffer.dots.push_back({version.dot, version.stamp});
    ++entry.version_count;
    content_bytes += value ? value->size() : 0;
    entry.has_client_value = entry.has_client_value || (value && !version.is_header);
  });
  for (std::uint64_t left = reader.Count(); left > 0; --left)
    reader(buffer.dots.emplace_back().dot);
  entry.dot_count = static_cast<std::uint32_t>(buffer.dots.size() - entry.first_dot);
  entry.byte_count = bytes_left - reader.unread().size();
  entry.approximate_bytes = ApproximateRowBytes(content_bytes, context, entry.dot_count);
}

}  // namespace

EncodedRow::Name EncodedRow::ReadName() const {
  codec::Reader reader(bytes());
  const RowKeyView key = RowKeyView::Read(reader);
  return {key.key, key.element};
}

Bytes EncodedRow::StorageKey() const {
  const Name name = ReadName();
  return crdt::StorageKey(RowKeyView{placement(), space(), name.key, name.element}, token());
}

std::uint64_t EncodedRow::Hash() const {
  return RowHashOfElement(has_element() ? ReadName().element : ByteView(), token());
}

RowUpdate EncodedRow::Decode() const {
  return OrStop(meridian::Decode<RowUpdate>(bytes()));
}

EncodedRows::EncodedRows(std::span<const RowUpdate> rows) {
  if (rows.empty()) return;
  std::size_t bytes = 0;
  for (const RowUpdate& update : rows) bytes += update.ApproximateBytes();
  RowBuffer& buffer = OwnBuffer();
  buffer.bytes.reserve(bytes);
  buffer.entries.reserve(rows.size());
  buffer.dots.reserve(rows.size());
  for (const RowUpdate& update : rows) Add(update);
}

RowBuffer& EncodedRows::OwnBuffer() {
  if (!buffer_) buffer_ = std::make_shared<RowBuffer>();
  if (buffer_.use_count() > 1) buffer_ = std::make_shared<RowBuffer>(*buffer_);
  return *buffer_;
}

void EncodedRows::Add(const RowUpdate& update) {
  RowBuffer& buffer = OwnBuffer();
  RowBuffer::Entry& entry = buffer.entries.emplace_back();
  entry.first_byte = buffer.bytes.size();
  entry.approximate_bytes = update.ApproximateBytes();
  if (buffer.bytes.empty()) buffer.bytes.reserve(entry.approximate_bytes);
  EncodeTo(buffer.bytes, update);
  entry.byte_count = buffer.bytes.size() - entry.first_byte;
  entry.placement = update.key.placement;
  entry.space = update.key.space;
  entry.token = update.key.token();
  entry.has_element = !update.key.element.empty();
  entry.first_dot = static_cast<std::uint32_t>(buffer.dots.size());
  for (const Version& version : update.row.versions) {
    buffer.dots.push_back({version.dot, version.stamp});
    ++entry.version_count;
    entry.has_client_value = entry.has_client_value || version.HasClientValue();
  }
  for (const Dot& dot : update.listed) buffer.dots.push_back({dot, {}});
  entry.dot_count = static_cast<std::uint32_t>(buffer.dots.size() - entry.first_dot);
}

void EncodedRows::Add(EncodedRow row) {
  RowBuffer& buffer = OwnBuffer();
  MERIDIAN_CHECK(row.buffer_ != &buffer);
  RowBuffer::Entry& entry = buffer.entries.emplace_back(*row.entry_);
  entry.first_byte = buffer.bytes.size();
  entry.first_dot = static_cast<std::uint32_t>(buffer.dots.size());
  buffer.bytes.append(row.bytes());
  for (const StampedDot& dot : row.dots()) buffer.dots.push_back(dot);
}

std::vector<RowUpdate> EncodedRows::Decode() const {
  std::vector<RowUpdate> rows;
  rows.reserve(size());
  for (const EncodedRow row : *this) rows.push_back(row.Decode());
  return rows;
}

std::size_t EncodedRows::ApproximateBytes() const {
  std::size_t bytes = 0;
  for (const EncodedRow row : *this) bytes += row.ApproximateBytes();
  return bytes;
}

void EncodedRows::save(codec::Writer& writer) const {
  writer.Varint(size());
  if (empty()) return;
  writer.Reserve(bytes().size());
  writer.Raw(bytes().data(), bytes().size());
}

void EncodedRows::load(codec::Reader& reader) {
  buffer_.reset();
  const std::uint64_t count = reader.Count();
  if (count == 0) return;
  RowBuffer& buffer = OwnBuffer();
  buffer.entries.reserve(std::min(count, kEntriesReservedMax));
  buffer.dots.reserve(std::min(count, kEntriesReservedMax));
  const ByteView all = reader.unread();
  const auto bytes_read = [&] { return all.size() - reader.unread().size(); };
  Context context;
  for (std::uint64_t i = 0; i < count; ++i) IndexRow(reader, bytes_read(), context, buffer);
  buffer.bytes = Bytes(all.substr(0, bytes_read()));
}

}  // namespace meridian::crdt
