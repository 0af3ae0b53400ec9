// Turns a Remedy into a shell command that an operator can run as it is.
#pragma once

#include <map>
#include <string>

#include "raft/membership/remedy.h"

namespace raftly {

// Builds commands from the addresses and security settings in this node's flags.
struct RemedyFormatter {
  // Returns a call of raftly-client that goes to some of `members`, or of raftly-server -recover. Requires: the remedy
  // does not start a node.
  std::string CommandFor(const Remedy& remedy, const std::map<NodeId, Member>& members) const;

  std::map<NodeId, Member> given = {};  // the addresses in -peers and -http-peers
  std::string data_dir = {};
  bool https = false;
  std::string ca_file = {};
  bool needs_token = false;
};

}  // namespace raftly
