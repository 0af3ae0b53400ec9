// Checks that docs/messages.md explains every warning and error of raftly-server.
#include "tests/style/messages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace raftly::style {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

// The source files and folders that contain the error messages for a failed server start or a data repair.
constexpr const char* kSourcesOfStartErrors[] = {"base/flags.cc",
                                                 "base/json.cc",
                                                 "base/unknown_name.h",
                                                 "library/host.cc",
                                                 "raft/env",
                                                 "raft/node/startup.cc",
                                                 "raft/membership/node_identity.cc",
                                                 "raft/repair/directory_report.cc",
                                                 "raft/repair/offline.cc",
                                                 "raft/repair/repair.cc",
                                                 "raft/state/snapshots.cc",
                                                 "raft/state/state_loader.cc",
                                                 "raft/storage",
                                                 "raft/storage/wal",
                                                 "server/app",
                                                 "server/app/config",
                                                 "server/app/offline",
                                                 "server/app/offline/format_0",
                                                 "server/api/access/tokens.cc",
                                                 "base/net/address.cc",
                                                 "server/http/client/connect_error.cc",
                                                 "server/http/client/http_client.cc",
                                                 "server/http/engine/http_server.cc",
                                                 "server/http/server_url.cc",
                                                 "server/kv/store/kv_store.cc",
                                                 "transport/grpc/grpc_acceptor.cc",
                                                 "transport/grpc/grpc_credentials.cc",
                                                 "transport/grpc/grpc_server.cc",
                                                 "base/net/listener.cc",
                                                 "base/net/port_owner.cc",
                                                 "base/net/tls_files.cc"};

// These files are exempt from the search for start errors. They print help, advice, reports or the results of commands.
const std::set<std::string> kFilesWithOtherTexts = {"server/app/offline/addresses.cc",
                                                    "server/app/offline/data_dir_tools.cc",
                                                    "server/app/health_check.cc",
                                                    "server/app/node_reporter.cc",
                                                    "server/app/remedy.cc",
                                                    "server/app/config/usage.cc"};

fs::path Root() { return fs::canonical(fs::path(RAFTLY_TEST_SOURCE_DIR) / "../.."); }

Source Read(const fs::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return {fs::relative(file, Root()).generic_string(), text.str()};
}

void ExpectDocumented(const Source& source, const std::vector<Message>& messages) {
  static const std::string documentation = CollapseSpaces(Read(Root() / "docs/messages.md").text);
  for (const Message& message : messages) {
    if (documentation.find(CollapseSpaces(message.text)) != std::string::npos) continue;
    ADD_FAILURE() << source.path << ":" << message.line << ": docs/messages.md does not explain \"" << message.text
                  << "\"";
  }
}

TEST(Messages, EveryWarningAndErrorOfTheLogIsDocumented) {
  size_t events = 0;
  std::vector<fs::path> files;
  for (const char* folder : {"library", "server"})
    files.insert(files.end(), fs::recursive_directory_iterator(Root() / folder), {});
  for (const fs::path& file : files) {
    if (file.extension() != ".cc") continue;
    const Source source = Read(file);
    const std::vector<Message> found = LoggedEvents(source);
    events += found.size();
    for (const Message& event : found) {
      // A log message must be a string literal, so that this test can look it up in the documentation. main.cc is
      // exempt, because it logs texts that are defined in options.cc. The next test checks those.
      EXPECT_TRUE(!event.text.empty() || source.path == "server/app/main.cc")
          << source.path << ":" << event.line << ": the event of a log line must be a string literal";
    }
    ExpectDocumented(source, found);
  }
  EXPECT_GT(events, 20u) << "the calls of the logger were not found";
}

// Returns `path` itself if it is a file. For a folder, returns the .cc files that it contains directly.
std::vector<fs::path> FilesAt(const fs::path& path) {
  if (!fs::is_directory(path)) return {path};
  std::vector<fs::path> files;
  for (const auto& file : fs::directory_iterator(path)) {
    if (file.path().extension() == ".cc") files.push_back(file.path());
  }
  return files;
}

TEST(Messages, EveryErrorThatStopsAStartIsDocumented) {
  for (const char* path : kSourcesOfStartErrors) {
    size_t messages = 0;
    for (const fs::path& file : FilesAt(Root() / path)) {
      const Source source = Read(file);
      if (kFilesWithOtherTexts.contains(source.path)) continue;
      const std::vector<Message> found = Sentences(source);
      messages += found.size();
      ExpectDocumented(source, found);
    }
    EXPECT_GT(messages, 0u) << path << " contains no messages: correct the list of sources";
  }
}

std::vector<std::string> TextsOf(const std::vector<Message>& messages) {
  std::vector<std::string> texts;
  texts.reserve(messages.size());
  for (const Message& message : messages) texts.push_back(message.text);
  return texts;
}

TEST(Messages, EventsAreTheFirstArgumentOfWarnAndError) {
  const auto events = [](const std::string& code) { return TextsOf(LoggedEvents({"a.cc", code})); };
  EXPECT_THAT(events("log_.Warn(\"disk is slow\", {{\"peer\", \"b\"}});"), ElementsAre("disk is slow"));
  EXPECT_THAT(events("log.Error(failed ? \"disk \"\n  \"failed\" : \"peer \\\"b\\\" failed\", F({\"x\"}));"),
              ElementsAre("disk failed", "peer \"b\" failed"));
  EXPECT_THAT(events("log.Warn(text);"), ElementsAre(""));
  EXPECT_THAT(events("log.Info(\"serving\");  // log.Warn(\"x\")\n"), IsEmpty());
}

TEST(Messages, SentencesAreLiteralsOfThreeWords) {
  const auto sentences = [](const std::string& code) { return TextsOf(Sentences({"a.cc", code})); };
  EXPECT_THAT(sentences("Error(StrCat(path, \": the disk is full, \", n, \" bytes free\"));"),
              ElementsAre("the disk is full"));
  EXPECT_THAT(sentences("RAFTLY_CHECK(a, \"a must be set\");\nF(R\"(a b c)\");  // \"a b c\"\n"), IsEmpty());
}

}  // namespace
}  // namespace raftly::style
