// What every Redis command and HTTP route may cost, where keys have n members and the database has
// n other keys. A request is a template:
//
//     $hash      a key that the cases share: str, hash, set, set2, zset, zset2 or counter
//     $list      in a home, there are also list and stream; all its entries are pending in group g
//     $ids       a counter with n ids; $idmap has such a field, f, between the fields a and z
//     @hash      such a key that is made for this case alone
//     <text>     the text n times; in it, # is 0000, 0001 and so on
//     %n, %g     n, and the present generation of increment ids
//
// Members and fields are named m0000 and up, and their numbers are their scores and values.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace meridian::cost {

enum class Growth : std::uint8_t {
  kConstant,
  kLinear,  // It sends, returns or removes n things.
};

struct CostCase {
  Growth growth = Growth::kConstant;
  std::string request;    // See MeteredNode::Redis and MeteredNode::Http.
  std::string before{};   // This is sent first, and is not counted.
  unsigned status = 200;  // This is for HTTP only.
  // The change feed names each member of a deleted key in later turns. A command of several turns
  // overlaps with more or less of that, so for such a command all of it is counted.
  bool counts_later_work = false;
};

// Returns a request with n such operations. The last is apart because JSON has no trailing comma.
std::string Batch(const std::string& operation);

// The cases of each table run in its order, on one node.
std::vector<CostCase> RedisCases();
std::vector<CostCase> HomeCases();  // These commands need a home.
std::vector<CostCase> HttpCases();

}  // namespace meridian::cost
