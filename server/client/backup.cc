#include "server/client/backup.h"

#include <fcntl.h>
#include <httplib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <thread>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "base/os/os.h"
#include "raft/storage/identity.h"
#include "raft/storage/partial_backup.h"
#include "server/app/offline/format_0/detector.h"
#include "server/client/endpoints.h"
#include "server/http/client/http_client.h"
#include "server/http/client/sigpipe_blocker.h"

namespace raftly {
namespace {

// How long to wait for the first byte of a backup. The server may have to create a large snapshot first.
constexpr int kAnswerSeconds = 120;
constexpr std::chrono::seconds kProbeInterval{1};
constexpr size_t kReadBufferBytes = size_t{1} << 20;

absl::Status Ignore(std::string_view) { return absl::OkStatus(); }

// Converts an HTTP error response to a status. Temporary errors become Unavailable, so that the caller tries another
// node.
absl::Status HttpError(const client::Response& response) {
  const bool temporary = response.status == 429 || response.status >= 500;
  return {temporary ? absl::StatusCode::kUnavailable : absl::StatusCode::kUnknown, client::Describe(response)};
}

absl::Status FileError(const std::string& path, const char* what) {
  return absl::InternalError(absl::StrCat(path, ": ", what, ": ", std::strerror(errno)));
}

// Passes the content of a file to the decoder, and adds the file's size to `bytes`.
absl::Status FeedFile(const std::string& path, SnapshotDecoder& decoder, SnapshotDecoder::OnBlock on_block,
                      uint64_t& bytes) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return FileError(path, "cannot be read");
  std::string buffer(kReadBufferBytes, '\0');
  while (file.read(buffer.data(), static_cast<std::streamsize>(buffer.size())), file.gcount() > 0) {
    const auto read = static_cast<size_t>(file.gcount());
    if (absl::Status status = decoder.Feed(std::string_view(buffer).substr(0, read), on_block); !status.ok())
      return status;
    bytes += read;
  }
  return absl::OkStatus();
}

BackupReport ReportOf(const SnapshotHeader& header, uint64_t bytes) {
  const auto id = DecodeClusterId(Entry{.type = EntryType::kConfig, .data = Bytes(header.configuration)});
  return {.header = header, .cluster_id = id.value_or(""), .bytes = bytes};
}

absl::Status WriteFully(int fd, const std::string& path, std::string_view data) {
  while (!data.empty()) {
    const ssize_t written = write(fd, data.data(), data.size());
    if (written < 0 && errno != EINTR) return FileError(path, "cannot be written");
    if (written > 0) data.remove_prefix(static_cast<size_t>(written));
  }
  return absl::OkStatus();
}

// Pipes and terminals have nothing to sync. They report EINVAL, which counts as success.
absl::Status SyncIfPossible(int fd, const std::string& path) {
  return os::Sync(fd) == 0 || errno == EINVAL ? absl::OkStatus() : FileError(path, "cannot be synced");
}

// Interrupts a download from a server that is frozen. A timeout cannot tell such a server from one that is taking a
// large snapshot. So while no data arrives, this class checks that the server answers other requests.
class FrozenServerCheck {
 public:
  FrozenServerCheck(httplib::Client& download, std::unique_ptr<httplib::Client> probe)
      : download_(download), probe_(std::move(probe)), thread_([this](const std::stop_token& stop) { Run(stop); }) {}

  void OnData() { received_ = true; }

 private:
  void Run(const std::stop_token& stop) {
    probe_->set_read_timeout(client::kMaxAttemptTimeout - kProbeInterval);
    const std::stop_callback closing(stop, [this] { probe_->stop(); });
    client::Clock::time_point alive = client::Clock::now();
    while (client::SleepUntil(client::Clock::now() + kProbeInterval, stop)) {
      if (received_.exchange(false) || probe_->Get("/healthz") || received_) alive = client::Clock::now();
      if (client::Clock::now() - alive >= client::kMaxAttemptTimeout) download_.stop();
    }
  }

  httplib::Client& download_;
  const std::unique_ptr<httplib::Client> probe_;
  std::atomic<bool> received_ = false;
  std::jthread thread_;
};

// Downloads a snapshot to an open file, pipe or device.
class Download {
 public:
  Download(int fd, std::string path, const std::function<void(uint64_t)>& progress)
      : fd_(fd), path_(std::move(path)), progress_(progress), decoder_(path_) {}

  // Lets the download begin again at another node. Requires: the output is a regular file in append mode.
  void AllowRestart() { restartable_ = true; }

  // Tries one node after the other, as long as the errors are temporary.
  absl::StatusOr<BackupReport> Run(const client::Endpoints& endpoints) {
    absl::StatusOr<BackupReport> report = absl::UnavailableError("");
    for (size_t index = 0; index < endpoints.size() && absl::IsUnavailable(report.status()); ++index) {
      // Do not try another node if part of the backup was written to an output that cannot be rewound, such as a pipe.
      if (bytes_ > 0 && !restartable_) break;
      report = From(endpoints, index);
    }
    if (!report.ok()) return report;
    if (absl::Status synced = SyncIfPossible(fd_, path_); !synced.ok()) return absl::DataLossError(synced.message());
    return report;
  }

