// Narrates the faults and repairs of an experiment, events of processes and disks, and membership changes.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "chaos/story/narration.h"

namespace raftly {
namespace {

using Cause = SimObserver::Cause;
using Type = Action::Type;

const char* KindOfAction(const Action& action) {
  switch (action.what) {
    case Type::kCrash:
    case Type::kStop:
    case Type::kPowerLoss:
    case Type::kLoseDirectory:
      return "crash";
    case Type::kStart:
      return "restart";
    case Type::kHeal:
    case Type::kResume:
      return "repair";
    case Type::kSlowDisk:
    case Type::kDelay:
      return action.time == Duration() ? "repair" : "fault";
    case Type::kFullDisk:
      return action.on ? "fault" : "repair";
    case Type::kMember:
      return "members";
    case Type::kSnapshot:
      return "snapshot";
    default:
      return "fault";
  }
}

std::string MembershipRequest(const TraceEvent& event) {
  std::vector<std::string> parts;
  const auto add = [&](TraceField<std::set<NodeId>> key, const char* before, const char* after) {
    const std::set<NodeId> nodes = event.Get(key);
    if (!nodes.empty())
      parts.push_back(absl::StrCat(before, JoinWithAnd(std::vector(nodes.begin(), nodes.end())), after));
  };
  add(field::kLearn, "to add ", " without a vote");
  add(field::kVote, "to give ", " a vote");
  add(field::kLeave, "to remove ", "");
  if (event.Has(field::kPromote)) parts.emplace_back("to promote learners that have caught up");
  if (event.Has(field::kReplace)) parts.push_back(absl::StrCat("to admit ", event.Get(field::kReplace), " again"));
  return absl::StrCat("An operator asks ", event.Get(field::kNodes).front(), " ", JoinWithAnd(parts), ".");
}

void DescribeNetworkAction(Paragraph& text, const Action& action, std::vector<NodeId> nodes) {
  const int64_t ms = action.time / std::chrono::milliseconds(1);
  switch (action.what) {
    case Type::kIsolate:
    case Type::kPartition:
      if (nodes.empty()) return;
      std::sort(nodes.begin(), nodes.end());
      return text.Add(absl::StrCat("The network cuts ", JoinWithAnd(nodes), " off from the other nodes."));
    case Type::kCut:
      return text.AddLink(nodes[0], nodes[1], "The network now loses all messages $.");
    case Type::kDelay:
      return text.AddLink(
          nodes[0], nodes[1],
          ms == 0 ? "Messages $ are fast again." : absl::StrCat("Messages $ now take ", ms, " ms longer."));
    case Type::kLoss:
      return text.AddLink(nodes[0], nodes[1],
                          absl::StrCat("The network now loses ", action.number, "% of the messages $."));
    case Type::kDuplicate:
      return text.AddLink(nodes[0], nodes[1],
                          absl::StrCat("The network now duplicates ", action.number, "% of the messages $."));
    case Type::kHeal:
      if (nodes.empty()) return text.Add("The network is repaired.");
      return text.Add(nodes[0], "The links of $ are repaired.", "The links of $ are repaired.");
    default:
      return;
  }
}

// Describes an action on one node. Crashes, restarts and snapshots are not described here: the story tells them when
// the trace reports their effects.
void DescribeNodeAction(Paragraph& text, const Action& action, const NodeId& node) {
  const auto add = [&](const char* singular, const char* plural, const std::string& rest) {
    text.Add(node, absl::StrCat(singular, rest), absl::StrCat(plural, rest));
  };
  const int64_t ms = action.time / std::chrono::milliseconds(1);
  switch (action.what) {
    case Type::kClockSkew:
      if (action.number == 0) return add("The clock of $ runs", "The clocks of $ run", " correctly again.");
      return add("The clock of $ now runs ", "The clocks of $ now run ",
                 absl::StrCat(static_cast<double>(std::abs(action.number)) / 10'000, "% too ",
                              action.number < 0 ? "slowly." : "fast."));
    case Type::kSlowDisk:
      if (ms == 0) return add("The disk of $ is", "The disks of $ are", " fast again.");
      return add(
          "The disk of $ now needs ", "The disks of $ now need ",
          absl::StrCat(ms < 10'000 ? absl::StrCat(ms, " ms") : absl::StrCat(ms / 1000, " s"), " for each write."));
    case Type::kFullDisk:
      if (action.on) return add("The disk of $ is", "The disks of $ are", " full.");
      return add("The disk of $ has", "The disks of $ have", " free space again.");
    case Type::kFailSync:
      return add("The disk of $", "The disks of $", " will fail to store the next write.");
    case Type::kTimeOut:
      return add("The election timer of $ runs", "The election timers of $ run", " out early.");
    case Type::kFlipBit:
      return add("A bit flips on the disk of $", "Bits flip on the disks of $", ".");
    case Type::kFlipMemory:
      return add("In the memory of $", "In the memory of $", absl::StrCat(", a bit of ", action.key, " flips."));
    case Type::kBadSector:
      return add("A sector on the disk of $ becomes", "Sectors on the disks of $ become", " unreadable.");
    default:
      return;
  }
}

// Names an action as the experiment does, such as "full disk n1", or "end of full disk n1" if it removes that fault.
void LabelAction(Paragraph& label, const Action& action, const std::vector<NodeId>& nodes) {
  const bool has_rate =
      action.what == Type::kLoss || action.what == Type::kDuplicate || action.what == Type::kClockSkew;
  const bool ends = has_rate ? action.number == 0
                             : KindOfAction(action) == std::string_view("repair") && action.what != Type::kHeal &&
                                   action.what != Type::kResume;
  const std::string name =
      absl::StrCat(ends ? "end of " : "", absl::StrReplaceAll(std::string(NameOf(action.what)), {{"_", " "}}));
  if (action.what == Type::kMember) return label.Add("change members;");
  if (nodes.empty()) return label.Add(name + ";");
  if (!action.to.empty()) return label.AddLink(nodes[0], nodes[1], name + " $;");
  for (const NodeId& node : nodes) label.Add(node, name + " $;", name + " $;");
}

// Whether the action "drop_message" will hit its message. In another run, that number may be long gone, or never come.
bool DropsMessage(const Narration& narration, const TraceEvent& action) {
  return std::ranges::any_of(narration.After(action), [&](const TraceEvent& event) {
    return event.type == EventType::kLost && std::cmp_equal(event.Get(field::kN), action.Get(field::kOperand));
  });
}

void NarrateAction(Narration& narration, const TraceEvent& event) {
  const Action& action = narration.experiment.actions[event.Get(field::kAction)];
  // Experiments set election timeouts only to choose the next candidate. The election itself will be a step.
  if (IsClientOperation(action.what) || action.what == Type::kSetTimeout) return;
  if (action.what == Type::kTimeOut && !event.Has(field::kWhy)) {
    const NodeView& node = narration.view.node(event.Get(field::kNodes).front());
    if (!node.up || node.leads()) return;
  }
  if (narration.steps.empty() || !narration.steps.back().action || narration.steps.back().time != event.time) {
    narration.BeginAction(KindOfAction(action), absl::StrCat("action:", event.Get(field::kAction)), event);
  } else {
    narration.steps.back().Include(event);
  }
  DraftStep& step = narration.steps.back();
  if (event.Has(field::kWhy)) {
    const std::string why = event.Get(field::kWhy);
    return step.text.Add(absl::StrCat("The action \"", event.Get(field::kDo), "\" is skipped, because ",
                                      absl::StripPrefix(why, "not done: "), "."));
  }
  if (action.what == Type::kDropMessage) {
    if (!DropsMessage(narration, event))
      return step.text.Add(absl::StrCat("Dropping message ", action.number, " has no effect in this run."));
    step.text.Add(absl::StrCat("The network will lose message ", action.number, "."));
  }
  // Simultaneous actions share one step of the story. That step is a repair only if all its actions are repairs.
  if (step.kind == "repair") step.kind = KindOfAction(action);
  const std::vector<NodeId> nodes = event.Get(field::kNodes);
  LabelAction(step.fault, action, nodes);
  if (action.what == Type::kMember) return step.text.Add(MembershipRequest(event));
  DescribeNetworkAction(step.text, action, nodes);
  if (!nodes.empty()) DescribeNodeAction(step.text, action, nodes.front());
}

std::string PlainAbortReason(Cause cause, const std::string& why) {
  if (cause == Cause::kDiskFull) return "the disk is full";
  if (cause == Cause::kDiskError) return "the disk has reported an error";
  return cause == Cause::kCorruptData ? "the data is corrupt, and no other node can replace it" : why;
}

void NarrateProcess(Narration& narration, const TraceEvent& event) {
  const std::string what = event.Get(field::kWhat);
  const std::string why = event.Get(field::kWhy);
  const Cause cause = event.Get(field::kCause);
  const auto tell = [&](const char* kind, const char* singular, const char* plural, const std::string& rest) {
    narration.Continue(kind, event).text.Add(event.Get(field::kNode), singular + rest, plural + rest);
  };
  if (what == "killed" && narration.change.was_up) {
    cause == Cause::kShutdown ? tell("crash", "$ is", "$ are", " shut down.")
                              : tell("crash", "$ crashes", "$ crash", ".");
  }
  if (what == "power_lost" && narration.change.was_up) {
    tell("crash", "$ loses power", "$ lose power", why.empty() ? "." : absl::StrCat(" ", why, "."));
  }
  if (what == "aborted") tell("crash", "$ stops", "$ stop", absl::StrCat(": ", PlainAbortReason(cause, why), "."));
  if (what == "refused_to_start" && cause == Cause::kCorruptData) {
    tell("restart", "$ cannot read its log, and has", "$ cannot read their logs, and have", " to begin without data.");
  } else if (what == "refused_to_start") {
    tell("restart", "$ cannot", "$ cannot", absl::StrCat(" start: ", why, "."));
  }
  if (what == "lost_directory") tell("crash", "$ loses all its data", "$ lose all their data", ".");
  if (what == "paused") tell("fault", "$ freezes", "$ freeze", ".");
  if (what == "resumed") tell("repair", "$ continues", "$ continue", ".");
}

void NarrateRepair(Narration& narration, const TraceEvent& event) {
  const std::string what = event.Get(field::kWhat);
  if (what == "waits") return;
  DraftStep& step = narration.Continue("repair", event);
  const NodeId node = event.Get(field::kNode);
  if (what == "done") {
    step.text.Add(node, "$ fetches an intact copy from another node.", "$ fetch intact copies from other nodes.");
  } else {
    const std::string rest =
        absl::StrCat(" corrupt data ", event.Get(field::kPlace) == "disk" ? "on disk." : "in memory.");
    step.text.Add(node, "$ detects" + rest, "$ detect" + rest);
  }
}

void NarrateMembers(Narration& narration, const TraceEvent& event) {
  const NodeView& node = narration.view.node(event.Get(field::kNode));
  if (event.type == EventType::kChange && event.Get(field::kOutcome) == "refused") {
    narration.Continue("members", event).text.Add(absl::StrCat(node.id, " refuses: ", event.Get(field::kWhy), "."));
  } else if (event.type == EventType::kMembers && node.leads() && node.voters != narration.change.old_voters) {
    narration.Continue("members", event)
        .text.Add(absl::StrCat("For ", node.id, ", the voters are now ", JoinWithAnd(node.voters), "."));
  }
}

// The event with the fault's number only begins a step. The following events say what the fault does. A fault that does
// nothing leaves its step empty, and the story omits empty steps.
void NarrateRandomFault(Narration& narration, const TraceEvent& event) {
  const std::string what = event.Get(field::kWhat);
  if (event.Has(field::kNumber)) {
    narration.BeginAction("fault", absl::StrCat("random:", event.Get(field::kNumber)), event).fault.Add(what + ";");
    return;
  }
  const DraftStep* last = narration.steps.empty() ? nullptr : &narration.steps.back();
  if (last != nullptr && last->time == event.time && (last->action || last->kind == "crash")) {
    narration.steps.back().Include(event);
  } else {
    const char* kind = event.Get(field::kEnds) ? "repair" : "fault";
    narration.BeginAction(kind, "", event).fault.Add(absl::StrCat(kind, ";"));
  }
  narration.steps.back().text.Add(AsSentence(what));
}

}  // namespace

void NarrateFaults(Narration& narration, const TraceEvent& event) {
  const bool may_start =
      event.type == EventType::kProcess || event.type == EventType::kRecovered || event.type == EventType::kRepair;
  // The story does not mention that the initial members start.
  const bool booting = narration.steps.empty() && event.time == Duration();
  if (may_start && !booting && !narration.change.was_up && narration.view.node(event.Get(field::kNode)).up) {
    narration.Continue("restart", event).text.Add(event.Get(field::kNode), "$ starts.", "$ start.");
  }
  if (event.type == EventType::kAction) {
    NarrateAction(narration, event);
  } else if (event.type == EventType::kProcess) {
    NarrateProcess(narration, event);
  } else if (event.type == EventType::kRepair) {
    NarrateRepair(narration, event);
  } else if (event.type == EventType::kMembers || event.type == EventType::kChange) {
    NarrateMembers(narration, event);
  } else if (event.type == EventType::kFault) {
    NarrateRandomFault(narration, event);
  } else if (event.type == EventType::kClosing) {
    const char* text =
        IsForeignRun(narration.events) ? "All faults end." : "The experiment ends, and all faults are healed.";
    DraftStep& step = narration.BeginAction("closing", "closing", event);
    step.text.Add(text);
    step.fault.Add("end of all faults;");
  }
}

}  // namespace raftly
