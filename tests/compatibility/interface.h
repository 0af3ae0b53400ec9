// Describes public interfaces as sets of facts. Each fact is one line of text. A compatible change only adds facts.
#pragma once

#include <set>
#include <string>

namespace raftly::compatibility {

using Facts = std::set<std::string>;

// Returns the RPCs and the fields in proto/, and the bytes of a sample of every message.
// Aborts the program if a message type has no sample, or if decoding the bytes of a sample gives another value.
Facts WireFacts();

// Returns the operations, parameters, responses and JSON fields that the OpenAPI file at `path` describes.
Facts HttpFacts(const std::string& path);

}  // namespace raftly::compatibility
