// Damaged bytes for the port for clients of Redis: each is a connection's whole life.

#include "api/answer.h"
#include "fuzz/fuzzing.h"
#include "redis/conversation.h"
#include "redis/scan_places.h"
#include "redis/text.h"

namespace meridian::fuzz {
namespace {

const std::vector<Bytes> kPipelines = {
    "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$4\r\nmilk\r\n*2\r\n$3\r\nGET\r\n$1\r\na\r\n",
    "*5\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n$2\r\nPX\r\n$3\r\n100\r\nINCRBY a 5\r\n",
    "HSET h a 1 b \"x\\x00\\n\"\r\nHGETALL h\r\nHINCRBY h a 1\r\nHDEL h a b\r\n",
    "SADD m a b\r\nSSCAN m 0 COUNT 5\r\nSCAN 0 MATCH [a-z]* COUNT 7 TYPE set\r\nKEYS *\r\n",
    "HELLO 3 AUTH default x SETNAME y\r\nCLIENT REPLY SKIP\r\nMSET a 1 b 2\r\nMGET a b\r\nDEL "
    "a\r\n",
    "SET a 1 KEEPTTL\r\nEXPIRE a 10 NX\r\nPERSIST a\r\nGETEX a PX 100\r\nPEXPIREAT a 1\r\n",
    "WATCH a\r\nMULTI\r\nINCR a\r\nPING\r\nEXEC\r\nMULTI\r\nDEL a b\r\nSPOP c 2\r\nEXEC\r\n",
    "EVAL 'return 1' 1 a\r\nSCRIPT LOAD x\r\nRENAME a b\r\nSINTERCARD 2 a b LIMIT 1\r\n",
    "PUBLISH a b\r\nPUBSUB NUMSUB a b\r\nPUBSUB CHANNELS\r\nSUBSCRIBE a\r\nCLUSTER SLOTS\r\n",
    "SETBIT b 9 1\r\nBITFIELD b INCRBY i5 #1 9\r\nBITPOS b 0 1 -1 BIT\r\nLCS b b IDX\r\n",
    "GEOADD g 1 2 m\r\nGEOSEARCH g FROMMEMBER m BYBOX 1 2 km\r\nSORT_RO g ALPHA GET #\r\n",
    "COMMAND DOCS get\r\nINFO server\r\nCONFIG GET *\r\nSELECT 0\r\nRESET\r\nGETRANGE a 0 -1\r\n"};

// How many whole replies these are; stops when something else is between them.
std::size_t CountReplies(ByteView bytes) {
  std::size_t count = 0;
  std::int64_t open = 0;  // entries of arrays and maps that are still to come
  for (const ByteView all = bytes; !bytes.empty();) {
    const std::size_t end = bytes.find("\r\n");
    const ByteView line = bytes.substr(0, end);
    if (end == ByteView::npos || ByteView("+-:$*%~_=").find(line[0]) == ByteView::npos) {
      Stop("redis", "replies what is no reply", all);
    }
    bytes.remove_prefix(end + 2);
    const std::int64_t number = redis::IntegerIn(line.substr(1)).value_or(0);
    if ((line[0] == '$' || line[0] == '=') && number >= 0) {
      bytes.remove_prefix(std::min(bytes.size(), static_cast<std::size_t>(number) + 2));
    }
    if (open == 0) ++count;
    if (open > 0) --open;
    if (line[0] == '*' || line[0] == '~') open += std::max<std::int64_t>(number, 0);
    if (line[0] == '%') open += 2 * number;
  }
  return count;
}

// A node that has nothing, or a one wherever something is looked for. If it finds every step too
// large, the handlers run on its other answers.
Bytes AnswerTo(const Bytes& bytes, bool is_full, bool refuses_steps) {
  const Result<api::Command> command = api::DecodeCommand(bytes);
  if (!command) Stop("redis", "asks what a node does not read", bytes);
  const auto* const on_key = std::get_if<api::KeyCommand>(&*command);
  if (refuses_steps && on_key != nullptr && api::WriteIn<api::Transact>(*on_key) != nullptr)
    return api::EncodeAnswer({.status = api::Status::kTooLarge});
  api::ClientAnswer answer;
  if (is_full) answer.values = {"1"};
  if (!is_full) answer.status = api::Status::kNotFound;
  return api::EncodeAnswer(answer);
}

bool Converses(ByteView bytes) {
  redis::Surroundings around;
  redis::ScanPlaces places{WallTime()};
  around.databases = [] { return std::vector<redis::Database>{{"default", 1}}; };
  around.clients = [] { return std::vector<redis::Client>(); };
  around.places = &places;
  redis::RespLimits limits;
  limits.word_bytes_max = 1000;
  redis::Conversation conversation(around, {}, limits);
  Bytes replies;
  const std::size_t half = bytes.size() / 2;
  for (const ByteView part : {bytes.substr(0, half), bytes.substr(half)}) {
    conversation.Receive({}, part);
    for (auto asked = conversation.TakeRequests(); !asked.empty();
         asked = conversation.TakeRequests()) {
      for (const auto& request : asked) {
        conversation.OnAnswer({}, request.call, request.place,
                              AnswerTo(api::EncodeCommand(request.exchange->command),
                                       bytes.size() % 2 == 0, bytes.size() % 8 < 6));
      }
    }
    replies += conversation.TakeReplies();
  }
  // Each word that is queued, watched or of an unfinished command also counts with its string.
  const bool may_queue =
      replies.find("+QUEUED") != Bytes::npos || redis::Lower(bytes).find("watch") != Bytes::npos;
  const auto bulk_words = static_cast<std::size_t>(std::ranges::count(bytes, '$'));
  const std::size_t overhead = (may_queue ? bytes.size() / 2 : bulk_words) * sizeof(Bytes);
  if (conversation.bytes() > bytes.size() + overhead)
    Stop("redis", "keeps more than it was sent", bytes);
  if (CountReplies(replies) > conversation.commands() + 1) Stop("redis", "replies twice", bytes);
  return !conversation.IsOver();
}

}  // namespace

std::vector<Target> Targets() {
  return {{"redis", kPipelines, Converses, 4}};
}

}  // namespace meridian::fuzz
