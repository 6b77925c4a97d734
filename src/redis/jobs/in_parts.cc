#include "redis/jobs/in_parts.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "redis/command_table.h"
#include "redis/jobs/quorum_slot.h"
#include "redis/jobs/steps.h"

namespace meridian::redis {
namespace {

class PartsJob : public std::enable_shared_from_this<PartsJob> {
 public:
  PartsJob(const Call& call, PartsHandler handler) : handler_(std::move(handler)), slot_(call) {}

  // Single rows come before whole keys, because they may show that those are not needed.
  void Run(Call& call) {
    run_ = &slot_.BeginRun(EpochMilliseconds(call.now.wall));
    Reply reply(call.reply.resp());
    handler_(call.words, slot_, reply);
    if (!run_->reads.empty()) return AskReads(call);
    if (run_->failure) return call.FailWith(*run_->failure);
    if (!run_->wholes.empty()) return AskPage(call, 0);
    call.reply = std::move(reply);
    Write(call);
  }

 private:
  // Beyond so many times what a command may return, the handler may end it after each further key.
  static constexpr std::size_t kAnswersReadAhead = 4;
  static constexpr std::size_t kBytesOfAnEntry = 80;

  void AskReads(Call& call) {
    std::vector<api::Command> requests;
    std::vector<bool> are_lists;
    for (auto& [request, read] : run_->reads) {
      const auto* const reading =
          std::get_if<api::ReadCommand>(&std::get<api::KeyCommand>(request));
      are_lists.push_back(std::get_if<api::List>(reading) != nullptr);
      requests.push_back(std::move(request));
    }
    call.Ask(std::move(requests), [self = shared_from_this(), are_lists](Call& asked) {
      for (std::size_t i = 0; i < are_lists.size(); ++i) {
        QuorumRead& read = *self->run_->reads[i].second;
        if (are_lists[i]) read.page = ElementsIn(asked.answers[i]);
        read.answer = std::move(asked.answers[i]);
        read.answered_ms = EpochMilliseconds(asked.now.wall);
      }
      self->Run(asked);
    });
  }

  // Keys are read one after the other, so that only one page is on its way.
  void AskPage(Call& call, std::size_t place) {
    call.Ask({run_->wholes[place]->next},
             [self = shared_from_this(), place](Call& asked) { self->OnPage(asked, place); });
  }

  void OnPage(Call& call, std::size_t place) {
    WholeRead& whole = *run_->wholes[place];
    api::ElementPage page = ElementsIn(call.answers[0]);
    whole.count += page.elements.size();
    if (!whole.keeps_entries) page.elements.clear();
    // Until the last page has come, the TTL of an entry counts from 1970.
    const std::uint64_t now_ms = EpochMilliseconds(call.now.wall);
    for (api::ListedElement& entry : page.elements) {
      if (entry.expires_in_ms != 0) entry.expires_in_ms += now_ms;
      whole.bytes += entry.name.size() + (entry.values.empty() ? 0 : entry.values[0].size());
      whole.entries.push_back(std::move(entry));
    }
    if (whole.bytes > call.answer_bytes_max) {
      return call.Fail(OverLimit("ERR the key exceeds " +
                                 std::to_string(call.answer_bytes_max >> 20) +
                                 " MiB; read it in parts, with SSCAN, HSCAN or ZSCAN"));
    }
    whole.next.after = std::move(page.next);
    if (!whole.next.after.empty()) return AskPage(call, place);
    for (api::ListedElement& entry : whole.entries)
      entry.expires_in_ms = TtlMsLeft(entry.expires_in_ms, 0, now_ms);
    whole.is_complete = true;
    bytes_read_ += whole.bytes + kBytesOfAnEntry * whole.entries.size();
    const bool reads_on =
        place + 1 < run_->wholes.size() && bytes_read_ <= kAnswersReadAhead * call.answer_bytes_max;
    reads_on ? AskPage(call, place + 1) : Run(call);
  }

  // One write follows the other, so a failure leaves a prefix of what the command meant to do.
  void Write(Call& call) {
    if (run_->writes.empty()) return;
    PlannedWrite write = std::move(run_->writes.front());
    run_->writes.pop_front();
    const bool is_step = !write.request;
    if (is_step) write.request = TransactOf(call, std::move(write.step));
    call.Ask({*std::move(write.request)}, [self = shared_from_this(), is_step](Call& written) {
      const ProgramResult result = is_step ? ResultIn(written.answers[0]) : ProgramResult{};
      for (const Bytes& reply : result.replies) {
        if (!reply.starts_with('-')) continue;
        return written.FailWith(
            {.status = api::Status::kBadRequest, .message = reply.substr(1, reply.find('\r') - 1)});
      }
      self->Write(written);
    });
  }

  const PartsHandler handler_;
  QuorumSlot slot_;
  QuorumRun* run_ = nullptr;
  std::size_t bytes_read_ = 0;
};

}  // namespace

// Each member or field becomes a request that repeats the key.
bool IsTooLongForParts(const Call& call) {
  static constexpr std::size_t kKeysBytesMax = std::size_t{64} << 20;
  const std::size_t words = call.words.size();
  return words > CommandLimits().words() ||
         (call.command->last_key == 1 && call.words[1].size() * words > kKeysBytesMax);
}

void RunInParts(Call& call, PartsHandler handler) {
  if (IsTooLongForParts(call) && !call.command->Has(kSplitsBySlot))
    return call.Fail(OverLimit("ERR this command has too many arguments to run in parts"));
  std::make_shared<PartsJob>(call, std::move(handler))->Run(call);
}

void RunAtEnd(Call& call, Call::Then last) {
  if (!call.then) return last(call);
  call.then = [then = std::move(call.then), last = std::move(last)](Call& resumed) mutable {
    then(resumed);
    RunAtEnd(resumed, std::move(last));
  };
}

void RefuseInParts(Call& call, ByteView error) {
  if (IsTooLongForParts(call)) return call.Fail(error);
  QuorumSlot unread(call);
  unread.BeginRun(EpochMilliseconds(call.now.wall));
  call.command->run.handle(call.words, unread, call.reply);
  if (unread.HasOpenedAny()) call.Fail(error);
}

}  // namespace meridian::redis
