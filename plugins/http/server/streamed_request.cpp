// A request whose NDJSON lines or SSE events are messages. It is answered when all of them are settled.
#include "codec/broken.hpp"
#include "content_coding.hpp"
#include "mapping.hpp"
#include "server/itemized_request.hpp"

namespace mqb::http {

namespace {

class streamed_request final : public itemized_request {
public:
    streamed_request(setup with, const request_head& head, item_format format)
        : itemized_request(std::move(with), head, name_of(format), format),
          splitter_(std::in_place, format, owner_->settings().max_message_bytes) {
        if (coding_ != codec::compression::none) decoder_ = std::make_unique<body_decoder>(coding_);
    }

private:
    void add_data(std::string_view data) override {
        unread_ += data;
        advance();
    }

    void complete() override { advance(); }

    std::size_t held_bytes() const noexcept override { return unread_.size() + splitter_->buffered(); }

    bool queue_items() override {
        try {
            split_items();
        } catch (const codec::broken& error) { finish(service::undecodable(coding_, error)); } catch (const sdk::failure&) {
            finish(owner_->too_large());
        }
        return has_ended_;
    }

    void split_items() {
        for (bool has_decompressed = false; !has_ended_ && !waits_for_route();) {
            if (std::optional<item> one = splitter_->next()) {
                if (!ensure_room()) return;
                sdk::metadata_block metadata = item_metadata(message_.metadata, item_count(), *one);
                enqueue({std::move(one->payload), std::move(metadata), std::nullopt});
            } else if (!unread_.empty() && !decoder_) {
                splitter_->feed(std::exchange(unread_, {}));
            } else if (decoder_ && (decoder_has_more_ || unread_.size() != left_by_decoder_)) {
                if (std::exchange(has_decompressed, true)) return defer();
                decompress_slice();
            } else if (!is_complete_) {
                return;
            } else if (!std::exchange(is_flushed_, true)) {
                if (decoder_) decoder_->check_end(unread_);
                splitter_->finish();
            } else {
                has_ended_ = true;
            }
        }
    }

    void decompress_slice() {
        std::string_view rest = unread_;
        std::string text;
        decoder_has_more_ = decoder_->read(rest, text, slice_bytes);
        unread_.erase(0, unread_.size() - rest.size());
        left_by_decoder_ = unread_.size();
        splitter_->feed(text);
    }

    void release_memory() noexcept override {
        splitter_.reset();
        decoder_.reset();
        std::string().swap(unread_);
        itemized_request::release_memory();
    }

    std::optional<item_splitter> splitter_;  // until the request is answered
    std::unique_ptr<body_decoder> decoder_;
    std::string unread_;
    std::size_t left_by_decoder_ = 0;  // of unread_: too little for the decoder to proceed
    bool decoder_has_more_ = false, is_flushed_ = false, has_ended_ = false;
};

}  // namespace

std::shared_ptr<exchange> make_streamed_request(exchange::setup with, const request_head& head, item_format format) {
    return std::make_shared<streamed_request>(std::move(with), head, format);
}

}  // namespace mqb::http
