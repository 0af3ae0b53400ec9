#include "raft/repair/application_file.h"

#include <utility>

namespace raftly {

std::string ApplicationPath(const std::string& directory) { return directory + "/application"; }

absl::StatusOr<std::optional<std::string>> ReadApplication(FileSystem& files, const std::string& directory) {
  absl::StatusOr<std::string> text = files.Read(ApplicationPath(directory));
  if (absl::IsNotFound(text.status())) return std::nullopt;
  if (!text.ok()) return text.status();
  if (text->ends_with('\n')) text->pop_back();
  return std::optional(*std::move(text));
}

absl::Status WriteApplication(FileSystem& files, const std::string& directory, const std::string& application) {
  return files.ReplaceAtomically(ApplicationPath(directory), application + "\n");
}

}  // namespace raftly
