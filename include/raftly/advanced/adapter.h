// Turns an application's state machine into the interface that a node and the simulator use.
#pragma once

#include <memory>
#include <string>

#include "raftly/advanced/raw_state_machine.h"
#include "raftly/state_machine.h"

namespace raftly {

// Passes only commands on, executes each request id once, keeps the records of a DiskStateMachine, and turns exceptions
// into errors. Every error of the application has the code Internal.
class Adapter : public RawStateMachine {
 public:
  virtual StateMachine& inner() const = 0;
};

// `application` becomes the name of the snapshot format.
std::unique_ptr<Adapter> Adapt(const std::shared_ptr<StateMachine>& machine, std::string application);

}  // namespace raftly
