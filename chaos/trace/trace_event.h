// One event of a trace, for code that reads a run. chaos/trace/trace.h lists the types of events and their fields.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "raftly/time.h"

namespace raftly {

struct TraceEvent {
  size_t position = 0;  // index in the trace's list of events
  Duration time{};
  std::string type;
  nlohmann::ordered_json fields;

  // Each of these functions returns an empty value or 0 if the event lacks the field.
  std::string Text(const char* name) const { return Get<std::string>(name); }
  uint64_t Number(const char* name) const { return Get<uint64_t>(name); }
  std::vector<std::string> Names(const char* name) const { return Get<std::vector<std::string>>(name); }
  template <class T>
  T Get(const char* name) const {
    const auto field = fields.find(name);
    return field == fields.end() || field->is_null() ? T() : field->template get<T>();
  }
};

using TraceEvents = std::vector<TraceEvent>;

// Whether the event is a call of one of the simulator's random clients. A scripted operation has the same number as its
// client.
inline bool IsRandomCall(const TraceEvent& event) {
  return event.type == "call" && event.Number("op") != event.Number("client");
}

// An event of a trace, and its time.
struct TracePoint {
  size_t event = 0;
  Duration time{};
};

// A sentence that explains one event on the way to a violation. The story shows each clue as a step of the kind "clue".
struct Clue {
  TracePoint moment;
  std::string text;
  bool bad = false;  // the event does harm
};

}  // namespace raftly
