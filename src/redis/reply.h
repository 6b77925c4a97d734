// What a client of Redis is answered, in the protocol that it speaks: RESP2, after HELLO 3 RESP3.
//
//     Reply reply(Resp::k3);
//     reply.Map(1);  reply.Text("age");  reply.Integer(7);     %1\r\n$3\r\nage\r\n:7\r\n
//                                                              *2\r\n... in RESP2
//
// Of arrays, maps and sets only the number of entries is written: that many replies must follow.

#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "redis/reply_queue.h"

namespace meridian::redis {

enum class Resp : std::uint8_t { k2 = 2, k3 = 3 };

class Reply {
 public:
  explicit Reply(Resp resp = Resp::k2) : resp_(resp) {}

  // A word of ours, without line ends: "OK".
  void Simple(ByteView word);
  void Ok() { Simple("OK"); }
  // Its first word tells clients what to do: "ERR", "WRONGTYPE". Line ends become blanks.
  [[gnu::cold]] void Error(ByteView text);
  // The same, in the place of whatever was replied so far.
  [[gnu::cold]] void Fail(ByteView text);
  void Integer(std::int64_t number);
  void Count(std::uint64_t number) { Integer(static_cast<std::int64_t>(number)); }
  void Flag(bool is_true) { Integer(is_true ? 1 : 0); }
  // In RESP2 these three are an integer and two strings.
  void Boolean(bool is_true);
  void Double(double number);
  void BigNumber(ByteView digits);
  void Text(ByteView bytes);
  // Text for people, such as that of INFO.
  void Page(ByteView text);
  void Null();
  void NullArray();
  // A whole reply that was made elsewhere, in the same protocol.
  void Append(ByteView reply) { bytes_ += reply; }
  // The same without a copy. Requires that nothing was replied so far.
  void Adopt(Bytes reply) { bytes_ = std::move(reply); }
  // Appends whole replies without a copy. Nothing may follow them.
  void EndWith(std::vector<Bytes> replies) { rest_ = std::move(replies); }
  void Array(std::size_t entries);
  void Map(std::size_t pairs);
  void Set(std::size_t members);
  // What no command has asked for, and confirmations of what will come so.
  void Push(std::size_t entries);

  Resp resp() const { return resp_; }
  // This lacks what EndWith was given.
  const Bytes& bytes() const { return bytes_; }
  std::size_t size() const;
  // Requires an array of strings and nulls, and counts the nulls.
  std::size_t CountNullValues() const;
  Bytes Take();
  void MoveTo(ReplyQueue& queue);

 private:
  void Line(char kind, ByteView text);

  Resp resp_;
  Bytes bytes_;
  std::vector<Bytes> rest_;
};

}  // namespace meridian::redis
