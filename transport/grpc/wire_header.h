// Converts a MessageHeader or a PeerInfo to and from the fields that messages in proto/raft.proto have in common.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "raft/core/messages.h"

namespace raftly {

template <class Message>
void EncodeHeader(const MessageHeader& header, Message& message) {
  if (!header.cluster_id.empty()) message.set_cluster_id(header.cluster_id);
  if (!header.to.empty()) message.set_to(header.to);
  if (!header.incarnation.empty()) message.set_from_incarnation(header.incarnation);
  if (!header.to_incarnation.empty()) message.set_to_incarnation(header.to_incarnation);
  if constexpr (requires { message.admission_keys(); }) {
    for (const std::string& key : header.admission_keys) message.add_admission_keys(key);
  }
  if constexpr (requires { message.to_held_index(); }) {
    message.set_to_held_term(header.to_held.term.value);
    message.set_to_held_index(header.to_held.index.value);
  }
  if constexpr (requires { message.from_start(); }) message.set_from_start(header.start);
  if constexpr (requires { message.wants_peer_info(); }) message.set_wants_peer_info(header.wants_peer_info);
}

template <class Message>
MessageHeader DecodeHeader(Message& message) {
  MessageHeader header{.cluster_id = std::move(*message.mutable_cluster_id()),
                       .to = std::move(*message.mutable_to()),
                       .incarnation = std::move(*message.mutable_from_incarnation()),
                       .to_incarnation = std::move(*message.mutable_to_incarnation())};
  if constexpr (requires { message.admission_keys(); }) {
    header.admission_keys.assign(message.admission_keys().begin(), message.admission_keys().end());
  }
  if constexpr (requires { message.to_held_index(); })
    header.to_held = {{message.to_held_term()}, {message.to_held_index()}};
  if constexpr (requires { message.from_start(); }) header.start = message.from_start();
  if constexpr (requires { message.wants_peer_info(); }) header.wants_peer_info = message.wants_peer_info();
  return header;
}

template <class Message>
void EncodePeerInfo(const std::optional<PeerInfo>& info, Message& message) {
  if (!info) return;
  message.set_incarnation(info->incarnation);
  message.set_version(info->version);
  message.set_start(info->start);
}

template <class Message>
std::optional<PeerInfo> DecodePeerInfo(const Message& message) {
  if (message.incarnation().empty()) return std::nullopt;
  return PeerInfo{message.incarnation(), message.version(), message.start()};
}

}  // namespace raftly
