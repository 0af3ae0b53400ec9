// The limit that gRPC and the disk set for three nodes, without any code of Raftly.
//
//   g++ -std=c++20 -O2 floor.cc -o floor $(pkg-config --libs grpc++)
//   ./floor DIRECTORY library IN_FLIGHT    prints the CPU time per command of 100 bytes
//   ./floor DIRECTORY http PORT            answers the requests of raftly-load
//
// In each round, a leader sends its batch to two followers on streams. Each process writes and syncs the bytes on a
// disk thread, and then the record of the log's end. A round for reads has no bytes and no syncs. Like the library, the
// mode "library" also wakes a thread for the state machine on each node, and one for callbacks. Nothing is parsed or
// stored.
#include <fcntl.h>
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <atomic>
#include <condition_variable>
#include <cstdio>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

namespace {

using Task = std::function<void()>;
bool is_library = false;

class Worker {
 public:
  Worker() {
    std::thread([this] { Run(); }).detach();
  }
  void Post(Task task) {
    std::unique_lock lock(mutex_);
    tasks_.push_back(std::move(task));
    lock.unlock();
    wake_.notify_one();
  }

 private:
  void Run() {
    while (true) {
      std::unique_lock lock(mutex_);
      wake_.wait(lock, [this] { return !tasks_.empty(); });
      const Task task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      task();
    }
  }
  std::mutex mutex_;
  std::condition_variable wake_;
  std::deque<Task> tasks_;
};

struct Log {
  explicit Log(const std::string& path) {
    data = open(path.c_str(), O_CREAT | O_RDWR, 0600), end = open((path + ".end").c_str(), O_CREAT | O_RDWR, 0600);
    unlink(path.c_str()), unlink((path + ".end").c_str());
    const std::string zeros(kBytes, 0);
    if (write(data, zeros.data(), kBytes) < 0 || write(end, zeros.data(), 8192) < 0 || fsync(data) || fsync(end))
      abort();
  }
  void Append(size_t size) {
    if (at + size > kBytes) at = 0;
    if (pwrite(data, batch.data(), size, std::exchange(at, at + size)) < 0 || fdatasync(data)) abort();
    if (pwrite(end, slot.data(), slot.size(), ++count % 2 * 4096) < 0 || fdatasync(end)) abort();
  }
  static constexpr size_t kBytes = 8 << 20;
  std::string batch = std::string(1 << 20, 'x'), slot = std::string(4096, 'e');
  int data, end;
  size_t at = 0, count = 0;
};

// Writes without waking the thread that polls the queue.
template <class Stream>
void Write(grpc::CompletionQueue& queue, Stream& stream, const std::string& bytes, Task& written) {
  const grpc::Slice slice(bytes);
  grpc_completion_queue_thread_local_cache_init(queue.cq());
  stream.Write(grpc::ByteBuffer(&slice, 1), &written);
  void* tag;
  int success;
  bool ok = true;
  if (!grpc_completion_queue_thread_local_cache_flush(queue.cq(), &tag, &success)) return;
  if (static_cast<grpc::internal::CompletionQueueTag*>(tag)->FinalizeResult(&tag, &ok)) (*static_cast<Task*>(tag))();
}

void RunNext(grpc::CompletionQueue& queue) {
  void* tag = nullptr;
  bool ok = true;
  if (!queue.Next(&tag, &ok) || !ok) _exit(0);
  (*static_cast<Task*>(tag))();
}

Task nothing = [] {};

[[noreturn]] void Follow(const std::string& address, Log log) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  grpc::AsyncGenericService service;
  grpc::ServerBuilder builder;
  builder.AddListeningPort(address, grpc::InsecureServerCredentials()).RegisterAsyncGenericService(&service);
  const auto queue = builder.AddCompletionQueue();
  const auto server = builder.BuildAndStart();
  grpc::GenericServerContext context;
  grpc::GenericServerAsyncReaderWriter stream(&context);
  service.RequestCall(&context, &stream, queue.get(), queue.get(), &nothing);
  RunNext(*queue);
  Worker disk, apply;
  grpc::ByteBuffer request;
  Task received;
  Task read = [&] { stream.Read(&request, &received); };
  received = [&] {
    if (request.Length() == 0) return Write(*queue, stream, "ok", read);
    disk.Post([&] { log.Append(request.Length()), Write(*queue, stream, "ok", read); });
    if (is_library) apply.Post(nothing);
  };
  read();
  while (true) RunNext(*queue);
}

double CpuSeconds(std::initializer_list<pid_t> processes) {
  double sum = 0;
  for (const pid_t process : processes) {
    clockid_t clock;
    timespec time;
    clock_getcpuclockid(process, &clock), clock_gettime(clock, &time);
    sum += time.tv_sec + time.tv_nsec / 1e9;
  }
  return sum;
}

