#include "cli/data/bulk.h"

#include <algorithm>
#include <numeric>

#include "base/printable.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

using api::ClientAnswer;
using api::Status;

constexpr std::size_t kExamples = 5;
// No call has ended for so long: the region is not there. Longer than a node takes to start again.
constexpr Duration kPatience = std::chrono::seconds(15);
constexpr Duration kBetweenPasses = std::chrono::milliseconds(300);

client::Options CallOptions(const BulkOptions& options) {
  client::Options call;
  call.level = options.level;
  call.timeout = options.timeout;
  return call;
}

std::string LabelOf(const char* verb, const topology::Topology& topology, RegionId region) {
  return std::string(verb) + ' ' + topology.FindRegion(region)->name;
}

void NoteExample(std::vector<std::string>& examples, const Record& record,
                 const std::string& what) {
  if (examples.size() >= kExamples) return;
  examples.push_back("line " + std::to_string(record.line) + ": " + Escaped(record.key) + ": " +
                     Printable(what));
}

// Refused for what the record is: it would be again.
bool IsWrong(Status status) {
  return status == Status::kBadRequest || status == Status::kTooLarge ||
         status == Status::kForbidden;
}

// Counts one record; whether it is the same.
bool Compare(const Record& record, const ClientAnswer& answer, VerifyOutcome& outcome) {
  if (answer.status == Status::kOk && answer.values.size() == 1) {
    if (answer.values[0] == record.value) {
      ++outcome.same;
      return true;
    }
    ++outcome.different;
    NoteExample(outcome.examples, record,
                "different: " + std::to_string(answer.values[0].size()) + " bytes instead of " +
                    std::to_string(record.value.size()));
  } else if (answer.status == Status::kNotFound) {
    ++outcome.missing;
    NoteExample(outcome.examples, record, "missing");
  } else if (answer.status == Status::kSiblings) {
    ++outcome.siblings;
    NoteExample(outcome.examples, record,
                std::to_string(answer.values.size()) + " concurrent values");
  } else {
    ++outcome.failed;
    NoteExample(outcome.examples, record,
                std::string(api::CodeOf(answer.status)) + ": " + answer.message);
  }
  return false;
}

void AddFigures(Pump::Figures& total, const Pump::Figures& pass) {
  total.client.calls += pass.client.calls;
  total.client.retries += pass.client.retries;
  total.client.timeouts += pass.client.timeouts;
  total.client.maybes += pass.client.maybes;
  total.client.refused += pass.client.refused;
  total.took += pass.took;
  total.interrupted |= pass.interrupted;
  total.gave_up |= pass.gave_up;
}

}  // namespace

Result<LoadOutcome> LoadRecords(const topology::Topology& topology, const BulkOptions& options,
                                const std::vector<Record>& records) {
  LoadOutcome outcome;
  const client::Options call = CallOptions(options);
  Pump pump(topology, {options.region, options.window, kPatience},
            LabelOf("load", topology, options.region));
  Result<Pump::Figures> figures = pump.Run(
      records.size(), [&](client::Client& client, std::size_t index, std::function<void()> done) {
        const Record& record = records[index];
        client::Options replacing = call;
        replacing.context = record.context;
        client.Put(options.space, record.key, record.value, replacing,
                   [&outcome, &record, &pump, done = std::move(done)](const ClientAnswer& answer,
                                                                      client::CallFigures) {
                     if (answer.status == Status::kOk) {
                       ++outcome.stored;
                     } else {
                       ++outcome.failed;
                       if (answer.maybe) ++outcome.maybe;
                       if (IsWrong(answer.status)) ++outcome.wrong;
                       if (!pump.has_given_up()) {
                         NoteExample(
                             outcome.failures, record,
                             std::string(api::CodeOf(answer.status)) + ": " + answer.message);
                       }
                     }
                     done();
                   });
      });
  if (!figures) return figures.failure();
  outcome.figures = *figures;
  return outcome;
}

Result<VerifyOutcome> VerifyRecords(const topology::Topology& topology, const BulkOptions& options,
                                    const std::vector<Record>& records, Duration wait) {
  const client::Options call = CallOptions(options);
  const Instant deadline = io::Now().monotonic + wait;
  Pump pump(topology, {options.region, options.window, std::max(kPatience, wait)},
            LabelOf("verify", topology, options.region));
  std::vector<std::size_t> left(records.size());
  std::iota(left.begin(), left.end(), std::size_t{0});
  Pump::Figures total;
  for (std::uint64_t same = 0;;) {
    VerifyOutcome outcome;
    std::vector<std::size_t> wrong;
    Result<Pump::Figures> pass = pump.Run(
        left.size(), [&](client::Client& client, std::size_t at, std::function<void()> done) {
          const std::size_t index = left[at];
          client.Get(
              options.space, records[index].key, call,
              [&, index, done = std::move(done)](const ClientAnswer& answer, client::CallFigures) {
                if (pump.has_given_up()) {
                  ++outcome.failed;
                } else if (!Compare(records[index], answer, outcome)) {
                  wrong.push_back(index);
                }
                done();
              });
        });
    if (!pass) return pass.failure();
    AddFigures(total, *pass);
    same += outcome.same;
    // After giving up, `wrong` lacks those that were never asked for.
    const bool over =
        wrong.empty() || total.interrupted || total.gave_up || io::Now().monotonic >= deadline;
    if (over) {
      outcome.same = same;
      outcome.figures = total;
      return outcome;
    }
    left = std::move(wrong);
    io::SleepFor(kBetweenPasses);
  }
}

}  // namespace meridian::cli
