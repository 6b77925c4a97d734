// Rows on their way between processes: one buffer with their encodings, and a small entry for each.
//
//     sequencer ─> vote ─> notice ─> feed ─> batch for a region ─> its replicas
//     encodes                                                      decode
//
// A process that passes rows on or votes for them reads only the entries, and copies bytes. The
// encoding is that of a vector of RowUpdate, and decoding it checks every row as that would.
// Copies share their buffer until a row is added to one of them.

#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <span>
#include <vector>

#include "base/check.h"
#include "base/codec.h"
#include "crdt/row_update.h"

namespace meridian::crdt {

// A dot that a row brings. One that is only listed has no stamp.
struct StampedDot {
  Dot dot;
  Stamp stamp;
};

struct RowBuffer {
  struct Entry {
    std::size_t first_byte = 0;
    std::size_t byte_count = 0;
    std::size_t approximate_bytes = 0;
    Token token;
    std::uint32_t first_dot = 0;
    std::uint32_t dot_count = 0;
    std::uint32_t version_count = 0;  // So many of its first dots are those of versions.
    PlacementId placement;
    NamespaceId space;
    bool has_element = false;
    bool has_client_value = false;
  };

  Bytes bytes;
  std::vector<Entry> entries;
  std::vector<StampedDot> dots;
};

// A view of one row. It is valid until its EncodedRows change or end.
class EncodedRow {
 public:
  struct Name {
    ByteView key;
    ByteView element;
  };

  EncodedRow(const RowBuffer& buffer, const RowBuffer::Entry& entry)
      : buffer_(&buffer), entry_(&entry) {}

  PlacementId placement() const { return entry_->placement; }
  NamespaceId space() const { return entry_->space; }
  Token token() const { return entry_->token; }
  bool has_element() const { return entry_->has_element; }
  bool has_client_value() const { return entry_->has_client_value; }
  // A replica has seen these dots once it has applied the row.
  std::span<const StampedDot> dots() const {
    return std::span(buffer_->dots).subspan(entry_->first_dot, entry_->dot_count);
  }
  std::span<const StampedDot> versions() const { return dots().first(entry_->version_count); }
  // Returns what the function of RowUpdate does.
  std::size_t ApproximateBytes() const { return entry_->approximate_bytes; }

  Name ReadName() const;
  Bytes StorageKey() const;
  // Returns what crdt::RowHash does.
  std::uint64_t Hash() const;
  RowUpdate Decode() const;

 private:
  friend class EncodedRows;
  ByteView bytes() const {
    return ByteView(buffer_->bytes).substr(entry_->first_byte, entry_->byte_count);
  }

  const RowBuffer* buffer_;
  const RowBuffer::Entry* entry_;
};

class EncodedRows {
 public:
  class Iterator {
   public:
    using value_type = EncodedRow;
    using difference_type = std::ptrdiff_t;

    Iterator() = default;
    Iterator(const RowBuffer* buffer, std::size_t place) : buffer_(buffer), place_(place) {}

    EncodedRow operator*() const { return {*buffer_, buffer_->entries[place_]}; }
    Iterator& operator++() {
      ++place_;
      return *this;
    }
    Iterator operator++(int) { return {buffer_, place_++}; }
    friend bool operator==(const Iterator&, const Iterator&) = default;

   private:
    const RowBuffer* buffer_ = nullptr;
    std::size_t place_ = 0;
  };

  EncodedRows() = default;
  explicit EncodedRows(std::span<const RowUpdate> rows);
  EncodedRows(std::initializer_list<RowUpdate> rows)
      : EncodedRows(std::span(rows.begin(), rows.size())) {}

  void Add(const RowUpdate& update);
  // Requires a row of other EncodedRows.
  void Add(EncodedRow row);

  // Returns the rows that `is_wanted` accepts.
  template <class Predicate>
  EncodedRows Only(const Predicate& is_wanted) const {
    EncodedRows part;
    for (const EncodedRow row : *this) {
      if (is_wanted(row)) part.Add(row);
    }
    return part;
  }
  std::vector<RowUpdate> Decode() const;

  std::size_t size() const { return buffer_ ? buffer_->entries.size() : 0; }
  bool empty() const { return size() == 0; }
  EncodedRow operator[](std::size_t place) const {
    MERIDIAN_CHECK(place < size());
    return {*buffer_, buffer_->entries[place]};
  }
  Iterator begin() const { return {buffer_.get(), 0}; }
  Iterator end() const { return {buffer_.get(), size()}; }
  ByteView bytes() const { return buffer_ ? ByteView(buffer_->bytes) : ByteView(); }
  std::size_t ApproximateBytes() const;

  friend bool operator==(const EncodedRows& a, const EncodedRows& b) {
    return a.bytes() == b.bytes();
  }
  void save(codec::Writer& writer) const;
  void load(codec::Reader& reader);

 private:
  RowBuffer& OwnBuffer();

  std::shared_ptr<RowBuffer> buffer_;  // It is null until the first row.
};

}  // namespace meridian::crdt
