#include "raft/adapter/request_table.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "raft/adapter/envelope.h"

namespace raftly {
namespace {

// The records are "forgotten" = "<index>", and "request/<id>" = "<index> <result>". A request whose result
// was dropped has the value "<index>".
constexpr char kForgottenKey[] = "forgotten";
constexpr std::string_view kRequestPrefix = "request/";

std::string KeyOfRequest(std::string_view id) { return std::string(kRequestPrefix).append(id); }

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): the results are moved out of the records
absl::StatusOr<RequestTable> RequestTable::FromRecords(Records records) {
  RequestTable table;
  for (auto& [key, value] : records) {
    const bool is_request = key.starts_with(kRequestPrefix);
    if ((!is_request && key != kForgottenKey) || value.empty()) continue;
    const size_t space = value.find(' ');
    const std::optional<uint64_t> index = ParseNumber<uint64_t>(std::string_view(value).substr(0, space));
    const bool has_result = space != value.npos;
    if (!index || (has_result && !is_request))
      return absl::DataLossError(absl::StrCat("the record \"", key, "\" is malformed"));
    if (!is_request) {
      table.forgotten_through_ = Index{*index};
      continue;
    }
    const auto& request = table.oldest_first_.emplace_back(std::make_shared<Request>(
        Request{.id = key.substr(kRequestPrefix.size()), .index = Index{*index}, .result_dropped = !has_result}));
    if (has_result) request->result = std::move(value.erase(0, space + 1));
    table.by_id_.emplace(request->id, request);
  }
  std::sort(table.oldest_first_.begin(), table.oldest_first_.end(),
            [](const auto& a, const auto& b) { return a->index < b->index; });
  for (const auto& request : table.oldest_first_) {
    request->offset = table.end_offset_;
    table.end_offset_ += request->result.size();
  }
  table.EndBatch();
  return table;
}

std::string RequestTable::ValueOf(const Request& request) const {
  return KeepsResult(request) ? absl::StrCat(request.index.value, " ", request.result)
                              : absl::StrCat(request.index.value);
}

Records RequestTable::ToRecords() const {
  Records records{{kForgottenKey, absl::StrCat(forgotten_through_.value)}};
  for (const auto& request : oldest_first_) records.emplace(KeyOfRequest(request->id), ValueOf(*request));
  return records;
}

std::shared_ptr<const RequestTable::Request> RequestTable::Find(std::string_view id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

// Every attempt has a higher index than the one in its id.
bool RequestTable::MayHaveForgotten(std::string_view id) const {
  return IndexOfRequestId(id).value_or(Index{}) < forgotten_through_;
}

std::shared_ptr<RequestTable::Request> RequestTable::Add(std::string_view id, Index index, uint32_t limit) {
  auto request = std::make_shared<Request>(Request{std::string(id), index});
  oldest_first_.push_back(request);
  by_id_.emplace(request->id, request);
  changed_[request->id] = request;
  while (oldest_first_.size() > limit) {
    const Request& oldest = *oldest_first_.front();
    ForgetThrough(oldest.index);
    changed_[oldest.id] = nullptr;
    by_id_.erase(oldest.id);
    oldest_first_.pop_front();
    if (dropped_results_ > 0) --dropped_results_;
  }
  return request;
}

void RequestTable::ForgetThrough(Index index) {
  forgotten_through_ = std::max(forgotten_through_, index);
  has_forgotten_more_ = true;
}

void RequestTable::SetResult(Request& request, const std::string& result) {
  request.result = result;
  request.offset = end_offset_;
  end_offset_ += result.size();
}

// Returns the position in `oldest_first_` from which on all results are kept.
size_t RequestTable::FirstKeptResult() const {
  size_t first = dropped_results_;
  while (first < oldest_first_.size() && !KeepsResult(*oldest_first_[first])) ++first;
  return first;
}

Records RequestTable::ChangedRecords() const {
  Records records;
  for (size_t i = dropped_results_, end = FirstKeptResult(); i < end; ++i)
    records.emplace(KeyOfRequest(oldest_first_[i]->id), ValueOf(*oldest_first_[i]));
  if (has_forgotten_more_) records.emplace(kForgottenKey, absl::StrCat(forgotten_through_.value));
  for (const auto& [id, request] : changed_) records.emplace(KeyOfRequest(id), request ? ValueOf(*request) : "");
  return records;
}

void RequestTable::EndBatch() {
  for (const size_t end = FirstKeptResult(); dropped_results_ < end; ++dropped_results_) {
    Request& request = *oldest_first_[dropped_results_];
    request.result_dropped = true;
    std::string().swap(request.result);
  }
  batch_offset_ = end_offset_;
  changed_.clear();
  has_forgotten_more_ = false;
}

}  // namespace raftly
