#include "stateful/store_client.hpp"

#include <utility>

namespace mqb::stateful {

using sdk::status;

// Repeating needs no delay, because the host holds the next call until it has reconnected.
status store_client::run() {
    if (call_.is_running()) return status::pending;
    status result = std::exchange(last_status_, status::done);
    while (result == status::done || result == status::retry) {
        started_.clear();
        for (store_request& request : requests)
            if (request.result == MQB_STORE_NOT_DONE) started_.push_back(&request);
        if (started_.empty()) return status::done;
        result = start();
    }
    if (result == status::pending || result == status::cancelled) return result;
    throw sdk::bad_config("the store has failed: ", call_.text());
}

void store_client::cancel() {
    if (call_.is_running()) store_->table->cancel(store_, call_.id());
}

status store_client::start() {
    if (store_ == nullptr) throw sdk::bad_config("the host provided no store");
    entries_.clear();
    for (store_request* request : started_) {
        request->scanned.clear();
        entries_.push_back({request->verb, request->condition, request->version, request->expiry_ns, sdk::text_of(request->key),
                            sdk::borrowed(request->value), request->verb == MQB_SCAN ? scan_limit : 0, 0});
    }
    outcomes_.assign(entries_.size(), {});
    found_bytes_ = 0;
    const auto count = static_cast<std::uint32_t>(entries_.size());
    call_.raw().entries = mqb_list_of(entries_.data(), count, sizeof(mqb_store_entry));
    call_.raw().outcomes = mqb_list_of(outcomes_.data(), count, sizeof(mqb_outcome));
    call_.raw().found = [](mqb_apply* raw, std::uint32_t index, mqb_text key, const mqb_buffer* value, std::uint64_t version,
                           std::uint64_t) {
        auto& self = sdk::outgoing<mqb_apply>::from(*raw).owner<store_client>();
        self.record_value(*self.started_[index], sdk::view(key), sdk::view(*value), version);
    };
    const auto on_completion = [](store_client& self, status completion) {
        self.record_results();
        self.last_status_ = completion;
        self.wake_();
    };
    const status result = call_.run([this](mqb_apply* raw) { return store_->table->apply(store_, raw); }, +on_completion, *this);
    if (result != status::pending) record_results();
    return result;
}

void store_client::record_results() {
    for (std::size_t i = 0; i < started_.size(); ++i) {
        store_request& request = *started_[i];
        request.result = outcomes_[i].result;
        if (request.verb == MQB_PUT && request.result == MQB_STORE_OK) request.version = outcomes_[i].number;
    }
}

void store_client::record_value(store_request& request, std::string_view key, std::string_view value, std::uint64_t version) {
    if (request.verb == MQB_SCAN) {
        request.scanned.emplace_back(key, value);
        return;
    }
    found_bytes_ += value.size();
    request.version = version;
    request.is_omitted = found_bytes_ > 16 * max_value_bytes && &request != requests.data();
    if (!request.is_omitted) request.value = value;
}

}  // namespace mqb::stateful
