#include "server/http/connections.h"

#include <sys/socket.h>

#include <chrono>
#include <utility>

#include "server/http/http_connection.h"

namespace raftly {
namespace {

std::chrono::steady_clock::time_point Until(Time deadline) {
  return std::chrono::steady_clock::time_point(deadline.time_since_epoch());
}

}  // namespace

bool Connections::Add(int fd, std::shared_ptr<HttpConnection> connection) {
  MutexLock lock(mutex_);
  if (stopping_) return false;
  all_[fd].connection = std::move(connection);
  ++busy_;
  return true;
}

void Connections::Remove(int fd) {
  // Declared before the lock, so that the connection is destroyed and its socket closed after the lock is released.
  State removed;
  MutexLock lock(mutex_);
  const auto found = all_.find(fd);
  removed = std::move(found->second);
  all_.erase(found);
  if (removed.busy()) --busy_;
  changed_.NotifyAll();
}

size_t Connections::size() const {
  MutexLock lock(mutex_);
  return all_.size();
}

void Connections::WaitUntilFewerThan(size_t limit, Time deadline) const {
  MutexLock lock(mutex_);
  while (all_.size() >= limit && changed_.WaitUntil(mutex_, Until(deadline))) continue;
}

void Connections::Set(int fd, WaitingFor waiting_for, Time since, Time until) {
  MutexLock lock(mutex_);
  State& state = all_.at(fd);
  if (state.busy()) --busy_;
  state.waiting_for = waiting_for;
  state.since = since;
  state.until = until;
  if (state.busy()) {
    ++busy_;
  } else {
    if (busy_ == 0) changed_.NotifyAll();
    if (stopping_) shutdown(fd, SHUT_RD);
  }
}

bool Connections::WasClosedByServer(int fd) const {
  MutexLock lock(mutex_);
  return all_.at(fd).closed_by_server;
}

void Connections::End(int fd, State& state) {
  state.closed_by_server = true;
  state.until = Time::max();
  shutdown(fd, state.busy() ? SHUT_RDWR : SHUT_RD);
}

bool Connections::CloseLongestWaiting(WaitingFor waiting_for, Time before) {
  MutexLock lock(mutex_);
  auto longest = all_.end();
  for (auto one = all_.begin(); one != all_.end(); ++one) {
    const State& state = one->second;
    if (state.waiting_for != waiting_for || state.closed_by_server || state.since >= before) continue;
    if (longest == all_.end() || state.since < longest->second.since) longest = one;
  }
  if (longest == all_.end()) return false;
  End(longest->first, longest->second);
  return true;
}

void Connections::OnTick(Time now) {
  MutexLock lock(mutex_);
  for (auto& [fd, state] : all_) {
    if (state.until >= now) continue;
    if (state.waiting_for != WaitingFor::kResponse) {
      End(fd, state);
    } else {
      state.until = Time::max();
      state.connection->Wake();
    }
  }
}

void Connections::DisableKeepAlive() {
  MutexLock lock(mutex_);
  keep_alive_disabled_ = true;
}

bool Connections::keep_alive_disabled() const {
  MutexLock lock(mutex_);
  return keep_alive_disabled_;
}

void Connections::BeginStop() {
  MutexLock lock(mutex_);
  keep_alive_disabled_ = true;
  stopping_ = true;
  for (const auto& [fd, state] : all_) {
    if (!state.busy()) shutdown(fd, SHUT_RD);
  }
}

bool Connections::stopping() const {
  MutexLock lock(mutex_);
  return stopping_;
}

bool Connections::WaitUntilIdle(Time deadline) const {
  MutexLock lock(mutex_);
  while (busy_ > 0) {
    if (!changed_.WaitUntil(mutex_, Until(deadline))) return busy_ == 0;
  }
  return true;
}

void Connections::CloseAll() {
  MutexLock lock(mutex_);
  for (const auto& [fd, state] : all_) shutdown(fd, SHUT_RDWR);
}

void Connections::Clear() {
  std::unordered_map<int, State> all;
  {
    MutexLock lock(mutex_);
    all.swap(all_);
    busy_ = 0;
  }
  // Destroy the streamed responses now, while their data sources still exist. The connections themselves may live
  // longer, because other threads can hold references to them.
  for (auto& [fd, state] : all) state.connection->DropStream();
}

}  // namespace raftly
