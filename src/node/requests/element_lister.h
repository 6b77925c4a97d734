// Makes a page of members or fields of the rows that are read for it.
//
//     rows    s"bread" [live]   s"eggs" [tombstone]   s"milk" [live]   s"tea" [live]      limit 2
//     page    bread  milk       next: s"tea"
//
//     rows    m"name" [register]   m"visits"+A [cell 3]   m"visits"+B [cell 4]
//     page    name: "Ada"          visits: 7
//
// A field's rows follow each other, so one element is open at a time. What was deleted or has
// expired is left out, unless the context of a deleted field is wanted.

#pragma once

#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "api/pages.h"
#include "base/ports.h"
#include "crdt/row.h"
#include "crdt/row_key.h"
#include "types/collection.h"

namespace meridian::node {

class ElementLister {
 public:
  struct Options {
    crdt::RowKey key;  // without an element
    std::size_t limit = 1000;
    bool backward = false;
    bool with_deleted = false;  // fields whose value is gone, without one
    bool joins_increments =
        false;  // A field that is a number plus increments has their sum as its value.
  };

  // `signer` outlives this.
  ElementLister(Options options, const Signer& signer)
      : options_(std::move(options)), signer_(signer) {}

  // The next row, in the order of the page; `element` as in its key. False when the page is full:
  // then the row is not on it.
  bool Add(const types::KeyView& view, ByteView element, const crdt::Row& row);
  // The element that is open shows nothing, whatever the rows say that were added of it.
  void Discard() { entry_ = {}; }
  // The element that is open has this count, whatever cells were added of it.
  void SetCount(std::optional<crdt::Amount> sum) { entry_.counter = types::CounterValue(sum); }
  // There are no more rows.
  void Close();
  // Ends the page before the element that is open; false if that is where the page began.
  bool StopEarly();

  api::ElementPage TakePage() { return std::move(page_); }

 private:
  void Push();
  // Where the element begins, in the direction of the page.
  Bytes StartOf(const crdt::Element& name) const;

  Options options_;
  const Signer& signer_;
  api::ElementPage page_;
  std::size_t bytes_ = 0;
  std::optional<crdt::Element> open_;
  bool has_passed_any_ = false;
  types::Entry entry_;  // This holds the rows of the element that is open.
  // Going backward, these are its cells, which its timers may yet turn out to hide.
  std::vector<std::pair<Bytes, crdt::Row>> cells_;
};

}  // namespace meridian::node
