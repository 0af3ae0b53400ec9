#include "raft/machine/request_table.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/parse_number.h"
#include "raft/machine/envelope.h"

namespace raftly {
namespace {

// The records are "forgotten" = "<index>", and "request/<id>" = "<index> <result>".
constexpr char kForgottenKey[] = "forgotten";
constexpr std::string_view kRequestPrefix = "request/";

std::string KeyOfRequest(std::string_view id) { return std::string(kRequestPrefix).append(id); }
std::string ValueOf(const RequestTable::Request& request) {
  return absl::StrCat(request.index.value, " ", request.result);
}

}  // namespace

absl::StatusOr<RequestTable> RequestTable::FromRecords(const Records& records) {
  RequestTable table;
  for (const auto& [key, value] : records) {
    const bool is_request = key.starts_with(kRequestPrefix);
    if ((!is_request && key != kForgottenKey) || value.empty()) continue;
    const size_t space = value.find(' ');
    const std::optional<uint64_t> index = ParseNumber<uint64_t>(std::string_view(value).substr(0, space));
    if (!index || is_request == (space == value.npos))
      return absl::DataLossError(absl::StrCat("the record \"", key, "\" is malformed"));
    if (!is_request) {
      table.forgotten_through_ = Index{*index};
      continue;
    }
    const auto& request = table.oldest_first_.emplace_back(
        std::make_shared<Request>(Request{key.substr(kRequestPrefix.size()), Index{*index}, value.substr(space + 1)}));
    table.by_id_.emplace(request->id, request);
  }
  std::sort(table.oldest_first_.begin(), table.oldest_first_.end(),
            [](const auto& a, const auto& b) { return a->index < b->index; });
  return table;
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
  }
  return request;
}

void RequestTable::ForgetThrough(Index index) {
  forgotten_through_ = std::max(forgotten_through_, index);
  has_forgotten_more_ = true;
}

Records RequestTable::ChangedRecords() const {
  Records records;
  if (has_forgotten_more_) records.emplace(kForgottenKey, absl::StrCat(forgotten_through_.value));
  for (const auto& [id, request] : changed_) records.emplace(KeyOfRequest(id), request ? ValueOf(*request) : "");
  return records;
}

void RequestTable::ClearChanges() {
  changed_.clear();
  has_forgotten_more_ = false;
}

}  // namespace raftly
