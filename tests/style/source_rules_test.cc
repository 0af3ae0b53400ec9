#include "tests/style/source_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace raftly::style {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::vector<std::string> WhatIsWrong(const std::string& path, const std::string& text) {
  std::vector<std::string> what;
  for (const Violation& violation : Check({path, text})) what.push_back(violation.what);
  return what;
}

std::vector<std::string> Including(const std::string& path, const std::string& included) {
  return WhatIsWrong(path, "#include \"" + included + "\"\n");
}

TEST(Layers, AFileIncludesFromItsOwnLayerOrBelow) {
  EXPECT_THAT(Including("raft/node/raft_node.cc", "raft/storage/wal/wal.h"), IsEmpty());
  EXPECT_THAT(Including("raft/storage/wal/wal.cc", "raft/env/files.h"), IsEmpty());
  EXPECT_THAT(Including("server/app/main.cc", "server/http/engine/http_server.h"), IsEmpty());
  EXPECT_THAT(Including("tests/node/node_test.cc", "server/http/engine/http_server.h"), IsEmpty());
}

TEST(Layers, IncludingAHigherLayerIsRejected) {
  EXPECT_THAT(Including("raft/storage/wal/wal.cc", "raft/state/errors.h"),
              ElementsAre(HasSubstr("raft/state is a higher layer than raft/storage/wal")));
  const std::pair<const char*, const char*> upward[] = {
      {"raft/node/raft_node.cc", "transport/gate.h"},           {"server/kv/kv_service.cc", "server/api/kv/kv_api.h"},
      {"server/kv/store/command.cc", "server/kv/kv_service.h"}, {"server/http/router.cc", "server/kv/store/command.h"},
      {"server/api/kv/kv_api.cc", "server/app/server.h"},       {"server/api/api.cc", "chaos/harness/fault_injector.h"},
      {"server/api/api.cc", "tests/support/eventually.h"},      {"raft/node/raft_node.cc", "library/host.h"},
      {"include/raftly/sim/model.h", "chaos/sim/settings.h"},   {"chaos/sim/workload.cc", "chaos/kv/history.h"},
      {"chaos/story/story.cc", "lab/course/catalogue.h"},       {"library/node.cc", "server/kv/kv_service.h"},
      {"raft/adapter/adapter.cc", "raft/state/errors.h"}};
  for (const auto& [path, included] : upward)
    EXPECT_THAT(Including(path, included), ElementsAre(HasSubstr("is a higher layer"))) << path;
}

TEST(Layers, SomePartsAreIndependentOfLowerLayers) {
  EXPECT_THAT(Including("server/client/watch.cc", "server/api/kv/kv_api.h"), ElementsAre(HasSubstr("on the server")));
  EXPECT_THAT(Including("server/http/router.cc", "raft/env/executor.h"), IsEmpty());
  EXPECT_THAT(Including("server/http/router.cc", "raftly/types.h"), ElementsAre(HasSubstr("not depend on Raft")));
  EXPECT_THAT(Including("transport/grpc/wire.cc", "raft/node/node_status.h"), ElementsAre(HasSubstr("only carry")));
  EXPECT_THAT(Including("server/api/kv/kv_api.cc", "server/kv/kv_service.h"), IsEmpty());
  EXPECT_THAT(Including("raft/node/raft_node.cc", "raftly/sim/random.h"), ElementsAre(HasSubstr("the simulator")));
  EXPECT_THAT(Including("server/api/api.cc", "raftly/client.h"), ElementsAre(HasSubstr("its client")));
  EXPECT_THAT(Including("base/json.cc", "raftly/types.h"), ElementsAre(HasSubstr("not depend on Raft")));
  EXPECT_THAT(Including("base/json.cc", "raftly/time.h"), IsEmpty());
}

TEST(Layers, TheCoreIncludesTheStandardLibraryOnly) {
  EXPECT_THAT(WhatIsWrong("raft/core/log.cc", "#include <algorithm>\n#include \"raftly/advanced/log.h\"\n"), IsEmpty());
  EXPECT_THAT(Including("raft/core/log.cc", "absl/strings/str_cat.h"), ElementsAre(HasSubstr("standard library")));
  EXPECT_THAT(WhatIsWrong("raft/core/log.cc", "#include <unistd.h>\n"), ElementsAre(HasSubstr("standard library")));
  for (const char* path : {"raft/core/log.cc", "include/raftly/advanced/log.h"}) {
    EXPECT_THAT(Including(path, "absl/status/status.h"), ElementsAre(HasSubstr("the core")));
    EXPECT_THAT(Including(path, "raftly/advanced/transport.h"), ElementsAre(HasSubstr("the core")));
    EXPECT_THAT(WhatIsWrong(path, "// A file.\n#pragma once\nstd::mutex a;\n"), ElementsAre(HasSubstr("threads")));
  }
}

