// Whose turn it is on a link: the one place where priorities between regions are decided.
//
//     line   0 live   1 large live rows   2 catch-up   3 repair   4 bootstrap
//     share     rest         20 %             6 %         6 %          6 %
//
//     while (const auto line = order.Choose(ready)) order.OnSent(*line, Send(*line), ready);
//
// The first line that has something ready goes first. Of every byte that goes while a lower line
// waits, that line earns its share; once it has earned anything it goes ahead of the others, and
// then owes what it sent. So none starves, and one that is alone has all of the link. What is
// earned lapses when a line has nothing ready: nobody saves up for a burst.

#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

namespace meridian::wan {

class SendOrder {
 public:
  static constexpr std::size_t kLines = 5;
  using Ready = std::array<bool, kLines>;

  // The line to send from; nothing when none is ready.
  std::optional<std::size_t> Choose(const Ready& ready) const;
  // `ready` as it was when the line was chosen.
  void OnSent(std::size_t line, std::size_t bytes, const Ready& ready);

 private:
  static std::size_t FirstOf(const Ready& ready);

  std::array<std::int64_t, kLines> earned_{};  // hundredths of bytes; below 0: owed
};

}  // namespace meridian::wan
