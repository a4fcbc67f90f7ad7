#include "list_batch.hpp"

#include <algorithm>

namespace mqb::http_bulk {

namespace {

// These statuses can concern either the whole index or one document.
std::string rejection_hint(int status) {
    if (status != 403 && status != 404) return {};
    return sdk::join("; it is retried unless reject_statuses has ", status);
}

}  // namespace

void list_batch::begin_list(const list_request& list) {
    list_ = &list;
    indexes_.clear();
    body = list.layout.prefix;
}

bool list_batch::add_item(std::uint32_t index, std::string_view text) {
    constexpr std::uint64_t max_path_bytes = 3900;
    const list_layout& layout = list_->layout;
    if (!indexes_.empty()) {
        const std::uint64_t max_bytes = layout.content_type.empty() ? max_path_bytes : config_.max_request_bytes;
        const std::size_t bytes = body.size() + layout.separator.size() + text.size() + layout.suffix.size();
        if (indexes_.size() >= list_->max_items || bytes > max_bytes) return false;
        body += layout.separator;
    }
    body += text;
    indexes_.push_back(index);
    return true;
}

http_sink::step list_batch::send_list() {
    if (indexes_.empty()) return http_sink::step::confirm();
    body += list_->layout.suffix;
    if (!list_->layout.content_type.empty()) return send(list_->method, list_->path, list_->layout.content_type);
    const std::string path = std::exchange(body, {});
    return send(list_->method, path);
}

http_sink::step list_batch::refuse_list(std::string reason) const {
    if (list_->splits_on_reject && indexes_.size() > 1) return http_sink::step::split(std::move(reason));
    return http_sink::step::reject(std::move(reason));
}

http_sink::step list_batch::decode_error() {
    if (response.status == 414) return http_sink::step::split(http_sink::describe_failure(*this));
    http_sink::step decision = batch::decode_error();
    const bool is_refused = decision.next == http_sink::step::action::split && response.status != 413;
    if (is_refused) return refuse_list(decision.reason);
    decision.reason += rejection_hint(response.status);
    return decision;
}

bool list_batch::is_temporary(int status) const {
    if (std::ranges::count(config_.reject_statuses, status) != 0) return false;
    return config_.is_retryable(status) || status == 401 || status == 403 || status == 404;
}

void list_batch::fail_item(const item_failure& failure) {
    const std::string status = failure.status == 0 ? "" : sdk::join(" with status ", failure.status);
    const std::string reason = sdk::join("the server refused an item", status, ": ", failure.reason);
    if (!is_temporary(failure.status))
        reject(indexes_[failure.position], reason);
    else
        defer({reason + rejection_hint(failure.status), indexes_[failure.position], failure.status});
}

}  // namespace mqb::http_bulk
