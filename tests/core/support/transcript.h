// Runs a test script on a small cluster of Raft cores. In the script, each command is followed by its expected output.
//
//   > timeout a
//   a: campaigns for term 1 (pre-vote)
//   a: Follower -> PreCandidate, term 0: election timeout
//
//   > deliver
//   a->b PreVote term 1, log ends 0:0
//
// The scripts are in testdata/. With RAFTLY_REGENERATE=1 the test rewrites them; review the diff. Commands:
//
//   nodes N [switch=off …]      creates a cluster of a, b, c …; a switch is a field of Protections
//   log NODE TERM:INDEX …       gives the node this initial log; only before all other commands
//   timeout NODE                moves the node's clock to its next deadline
//   tick MILLISECONDS           advances all clocks, deadlines included, without delivering messages
//   wait MILLISECONDS           advances all clocks, while disks and network work
//   disk [NODE …]               completes the writes of these nodes, or of all
//   deliver [FROM->TO]          delivers the messages in the network now, but not the ones that they cause
//   drop [FROM->TO]             drops the messages in the network now
//   settle                      runs disks and network until nothing is left to do
//   propose NODE DATA    read NODE
//   isolate NODE   cut A B   heal   crash NODE   wipe NODE
//   show                        prints the state of each node
#pragma once

#include <string>

namespace raftly {

// Runs a script. Returns it with the actual output below each command, and keeps comments (#) and blank lines.
std::string RunTranscript(const std::string& script);

}  // namespace raftly