// Sends one round at a time. Calls `committed` when a majority has answered, and `idle` when all have.
struct Leader {
  Leader(const std::string& directory, const std::string (&addresses)[2]) : log(directory + "/floor-log") {
    for (int i : {0, 1}) {
      contexts[i].set_wait_for_ready(true);
      streams[i] = grpc::GenericStub(grpc::CreateChannel(addresses[i], grpc::InsecureChannelCredentials()))
                       .PrepareCall(&contexts[i], "/floor", &queue);
      streams[i]->StartCall(&nothing);
      RunNext(queue);
    }
    std::thread([this] {
      while (true) RunNext(queue);
    }).detach();
  }
  void Send(size_t bytes) {
    missing = 5, answers = 0;
    for (int i : {0, 1}) {
      Write(queue, *streams[i], std::string(bytes, 'x'), finish);
      streams[i]->Read(&replies[i], &answer);
    }
    bytes == 0 ? answer() : disk.Post([this, bytes] { log.Append(bytes), answer(); });
  }

  Task committed = nothing, idle = nothing;
  Task finish = [this] { --missing == 0 ? idle() : void(); };
  Task answer = [this] { (++answers == 2 ? committed() : void()), finish(); };
  Log log;
  Worker disk;
  grpc::CompletionQueue queue;
  grpc::ClientContext contexts[2];
  grpc::ByteBuffer replies[2];
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> streams[2];
  std::atomic<int> missing = 0, answers = 0;
};

[[noreturn]] void MeasureLibrary(Leader& leader, int in_flight, std::initializer_list<pid_t> processes) {
  Worker apply, callbacks;
  std::atomic<int> rounds = 0;
  const Task begin = [&] { ++rounds, leader.Send(100 * in_flight); };
  leader.idle = [&] { apply.Post([&] { callbacks.Post(begin); }); };
  begin();
  usleep(500'000);
  const double cpu = CpuSeconds(processes);
  const int before = rounds;
  sleep(2);
  const int commands = (rounds - before) * in_flight;
  std::printf("%d commands/s, %.1f CPU us/command\n", commands / 2, (CpuSeconds(processes) - cpu) * 1e6 / commands);
  std::fflush(stdout), _exit(0);
}

// Takes whatever one read returns for one request, which is true for the small requests of raftly-load.
[[noreturn]] void ServeHttp(Leader& leader, uint16_t port) {
  const int one = 1, poller = epoll_create1(0), wake = eventfd(0, 0), listener = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
  setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) || listen(listener, 4096)) abort();
  const auto watch = [&](int fd, uint32_t flags) {
    epoll_event event{EPOLLIN | flags, {.fd = fd}};
    epoll_ctl(poller, EPOLL_CTL_ADD, fd, &event);
  };
  watch(listener, 0), watch(wake, EPOLLET);
  std::mutex mutex;
  std::vector<int> waiting, sent, done;
  size_t bytes = 0;
  bool busy = false;
  const auto send_next = [&](bool was_busy) {
    std::unique_lock lock(mutex);
    if ((busy && !was_busy) || !(busy = !waiting.empty())) return;
    sent = std::exchange(waiting, {});
    const size_t size = std::exchange(bytes, 0);
    lock.unlock();
    leader.Send(size);
  };
  leader.idle = [&] { send_next(true); };
  leader.committed = [&] {
    std::unique_lock lock(mutex);
    done.insert(done.end(), sent.begin(), sent.end());
    lock.unlock();
    eventfd_write(wake, 1);
  };
  const std::string response = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n" + std::string(100, 'x');
  while (true) {
    epoll_event events[256];
    for (int i = epoll_wait(poller, events, 256, -1); i-- > 0;) {
      const int fd = events[i].data.fd;
      char request[4096];
      if (fd == listener) {
        watch(accept(listener, nullptr, nullptr), 0);
      } else if (fd == wake) {
        std::unique_lock lock(mutex);
        const std::vector<int> clients = std::exchange(done, {});
        lock.unlock();
        for (const int client : clients) send(client, response.data(), response.size(), MSG_NOSIGNAL);
      } else if (read(fd, request, sizeof request) <= 0) {
        shutdown(fd, SHUT_RDWR), epoll_ctl(poller, EPOLL_CTL_DEL, fd, nullptr);  // keeps the number from being reused
      } else {
        const std::lock_guard lock(mutex);
        waiting.push_back(fd);
        if (request[0] == 'P') bytes += 116;
      }
    }
    send_next(false);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 4) return std::puts("Example: floor /dev/shm library 64"), 2;
  const std::string directory = argv[1], addresses[] = {"127.0.0.1:17111", "127.0.0.1:17112"};
  is_library = argv[2] == std::string("library");
  pid_t followers[2];
  for (int i : {0, 1}) {
    if ((followers[i] = fork()) == 0) Follow(addresses[i], Log(directory + "/floor-log" + std::to_string(i)));
  }
  usleep(300'000);
  Leader leader(directory, addresses);
  if (is_library) MeasureLibrary(leader, std::stoi(argv[3]), {getpid(), followers[0], followers[1]});
  ServeHttp(leader, std::stoi(argv[3]));
}
