#include "resp/list_reading.h"

#include <algorithm>
#include <utility>

#include "base/hash.h"

namespace meridian::resp {
namespace {

constexpr std::size_t kBytesOfAPush = std::size_t{512} << 10;
constexpr std::size_t kWordsOfAPush = 500;

class ListReading final : public SequenceReading {
 public:
  using SequenceReading::SequenceReading;

  bool Step() override {
    if (has_ended_) return false;
    if (pages_ == 0) {
      rounds_.Read({"LLEN", terms_.key}, [this](ParsedReply& reply) {
        first_length_ = static_cast<std::uint64_t>(reply.number);
        if (terms_.skips_elements) fingerprint_.length = first_length_;
      });
    }
    has_ended_ = terms_.skips_elements;
    if (has_ended_) return true;
    const std::uint64_t first = fingerprint_.length;
    AskPage({"LRANGE", terms_.key, std::to_string(first), std::to_string(first + page_count() - 1)},
            [this](ParsedReply& page) { TakePage(page.list); });
    return true;
  }

  bool was_atomic() const override { return pages_ == 1; }

 private:
  // A list that grows as fast as it is read is left at about its first length.
  void TakePage(std::vector<ParsedReply>& elements) {
    const std::uint64_t before = fingerprint_.length;
    std::size_t largest = 0;
    for (const ParsedReply& element : elements) {
      fingerprint_.elements = HashOf(element.text, fingerprint_.elements);
      largest = std::max(largest, element.text.size());
    }
    fingerprint_.length += elements.size();
    ++pages_;
    has_ended_ = elements.size() < page_count() || before > first_length_;
    SizeNextPage(largest);
    if (copies()) Push(before, elements);
  }

  // Cutting the copy back first lets the round run twice.
  void Push(std::uint64_t held, std::vector<ParsedReply>& elements) {
    Write(held == 0 ? CommandWords{"DEL", terms_.copy_key}
                    : CommandWords{"LTRIM", terms_.copy_key, "0", std::to_string(held - 1)});
    for (auto next = elements.begin(); next != elements.end();) {
      CommandWords push = {"RPUSH", terms_.copy_key};
      for (std::size_t bytes = 0;
           next != elements.end() && bytes < kBytesOfAPush && push.size() < kWordsOfAPush; ++next) {
        bytes += next->text.size();
        push.push_back(std::move(next->text));
      }
      Write(std::move(push));
    }
  }

  std::uint64_t first_length_ = 0;
  std::size_t pages_ = 0;
  bool has_ended_ = false;
};

}  // namespace

std::unique_ptr<SequenceReading> BeginListReading(ReadingRounds& rounds, ReadingTerms terms) {
  return std::make_unique<ListReading>(rounds, std::move(terms));
}

}  // namespace meridian::resp
