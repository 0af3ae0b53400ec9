// Tests BindTo with a kernel that lets sockets share a port, as macOS does for :8001 and 127.0.0.1:8001.
#include "base/net/listener.h"

#include <gmock/gmock.h>
#include <sys/socket.h>

// The linker sends the calls of setsockopt here.
// NOLINTBEGIN(bugprone-reserved-identifier,readability-identifier-naming)
extern "C" int __real_setsockopt(int fd, int level, int name, const void* value, socklen_t size);
extern "C" int __wrap_setsockopt(int fd, int level, int name, const void* value, socklen_t size) {
  if (level == SOL_SOCKET && name == SO_REUSEADDR) __real_setsockopt(fd, level, SO_REUSEPORT, value, size);
  return __real_setsockopt(fd, level, name, value, size);
}
// NOLINTEND(bugprone-reserved-identifier,readability-identifier-naming)

namespace raftly {
namespace {

// Listens on `first`, and then tries to bind the same port of `second`.
absl::Status BindBeside(const std::string& first, const std::string& second) {
  const int listener = BindTo(first, 0).value();
  EXPECT_TRUE(Listen(listener, first).ok());
  const absl::StatusOr<int> other = BindTo(second, LocalAddress(listener).port);
  if (other.ok()) StopListening(*other);
  StopListening(listener);
  return other.status();
}

TEST(Listener, AllInterfacesAndLoopbackDoNotShareAPortInEitherOrder) {
  for (const char* all : {"", "0.0.0.0"}) {
    EXPECT_THAT(BindBeside("127.0.0.1", all).ToString(), ::testing::HasSubstr("in use"));
    EXPECT_THAT(BindBeside(all, "127.0.0.1").ToString(), ::testing::HasSubstr("in use"));
  }
}

TEST(Listener, DifferentAddressesMayUseTheSamePort) {
  EXPECT_EQ(BindBeside("127.0.0.1", "127.0.0.2"), absl::OkStatus());
}

}  // namespace
}  // namespace raftly
