// Writes a key, and changes it only if no other client has done so in the meantime.
//
//   client localhost:8001 localhost:8002 localhost:8003
#include <iostream>

#include "raftly/client.h"

namespace {

int Fail(const absl::Status& status) {
  std::cerr << status << "\n";
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  namespace rc = raftly::client;
  const auto client = rc::Client::Open({.endpoints = {argv + 1, argv + argc}});
  if (!client.ok()) return Fail(client.status());

  const auto version = (*client)->Put("colour", "blue");
  if (!version.ok()) return Fail(version.status());

  const auto changed = (*client)->Put("colour", "red", {.if_version = *version});
  if (const auto other = rc::ConflictingVersion(changed.status())) {
    std::cout << "another client has written version " << *other << "\n";
  } else if (!changed.ok()) {
    return Fail(changed.status());
  }

  const auto colour = (*client)->Get("colour");
  if (!colour.ok()) return Fail(colour.status());
  std::cout << "colour = " << colour->value << "\n";
}
