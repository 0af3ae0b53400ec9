// raftly-load measures the throughput and the latencies of a running cluster.
#include <httplib.h>
#include <unistd.h>

#include <cstdio>
#include <fstream>
#include <iostream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/json.h"
#include "base/terminal.h"
#include "bench/load/generator.h"
#include "bench/load/options.h"
#include "bench/load/report.h"
#include "bench/load/watchers.h"
#include "server/http/client/http_client.h"

namespace raftly::load {
namespace {

bool Leads(const Address& address, const Options& options) {
  const Options::Api api = options.api;
  const auto trusted = ReadTlsFiles({.ca_certificates = {"ca", options.ca_certificates}});
  if (!trusted.ok()) return false;
  const auto created = NewHttpClient(address, options.ca_certificates.empty() ? nullptr : &*trusted);
  if (!created.ok()) return false;
  httplib::Client& client = **created;
  if (!options.token.empty()) client.set_bearer_token_auth(options.token);
  client.set_read_timeout(2);
  const bool etcd = api == Options::Api::kEtcd;
  auto answer = etcd ? client.Post("/v3/maintenance/status", "{}", "application/json") : client.Get("/status");
  if (!answer || answer->status != 200) return false;
  JsonDocument document(answer->body);
  const JsonObject body = document.object();
  if (!etcd) return body.Get<std::string>("state") == "Leader";
  const auto id = body.Get<JsonObject>("header").Get<std::string>("member_id");
  return document.ok() && id == body.Get<std::string>("leader");
}

// Asks the cluster for its leader, and removes all other endpoints from `options`.
absl::Status FindLeader(Options& options) {
  for (const Address& address : options.endpoints) {
    if (!Leads(address, options)) continue;
    options.endpoints = {address};
    return absl::OkStatus();
  }
  return absl::UnavailableError("none of the endpoints is the leader");
}

void ShowProgress(const Progress& progress) {
  if (isatty(STDERR_FILENO) == 0) return;
  std::fprintf(stderr, "\r%4.0f s  %9.0f/s  %llu failed ", Seconds(progress.elapsed),
               static_cast<double>(progress.done) / Seconds(progress.elapsed),
               static_cast<unsigned long long>(progress.failed));
}

void PrintRow(const char* what, const Histogram& histogram, const Result& result) {
  if (histogram.count() == 0) return;
  std::printf("%-4s %10.0f %9.3f %9.3f %9.3f %9.3f %9.3f %9.3f\n", what,
              static_cast<double>(histogram.count()) / Seconds(result.elapsed), Ms(histogram.Quantile(0.5)),
              Ms(histogram.Quantile(0.9)), Ms(histogram.Quantile(0.99)), Ms(histogram.Quantile(0.999)),
              Ms(histogram.max()), Ms(histogram.mean()));
}

void PrintFailures(const char* what, uint64_t count) {
  if (count > 0) std::printf("%s: %llu\n", what, static_cast<unsigned long long>(count));
}

void Print(const Result& result) {
  std::puts("     per second    p50 ms    p90 ms    p99 ms  p99.9 ms    max ms   mean ms");
  PrintRow("PUT", result.puts, result);
  PrintRow("GET", result.gets, result);
  for (const auto& [status, count] : result.rejected) {
    std::printf("responses with status %d: %llu\n", status, static_cast<unsigned long long>(count));
  }
  PrintFailures("broken connections or missing responses", result.broken);
  PrintFailures("not sent in time", result.unsent);
  PrintFailures("reconnects", result.reconnects);
  PrintFailures("failed connection attempts", result.connects_failed);
}

int Fail(const absl::Status& status) {
  PrintMessages(stderr, absl::StrCat("raftly-load: ", status.message(), "\n"));
  return 1;
}

int Main(const std::vector<std::string>& arguments) {
  auto options = ParseOptions(arguments);
  if (!options.ok()) return Fail(options.status());
  if (options->help) {
    std::cout << Usage();
    return 0;
  }
  if (options->leader) {
    if (absl::Status status = FindLeader(*options); !status.ok()) return Fail(status);
  }
  Watchers watchers(*options);
  if (absl::Status status = watchers.Connect(); !status.ok()) return Fail(status);
  watchers.Start();
  const auto result = Run(*options, ShowProgress);
  const Watchers::WatchStats watch_stats = watchers.Stop();
  if (!result.ok()) return Fail(result.status());
  if (isatty(STDERR_FILENO) != 0) std::fputc('\n', stderr);
  if (options->json == "-") {
    std::cout << JsonReport(*options, *result, watch_stats);
    return 0;
  }
  Print(*result);
  PrintRow("seen", watch_stats.latency, *result);
  PrintFailures("disconnected watchers", watch_stats.lost);
  if (options->json.empty()) return 0;
  std::ofstream file(options->json);
  file << JsonReport(*options, *result, watch_stats);
  file.close();
  return file ? 0 : Fail(absl::UnknownError(absl::StrCat("cannot write ", options->json)));
}

}  // namespace
}  // namespace raftly::load

int main(int argc, char** argv) { return raftly::load::Main(std::vector<std::string>(argv + 1, argv + argc)); }
