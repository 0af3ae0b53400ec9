// Narrates what clients send and which answers they get. A call and its answer are one step, unless another step comes
// between them.
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "chaos/story/narration.h"

namespace raftly {
namespace {

bool IsRead(const TraceEvent& call) { return call.Get(field::kDo) == "get"; }
std::string ClientOf(const TraceEvent& call) { return absl::StrCat("Client ", call.Get(field::kClient)); }

// A random client follows redirects within one call, so it talks to the cluster as a whole.
std::string ResponderOf(const TraceEvent& call) { return IsRandomCall(call) ? "The cluster" : call.Get(field::kNode); }
std::string ResponderOf(const TraceEvent& call, const TraceEvent& answer) {
  return answer.Has(field::kBy) ? answer.Get(field::kBy) : ResponderOf(call);
}

std::string ConditionOf(const TraceEvent& call) {
  if (!call.Has(field::kIfVersion)) return "";
  const uint64_t version = call.Get(field::kIfVersion);
  return absl::StrCat(" (only if ", call.Get(field::kKey),
                      version == 0 ? " does not exist" : absl::StrCat(" still has version ", version), ")");
}

std::string CallSentence(const TraceEvent& call) {
  const std::string node = IsRandomCall(call) ? "the cluster" : call.Get(field::kNode);
  if (node.empty()) return absl::StrCat(ClientOf(call), " finds no leader for ", RequestOf(call), ".");
  if (IsRead(call)) return absl::StrCat(ClientOf(call), " asks ", node, " for ", call.Get(field::kKey), ".");
  return absl::StrCat(ClientOf(call), " sends ", RequestOf(call), ConditionOf(call),
                      call.Get(field::kAttempt) > 1 ? " again, to " : " to ", node, ".");
}

// Explains why it was too early to confirm the write `entry` to its client, for example "no disk has stored this
// write". Returns "" if a majority of the voters has the write on disk.
std::string DoubtAbout(const Narration& narration, const NodeView& node, const ViewEntry& entry) {
  const ReplayedCluster& view = narration.view;
  std::vector<NodeId> holders = view.Holders(entry);
  if (holders.empty()) return "no node has this write";
  const auto minority = [&](const std::vector<NodeId>& ids, const char* what) -> std::string {
    for (const std::vector<NodeId>* list : {&node.voters, &node.outgoing}) {
      const auto voters = static_cast<size_t>(
          std::ranges::count_if(ids, [&](const NodeId& id) { return std::ranges::count(*list, id) > 0; }));
      if (list->empty() || 2 * voters > list->size()) continue;
      return absl::StrCat("only ", JoinWithAnd(ids), ids.size() == 1 ? " has " : " have ", what, ": ", voters, " of ",
                          list->size(), voters == ids.size() ? " nodes" : " voters");
    }
    return "";
  };
  if (std::string doubt = minority(holders, "this write"); !doubt.empty()) return doubt;
  std::erase_if(holders, [&](const NodeId& id) { return !view.node(id).HasOnDisk(entry); });
  return holders.empty() ? "no disk has stored this write" : minority(holders, "this write on disk");
}

class ClientNarrator {
 public:
  void operator()(Narration& narration, const TraceEvent& event) {
    if (event.type == EventType::kCall) OnCall(narration, event);
    if (event.type == EventType::kAnswer) OnAnswer(narration, event);
  }

 private:
  struct OpenCall {
    const TraceEvent* call = nullptr;
    size_t step = 0;
  };
  // The value that a key must have according to the confirmed writes.
  struct Expected {
    std::optional<std::string> value;
    int open_writes = 0;  // writes to this key that may still take effect
    bool only_additions = true;
    size_t changed = 0;  // position of the latest call or answer of a write to this key
  };

  static std::string KeyOf(const char* prefix, const TraceEvent& call) {
    const int attempt = call.Get(field::kAttempt);
    return absl::StrCat(prefix, call.Get(field::kOp), attempt > 1 ? absl::StrCat(".", attempt) : "");
  }

