// Implements HeldLease. One thread sends the keep-alives. Another one calls the application when the lease may be lost,
// because a keep-alive can block for longer than the lease lasts.
#include <algorithm>
#include <chrono>
#include <ctime>
#include <thread>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "raftly/client.h"
#include "server/client/endpoints.h"
#include "server/client/fork.h"

namespace raftly::client {
namespace {

constexpr std::chrono::milliseconds kKeepAliveRetryPause{100};
// Timeouts stand still while the machine is suspended, so the threads read the clock this often.
constexpr std::chrono::milliseconds kLeasePollInterval{100};

// A monotonic clock that also advances while the machine is suspended, which steady_clock does not do on Linux.
struct BootClock {
  using time_point = std::chrono::time_point<BootClock, std::chrono::nanoseconds>;

  static time_point now() {
    timespec time{};
#ifdef CLOCK_BOOTTIME
    clock_gettime(CLOCK_BOOTTIME, &time);
#else
    clock_gettime(CLOCK_MONOTONIC, &time);  // on macOS, this clock counts suspended time
#endif
    return time_point(std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec));
  }
};

// Waits until `time`, but at most for kLeasePollInterval. Returns false if `stop` is requested.
bool WaitBriefly(BootClock::time_point time, const std::stop_token& stop) {
  SleepUntil(Clock::now() + std::min<Clock::duration>(time - BootClock::now(), kLeasePollInterval), stop);
  return !stop.stop_requested();
}

}  // namespace

class HeldLease::Impl {
 public:
  // `sent` is when the keep-alive that returned `lease` was first sent.
  Impl(Client& client, Lease lease, BootClock::time_point sent, OnLost on_lost)
      : client_(client), lease_(std::move(lease)), on_lost_(std::move(on_lost)), safe_until_(sent + lease_.ttl) {
    renewer_ = std::jthread([this, sent](const std::stop_token& stop) { Renew(sent, stop); });
    if (on_lost_) reporter_ = std::jthread([this](const std::stop_token& stop) { ReportLoss(stop); });
    MutexLock lock(mutex_);
    client_.held_leases_.push_back(this);
  }

  ~Impl() {
    MutexLock lock(mutex_);
    std::erase(client_.held_leases_, this);
  }

  const Lease& lease() const { return lease_; }
  bool inherited() const { return origin_.inherited(); }

  // Returns why the lease may be lost, or Ok.
  absl::Status Loss() {
    MutexLock lock(mutex_);
    CheckExpiry();
    return loss_;
  }

  std::chrono::milliseconds TimeLeft() {
    MutexLock lock(mutex_);
    const BootClock::time_point now = BootClock::now();
    CheckExpiry();
    return loss_.ok() ? std::chrono::ceil<std::chrono::milliseconds>(safe_until_ - now) : std::chrono::milliseconds(0);
  }

  // Requires: the caller holds ForkSafeMutex().
  void MarkEnded(absl::string_view why) ABSL_NO_THREAD_SAFETY_ANALYSIS {
    if (loss_.ok()) loss_ = absl::NotFoundError(absl::StrCat("lease ", lease_.id, " has ended: ", why));
  }

 private:
  void CheckExpiry() ABSL_EXCLUSIVE_LOCKS_REQUIRED(mutex_) {
    if (!loss_.ok() || BootClock::now() < safe_until_) return;
    loss_ = absl::UnavailableError(
        absl::StrCat("lease ", lease_.id, " may have expired: no keep-alive has succeeded within its time to live",
                     last_keep_alive_.ok() ? "" : ": ", last_keep_alive_.message()));
  }

  // Continues when the lease only may be lost, because it often still exists, and should then last until its holder has
  // stopped working.
  void Renew(BootClock::time_point last_sent, const std::stop_token& stop) {
    const auto interval = lease_.ttl / 3;
    for (BootClock::time_point due = last_sent + interval; WaitBriefly(due, stop);) {
      const BootClock::time_point sent = BootClock::now();
      if (sent < due) continue;
      // The short deadline leaves time to try other nodes if one of them hangs.
      const absl::Status status = client_.KeepAlive(lease_.id, std::min(interval, client_.deadline_)).status();
      MutexLock lock(mutex_);
      if (absl::IsNotFound(status)) return MarkEnded(status.message());
      CheckExpiry();
      last_keep_alive_ = status;
      if (status.ok()) safe_until_ = sent + lease_.ttl;
      due = status.ok() ? sent + interval : BootClock::now() + kKeepAliveRetryPause;
    }
  }

  void ReportLoss(const std::stop_token& stop) {
    // Check once more after a stop: a holder that sees the flag and lets go at once must get its callback too.
    for (bool held = true; held;) {
      held = WaitBriefly(safe_until(), stop);
      if (const absl::Status loss = Loss(); !loss.ok()) return on_lost_(loss);
    }
  }

  BootClock::time_point safe_until() const {
    MutexLock lock(mutex_);
    return safe_until_;
  }

  Client& client_;
  const Lease lease_;
  const OnLost on_lost_;
  const Origin origin_;
  Mutex& mutex_ = ForkSafeMutex();
  BootClock::time_point safe_until_ ABSL_GUARDED_BY(mutex_);  // the lease cannot expire before this time
  absl::Status last_keep_alive_ ABSL_GUARDED_BY(mutex_);
  absl::Status loss_ ABSL_GUARDED_BY(mutex_);  // never changes once it is an error
  std::jthread renewer_, reporter_;
};

HeldLease::HeldLease(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

HeldLease::~HeldLease() {
  // A child process does not have the threads, and would wait for them forever.
  if (impl_->inherited()) std::ignore = impl_.release();
}

const Lease& HeldLease::lease() const { return impl_->lease(); }

bool HeldLease::may_be_lost() const { return impl_->inherited() || !impl_->Loss().ok(); }

std::chrono::milliseconds HeldLease::time_left() const {
  return impl_->inherited() ? std::chrono::milliseconds(0) : impl_->TimeLeft();
}

absl::StatusOr<std::unique_ptr<HeldLease>> Client::HoldLease(uint64_t id, HeldLease::OnLost on_lost) {
  BootClock::time_point sent = BootClock::now();
  auto lease = KeepAlive(id);
  // A node that hangs may have used up much of the time that we can rely on.
  if (lease.ok() && BootClock::now() > sent + lease->ttl / 3) {
    sent = BootClock::now();
    lease = KeepAlive(id);
  }
  if (!lease.ok()) return lease.status();
  return std::unique_ptr<HeldLease>(
      new HeldLease(std::make_unique<HeldLease::Impl>(*this, *std::move(lease), sent, std::move(on_lost))));
}

void Client::MarkRevoked(uint64_t id) {
  MutexLock lock(ForkSafeMutex());
  for (HeldLease::Impl* held : held_leases_) {
    if (held->lease().id == id) held->MarkEnded("this client has revoked it");
  }
}

}  // namespace raftly::client