TEST(Layers, PublicHeadersIncludeOnlyEachOtherAbseilAndTheStandardLibrary) {
  for (const char* included : {"raftly/options.h", "absl/status/status.h", "string"})
    EXPECT_THAT(Including("include/raftly/node.h", included), IsEmpty());
  for (const char* included : {"unistd.h", "gtest/gtest.h"})
    EXPECT_THAT(Including("include/raftly/node.h", included), ElementsAre(HasSubstr("a public header")));
  for (const char* included : {"base/mutex.h", "raftly/advanced/config.h"})
    EXPECT_THAT(Including("include/raftly/node.h", included), ElementsAre(HasSubstr("is a higher layer")));
}

TEST(Layers, ExamplesUseOnlyPublicHeaders) {
  for (const char* included : {"raftly/node.h", "sqlite3.h"})
    EXPECT_THAT(Including("examples/sqlite/main.cc", included), IsEmpty());
  EXPECT_THAT(Including("examples/sqlite/main.cc", "raft/env/files.h"), ElementsAre(HasSubstr("only public")));
}

TEST(Layers, TheSimulatorDoesNotKnowTheKeyValueServer) {
  EXPECT_THAT(Including("chaos/sim/workload.cc", "server/kv/store/command.h"),
              ElementsAre(HasSubstr("applications only")));
  EXPECT_THAT(Including("chaos/sim/workload.cc", "raftly/sim/application.h"), IsEmpty());
}

TEST(Layers, RulesForSingleFoldersAndLibrariesAreChecked) {
  EXPECT_THAT(Including("raft/node/raft_node.cc", "proto/raftly.pb.h"), ElementsAre(HasSubstr("only transport/")));
  EXPECT_THAT(Including("transport/grpc/wire.cc", "proto/raftly.pb.h"), IsEmpty());
  EXPECT_THAT(Including("chaos/cluster.cc", "gtest/gtest.h"), ElementsAre(HasSubstr("gtest")));
  EXPECT_THAT(Including("server/kv/store/kv_store.cc", "httplib.h"), ElementsAre(HasSubstr("HTTP")));
}

TEST(Words, SleepingIsRejected) {
  EXPECT_THAT(WhatIsWrong("tests/a_test.cc", "std::this_thread::sleep_for(1s);\n"), ElementsAre(HasSubstr("sleep")));
  EXPECT_THAT(WhatIsWrong("server/app/main.cc", "usleep(5);\n"), ElementsAre(HasSubstr("usleep")));
}

TEST(Words, ReadingTheClockIsRejectedInCodeThatRunsInVirtualTime) {
  const std::string line = "auto now = std::chrono::steady_clock::now();\n";
  EXPECT_THAT(WhatIsWrong("raft/node/raft_node.cc", line), ElementsAre(HasSubstr("clock")));
  EXPECT_THAT(WhatIsWrong("transport/network_proxy.cc", line), ElementsAre(HasSubstr("clock")));
  EXPECT_THAT(WhatIsWrong("server/kv/kv_service.cc", line), ElementsAre(HasSubstr("clock")));
  EXPECT_THAT(WhatIsWrong("transport/grpc/grpc_client.cc", line), IsEmpty())
      << "gRPC requires deadlines in wall-clock time";
  EXPECT_THAT(WhatIsWrong("raft/env/thread_loop.cc", line), IsEmpty());
  EXPECT_THAT(WhatIsWrong("tests/env/loop_test.cc", line), IsEmpty());
}

TEST(Words, RaftTermsAreRejectedInTheEnvironmentLayer) {
  EXPECT_THAT(WhatIsWrong("raft/env/files.cc", "int last_vote_ = 0;\n"), ElementsAre(HasSubstr("last_vote_")));
  EXPECT_THAT(WhatIsWrong("raft/env/files.cc", "void OnVoteGranted();\n"), ElementsAre(HasSubstr("OnVoteGranted")));
  EXPECT_THAT(WhatIsWrong("raft/env/files.cc", "Term term;\n"), ElementsAre(HasSubstr("Term")));
  EXPECT_THAT(WhatIsWrong("raft/env/files.cc", "int terminal = Determine(devoted);\n"), IsEmpty());
}

TEST(Words, CommentsAndStringsAreIgnored) {
  EXPECT_THAT(WhatIsWrong("raft/env/files.cc", "// the vote of a term\n/* commit\n term */ int a;\n"), IsEmpty());
  EXPECT_THAT(WhatIsWrong("raft/env/files.cc", "Log(\"term \\\" vote\", 'v', R\"(commit \"x\")\", 1'000);\n"),
              IsEmpty());
}