  void OnCall(Narration& narration, const TraceEvent& call) {
    calls_[call.Get(field::kOp)] = {&call, narration.steps.size()};
    DraftStep& step = narration.Begin("client", call);
    step.key = KeyOf("op:", call);
    step.variant = kOpenCall;
    step.tally = {"a request is sent", "$ requests are sent"};
    step.pinned = call.Get(field::kOp) == narration.focus.op() && call.Get(field::kAttempt) == 1;
    step.text.Add(CallSentence(call));
    const NodeId node = call.Get(field::kNode);
    const bool needs_majority = step.pinned && !IsRandomCall(call) && !node.empty() &&
                                narration.view.node(node).leads() && !narration.view.node(node).paused &&
                                narration.view.node(node).voters.size() > 1 &&
                                ProtectionsOf(narration.experiment).quorum_commit && !IsForeignRun(narration.events);
    step.text.Add(absl::StrCat(ResponderOf(call), needs_majority ? " does not answer yet: it is waiting for a majority."
                                                                 : " does not answer yet."));
    if (IsRead(call)) return;
    Expected& expected = expected_[call.Get(field::kKey)];
    expected.changed = call.position;
    if (call.Get(field::kAttempt) == 1) ++expected.open_writes;
  }

  void OnAnswer(Narration& narration, const TraceEvent& answer) {
    const auto open = calls_.extract(answer.Get(field::kOp));
    if (open.empty()) return;
    const TraceEvent& call = *open.mapped().call;
    const bool at_once = open.mapped().step + 1 == narration.steps.size();
    DraftStep& step = at_once ? narration.steps.back() : narration.Begin("client", answer);
    step.text = {};
    if (at_once) {
      step.Include(answer);
      step.text.Add(CallSentence(call));
    } else {
      step.key = KeyOf("answer:", call);
    }
    const std::string outcome = answer.Get(field::kOutcome);
    step.variant = absl::StrCat(IsRead(call) ? "read " : "write ", outcome);
    // If other steps lie between call and answer, the sentence must say which request it is about.
    const std::string about =
        at_once ? "" : absl::StrCat(" to ", RequestOf(call), " from client ", call.Get(field::kClient));
    if (outcome != "ok") {
      TellFailure(step, call, answer, about);
    } else if (IsRead(call)) {
      TellValue(narration, step, call, answer, about);
    } else {
      TellConfirmation(narration, step, call, answer, about);
    }
  }

  static void TellFailure(DraftStep& step, const TraceEvent& call, const TraceEvent& answer, const std::string& about) {
    const std::string node = ResponderOf(call);
    if (answer.Get(field::kOutcome) == "unknown") {
      step.tally = {"a request gets no answer", "$ requests get no answer"};
      step.text.Add(about.empty()
                        ? absl::StrCat(node, " does not ", IsRead(call) ? "answer." : "confirm it.")
                        : absl::StrCat(node, " has not ", IsRead(call) ? "answered " : "confirmed ", RequestOf(call),
                                       ", and client ", call.Get(field::kClient), " stops waiting."));
      return;
    }
    step.tally = {"a request is refused", "$ requests are refused"};
    const std::string why = answer.Get(field::kWhy);
    if (answer.Get(field::kOutcome) == "rejected" && call.Has(field::kIfVersion) && why.empty()) {
      return step.text.Add(absl::StrCat(ResponderOf(call, answer), " rejects ", about.empty() ? "it" : RequestOf(call),
                                        ", because its condition does not hold."));
    }
    // A summary may merge refused requests only if their reasons are equal, apart from numbers.
    std::remove_copy_if(why.begin(), why.end(), std::back_inserter(step.variant), absl::ascii_isdigit);
    if (answer.Get(field::kDown)) return step.text.Add(absl::StrCat(node, " is down, so the request fails."));
    step.text.Add(node.empty() ? "The request is refused."
                               : absl::StrCat(node, " refuses ", about.empty() ? "it" : RequestOf(call),
                                              why.empty() ? "" : ": ", why, "."));
  }

  void TellValue(const Narration& narration, DraftStep& step, const TraceEvent& call, const TraceEvent& answer,
                 const std::string& about) {
    step.tally = {"a read is answered", "$ reads are answered"};
    const auto words = [](const std::optional<std::string>& value) {
      return value ? absl::StrCat("\"", absl::Utf8SafeCHexEscape(Shortened(*value)), "\"") : "\"not found\"";
    };
    const std::optional<std::string> value = answer.Find(field::kValue);
    const std::string sentence = absl::StrCat(ResponderOf(call, answer), " answers ", words(value), about);
    // The expected value is certain only if no write overlaps the read. It is never certain in a run with random
    // clients, because their transactions are not tracked here.
    const Expected& expected = expected_[call.Get(field::kKey)];
    const bool certain = expected.open_writes == 0 && expected.changed < call.position && !narration.experiment.swarm;
    if (!certain || value == expected.value) return step.text.Add(sentence + ".");
    const std::string although = absl::StrCat(", although the confirmed value is ", words(expected.value), ".");
    step.text.Add(sentence + although);
    step.damage = absl::StrCat(ClientOf(call), " reads ", words(value), " for ", call.Get(field::kKey), although);
  }

