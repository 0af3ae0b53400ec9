// A model says how an application would behave on a single machine that never fails. A run is linearizable if the
// model gives the responses that the clients received, in some order of the operations that agrees with their times.
//
//   struct CounterModel {
//     std::string Execute(const sim::Request& request) { return std::to_string(request.is_read ? value : ++value); }
//     bool operator==(const CounterModel&) const = default;
//     int value = 0;
//   };
//   std::unique_ptr<sim::Model> model = sim::ModelOf(CounterModel{});
//
// Most applications need only ModelOf. Derive from Model if a request has more than one correct response.
#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "raftly/sim/operation.h"

namespace raftly::sim {

// An operation in the form that the linearizability checker uses in its search for an order.
struct Step {
  const Operation* operation = nullptr;
  // True if the step never changes the application's state.
  bool read_only = false;
  // The search takes all steps that have a log index in the order of the log.
  std::optional<Index> index = {};
  // Distinguishes several steps of one write whose outcome is unknown. The search takes at most one of them.
  int variant = 0;
};

// One state of a model. The search copies the state before each step.
class Model {
 public:
  virtual ~Model() = default;

  // Executes the step. Returns false if the step's response is impossible in this state. A write whose outcome is
  // unknown has no response to compare.
  virtual bool Take(const Step& step) = 0;
  virtual std::unique_ptr<Model> Clone() const = 0;
  // `other` always has the same type as this model.
  virtual bool Equals(const Model& other) const = 0;
  // Equal states must have equal hashes. A good hash speeds up the search.
  virtual uint64_t Hash() const { return 0; }
  // Returns the response that this state would give to the request. Reports show it next to the actual response.
  virtual std::optional<std::string> ExpectedResponse(const Request&) const { return std::nullopt; }

  // Returns the steps for the operations of one partition. The search calls Plan once, on the initial state. Variants
  // of one write must be adjacent. The default uses Operation::index, which makes the search very fast.
  virtual std::vector<Step> Plan(const std::vector<const Operation*>& operations) {
    std::vector<Step> steps;
    for (const Operation* operation : operations) {
      if (operation->index == Index{0}) continue;
      // A write with Request::retry gets no index, because an earlier attempt may have taken effect.
      steps.push_back(
          {operation, operation->request.is_read, operation->request.retry ? std::nullopt : operation->index});
    }
    return steps;
  }
};

// A value that can be copied and compared, and that executes both writes and reads.
template <class State>
concept SequentialState = std::copyable<State> && std::equality_comparable<State> &&
    requires(State state, const Request& request) {
  { state.Execute(request) } -> std::convertible_to<std::string>;
};

// Returns a model that starts in the state `initial`, and accepts exactly the responses of State::Execute.
template <SequentialState State>
std::unique_ptr<Model> ModelOf(State initial) {
  class Sequential final : public Model {
   public:
    explicit Sequential(State state) : state_(std::move(state)) {}

    bool Take(const Step& step) override {
      const std::string response = state_.Execute(step.operation->request);
      return step.operation->outcome != Operation::Outcome::kOk || response == step.operation->response;
    }
    std::unique_ptr<Model> Clone() const override { return std::make_unique<Sequential>(state_); }
    bool Equals(const Model& other) const override { return state_ == static_cast<const Sequential&>(other).state_; }
    std::optional<std::string> ExpectedResponse(const Request& request) const override {
      return State(state_).Execute(request);
    }

   private:
    State state_;
  };
  return std::make_unique<Sequential>(std::move(initial));
}

}  // namespace raftly::sim
