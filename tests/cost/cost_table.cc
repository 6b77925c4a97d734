#include "cost/cost_table.h"

#include "api/command.h"
#include "api/token_id.h"
#include "cost/metered_node.h"

namespace meridian::cost {
namespace {

using enum Growth;
using Cases = std::vector<CostCase>;

Cases GeneralCommands() {
  return {
      // The whole database.
      {kConstant, "DBSIZE"},
      {kConstant, "INFO keyspace"},
      {kConstant, "INFO"},
      {kConstant, "SCAN 0 COUNT 10"},
      {kConstant, "RANDOMKEY"},
      {kLinear, "KEYS *"},
      {kConstant, "DBSIZE", "SELECT 1"},
      {kConstant, "SCAN 0", "SELECT 1"},
      {kConstant, "KEYS *", "SELECT 1"},
      {kConstant, "FLUSHDB", "SELECT 1"},
      // The connection and the server.
      {kConstant, "AUTH default any"},
      {kConstant, "CLIENT LIST"},
      {kConstant, "SLOWLOG GET;MONITOR"},
      {kConstant, "CLUSTER SLOTS"},
      {kConstant, "ROLE"},
      {kConstant, "SENTINEL MASTERS"},
      {kConstant, "COMMAND COUNT"},
      {kConstant, "CONFIG GET maxmemory"},
      {kConstant, "ECHO a;PING;TIME;HELLO 3;SELECT 1;RESET;READONLY;READWRITE;QUIT"},
      {kConstant, "MERIDIAN.READS nearest"},
      {kConstant, "MERIDIAN.SESSION new"},
      {kLinear, "SUBSCRIBE< c#>;UNSUBSCRIBE"},
      {kLinear, "PSUBSCRIBE< c#*>;PUNSUBSCRIBE"},
      {kLinear, "SSUBSCRIBE< {t}c#>;SUNSUBSCRIBE"},
      {kConstant, "PUBLISH c a;SPUBLISH c a;PUBSUB NUMSUB c"},
      // Strings.
      {kConstant, "GET $str;GETRANGE $str 0 1;STRLEN $str"},
      {kConstant, "SET @str 1"},
      {kConstant, "SET @str 1 EX 1000 GET"},
      {kConstant, "SETEX @str 1000 1"},
      {kConstant, "PSETEX @str 1000000 1"},
      {kConstant, "SETNX @str 1"},
      {kConstant, "GETSET @str 1"},
      {kConstant, "GETDEL @str"},
      {kConstant, "GETEX @str EX 1000"},
      {kConstant, "APPEND @str 1"},
      {kConstant, "SETRANGE @str 0 1"},
      {kConstant, "INCR @str;DECR @str;INCRBY @str 2;DECRBY @str 2"},
      {kConstant, "INCRBYFLOAT @str 0.5"},
      {kLinear, "MGET< k#>"},
      {kLinear, "MSET< k# 1>"},
      {kLinear, "MSETNX< {new}# 1>"},
      {kLinear, "<INCR @str;>"},
      {kLinear, "<SET {t}s# 1 EX 1000;>"},
      // Any type.
      {kConstant, "EXISTS $str $hash $set $zset;TOUCH $str $hash $set $zset"},
      {kConstant, "TYPE $str;TYPE $hash;TYPE $set;TYPE $zset"},
      {kConstant, "TTL $hash;PTTL $set;EXPIRETIME $zset;PEXPIRETIME $str"},
      {kConstant, "EXPIRE @hash 1000;PEXPIRE @hash 2000000;PERSIST @hash;DEL @hash"},
      {kConstant, "EXPIREAT @set 4000000000;UNLINK @set"},
      {kConstant, "PEXPIREAT @zset 4000000000000;DEL @zset"},
      {kLinear, "DEL< {t}s#>"},
      {kLinear, "COPY $hash {t}copy;RENAME {t}copy {t}renamed"},
      {kLinear, "COPY $zset {t}zcopy;RENAMENX {t}zcopy {t}zrenamed"},
  };
}

Cases IncrementsWithIds() {
  return {
      {kConstant, "MERIDIAN.INCRBY @str 1 ID %g.once"},
      {kLinear, "<MERIDIAN.INCRBY ids 1 ID %g.#;>"},
      {kConstant, "MERIDIAN.INCRBY ids 1 ID %g.more"},
      {kConstant, "GET ids;INCR ids;EXPIRE ids 9000;TTL ids;EXISTS ids;GET ids"},
      {kLinear, "<MERIDIAN.INCRBY timed 1 ID 0.#;EXPIRE timed 9#;>"},
      {kConstant, "WATCH $ids $idmap;MULTI;INCR $ids;HINCRBY $idmap f 1;EXEC"},
      {kConstant, "MGET $ids;STRLEN $ids;GETRANGE $ids 0 1;GETEX $ids;SETNX $ids 1"},
      {kConstant, "GETBIT $ids 1;BITCOUNT $ids;LCS $ids $ids;COPY $ids {t}idcopy"},
      {kConstant, "TYPE $ids;TYPE $idmap;OBJECT ENCODING $ids;OBJECT ENCODING $idmap"},
      {kConstant, "MEMORY USAGE $ids;MEMORY USAGE $idmap"},
      {kConstant, "EXISTS $idmap;EXPIRE $idmap 9000;TTL $idmap;PERSIST $idmap;PERSIST $ids"},
      {kConstant, "HGETALL $idmap;HKEYS $idmap;HVALS $idmap;COPY $idmap {t}idmapcopy"},
      {kConstant, "HLEN $idmap;HMGET $idmap f z;HEXISTS $idmap f;HTTL $idmap FIELDS 1 f"},
      {kConstant, "HSET $idmap a 2;HSETNX $idmap f 1;HSET $idmap g 1;HDEL $idmap g"},
      {kConstant, "HRANDFIELD $idmap;HRANDFIELD $idmap;HRANDFIELD $idmap;HRANDFIELD $idmap -9"},
      {kLinear, "HSCAN $idmap 0"},
      {kLinear, "SET @ids 1;HDEL @idmap f"},
  };
}

// A delete keeps the ids, so that an increment that is sent again does not count.
constexpr const char* kReuseCounter = "DEL @ids;INCR @ids";
constexpr const char* kReuseField = "HDEL @idmap f;HINCRBY @idmap f 1;HRANDFIELD @idmap";

Cases CountersWithDeletedIds() {
  return {
      {kConstant, "DEL @ids;INCR @ids;GETDEL @ids;INCR @ids;GETSET @ids 1", kReuseCounter},
      {kConstant, "MERIDIAN.INCRBY @ids 1 ID 0.a;MULTI;DEL @ids;INCR @ids;DEL @ids;EXEC",
       kReuseCounter},
      {kConstant, "EXPIRE @ids 9000;RENAME @ids {t}idmoved;INCR @ids;SET @ids 1 XX", kReuseCounter},
      {kConstant, "HDEL @idmap f;HLEN @idmap;HINCRBY @idmap f 1;HLEN @idmap", kReuseField},
      {kConstant, "HSET @idmap f 1;HSET @idmap f 2;HEXPIRE @idmap 9000 FIELDS 1 f", kReuseField},
      {kConstant, "HDEL @idmap f;HRANDFIELD @idmap -9;HGETALL @idmap", kReuseField},
      {kConstant, "DEL @idmap;HINCRBY @idmap f 1;HDEL @idmap f;HLEN @idmap", kReuseField},
  };
}

Cases CollectionCommands() {
  return {
      // Hashes.
      {kConstant, "HGET $hash m0050;HEXISTS $hash m0050;HSTRLEN $hash m0050;HLEN $hash"},
      {kConstant, "HSET $hash m0051 1;HSETNX $hash new 1;HDEL $hash m0052"},
      {kConstant, "HINCRBY $hash m0053 1;HINCRBYFLOAT $hash m0054 0.5"},
      // HSCAN, SSCAN and ZSCAN raise COUNT to 512, so their page grows between the two sizes.
      {kLinear, "HSCAN $hash 0 COUNT 10"},
      {kConstant, "HRANDFIELD $hash 5"},
      {kLinear, "HGETALL $hash;HKEYS $hash;HVALS $hash"},
      {kLinear, "HMGET $hash< m#>"},
      {kLinear, "HSET @hash< m# 2>;HMSET @hash< new# 2>;HDEL @hash< m#>"},
      {kLinear, "<HINCRBY @hash m# 1;>"},
      // Sets.
      {kConstant, "SISMEMBER $set m0050;SCARD $set"},
      {kConstant, "SADD $set new;SREM $set m0051;SMOVE $set $set2 m0052"},
      {kLinear, "SSCAN $set 0 COUNT 10"},
      {kConstant, "SRANDMEMBER $set 5"},
      {kConstant, "SPOP $set"},
      {kLinear, "SMEMBERS $set"},
      {kLinear, "SMISMEMBER $set< m#>"},
      {kLinear, "SADD @set< new#>;SREM @set< m#>;SPOP @set %n"},
      {kLinear, "SRANDMEMBER $set -%n"},
      {kLinear, "<SPOP @set;>"},
      {kLinear, "SDIFF $set $set2;SINTER $set $set2;SUNION $set $set2;SINTERCARD 2 $set $set2"},
      {kLinear,
       "SDIFFSTORE {t}sd $set {t}none;SINTERSTORE {t}si $set $set2;SUNIONSTORE {t}su $set $set2"},
      // Sorted sets.
      {kConstant, "ZSCORE $zset m0050;ZCARD $zset;ZRANK $zset m0050;ZREVRANK $zset m0050"},
      {kConstant, "ZCOUNT $zset -inf +inf;ZLEXCOUNT $zset - +"},
      {kConstant, "ZADD $zset 5 new;ZINCRBY $zset 1 m0051;ZREM $zset m0052"},
      {kConstant, "ZRANGE $zset 40 49;ZREVRANGE $zset 40 49"},
      {kConstant,
       "ZRANGEBYSCORE $zset -inf +inf LIMIT 40 10;ZREVRANGEBYSCORE $zset +inf -inf LIMIT 40 10"},
      {kConstant, "ZRANGEBYLEX $zset - + LIMIT 40 10;ZREVRANGEBYLEX $zset + - LIMIT 40 10"},
      {kLinear, "ZSCAN $zset 0 COUNT 10"},
      {kConstant, "ZRANDMEMBER $zset 5"},
      {kConstant, "ZPOPMIN $zset;ZPOPMAX $zset;ZMPOP 1 $zset MIN"},
      {kConstant, "ZREMRANGEBYRANK $zset 0 1;ZREMRANGEBYSCORE $zset 60 61"},
      {kConstant, "ZRANGESTORE {t}top $zset 0 9"},
      {kLinear, "ZRANGE $zset 0 -1 WITHSCORES"},
      {kLinear, "ZMSCORE $zset< m#>"},
      {kLinear, "ZADD @zset< 0 new#>;ZREM @zset< m#>;ZREMRANGEBYLEX @zset - (new9"},
      {kLinear, "ZREMRANGEBYRANK @zset 0 -11"},
      {kLinear, "ZREMRANGEBYSCORE @zset 10 +inf"},
      {kLinear, "ZPOPMIN @zset %n"},
      {kLinear, "<ZINCRBY @zset 1 m#;>"},
      {kLinear, "<ZPOPMAX @zset;>"},
      {kLinear,
       "ZDIFF 2 $zset $zset2;ZINTER 2 $zset $zset2;ZUNION 2 $zset $zset2;ZINTERCARD 2 $zset "
       "$zset2"},
      {kLinear, "ZDIFFSTORE {t}zd 2 $zset {t}none;ZINTERSTORE {t}zi 2 $zset $zset2"},
      {kLinear, "ZUNIONSTORE {t}zu 2 $zset $zset2"},
  };
}

Cases FieldExpiryCommands() {
  return {
      {kConstant, "HTTL $hash FIELDS 1 m0050;HPTTL $hash FIELDS 1 m0050"},
      {kConstant, "HEXPIRETIME $hash FIELDS 1 m0050;HPEXPIRETIME $hash FIELDS 1 m0050"},
      {kConstant, "HEXPIRE @hash 9000 FIELDS 1 m0050;HPEXPIRE @hash 9000000 FIELDS 1 m0051"},
      {kConstant, "HEXPIREAT @hash 9000000000 FIELDS 1 m0050;HPERSIST @hash FIELDS 1 m0050"},
      {kConstant, "HPEXPIREAT @hash 9000000000000 FIELDS 1 m0050;HGETDEL @hash FIELDS 1 m0051"},
      {kConstant, "HSETEX @hash EX 9000 FIELDS 1 m0050 1;HGETEX @hash PERSIST FIELDS 1 m0050"},
      {kLinear, "HEXPIRE @hash 9000 FIELDS %n< m#>"},
  };
}

// The scores of the shared sorted set are positions close to the grid's first corner.
Cases BitmapGeoAndOtherCommands() {
  return {
      {kConstant, "GETBIT $str 3;BITCOUNT $str;BITPOS $str 1;BITFIELD_RO $str GET u4 0"},
      {kConstant, "SETBIT @str 9 1;BITFIELD @str INCRBY u4 0 1"},
      {kLinear, "BITFIELD @str< SET u8 1# 1>"},
      {kLinear, "BITOP OR {t}bits< $str>"},
      {kConstant, "LCS $str $str"},
      {kLinear, "PFADD {t}sketch< a# b# c# d#>"},
      {kConstant, "PFADD {t}sketch a0001;PFCOUNT {t}sketch;PFMERGE {t}union {t}sketch"},
      {kConstant, "GEOPOS $zset m0070;GEOHASH $zset m0070;GEODIST $zset m0070 m0071"},
      {kConstant, "GEOADD $zset 13 38 here 13.1 38 near"},
      {kConstant, "GEOSEARCH $zset FROMLONLAT 13 38 BYBOX 90 90 km ASC"},
      {kConstant, "GEORADIUS $zset 13 38 90 km;GEORADIUS_RO $zset 13 38 90 km"},
      {kConstant, "GEORADIUSBYMEMBER $zset here 90 km;GEORADIUSBYMEMBER_RO $zset here 90 km"},
      {kConstant, "GEOSEARCHSTORE {t}near $zset FROMMEMBER here BYRADIUS 90 km"},
      {kConstant, "GEOSEARCH $zset FROMMEMBER m0070 BYRADIUS 90 km COUNT 5 ANY"},
      {kLinear, "GEOSEARCH $zset FROMMEMBER m0070 BYRADIUS 90 km WITHCOORD DESC"},
      {kLinear, "GEOADD @zset< 13 38.# new#>"},
      {kConstant, "SORT_RO $zset BY nosort LIMIT 40 10"},
      {kLinear, "SORT_RO @set ALPHA BY {t}w* GET {t}v*;SORT_RO $zset ALPHA"},
      {kConstant, "OBJECT ENCODING $str;OBJECT ENCODING $hash;WAIT 0 0;WAITAOF 0 0 0"},
      {kConstant, "MEMORY USAGE $str;MEMORY USAGE $hash;MEMORY USAGE $zset"},
      {kLinear, "MEMORY USAGE $hash SAMPLES 0"},
  };
}

Cases ProgramCommands() {
  return {
      // Transactions and scripts.
      {kConstant, "WATCH $hash $set $zset;MULTI;HSET $hash m0055 1;EXEC"},
      {kConstant, "WATCH $hash;UNWATCH;MULTI;DISCARD"},
      {kLinear, "MULTI;<ZADD @zset 1 m#;ZRANK @zset m#;>EXEC"},
      {kLinear, "MULTI;<HINCRBY @hash m# 1;>EXEC"},
      {kConstant, "EVAL return~redis.call('hset',KEYS[1],'m0056',1) 1 $hash"},
      {kConstant, "EVAL_RO return~redis.call('zrank',KEYS[1],'m0056') 1 $zset"},
      {kLinear, "EVAL for~i=1,%n~do~redis.call('sadd',KEYS[1],i)~end 1 @set"},
      {kConstant, "SCRIPT LOAD return~1"},
      {kConstant, "EVALSHA e0e1f9fabfc9d4800c877a703b823ac0578ff8db 1 $hash"},
      {kConstant, "EVALSHA_RO e0e1f9fabfc9d4800c877a703b823ac0578ff8db 1 $hash"},
  };
}

Cases DataRoutes() {
  return {
      // Listings.
      {kConstant, "GET /keys?limit=10"},
      {kConstant, "GET /ns/small/keys"},
      {kLinear, "GET /keys"},
      {kConstant, "GET /changes?after=now"},
      // Values and counters.
      {kConstant, "GET /kv/k0050"},
      {kConstant, R"(PUT /kv/k0050?TTL=1000 {"value":"1"})"},
      {kConstant, "DELETE /kv/k0051"},
      {kConstant, "GET /ring/k0050"},
      {kConstant, "GET /conflicts/k0050"},
      {kConstant, "GET /home/k0050", "", 400},
      {kConstant, "GET /counter/$counter"},
      {kConstant, R"(POST /counter/$counter {"id":"%g.once"})"},
      {kConstant, "PUT /counter/$counter?TTL=1000"},
      {kConstant, "DELETE /counter/$counter"},
      // Sets.
      {kConstant, "GET /set/$set?limit=10"},
      {kLinear, "GET /set/$set"},
      {kConstant, "GET /set/$set/m0050"},
      {kConstant, "PUT /set/$set/new"},
      {kConstant, "DELETE /set/$set/m0051"},
      {kLinear, R"(POST /set/@set {"add":[<"new#",>"x"]})"},
      {kLinear, R"(POST /set/@set {"remove":[<"m#",>"x"]})"},
      {kConstant, "PUT /set/$set?TTL=1000"},
      {kLinear, "DELETE /set/$set"},
      // Maps.
      {kConstant, "GET /map/$hash?limit=10"},
      {kConstant, "GET /map/@hash?limit=10&reverse=true",
       "HSET @hash< z# 1>;HDEL @hash< z#>;HRANDFIELD @hash"},
      {kLinear, "GET /map/$hash"},
      {kConstant, "GET /map/$hash/m0050"},
      {kConstant, R"(PUT /map/$hash/m0050 {"value":"1"})"},
      {kConstant, "POST /map/$hash/m0051"},
      {kConstant, "DELETE /map/$hash/m0052"},
      {kLinear, R"(PATCH /map/@hash {<"m#":"2",>"x":null})"},
      {kLinear, R"(PATCH /map/@hash {<"m#":null,>"x":null})"},
      {kConstant, "PUT /map/$hash?TTL=1000"},
      {kLinear, "DELETE /map/$hash"},
      // Sorted sets.
      {kConstant, "GET /zset/$zset?limit=10&offset=40"},
      {kConstant, "GET /zset/$zset/m0050"},
      {kConstant, R"(PUT /zset/$zset/new {"score":5})"},
      {kConstant, "POST /zset/$zset/m0051"},
      {kConstant, "DELETE /zset/$zset/m0052"},
      {kConstant, "PUT /zset/$zset?TTL=1000"},
      {kLinear, "DELETE /zset/$zset"},
  };
}

Cases BatchAndIdRoutes() {
  return {
      // Each id is a row of its counter until that is compacted.
      {kLinear, Batch(R"({"op":"put","key":"k#","value":"2"})")},
      {kLinear, Batch(R"({"op":"increment","key":"@counter"})")},
      {kLinear, Batch(R"({"op":"increment","key":"ids","id":"%g.#"})")},
      {kLinear, Batch(R"({"op":"count","key":"ids"})")},
      {kConstant, "GET /counter/ids"},
      {kConstant, R"(POST /counter/ids {"id":"%g.more"})"},
      {kConstant, "PUT /counter/ids?TTL=1000"},
      {kLinear, "DELETE /counter/ids"},
      {kLinear, Batch(R"({"op":"increment","key":"@hash","field":"f","id":"%g.#"})")},
      {kLinear, Batch(R"({"op":"increment","key":"idmap","field":"f","id":"%g.#"})")},
      {kConstant, R"(POST /map/idmap/f {"id":"%g.more"})"},
      {kConstant, "GET /map/idmap/f"},
      {kConstant, "GET /map/$idmap?limit=10"},
      {kConstant, "GET /map/$idmap?limit=10&reverse=true"},
      {kConstant, "PUT /map/$idmap?TTL=1000"},
      {kLinear, "DELETE /map/idmap/f"},
      {kConstant, "DELETE /counter/@ids", kReuseCounter},
      {kConstant, "DELETE /map/@idmap/f", kReuseField},
  };
}

Cases AdminRoutes() {
  const std::string token = api::TokenIdFrom("revoked");
  const std::string backup = api::EncodeCommand(api::ReadRootedBackup{{{{1}, {0}}, true, {}, {}}});
  return {
      {kConstant, "GET /health"},
      {kConstant, "GET /ready"},
      {kConstant, "GET /ready/node"},
      {kConstant, "GET /ready/region"},
      {kConstant, "GET /status"},
      {kConstant, "GET /at/n1/status"},
      {kConstant, "GET /system"},
      {kConstant, "GET /history"},
      {kConstant, "GET /metrics"},
      {kConstant, "GET /console"},
      {kConstant, "GET /openapi.yaml"},
      {kConstant, "GET /hot"},
      {kConstant, "GET /slow"},
      {kConstant, "GET /events"},
      {kConstant, "PUT /revocations/" + token},
      {kConstant, "GET /revocations/" + token},
      {kConstant, "GET /region/evidence"},
      {kConstant, "POST /region/admit"},
      {kConstant, "GET /ready/redis"},
      {kConstant, "GET /region/writers"},
      {kConstant, "POST /region/disconnect"},
      {kConstant, "POST /upgrade/finalize"},
      {kLinear, "POST /backup " + backup},
      {kConstant, "POST /audit"},
      {kConstant, "POST /audit/rebuild"},
      {kConstant, "GET /topology"},
      {kLinear, "GET /topology/sizes"},  // It samples only partitions larger than these.
      {kConstant, "POST /topology/plan " + TopologyText()},
      {kConstant, "PUT /topology?version=2 " + TopologyText()},
      {kConstant, "DELETE /topology?version=3", "", 409},
      // Gateways serve these, and have no rows. A node refuses them.
      {kConstant, "POST /repair?region=there", "", 400},
      {kConstant, "GET /repair/1", "", 400},
      {kConstant, "POST /region/rescue", "", 400},
  };
}

Cases Joined(std::initializer_list<Cases> groups) {
  Cases all;
  for (const Cases& group : groups) all.insert(all.end(), group.begin(), group.end());
  return all;
}

}  // namespace

std::string Batch(const std::string& operation) {
  return R"(POST /batch {"operations":[<)" + operation + R"(,>{"op":"get","key":"none"}]})";
}

std::vector<CostCase> RedisCases() {
  return Joined({GeneralCommands(),
                 IncrementsWithIds(),
                 CountersWithDeletedIds(),
                 CollectionCommands(),
                 FieldExpiryCommands(),
                 BitmapGeoAndOtherCommands(),
                 ProgramCommands(),
                 {{.growth = kLinear, .request = "FLUSHALL", .counts_later_work = true}}});
}

std::vector<CostCase> HomeCases() {
  return {
      // Lists.
      {kConstant, "LLEN $list;LINDEX $list 50;LRANGE $list 40 49;LPOS $list m0003"},
      {kConstant, "LPUSH @list a;RPUSH @list b;LPUSHX @list c;RPUSHX @list d"},
      {kConstant, "LPOP @list;RPOP @list;LMPOP 1 @list LEFT"},
      {kConstant, "BLPOP @list 0;BRPOP @list 0;BLMPOP 0 1 @list LEFT"},
      {kConstant, "LMOVE @list {t}to LEFT RIGHT;RPOPLPUSH @list {t}to"},
      {kConstant, "BLMOVE @list {t}to LEFT RIGHT 0;BRPOPLPUSH @list {t}to 0"},
      {kConstant, "LSET @list 50 a"},
      {kConstant, "LINSERT @list BEFORE m0003 a"},
      {kConstant, "LREM @list 1 m0003"},
      {kConstant, "LTRIM @list 1 -2"},
      {kLinear, "LRANGE $list 0 -1;LPOS $list none"},
      {kLinear, "RPUSH @list< new#>;LPOP @list %n"},
      {kLinear, "LREM @list 0 none;LTRIM @list 0 9"},
      // Streams.
      {kConstant, "XLEN $stream;XRANGE $stream 1-40 + COUNT 10;XREVRANGE $stream + - COUNT 10"},
      {kConstant, "XREAD COUNT 10 STREAMS $stream 1-40"},
      {kConstant, "XINFO STREAM $stream;XINFO GROUPS $stream"},
      {kConstant, "XPENDING $stream g;XPENDING $stream g 1-40 + 10"},
      {kConstant, "XADD @stream 2-1 a 1;XREADGROUP GROUP g c COUNT 1 STREAMS @stream >"},
      {kConstant, "XDEL @stream 1-50;XSETID @stream 2-1"},
      {kConstant, "XTRIM @stream MINID 1-3"},
      {kConstant, "XGROUP CREATE @stream other 0"},
      {kConstant, "XACK @stream g 1-50"},
      {kConstant, "XCLAIM @stream g d 0 1-50;XAUTOCLAIM @stream g d 0 1-60 COUNT 2"},
      {kLinear, "XRANGE $stream - +"},
      {kLinear, "XACK @stream g< 1-#>;XTRIM @stream MAXLEN 1"},
      // Other types.
      {kConstant, "BZPOPMIN @zset 0;BZPOPMAX @zset 0;BZMPOP 0 1 @zset MIN"},
      {kConstant, "MOVE @str 1"},
      {kLinear, "MOVE @list 1"},
      {kLinear, "SORT $list ALPHA STORE {t}sorted"},
  };
}

std::vector<CostCase> HttpCases() {
  return Joined({DataRoutes(), BatchAndIdRoutes(), AdminRoutes()});
}

}  // namespace meridian::cost
