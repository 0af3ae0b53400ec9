// /api/watch: streams changes of keys as Server-Sent Events (docs/api.md).
#pragma once

#include "server/http/router.h"
#include "server/kv/kv_service.h"
#include "server/kv/watch_hub.h"

namespace raftly {

// Adds /api/watch to `router`. `hub` and `service` must outlive `router`. Stopping `hub` ends all watches.
void RegisterWatchApi(Router& router, WatchHub& hub, KvService& service);

}  // namespace raftly
