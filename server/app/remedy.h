// Tells the operator how to repair a node that cannot start, or has stopped, because of its data directory.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "server/api/cluster/remedy_formatter.h"
#include "server/app/config/options.h"

namespace raftly {

RemedyFormatter RemedyFormatterOf(const Options& options);

// Returns the lines that follow the error `why`, or "" if there is no advice for it. The indented ones are shell
// commands, in which the operator must fill in placeholders such as <token-file>.
std::string DescribeRemedy(const absl::Status& why, const Options& options);

}  // namespace raftly
