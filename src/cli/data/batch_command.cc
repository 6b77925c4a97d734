#include <algorithm>
#include <array>
#include <cstdio>
#include <memory>
#include <span>

#include "cli/data/operations.h"
#include "cli/data/session.h"
#include "cli/data/text_file.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "io/http/type_answers.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

using ResultJson = nlohmann::ordered_json;

struct BatchArguments : KeyOptions {
  std::string file;
};

constexpr std::size_t kOperationsOfARound = 1000;

// How the command ends that has this result, as one about a single key would.
int ExitCodeOf(const ResultJson& result) {
  if (result.value("maybe", false)) return kExitMaybe;
  switch (result.value("status", 0)) {
    case 200: return kExitOk;
    case 300: return kExitSiblings;
    case 400:
    case 401:
    case 403:
    case 413: return kExitUsage;
    case 404: return kExitNo;
    default: return kExitUnavailable;
  }
}

// Of several results the one that most needs to be looked at says how the command ends.
int Graver(int a, int b) {
  constexpr std::array kByWeight = {kExitOk,    kExitNo,          kExitSiblings,
                                    kExitUsage, kExitUnavailable, kExitMaybe};
  return *std::max(std::find(kByWeight.begin(), kByWeight.end(), a),
                   std::find(kByWeight.begin(), kByWeight.end(), b));
}

struct RoundEnd {
  int exit_code = kExitOk;
  bool is_answered = false;  // by anybody, whatever it says
};

// Does a round of operations and prints their results, a line each.
RoundEnd DoRound(const Session& session, std::span<const io::Operation> operations) {
  std::vector<client::CallCommand> commands;
  for (const io::Operation& operation : operations) commands.emplace_back(operation.command);
  std::vector<api::ClientAnswer> answers = session.client->DoAll(commands, session.call.timeout);
  RoundEnd end;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const api::Status status = answers[i].status;
    end.is_answered |= status != api::Status::kTimeout && status != api::Status::kUnavailable;
    const ResultJson result = io::ResultBody(operations[i].shown, std::move(answers[i]));
    end.exit_code = Graver(end.exit_code, ExitCodeOf(result));
    // Messages may quote what is no UTF-8.
    std::printf("%s\n", result.dump(-1, ' ', false, ResultJson::error_handler_t::replace).c_str());
  }
  std::fflush(stdout);  // what was done is told, also if the next round is interrupted
  return end;
}

int DoInRounds(const Session& session, std::span<const io::Operation> operations) {
  Progress progress("batch " + session.region, operations.size());
  // Who sees the results go by needs no bar between them.
  const bool is_long = operations.size() > kOperationsOfARound && !io::OutputTerminal();
  int exit_code = kExitOk;
  for (std::size_t done = 0; done < operations.size();) {
    if (is_long) progress.Update(io::Now().monotonic, done);
    const auto round =
        operations.subspan(done, std::min(kOperationsOfARound, operations.size() - done));
    const RoundEnd end = DoRound(session, round);
    done += round.size();
    exit_code = Graver(exit_code, end.exit_code);
    if (!end.is_answered && done < operations.size()) {
      Complain("gave up: region " + session.region +
               " does not answer; operations after the first " + FormatCount(done) +
               " were not begun");
      return exit_code;
    }
  }
  if (is_long) progress.Finish(io::Now().monotonic, operations.size());
  return exit_code;
}

int RunBatch(const CommonOptions& common, const BatchArguments& arguments) {
  const Result<Bytes> text = ReadInput(arguments.file);
  if (!text) return Complain(text.error().message), kExitUsage;
  const api::RequestOptions options{arguments.level, arguments.replicas, 0, arguments.sloppy};
  const auto operations = ParseOperations(*text, {arguments.space, options, options});
  if (!operations) {
    Complain(InputName(arguments.file) + ": " + operations.error().message + "; nothing was done");
    return kExitUsage;
  }
  if (!arguments.session_file.empty()) Complain("--session is ignored: batches have no sessions");
  const auto session = Session::Open(common, arguments);
  return session ? DoInRounds(*session, *operations) : kExitUsage;
}

}  // namespace

void AddBatchCommand(CLI::App& app, const CommonOptions& common, int& exit_code) {
  const auto arguments = std::make_shared<BatchArguments>();
  CLI::App* batch = app.add_subcommand("batch", "Run the operations in a JSON file");
  batch
      ->add_option(
          "FILE", arguments->file,
          "The operations as JSON, one a line or as POST /batch takes them; - for standard "
          "input")
      ->required();
  AddCallOptions(*batch, *arguments);
  batch->get_option("--session")->description("Ignored: batches have no sessions");
  batch->footer(
      "Prints the result of each as JSON, a line each, in the order of the operations.\n"
      "They run 1000 at a time, in no order. A batch is not atomic: each operation\n"
      "succeeds or fails on its own.\n"
      "Example:\n"
      "  meridian batch - <<'END'\n"
      "  {\"op\": \"put\", \"key\": \"a\", \"value\": \"x\"}\n"
      "  {\"op\": \"add\", \"key\": \"cart\", \"member\": \"milk\"}\n"
      "  {\"op\": \"increment\", \"key\": \"visits\", \"by\": 2}\n"
      "  END");
  batch->callback([&common, &exit_code, arguments] { exit_code = RunBatch(common, *arguments); });
}

}  // namespace meridian::cli
