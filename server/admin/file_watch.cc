#include "server/admin/file_watch.h"

#include <sys/stat.h>

#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"

namespace raftly {
namespace {

constexpr Duration kCheckInterval = std::chrono::seconds(1);

// Returns a text that changes whenever one of the files is written or replaced. If a path is a symbolic link, examines
// its target, because Kubernetes replaces files by changing a link.
std::string Fingerprint(const std::vector<std::string>& paths) {
  std::string fingerprint;
  for (const std::string& path : paths) {
    struct stat found {};
    if (stat(path.c_str(), &found) != 0) found = {};
    absl::StrAppend(&fingerprint, found.st_dev, "/", found.st_ino, "/", found.st_size, "/", found.st_mtim.tv_sec, "/",
                    found.st_mtim.tv_nsec, " ");
  }
  return fingerprint;
}

}  // namespace

FileWatch::FileWatch(std::vector<Files> files, const Logger& log) : log_(log) {
  for (Files& one : files) {
    std::string fingerprint = Fingerprint(one.paths);
    watched_.push_back({std::move(one), fingerprint, fingerprint});
  }
}

void FileWatch::Start() {
  if (!watched_.empty()) loop_.PostAt(loop_.Now() + kCheckInterval, [this] { CheckForChanges(); });
}

void FileWatch::CheckForChanges() {
  for (Watched& watched : watched_) {
    const std::string fingerprint = Fingerprint(watched.files.paths);
    // Reload only after the files have stayed unchanged between two checks. A certificate and its key are replaced one
    // after the other, and do not match in between.
    if (fingerprint != watched.read && fingerprint == watched.seen) Read(watched);
    watched.seen = fingerprint;
  }
  loop_.PostAt(loop_.Now() + kCheckInterval, [this] { CheckForChanges(); });
}

void FileWatch::ReadNow() {
  loop_.Post([this] {
    for (Watched& watched : watched_) Read(watched);
  });
}

void FileWatch::Read(Watched& watched) const {
  watched.read = Fingerprint(watched.files.paths);
  const auto changed = watched.files.read();
  if (!changed.ok()) {
    log_.Warn("cannot use changed files: keeping the previous contents",
              {{"what", watched.files.description}, {"reason", std::string(changed.status().message())}});
  } else if (*changed) {
    log_.Info("files reloaded", {{"what", watched.files.description}});
  }
}

}  // namespace raftly
