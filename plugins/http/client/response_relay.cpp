#include "client/response_relay.hpp"

#include "mapping.hpp"

namespace mqb::http {

response_relay::response_relay(session& through, authenticated_call& call, mqb_publisher& target, item_format format,
                               sdk::metadata_block metadata, std::function<void()> on_end)
    : session_(through), call_(call), target_(target), splitter_(format, through.settings().max_response_bytes),
      metadata_(sdk::metadata_block().append_without(metadata.view(), [](std::string_view name) { return name == "content-encoding"; })),
      on_end_(std::move(on_end)) {}

bool response_relay::on_data(std::string_view data) {
    if (is_sending_) return false;
    if (!decoder_) decoder_.emplace(call_.response.headers.view());
    decoder_->feed(data);
    constexpr std::size_t max_decoded_bytes = 64 << 10;  // for one send
    bool is_consumed = false;
    for (std::size_t decoded = 0; !is_consumed && (items_.empty() || decoded < max_decoded_bytes);) {
        const std::string_view piece = decoder_->next();
        is_consumed = piece.empty();
        decoded += piece.size();
        splitter_.feed(piece);
        take_items();
    }
    if (!is_consumed) decoder_->expect_again(data);
    if (!items_.empty()) send();
    return is_consumed;
}

void response_relay::finish() {
    is_finished_ = true;
    if (error_.empty() && call_.response.failure != http_client::fault::none) error_ = describe_failure(call_);
    is_final_ = is_final_ || call_.response.failure == http_client::fault::too_large;
    if (!is_sending_) close_stream();
}

void response_relay::cancel() {
    is_cancelled_ = true;
    if (is_sending_) target_.table->cancel(&target_, sending_.id());
}

void response_relay::take_items() {
    while (std::optional<item> one = splitter_.next()) add_item(std::move(*one), false);
}

void response_relay::add_item(item one, bool is_end, bool is_error) {
    sdk::metadata_block metadata = item_metadata(metadata_, count_++, one);
    metadata.text("http_stream_end", is_end ? "true" : "false");
    if (is_error) metadata.text("http_stream_error", "true");
    items_.push_back({std::move(one.payload), std::move(metadata), std::nullopt});
}

// The result is always posted, because this may run inside a callback of libcurl.
void response_relay::send() {
    messages_.assign(items_.size(), mqb_message{});
    outcomes_.assign(items_.size(), mqb_outcome{});
    for (std::size_t i = 0; i < items_.size(); ++i) {
        sdk::make_uuid(messages_[i].id);
        messages_[i].payload = sdk::borrowed(items_[i].payload);
        messages_[i].metadata = items_[i].metadata.buffer();
    }
    const auto count = static_cast<std::uint32_t>(items_.size());
    sending_.raw().messages = mqb_list_of(messages_.data(), count, sizeof(mqb_message));
    sending_.raw().outcomes = mqb_list_of(outcomes_.data(), count, sizeof(mqb_outcome));
    is_sending_ = true;
    constexpr auto ended = [](response_relay& self, sdk::status /*answer*/) { self.session_.post([&self] { self.on_sent(); }); };
    const sdk::status answer = sending_.run([this](mqb_send* raw) { return target_.table->send(&target_, raw); }, +ended, *this);
    if (answer != sdk::status::pending) ended(*this, answer);
}

void response_relay::on_sent() {
    is_sending_ = false;
    items_.clear();
    for (std::uint32_t i = 0; i < outcomes_.size(); ++i) {
        const std::int32_t result = outcomes_[i].result;
        is_final_ = is_final_ || (result != MQB_UNSENT && result != MQB_AGAIN);
        if (result == MQB_DONE || !error_.empty()) continue;
        const std::string& why = sending_.text(i).empty() ? sending_.text() : sending_.text(i);
        error_ = "stream_response_to: " + (why.empty() ? "an item was not sent" : why);
    }
    if (is_finished_)
        close_stream();
    else if (error_.empty())
        session_.resume(call_);
    else
        session_.cancel(call_);
}

// A stream that fails before anything is delivered leaves no trace, so that a retry starts cleanly.
void response_relay::close_stream() {
    if (is_cancelled_ && !is_closed_ && error_.empty()) error_ = "the request was cancelled";
    const bool is_skipped = std::exchange(is_closed_, true) || is_cancelled_ || (!error_.empty() && !is_final_);
    if (is_skipped) return std::function(on_end_)();  // it destroys this object
    if (error_.empty()) {
        try {
            if (decoder_) decoder_->check_end();
            splitter_.finish();
            take_items();
        } catch (const sdk::failure& error) { error_ = error.what(); }
    }
    if (!error_.empty()) add_item({error_, {}, {}}, false, true);
    add_item({}, true);
    send();
}

}  // namespace mqb::http
