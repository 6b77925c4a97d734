#include "cli/command_line.h"

#include <gtest/gtest.h>

#include <sstream>

#include "cli/choice_option.h"
#include "cli/help_formatter.h"

namespace meridian::cli {
namespace {

// A small program like ours.
class CommandLineTest : public testing::Test {
 protected:
  CommandLineTest() {
    app_.formatter(std::make_shared<HelpFormatter>());
    app_.require_subcommand(1);
    app_.add_option("--topology,-t", topology_);
    app_.fallthrough();
    CLI::App* get = app_.add_subcommand("get", "Read a key");
    get->add_option("KEY", key_)->required();
    get->add_option("--region,-r", region_, "Where");
    get->add_option("--window", window_, "Calls in flight")
        ->capture_default_str()
        ->check(CLI::Range(1, 4096));
    AddChoice<int>(*get, "--level", level_, {{"one", 1}, {"all", 3}}, "How many must answer");
    CLI::App* dev = app_.add_subcommand("dev", "A whole system on this machine");
    dev->require_subcommand(1);
    dev->footer("Example:\n  meridian dev up");
    dev->add_subcommand("up", "Start what does not run");
    dev->add_subcommand("down", "Stop all of it");
    app_.add_subcommand("status", "Every process");
  }

  // What it says to a wrong command line; "" if that is right.
  std::string Said(const std::string& arguments) {
    try {
      app_.parse(arguments);
    } catch (const CLI::ParseError& error) {
      return Explanation(app_, error);
    }
    return {};
  }

  CLI::App app_{"A store", "meridian"};
  std::string topology_, key_, region_;
  int window_ = 256;
  int level_ = 0;
};

TEST_F(CommandLineTest, AMistypedCommandIsToldWithWhatWasMeant) {
  EXPECT_EQ(Said("staus"), "there is no command 'staus'; did you mean `meridian status`?");
  EXPECT_EQ(Said("dev dwon"), "there is no command 'dwon'; did you mean `meridian dev down`?");
  EXPECT_EQ(Said("up"), "there is no command 'up'; did you mean `meridian dev up`?");
  EXPECT_EQ(Said("frobnicate"), "there is no command 'frobnicate'. See `meridian --help`");
}

TEST_F(CommandLineTest, AMistypedOptionIsToldThoughItsValueLooksLikeSomethingElse) {
  EXPECT_EQ(Said("get cart --regon us-east"),
            "there is no option '--regon'; did you mean `--region`? See `meridian get --help`");
  EXPECT_EQ(Said("get cart --topolgy=x"),
            "there is no option '--topolgy'; did you mean `--topology`? See `meridian get --help`");
  EXPECT_EQ(Said("get --key cart"), "there is no option '--key'. See `meridian get --help`");
}

TEST_F(CommandLineTest, WhatIsLackingOrTooMuchIsToldWithTheCommand) {
  EXPECT_EQ(Said("get"), "KEY is required. See `meridian get --help`");
  EXPECT_EQ(Said("get a b"), "'b' is one argument too many. See `meridian get --help`");
  EXPECT_EQ(Said("get cart --region us-east --level all"), "");
  EXPECT_EQ(level_, 3);
}

TEST_F(CommandLineTest, AWordThatIsNoChoiceIsToldWithTheChoices) {
  EXPECT_EQ(Said("get cart --level quorum"),
            "--level: 'quorum' is none of one, all. See `meridian get --help`");
  EXPECT_EQ(Said("get cart --level 3"),
            "--level: '3' is none of one, all. See `meridian get --help`");
}

TEST_F(CommandLineTest, HelpFitsInto80ColumnsAndNamesRangesAndDefaults) {
  EXPECT_EQ(Said("get cart"), "");
  const std::string help = app_.help();
  EXPECT_NE(help.find("Usage: meridian get [OPTIONS] KEY"), std::string::npos) << help;
  EXPECT_NE(help.find("  --window NUMBER           Calls in flight (1 to 4096; default 256)\n"),
            std::string::npos)
      << help;
  std::istringstream lines(help);
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 80U) << line;
}

TEST_F(CommandLineTest, ACommandDoesNotShowTheExamplesOfAnother) {
  EXPECT_EQ(Said("dev up"), "");
  EXPECT_EQ(app_.help().find("Example"), std::string::npos) << app_.help();
}

}  // namespace
}  // namespace meridian::cli
