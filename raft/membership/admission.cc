#include "raft/membership/admission.h"

#include <algorithm>
#include <random>
#include <vector>

#include "raft/storage/identity.h"

namespace raftly {

namespace {

// Compares two secrets without stopping at the first difference. Otherwise an attacker could tell from the response
// time how many bytes of a guess were right.
bool SameSecret(const std::string& a, const std::string& b) {
  if (a.size() != b.size()) return false;
  int difference = 0;
  for (size_t i = 0; i < a.size(); ++i) difference |= a[i] ^ b[i];
  return difference == 0;
}

bool HasAdmissionKey(const Request& request, const std::string& key) {
  const std::vector<std::string>& sent = HeaderOf(request).admission_keys;
  return std::any_of(sent.begin(), sent.end(), [&](const std::string& one) { return SameSecret(one, key); });
}

}  // namespace

std::string RandomAdmissionKey() {
  std::random_device device;
  std::uniform_int_distribution<uint64_t> bits;
  const uint64_t high = bits(device);
  return UniqueId(high, bits(device));
}

Members WithAdmissionKeys(const Members& current, Members next, const NodeId& leader,
                          const std::function<std::string()>& new_key) {
  const bool removes_a_node = std::any_of(current.nodes.begin(), current.nodes.end(),
                                          [&](const auto& node) { return !next.configuration.IsMember(node.first); });
  // A leader generates a new admission key whenever it removes a node, to lock that node out. But a leader that removed
  // itself knows the key that it generated. So the next leader must generate another one.
  const bool chosen_by_removed_leader =
      !current.key_changed_by.empty() && !current.configuration.IsMember(current.key_changed_by);
  const bool changes_key = removes_a_node || chosen_by_removed_leader;
  std::vector<std::string>& keys = next.admission_keys = current.admission_keys;
  if (changes_key || keys.empty()) keys.push_back(new_key());
  if (keys.size() > kMaxAdmissionKeys) keys.erase(keys.begin());
  next.key_changed_by = changes_key ? leader : NodeId();
  return next;
}

bool Admission::IsProvenMember(const Request& request, const Members& latest, bool latest_is_committed) const {
  const NodeId& from = SenderOf(request);
  const std::vector<std::string>& keys = latest.admission_keys;
  if (named_by_operator_.contains(from)) return true;
  if (keys.empty()) return named_by_peers_.contains(from);
  if (HasAdmissionKey(request, keys.back())) return true;
  if (latest_is_committed) return false;
  // Senders prove their membership with a secret key from the log. The newest key may be uncommitted, so a real member
  // may not have it. Therefore also accept the previous key. If there is no previous key, accept a sender that a peer
  // has named as a member.
  if (keys.size() == 1) return named_by_peers_.contains(from);
  return !latest.key_changed_by.empty() && HasAdmissionKey(request, keys[keys.size() - 2]);
}

}  // namespace raftly
