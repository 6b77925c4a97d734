// `meridian counter|set|map expire`: one end for all that it has.

#include "cli/data/session.h"
#include "cli/data/type_commands.h"
#include "cli/exit_codes.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

struct ExpireOptions : KeyOptions {
  std::uint64_t ttl_s = 0;
};

int ExpireWhole(const Session& session, api::Kind kind, const ExpireOptions& options) {
  const api::ClientAnswer answer =
      session.Do(api::Expire{session.On(), options.ttl_s * 1000, api::EndRule::kAlways, kind});
  if (answer.status != api::Status::kNotFound) return ShowWritten(answer, true);
  Complain("cannot change the TTL: not found: '" + Escaped(options.key) + "' in " + session.region);
  return kExitNo;
}

}  // namespace

void AddExpireCommand(CLI::App& type, api::Kind kind, const CommonOptions& common, int& exit_code) {
  const auto options = std::make_shared<ExpireOptions>();
  CLI::App* expire =
      type.add_subcommand("expire", "Set the collection's TTL; omit --ttl to remove it");
  AddKeyOptions(*expire, *options);
  AddTtlOption(*expire, options->ttl_s);
  expire->footer(
      "Anything added before the expiry expires with the collection.\nExample:\n  meridian " +
      type.get_name() + " expire cart --ttl 3600");
  expire->callback([&common, &exit_code, options, kind] {
    const auto session = Session::Open(common, *options);
    exit_code = session ? ExpireWhole(*session, kind, *options) : kExitUsage;
  });
}

}  // namespace meridian::cli
