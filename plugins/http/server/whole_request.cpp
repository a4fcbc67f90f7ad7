// A request whose body is one message.
#include "codec/broken.hpp"
#include "content_coding.hpp"
#include "net/headers.hpp"
#include "server/service.hpp"

namespace mqb::http {

namespace {

class whole_request final : public exchange {
public:
    whole_request(setup with, const request_head& head) : exchange(std::move(with)), announced_(head.content_length.value_or(0)) {
        if (owner_->settings().hmac) headers_ = head.headers;
        if (owner_->settings().compression_enabled) reply_coding_ = preferred_coding(net::value_of(head.headers.view(), "accept-encoding"));
    }

    bool work() override { return is_finished() || decompress_slice(); }
    void forget(std::uint64_t /*index*/) noexcept override { is_unsettled_ = false; }

    std::vector<sdk::message_id> unsettled_ids() const override {
        if (!is_unsettled_) return {};
        return {*message_.id};
    }

    bool is_paused() const noexcept override { return awaits_room_ && !is_finished(); }

    // The rest of the body stays in the socket while the route's queue is full.
    void pause_if_full() {
        if (awaits_room_ || is_finished() || !owner_->has_read_enough()) return;
        awaits_room_ = true;
        owner_->after_backlog(shared_from_this(), [this] {
            awaits_room_ = false;
            resume_reading();
        });
    }

private:
    void add_data(std::string_view data) override {
        collect(body_, data, announced_);
        pause_if_full();
    }

    void complete() override {
        restart_timeout();
        if (const std::string_view why = owner_->access().verify_signature(headers_.view(), body_); !why.empty())
            return finish(text_response(401, why));
        if (coding_ == codec::compression::none) return submit(std::move(body_));
        decoder_ = std::make_unique<body_decoder>(coding_);
        unread_ = body_;
        if (decompress_slice()) return;
        // Large bodies take turns, so that only one at a time grows towards the limit.
        restart_decompression();
        owner_->defer(shared_from_this());
    }

    void restart_decompression() {
        decoder_.reset();
        std::string().swap(message_.payload);
        unread_ = body_;
    }

    // True if the request is queued or answered.
    bool decompress_slice() {
        std::string& text = message_.payload;
        if (!decoder_) {
            decoder_ = std::make_unique<body_decoder>(coding_);
            text.reserve(std::min<std::uint64_t>(limit(), 256 << 20) + slice_bytes);
        }
        try {
            const bool has_more = decoder_->read(unread_, text, slice_bytes);
            if (text.size() > limit()) return finish(owner_->too_large()), true;
            if (has_more) return false;
            decoder_->check_end(unread_);
        } catch (const codec::broken& error) { return finish(service::undecodable(coding_, error)), true; }
        if (text.size() < text.capacity() / 2) text.shrink_to_fit();
        if (reserve(text.size())) submit(std::move(text));
        return true;
    }

    void submit(std::string payload) {
        if (!owner_->is_open()) return finish(service::stopping());
        if (!message_.id) sdk::make_uuid(message_.id.emplace().data());
        net::incoming message{std::move(payload), std::move(message_.metadata), message_.id};
        release_memory();
        reserve(0);
        if (owner_->settings().fire_and_forget && owner_->has_room()) {
            owner_->enqueue(std::move(message), {});
            return finish(service::accepted());
        }
        is_unsettled_ = true;
        owner_->enqueue(std::move(message), {shared_from_this(), std::nullopt, deadline_, reply_coding_});
    }

    void add_outcome(std::uint64_t /*index*/, outcome result) override { finish(std::move(result.answer)); }
    bool is_waiting_for_route() const noexcept override { return is_unsettled_ || !unread_.empty(); }

    void release_memory() noexcept override {
        unread_ = {};
        decoder_.reset();
        std::string().swap(body_);
        std::string().swap(message_.payload);
    }

    std::uint64_t limit() const noexcept { return owner_->settings().max_message_bytes; }

    const std::uint64_t announced_;
    sdk::metadata_block headers_;  // only to verify a signature
    codec::compression reply_coding_ = codec::compression::none;
    std::string body_;
    std::unique_ptr<body_decoder> decoder_;
    std::string_view unread_;  // of body_, by the decoder
    bool is_unsettled_ = false;
    bool awaits_room_ = false;
};

}  // namespace

std::shared_ptr<exchange> make_whole_request(exchange::setup with, const request_head& head) {
    auto request = std::make_shared<whole_request>(std::move(with), head);
    request->pause_if_full();
    return request;
}

}  // namespace mqb::http
