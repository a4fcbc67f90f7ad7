#include "http_sink/batch.hpp"

#include "http_sink/compressed_body.hpp"
#include "http_sink/dispatcher.hpp"

namespace mqb::http_sink {

void batch::take(std::uint32_t count) {
    if (count == 0) throw std::logic_error("a batch must keep at least one message");
    requeue_from(count);
}

void batch::append(detail::slice messages) {
    const std::uint32_t count = messages.end - messages.begin;
    parts_.push_back({std::move(messages), size_});
    size_ += count;
}

void batch::requeue_from(std::uint32_t first) {
    forget_outcomes(first);
    while (size_ > first) {
        detail::part& last = parts_.back();
        size_ = std::max(first, last.offset);
        const std::uint32_t cut = last.begin + (size_ - last.offset);
        dispatcher_->requeue({last.send, cut, last.end, last.ends_batch});
        last.end = cut;
        if (last.begin == last.end) parts_.pop_back();
    }
}

batch::location batch::locate(std::uint32_t index) const noexcept {
    const detail::part& owner = *std::prev(std::ranges::upper_bound(parts_, index, {}, &detail::part::offset));
    return {*owner.send->call, owner.begin + (index - owner.offset)};
}

batch::location batch::mark(std::uint32_t index) const noexcept {
    marked_ = std::max(marked_, index + 1);
    return locate(index);
}

sdk::message_view batch::message(std::uint32_t index) const noexcept {
    const location place = locate(index);
    return place.call[place.index];
}

void batch::confirm(std::uint32_t index) const noexcept {
    const location place = mark(index);
    place.call.done(place.index);
}

void batch::reject(std::uint32_t index, std::string_view reason) const noexcept {
    const location place = mark(index);
    place.call.refused(place.index, reason);
}

void batch::retry(std::uint32_t index, std::string_view reason) const noexcept {
    const location place = mark(index);
    place.call.again(place.index, reason);
}

bool batch::has_outcome(std::uint32_t index) const noexcept {
    const location place = locate(index);
    return place.call.outcome(place.index).result != MQB_UNSENT;
}

step batch::end_items(bool has_stored_item) {
    has_stored_item_ = has_stored_item;
    return {deferrals_.empty() ? step::action::confirm : step::action::by_items};
}

void batch::forget_outcomes(std::uint32_t first) const noexcept {
    for (; marked_ > first; --marked_) {
        const location place = locate(marked_ - 1);
        place.call.unsent(place.index);
    }
}

void batch::reply(std::uint32_t index, std::string_view payload, const sdk::metadata_block* metadata) const {
    const location place = locate(index);
    mqb_message answer;
    mqb_message_copy(&place.call.raw().messages, place.index, &answer);
    answer.payload = sdk::borrowed(payload);
    sdk::metadata_block inherited;
    if (metadata == nullptr)
        inherited.append_without(sdk::metadata_view(answer.metadata), [](std::string_view key) { return key == "mqb.types"; });
    answer.metadata = (metadata != nullptr ? *metadata : inherited).buffer();
    place.call.answer(place.index, answer);
    confirm(index);
}

void batch::note_key(std::string_view key) {
    if (wants_keys_) key_hashes_.push_back(std::hash<std::string_view>()(key));
}

void batch::run_alone() noexcept {
    wants_keys_ = false;
    key_hashes_.clear();
}

bool batch::is_overfull() const noexcept { return body.size() > dispatcher_->client().settings().max_request_bytes; }

bool batch::is_cancelled() const noexcept {
    return std::ranges::any_of(parts_, [](const detail::part& messages) { return messages.send->is_cancelled; });
}

step batch::send(std::string_view method, std::string_view path, std::string_view content_type) {
    const settings& config = dispatcher_->client().settings();
    request.method = method;
    request.url = dispatcher_->client().url_of(path);
    request.headers.clear();
    request.body = {};
    if (method == "GET" || method == "HEAD") return step::send();
    request.body = body;
    request.headers.text("content-type", content_type);
    if (config.compression != codec::compression::none && !body.empty() && body.size() >= config.compression_threshold_bytes) {
        compressed_body_ = compressed(dispatcher_->compressor(), body);
        request.body = compressed_body_;
        request.headers.text("content-encoding", codec::name_of(config.compression));
    }
    return step::send();
}

step batch::evaluate() {
    using http_client::fault;
    if (response.failure == fault::not_connected) return step::hold(describe_failure(*this));
    if (response.status == 0) return step::uncertain(describe_failure(*this));
    if (std::ranges::count(dispatcher_->client().settings().reject_statuses, response.status) != 0) return step::by_status();
    if (!response.is_success()) return decode_error();
    if (response.failure == fault::too_large) return step::split(describe_failure(*this) + "; raise max_response_bytes");
    if (response.failure != fault::none) return step::uncertain(describe_failure(*this));
    return decode();
}

step batch::decode_error() {
    const int status = response.status;
    const bool is_own_refusal = status < 500 && (selects_target() || selects_credentials());
    if (status == 429 || status == 500 || is_own_refusal) return step::by_status();
    if (dispatcher_->client().settings().is_retryable(status)) return step::suspect(describe_failure(*this));
    if (names_message(status)) return step::split(describe_failure(*this));
    return step::suspect(describe_failure(*this));
}

void batch::on_result() { dispatcher_->on_result(*this); }

}  // namespace mqb::http_sink
