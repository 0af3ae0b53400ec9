// The stream of GET /api/watch, on which Client::Watch and Client::Follow are built.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include "absl/status/status.h"
#include "raftly/client.h"

namespace raftly::client {

// Gets the id of an event, and its change unless the event only reports the position. Returns false to end the watch.
using OnWatchEvent = std::function<bool(const std::string& id, std::optional<Change> change)>;

// The reaction of a watch if some nodes no longer store its changes, and the others are unavailable.
enum class IfGone { kWaitForOtherNodes, kFail };

// Like Client::Watch, but reports all events.
absl::Status WatchEvents(Endpoints& endpoints, std::chrono::milliseconds deadline, const WatchOptions& options,
                         IfGone if_gone, const OnWatchEvent& on_event, const std::stop_token& stop);

}  // namespace raftly::client
