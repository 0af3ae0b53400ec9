// The requests from peers that the core has not answered yet.
#pragma once

#include <map>
#include <utility>

#include "raftly/advanced/check.h"
#include "raftly/advanced/transport.h"

namespace raftly {

class IncomingCalls {
 public:
  struct Caller {
    ReplyFn reply;
    bool wants_peer_info = false;  // the reply must contain this node's PeerInfo
    Time received_at = {};
    bool is_member = false;
  };

  // Remembers a peer that waits for a reply. Returns the id under which to find it once the reply is ready.
  CallId Add(Caller caller) {
    callers_.emplace(++last_id_, std::move(caller));
    return last_id_;
  }
  Caller Take(CallId id) {
    auto found = callers_.extract(id);
    RAFTLY_CHECK(!found.empty(), "a peer's request would be answered twice");
    return std::move(found.mapped());
  }
  void FailAll(const absl::Status& why) {
    for (auto& [id, caller] : std::exchange(callers_, {})) caller.reply(why);
  }

 private:
  CallId last_id_;
  std::map<CallId, Caller> callers_;
};

}  // namespace raftly
