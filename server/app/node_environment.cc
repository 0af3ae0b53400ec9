#include "server/app/node_environment.h"

#include <utility>

#include "server/app/replica_config.h"

namespace raftly {

NodeEnvironment::NodeEnvironment(const Options& options, const Logger& log,
                                 std::shared_ptr<PeerCredentials> credentials,
                                 NodeHost::OnPeerIdentityMismatch on_identity_mismatch)
    : host_(NodeOptionsOf(options), log, std::move(credentials), std::move(on_identity_mismatch)),
      rules_(options.id),
      network_(host_.transport(), options.id, rules_, loop(), host_.seed()) {}

void NodeEnvironment::Stop() {
  host_.threads().apply.Stop();  // it posts changes to the watches
  watch_loop_.Stop();
  host_.threads().Stop();
}

}  // namespace raftly
