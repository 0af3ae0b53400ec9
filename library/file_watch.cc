#include "library/file_watch.h"

#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/os/os.h"

namespace raftly {
namespace {

constexpr Duration kCheckInterval = std::chrono::seconds(1);

// Returns a text that changes whenever one of the files is written, is replaced or gets other permissions. If a path is
// a symbolic link, examines its target, because Kubernetes replaces files by changing a link.
std::string Fingerprint(const std::vector<std::string>& paths) {
  std::string fingerprint;
  for (const std::string& path : paths) {
    struct stat found {};
    if (stat(path.c_str(), &found) != 0) found = {};
    absl::StrAppend(&fingerprint, found.st_dev, "/", found.st_ino, "/", found.st_size, "/", os::ChangedAtNs(found),
                    " ");
  }
  return fingerprint;
}

}  // namespace

FileWatch::FileWatch(std::vector<Files> files, const Logger& log, std::function<void(std::string)> on_error)
    : log_(log), on_error_(std::move(on_error)) {
  for (Files& one : files) {
    std::string fingerprint = Fingerprint(one.paths);
    watched_.push_back({std::move(one), fingerprint, fingerprint});
  }
}

void FileWatch::Start() {
  ReadNow();
  if (!watched_.empty()) loop_.PostAt(loop_.Now() + kCheckInterval, [this] { CheckForChanges(); });
}

void FileWatch::CheckForChanges() {
  for (Watched& watched : watched_) {
    const std::string fingerprint = Fingerprint(watched.files.paths);
    // Reload only after the files have stayed unchanged between two checks. A certificate and its key are replaced one
    // after the other, and do not match in between. Retry after an error, whose cause may have passed.
    if ((fingerprint != watched.read || !watched.error.empty()) && fingerprint == watched.seen) Read(watched);
    watched.seen = fingerprint;
    watched.files.after_check();
  }
  loop_.PostAt(loop_.Now() + kCheckInterval, [this] { CheckForChanges(); });
}

void FileWatch::ReadNow() {
  loop_.Post([this] {
    for (Watched& watched : watched_) Read(watched);
  });
}

void FileWatch::Read(Watched& watched) const {
  const std::string before = std::exchange(watched.read, Fingerprint(watched.files.paths));
  const auto changed = watched.files.read();
  const std::string previous_error = std::exchange(watched.error, std::string(changed.status().message()));
  if (!changed.ok() && (watched.read != before || watched.error != previous_error)) {
    log_.Warn("cannot use changed files: keeping the previous contents",
              {{"what", watched.files.description}, {"reason", watched.error}});
  } else if (changed.ok() && (*changed || !previous_error.empty())) {
    log_.Write(previous_error.empty() ? LogLevel::kInfo : LogLevel::kWarn, "files reloaded",
               {{"what", watched.files.description}});
  }
  const auto unusable = std::ranges::find_if(watched_, [](const Watched& one) { return !one.error.empty(); });
  on_error_(unusable == watched_.end() ? "" : unusable->error);
}

}  // namespace raftly
