// Tests that a logged value cannot fake additional log lines, and that logging never blocks if the output is read
// slowly or not at all.
#include "library/logging/log.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <memory>
#include <string>
#include <utility>

namespace raftly {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;

class Pipe {
 public:
  Pipe() { EXPECT_EQ(pipe2(ends_, O_CLOEXEC), 0); }
  ~Pipe() {
    CloseReader();
    CloseWriter();
  }
  int writer() const { return ends_[1]; }
  void CloseReader() { Close(ends_[0]); }
  void CloseWriter() { Close(ends_[1]); }

  // Reads until the output contains the string in `enough`, or the pipe is closed. Returns everything that was read.
  std::string Read(const std::string& enough = "\n\n") {
    std::string text;
    char buffer[65536];
    ssize_t n = 0;
    while (text.find(enough) == text.npos && (n = read(ends_[0], buffer, sizeof buffer)) > 0) {
      text.append(buffer, static_cast<size_t>(n));
    }
    return text;
  }

 private:
  static void Close(int& fd) {
    if (fd >= 0) close(std::exchange(fd, -1));
  }
  int ends_[2] = {-1, -1};
};

TEST(Log, FieldValuesAreQuotedAndEscaped) {
  EXPECT_EQ(FormatLogField({"term", "3"}), "term=3");
  EXPECT_EQ(FormatLogField({"why", "two words"}), "why=\"two words\"");
  EXPECT_EQ(FormatLogField({"why", ""}), "why=\"\"");
  EXPECT_EQ(FormatLogField({"why", "a\"b\n"}), "why=\"a\\\"b\\x0a\"");
  EXPECT_EQ(FormatLogField({"key", "\xC3\xA9\xF0\x9F\x98\x80"}), "key=\xC3\xA9\xF0\x9F\x98\x80");
  // Characters that a terminal or a log parser may interpret: U+009B, U+0085, U+2028, and invalid UTF-8.
  EXPECT_EQ(FormatLogField({"key",
                            "a\xC2\x9B"
                            "31m"}),
            "key=\"a\\xc2\\x9b31m\"");
  EXPECT_EQ(FormatLogField({"key", "\xC2\x85x"}), "key=\"\\xc2\\x85x\"");
  EXPECT_EQ(FormatLogField({"key", "\xE2\x80\xA8x"}), "key=\"\\xe2\\x80\\xa8x\"");
  EXPECT_EQ(FormatLogField({"key", "\x9B\xC3\xA9\xFF\xE2\x80"}), "key=\"\\x9b\xC3\xA9\\xff\\xe2\\x80\"");
}

// Returns what the console prints after the time.
std::string OnConsole(LogLevel level, std::string_view message, const LogFields& fields, ConsoleStyle style) {
  const std::string text = FormatForConsole({0, level, {}, message, fields}, style);
  return text.substr(text.find(' ') + 1);
}

TEST(Log, ConsoleWrapsBetweenWordsAndKeepsAFieldTogetherIfItFits) {
  const LogFields fields = {{"a", "one two"}, {"b", "three four five six seven"}};
  EXPECT_EQ(OnConsole(LogLevel::kInfo, "first s\u00e9cond thirdly 4", fields, {.width = 39}),
            "INFO  first s\u00e9cond thirdly\n"
            "                   4 a=\"one two\"\n"
            "                   b=\"three four five\n"
            "                   six seven\"\n");
}

TEST(Log, ConsolePrintsACommandLastUnquotedAndUnbroken) {
  const LogFields fields = {{"command", "raftly-client -ca 'a \"b\"' :8001 member list\n"}, {"see", "x"}};
  EXPECT_EQ(OnConsole(LogLevel::kError, "help", fields, {.width = 40}),
            "ERROR help see=x\n                   raftly-client -ca 'a \"b\"' :8001 member list\\x0a\n");
}

TEST(Log, ConsoleColoursLevelsAndRolesAndDimsFields) {
  EXPECT_EQ(OnConsole(LogLevel::kWarn, "won", {{"role", "Leader"}, {"term", "2"}}, {.width = 80, .colours = true}),
            "\x1b[1;38;5;172mWARN \x1b[0m won \x1b[1;38;5;34mrole=Leader\x1b[0m \x1b[2mterm=2\x1b[0m\n");
}

TEST(Log, JsonIsOneValidObjectPerLine) {
  EXPECT_EQ(FormatAsJson({1'500, LogLevel::kWarn, "n1", "it failed", {{"reason", "a\n\"\xFF"}}}),
            R"({"time":"1970-01-01T00:00:01.500Z","level":"WARN","node":"n1","msg":"it failed",)"
            "\"reason\":\"a\\n\\\"\uFFFD\"}\n");
}

TEST(Log, LinesAreCompleteAndInOrder) {
  Pipe pipe;
  {
    const Logger log("node1", LogLevel::kInfo, LogFormat::kText, pipe.writer());
    log.Debug("below the level");
    for (int i = 1; i <= 100; ++i) log.Info("line", {{"n", std::to_string(i)}});
    log.Flush(seconds(30));
  }
  pipe.CloseWriter();
  const std::string text = pipe.Read();
  size_t at = 0;
  for (int i = 1; i <= 100; ++i) {
    const std::string line = " INFO node1 line n=" + std::to_string(i) + "\n";
    ASSERT_NE(at = text.find(line, at), std::string::npos) << line;
  }
  EXPECT_EQ(text.find("below"), std::string::npos);
}

TEST(Log, LoggingNeverBlocksAndReportsDroppedLines) {
  Pipe pipe;
  const Logger log("node1", LogLevel::kInfo, LogFormat::kText, pipe.writer());
  const std::string long_value(1000, 'x');
  // Log far more than the pipe and the logger can buffer. If Info() blocked, this loop would hang.
  for (int i = 0; i < 5000; ++i) log.Info("line", {{"value", long_value}});
  EXPECT_GT(log.dropped(), 0u);
  EXPECT_LT(log.dropped(), 5000u);
  const std::string result = pipe.Read("lines dropped");
  EXPECT_THAT(result, HasSubstr("WARN node1 log lines dropped"));
}

TEST(Log, DestructorDoesNotWaitForReader) {
  Pipe pipe;
  auto log = std::make_unique<Logger>("node1", LogLevel::kInfo, LogFormat::kText, pipe.writer());
  for (int i = 0; i < 5000; ++i) log->Info(std::string(1000, 'x'));
  log.reset();  // must return although nobody reads the pipe
}

TEST(Log, LoggingToClosedPipeIsHarmless) {
  std::signal(SIGPIPE, SIG_IGN);
  Pipe pipe;
  const Logger log("node1", LogLevel::kInfo, LogFormat::kText, pipe.writer());
  pipe.CloseReader();
  log.Error("nobody reads this");
  log.Flush(seconds(30));
  EXPECT_EQ(log.dropped(), 0u);
}

}  // namespace
}  // namespace raftly