  void TellConfirmation(Narration& narration, DraftStep& step, const TraceEvent& call, const TraceEvent& answer,
                        const std::string& about) {
    step.tally = {"a write is confirmed", "$ writes are confirmed"};
    step.pinned = step.pinned || call.Get(field::kOp) == narration.focus.op();
    Expect(call, answer);
    const NodeView& node = narration.view.node(call.Get(field::kNode));
    const ViewEntry entry{answer.Get(field::kIndex), answer.Get(field::kTerm), call.Get(field::kText),
                          EntryKind::kWrite, call.Get(field::kLabel)};
    const std::string doubt = entry.index == 0 ? "" : DoubtAbout(narration, node, entry);
    const size_t copies = narration.view.Holders(entry).size();
    if (copies > 0) narration.committed[entry] = true;
    if (IsRandomCall(call)) ConfirmLatest(narration, entry.command);
    const std::string result =
        call.Get(field::kDo) == "command" ? "\"" + Shortened(answer.Get(field::kText)) + "\"" : "OK";
    const std::string sentence = absl::StrCat(ResponderOf(call, answer), " answers ", result, about);
    if (doubt.empty()) {
      const bool explain = step.pinned && node.voters.size() > 1 && 2 * copies > node.voters.size();
      return step.text.Add(sentence + (explain ? " once a majority has stored it." : "."));
    }
    step.text.Add(absl::StrCat(sentence, ", although ", doubt, "."));
    step.damage = absl::StrCat(ClientOf(call), " gets an OK, although ", doubt, ".");
  }

  // The answer to a random client names no log entry, so this function takes the latest one with the same command.
  static void ConfirmLatest(Narration& narration, const std::string& command) {
    const auto latest = std::find_if(narration.committed.rbegin(), narration.committed.rend(),
                                     [&](const auto& committed) { return committed.first.command == command; });
    if (latest != narration.committed.rend()) latest->second = true;
  }

  // Applies a confirmed write to the expected value of its key.
  void Expect(const TraceEvent& call, const TraceEvent& answer) {
    Expected& expected = expected_[call.Get(field::kKey)];
    const std::string verb = call.Get(field::kDo);
    expected.only_additions = expected.only_additions && verb == "add";
    // If this write overlapped another, their order and so the key's value are unknown. To record that, leave the write
    // in `open_writes`. Additions are an exception, because their order does not matter.
    if (expected.changed == call.position || expected.only_additions) --expected.open_writes;
    expected.changed = answer.position;
    if (verb == "put") expected.value = call.Get(field::kValue);
    if (verb == "append") expected.value = expected.value.value_or("") + call.Get(field::kValue);
    if (verb == "delete") expected.value.reset();
    int64_t sum = 0;
    int64_t operand = 0;
    if (verb == "add" && absl::SimpleAtoi(expected.value.value_or("0"), &sum) &&
        absl::SimpleAtoi(call.Get(field::kValue), &operand) && !__builtin_add_overflow(sum, operand, &sum)) {
      expected.value = absl::StrCat(sum);
    }
  }

  std::map<uint64_t, OpenCall> calls_;
  std::map<std::string, Expected> expected_;
};

}  // namespace

std::string RequestOf(const TraceEvent& call) {
  if (IsRead(call)) return absl::StrCat("the read of ", call.Get(field::kKey));
  if (call.Get(field::kDo) == "command") return absl::StrCat("the command \"", Shortened(call.Get(field::kText)), "\"");
  if (call.Get(field::kDo) == "txn") return "a transaction";
  return call.Get(field::kDo) == "delete" ? absl::StrCat("the deletion of ", call.Get(field::kKey))
                                          : absl::StrCat("the write ", CallLabel(call));
}

Narrator NewClientNarrator() { return ClientNarrator(); }

}  // namespace raftly
