// Checks that the C++, CMake and Python code in the documents comes from programs that CI builds and runs.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

namespace raftly::style {
namespace {

namespace fs = std::filesystem;
using CodeLines = std::vector<std::string>;

CodeLines ReadLines(const fs::path& path) {
  CodeLines lines;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  return lines;
}

// Returns whether `program` contains the lines of `block` in a row, all indented by the same number of spaces.
bool IsExcerpt(const CodeLines& block, const CodeLines& program) {
  for (std::string indent; indent.size() <= 8; indent += "  ") {
    const auto same = [&](const std::string& line, const std::string& quoted) {
      return line == (quoted.empty() ? "" : indent + quoted);
    };
    if (std::search(program.begin(), program.end(), block.begin(), block.end(), same) != program.end()) return true;
  }
  return false;
}

std::vector<CodeLines> CodeBlocks(const fs::path& document) {
  std::vector<CodeLines> blocks;
  bool inside = false;
  for (const std::string& line : ReadLines(document)) {
    if (line.starts_with("```")) {
      inside = line == "```cpp" || line == "```c++" || line == "```cmake" || line == "```python" || line == "```py";
      if (inside) blocks.emplace_back();
    } else if (inside) {
      blocks.back().push_back(line);
    }
  }
  return blocks;
}

TEST(Examples, ExcerptMayBeIndentedButNotChanged) {
  const CodeLines program = {"if a:", "    b()", "", "    c()"};
  EXPECT_TRUE(IsExcerpt({"b()", "", "c()"}, program));
  EXPECT_FALSE(IsExcerpt({"b()", "c()"}, program));
  EXPECT_FALSE(IsExcerpt({"if a:", "b()"}, program));
}

TEST(Examples, CodeInDocumentsIsAnExcerptOfAnExample) {
  const fs::path root = fs::canonical(fs::path(RAFTLY_TEST_SOURCE_DIR) / "../..");
  std::vector<CodeLines> programs = {ReadLines(root / "tests/packaging/subdirectory/CMakeLists.txt")};
  for (const auto& file : fs::recursive_directory_iterator(root / "examples")) {
    if (file.is_regular_file() && file.path().extension() != ".md") programs.push_back(ReadLines(file.path()));
  }
  // formats_test.py takes the first Python block of formats.md from that page, and runs it.
  programs.push_back(CodeBlocks(root / "docs/formats.md").at(0));

  size_t blocks = 0;
  for (fs::recursive_directory_iterator file(root, fs::directory_options::skip_permission_denied), end; file != end;
       ++file) {
    const std::string name = file->path().filename().string();
    if (name.starts_with("build") || name.starts_with(".") || name == "node_modules") file.disable_recursion_pending();
    if (!name.ends_with(".md")) continue;
    for (const CodeLines& block : CodeBlocks(file->path())) {
      ++blocks;
      EXPECT_TRUE(std::ranges::any_of(programs, [&](const CodeLines& program) { return IsExcerpt(block, program); }))
          << fs::relative(file->path(), root).string() << ": this block is not an excerpt of a file in examples/:\n"
          << testing::PrintToString(block);
    }
  }
  EXPECT_GT(blocks, 5u) << "the documents were not found";
}

}  // namespace
}  // namespace raftly::style