TEST(Words, TheSizeOfAClassIsRejected) {
  EXPECT_THAT(WhatIsWrong("raft/core/log.cc", "constexpr size_t kPerEntry = sizeof(Entry) + 48;\n"),
              ElementsAre(HasSubstr("sizeof(Entry)")));
  EXPECT_THAT(WhatIsWrong("chaos/a.cc", "return bytes + sizeof(std::string);\n"),
              ElementsAre(HasSubstr("std::string")));
  EXPECT_THAT(WhatIsWrong("server/kv/a.cc", "constexpr size_t kSize = sizeof(uint32_t);\n"), IsEmpty());
}

// ---- Several files -------------------------------------------------------------------------------------------------

std::vector<std::string> WhatIsWrongTogether(const std::vector<Source>& sources) {
  std::vector<std::string> what;
  for (const Violation& violation : CheckTogether(sources)) {
    what.push_back(violation.path + ":" + std::to_string(violation.line) + ": " + violation.what);
  }
  return what;
}

TEST(TypeNames, TheSameNameTwiceInOneNamespaceIsRejected) {
  EXPECT_THAT(WhatIsWrongTogether({{"a.h", "namespace raftly {\nstruct Damage {\n  int a;\n};\n}\n"},
                                   {"b.h", "namespace raftly {\nclass Damage final : public A {\n};\n}\n"}}),
              ElementsAre(HasSubstr("b.h:2: raftly::Damage is also defined in a.h:2")));
}

TEST(TypeNames, TheSameNameIsAllowedInDifferentScopes) {
  EXPECT_THAT(WhatIsWrongTogether({{"a.h", "namespace raftly {\nstruct Damage {};\nstruct Other;\n}\n"},
                                   {"b.h", "namespace raftly::wal {\nstruct Damage {};\n}\n"},
                                   {"c.cc", "namespace raftly {\nnamespace {\nstruct Damage {};\n}\n}\n"},
                                   {"d.h", "namespace raftly {\nstruct Other {\n  struct Damage {};\n};\n}\n"}}),
              IsEmpty());
}

std::vector<std::string> Drawing(const std::string& statement) {
  return WhatIsWrongTogether({{"a.h", "struct A {\n  int AnyNode() { return random().Below(3); }\n};\n"},
                              {"a.cc", "void A::F() {\n  " + statement + "\n}\n"}});
}

TEST(Draws, ThoseOfAClassDoNotCountForTheFunctionBeforeIt) {
  EXPECT_THAT(WhatIsWrongTogether({{"a.cc",
                                    "int One() { return 1; }\nclass A {\n  int F() { return random_.Below(3); }\n};\n"
                                    "int Two() { return Add(One(), One()); }\n"}}),
              IsEmpty());
}

TEST(Draws, TwoInOneExpressionAreRejected) {
  const auto rejected = ElementsAre(HasSubstr("a.cc:2: a second random draw"));
  EXPECT_THAT(Drawing("FlipBit(path, random().Below(size), static_cast<int>(random().Below(8)));"), rejected);
  EXPECT_THAT(Drawing("Cut(AnyNode(), AnyNode());"), rejected) << "AnyNode draws a random number itself";
  EXPECT_THAT(Drawing("bytes[random_.Below(size)] ^= 1 << random_.Below(8);"), rejected);
  EXPECT_THAT(Drawing("return random() % (1 << random() % 36);"), rejected);
}

TEST(Draws, AConstructorWithoutStatementsEndsBeforeTheNextFunction) {
  EXPECT_THAT(WhatIsWrongTogether(
                  {{"a.cc", "A::A() : node_(AnyNode()) {}\n\nint A::AnyNode() { return random().Below(3); }\n"}}),
              IsEmpty());
}

TEST(Draws, TwoInADefinedOrderAreAllowed) {
  EXPECT_THAT(Drawing("const int to = AnyNode();\n  Cut(AnyNode(), to);"), IsEmpty());
  EXPECT_THAT(Drawing("clock = {random().Between(0, 5), random().Between(-9, 9)};"), IsEmpty());
  EXPECT_THAT(Drawing("Pause(random().Chance(500) ? AnyNode() : random().Below(2));"), IsEmpty());
  EXPECT_THAT(Drawing("if (random().Chance(500) && random().Chance(9)) Pause(AnyNode());"), IsEmpty());
  EXPECT_THAT(Drawing("At(random().Below(9), [this] { Pause(AnyNode()); });"), IsEmpty())
      << "the lambda draws its number later";
  EXPECT_THAT(Drawing("nodes[AnyNode()].Wait(random().Below(9));"), IsEmpty());
}

TEST(Words, AViolationContainsTheLine) {
  const std::vector<Violation> violations = Check({"server/app/main.cc", "\n\nusleep(5);\n"});
  ASSERT_EQ(violations.size(), 1u);
  EXPECT_EQ(violations[0].line, 3u);
}

}  // namespace
}  // namespace raftly::style
