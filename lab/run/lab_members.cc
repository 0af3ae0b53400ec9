// Actions of an experiment that change the members of the cluster or delete a data directory.
#include <utility>

#include "absl/strings/str_cat.h"
#include "lab/run/experiment_runner_impl.h"

namespace raftly {
namespace {

using Fields = Trace::Fields;

// How often to check for members that must be started or replaced, while the cluster recovers at the end of a run.
constexpr Duration kReconcileEvery = std::chrono::milliseconds(200);
constexpr Actor kOperator = 6001;

}  // namespace

std::optional<MembershipChangePlan> ExperimentRunner::PlanMembershipChange(const Action& action) {
  MembershipChangePlan plan{.promote = action.what == Action::Type::kMember && action.on};
  for (const auto& [names, planned] : {std::pair(&action.learn, &plan.learn), std::pair(&action.vote, &plan.vote),
                                       std::pair(&action.leave, &plan.leave)}) {
    const auto nodes = Resolve(*names);
    if (!nodes) return std::nullopt;
    for (const int node : *nodes) planned->insert(cluster_.id(node));
  }
  const auto replaced = Resolve({}, {action.replace});
  if (!replaced) return std::nullopt;
  if (!replaced->empty()) plan.replace = cluster_.id(replaced->front());
  return plan;
}

Fields ExperimentRunner::FieldsOf(const MembershipChangePlan& plan) {
  Fields fields = Fields::object();
  if (!plan.learn.empty()) fields["learn"] = plan.learn;
  if (plan.promote) fields["promote"] = true;
  if (!plan.vote.empty()) fields["vote"] = plan.vote;
  if (!plan.leave.empty()) fields["leave"] = plan.leave;
  if (!plan.replace.empty()) fields["replace"] = plan.replace;
  return fields;
}

void ExperimentRunner::RequestMembershipChange(size_t number, int node, const MembershipChangePlan& plan) {
  const auto on_response = [this, number, node](const absl::StatusOr<Applied>& began) {
    if (!over_) Add("change", ChangeOf(number, node, began));
  };
  if (!cluster_.up(node)) return on_response(absl::FailedPreconditionError("the node is down"));
  cluster_.ChangeMembers(
      node, [plan](const Members& now) { return Apply(plan, now); }, experiment_.actions[number].time, on_response);
}

void ExperimentRunner::Start(int node) {
  const bool is_spare = node >= cluster_.members() + experiment_.non_members;
  is_spare && !cluster_.is_deployed(node) ? cluster_.Join(node) : cluster_.Start(node);
}

// Deletes the node's data directory. Restarts the node if it was running.
void ExperimentRunner::LoseDirectory(int node) {
  const bool ran = cluster_.up(node);
  cluster_.Crash(node, SimDisk::Crash::kProcess);
  cluster_.LoseDirectory(node);
  if (ran) Start(node);
}

void ExperimentRunner::ReconcileMembers() {
  operator_.Reconcile();
  scheduler_.At(scheduler_.now() + kReconcileEvery, kOperator, [this] {
    if (!converged_ && !over_) ReconcileMembers();
  });
}

}  // namespace raftly