 private:
  absl::StatusOr<BackupReport> From(const client::Endpoints& endpoints, size_t index) {
    if (bytes_ > 0) status_ = Restart();
    if (!status_.ok()) return status_;
    const SigpipeBlocker no_sigpipe;
    const auto connection = endpoints.Connect(index);
    connection->set_read_timeout(kAnswerSeconds);
    FrozenServerCheck check(*connection, endpoints.Connect(index));
    int status = 0;
    bool foreign = false;
    std::string error;
    const auto on_head = [&](const httplib::Response& response) {
      status = response.status;
      foreign = !ComesFromRaftly(response);
      return !foreign;
    };
    const auto on_data = [&](const char* data, size_t size) {
      check.OnData();
      if (status != 200) {
        if (error.size() < 4096) error.append(data, size);
        return true;
      }
      status_ = decoder_.Feed({data, size}, Ignore);
      if (status_.ok()) status_ = WriteFully(fd_, path_, {data, size});
      bytes_ += size;
      progress_(bytes_);
      return status_.ok();
    };
    const httplib::Result result = connection->Get("/api/snapshot", on_head, on_data);
    if (!status_.ok()) return status_;
    if (foreign) return absl::UnavailableError(endpoints.ExplainForeign(index, status));
    if (status == 0) return absl::UnavailableError(endpoints.Explain(index, result.error()));
    if (status != 200) return HttpError({.status = status, .body = error});
    if (absl::Status whole = decoder_.Finish(); !whole.ok()) {
      return absl::UnavailableError(
          absl::StrCat("the download was interrupted after ", bytes_, " bytes; run the same command again"));
    }
    return ReportOf(decoder_.header(), bytes_);
  }

  absl::Status Restart() {
    decoder_ = SnapshotDecoder(path_);
    bytes_ = 0;
    return ftruncate(fd_, 0) == 0 ? absl::OkStatus() : FileError(path_, "cannot be written");
  }

  const int fd_;
  const std::string path_;
  const std::function<void(uint64_t)>& progress_;
  SnapshotDecoder decoder_;
  absl::Status status_;
  uint64_t bytes_ = 0;
  bool restartable_ = false;
};

// Follows symbolic links and returns the final path, which need not exist. Requires: the links contain no loop.
std::filesystem::path FollowLinks(const std::filesystem::path& path) {
  std::error_code not_a_link;
  const std::filesystem::path target = std::filesystem::read_symlink(path, not_a_link);
  return not_a_link ? path : FollowLinks(path.parent_path() / target);
}

absl::Status SyncDirectoryOf(const std::filesystem::path& file) {
  const std::string directory = file.parent_path() / ".";
  const int fd = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return FileError(directory, "cannot be synced");
  const absl::Cleanup closer = [fd] { close(fd); };
  return SyncIfPossible(fd, directory);
}

absl::StatusOr<BackupReport> DownloadToFile(const client::Endpoints& endpoints, const std::string& path,
                                            const std::function<void(uint64_t)>& progress) {
  const auto created = PartialBackup::Create(path);
  if (!created.ok()) return created.status();
  const PartialBackup& part = **created;
  Download download(part.fd(), part.path(), progress);
  download.AllowRestart();
  absl::StatusOr<BackupReport> report = download.Run(endpoints);
  if (!report.ok()) return report;
  if (absl::Status ours = part.CheckStillOurs(); !ours.ok()) return ours;
  if (std::rename(part.path().c_str(), path.c_str()) != 0) return FileError(path, "cannot rename the downloaded file");
  if (absl::Status synced = SyncDirectoryOf(path); !synced.ok()) return synced;
  return report;
}

}  // namespace

bool IsStandardOutput(const std::string& path) {
  struct stat file = {}, output = {};
  return path == "-" || (stat(path.c_str(), &file) == 0 && fstat(STDOUT_FILENO, &output) == 0 &&
                         file.st_dev == output.st_dev && file.st_ino == output.st_ino);
}

absl::StatusOr<BackupReport> TakeBackup(const client::Endpoints& endpoints, const std::string& path,
                                        const std::function<void(uint64_t)>& progress) {
  if (IsStandardOutput(path)) return Download(STDOUT_FILENO, "standard output", progress).Run(endpoints);
  struct stat file = {};
  const bool regular = stat(path.c_str(), &file) == 0 ? S_ISREG(file.st_mode) : errno == ENOENT;
  if (regular) return DownloadToFile(endpoints, FollowLinks(path), progress);
  const int fd = open(path.c_str(), O_WRONLY | O_NOCTTY | O_CLOEXEC);
  if (fd < 0) return FileError(path, "cannot be written");
  const absl::Cleanup closer = [fd] { close(fd); };
  return Download(fd, path, progress).Run(endpoints);
}

absl::StatusOr<BackupReport> VerifyBackup(const std::string& path) {
  SnapshotDecoder decoder(path);
  format_0::Detector detector;
  const auto detect = [&](std::string_view block) {
    if (decoder.header().machine == kKvFormatName) detector.Feed(block);
    return absl::OkStatus();
  };
  uint64_t bytes = 0;
  if (absl::Status status = FeedFile(path, decoder, detect, bytes); !status.ok()) return status;
  if (absl::Status status = decoder.Finish(); !status.ok()) return status;
  BackupReport report = ReportOf(decoder.header(), bytes);
  if (report.header.machine != kKvFormatName) return report;
  report.format = detector.FormatOf(report.header);
  if (!report.format) return absl::DataLossError(path + ": is intact, but has a layout that this version cannot read");
  return report;
}

std::string Describe(const BackupReport& report) {
  const LogPosition at = report.header.last_included;
  return absl::StrCat("index ", at.index.value, ", term ", at.term.value, ", cluster ",
                      report.cluster_id.empty() ? "unknown" : report.cluster_id, ", ", report.bytes, " bytes",
                      report.format ? absl::StrCat(", format ", *report.format) : "");
}

}  // namespace raftly
