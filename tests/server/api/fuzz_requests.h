// Generates requests that are almost valid: valid requests of every kind, with a few random changes.
#pragma once

#include <cstdint>
#include <random>
#include <string>
#include <utility>
#include <vector>

namespace raftly {

struct FuzzRequest {
  std::string method;
  std::string target;
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};

  // Returns the request as it is sent, with the correct Content-Length.
  std::string Bytes() const;
};

// Returns the first 400 bytes, with unprintable characters escaped.
std::string Printable(const std::string& bytes);

// Makes one random change: removes, duplicates, overwrites or inserts bytes.
void BreakBytes(std::string& bytes, std::mt19937_64& random);

class FuzzRequests {
 public:
  explicit FuzzRequests(uint64_t seed) : random_(seed) {}

  FuzzRequest Next();
  // Valid requests of every kind. A node with id node1 that leads a cluster of three nodes answers each with 200.
  static const std::vector<FuzzRequest>& Valid();

 private:
  size_t Below(size_t end) { return random_() % end; }
  bool OneIn(size_t n) { return Below(n) == 0; }
  template <class T>
  const T& Pick(const std::vector<T>& choices) {
    return choices[Below(choices.size())];
  }

  void BreakBody(std::string& body);
  void BreakJson(std::string& body);
  void BreakTarget(std::string& target);
  // Returns a JSON value that is likely to cause errors, or invalid JSON.
  std::string OddJson();

  std::mt19937_64 random_;
};

}  // namespace raftly
