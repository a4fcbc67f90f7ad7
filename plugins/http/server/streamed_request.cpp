// A request whose NDJSON lines or SSE events are messages. It is answered when all of them are settled.
#include "codec/broken.hpp"
#include "content_coding.hpp"
#include "mapping.hpp"
#include "server/service.hpp"

namespace mqb::http {

namespace {

class streamed_request final : public exchange {
public:
    streamed_request(setup with, const request_head& head, item_format format)
        : exchange(std::move(with)), splitter_(std::in_place, format, owner_->settings().max_body_bytes),
          reply_format_(item_format_of(net::value_of(head.headers.view(), "accept")).value_or(format)) {
        std::string stream_id(net::value_of(message_.metadata.view(), keys::correlation_id));
        if (stream_id.empty()) {
            sdk::message_id fresh;
            sdk::make_uuid(fresh.data());
            stream_id = sdk::uuid_text(fresh.data());
        }
        // The items have ids of their own.
        sdk::metadata_block base;
        base.append_without(message_.metadata.view(), [&](std::string_view key) { return key == owner_->id_header(); });
        message_.metadata = stream_metadata(base.view(), stream_id, format);
        if (coding_ != codec::compression::none) decoder_ = std::make_unique<body_decoder>(coding_);
    }

    bool is_paused() const noexcept override { return !is_finished() && (is_deferred_ || is_backlogged()); }

    bool work() override {
        is_deferred_ = false;
        advance();
        resume_reading();
        return true;
    }

    void forget(std::uint64_t index) noexcept override {
        if (const auto entry = unsettled_.extract(index)) unsettled_bytes_ -= entry.mapped().bytes;
    }

    std::vector<sdk::message_id> unsettled_ids() const override {
        std::vector<sdk::message_id> ids;
        ids.reserve(unsettled_.size());
        for (const auto& [index, entry] : unsettled_) ids.push_back(entry.id);
        return ids;
    }

private:
    struct unsettled_item {
        sdk::message_id id;
        std::size_t bytes;
    };

    void add_data(std::string_view data) override {
        unread_ += data;
        advance();
    }

    void complete() override { advance(); }

    void add_outcome(std::uint64_t index, outcome result) override {
        const int status = result.answer.status;
        if (owner_->settings().is_retryable(status)) return finish(std::move(result.answer));
        if (status >= 300) ++rejected_;
        if (result.is_reply) {
            reply_bytes_ += result.answer.body.size() + bytes_per_reply;
            if (reply_bytes_ > owner_->settings().max_body_bytes)
                return finish(text_response(500, "The replies exceed the limit max_body_bytes"));
            replies_.emplace(index, std::move(result.answer.body));
        }
        if (!std::exchange(is_deferred_, true)) owner_->defer(shared_from_this());
    }

    bool is_waiting_for_route() const noexcept override { return !unsettled_.empty(); }
    bool is_backlogged() const noexcept { return unsettled_.size() >= 4096 || unsettled_bytes_ >= (4U << 20); }

    void advance() {
        if (is_finished()) return;
        restart_timeout();
        try {
            if (!is_deferred_) queue_items();
        } catch (const codec::broken& error) { return finish(service::undecodable(coding_, error)); } catch (const sdk::failure&) {
            return finish(owner_->too_large());
        }
        if (is_finished() || !reserve(unread_.size() + splitter_->buffered() + reply_bytes_)) return;
        if (has_all_items_ && (unsettled_.empty() || owner_->settings().fire_and_forget)) finish(summary());
    }

    void queue_items() {
        for (bool has_decompressed = false; !has_all_items_ && !is_backlogged();) {
            if (std::optional<item> one = splitter_->next()) {
                if (!owner_->is_open()) return finish(service::stopping());
                if (owner_->is_overloaded()) return finish(service::overloaded());
                enqueue(std::move(*one));
            } else if (!unread_.empty() && !decoder_) {
                splitter_->feed(std::exchange(unread_, {}));
            } else if (decoder_ && (decoder_has_more_ || unread_.size() != left_by_decoder_)) {
                if (std::exchange(has_decompressed, true)) return is_deferred_ = true, owner_->defer(shared_from_this());
                decompress_slice();
            } else if (!is_complete_) {
                return;
            } else if (!std::exchange(is_flushed_, true)) {
                if (decoder_) decoder_->check_end(unread_);
                if (decoder_ && decoder_->has_garbage()) owner_->warn_of_garbage();
                splitter_->finish();
            } else {
                has_all_items_ = true;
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

    void enqueue(item one) {
        net::incoming message{std::move(one.payload), item_metadata(message_.metadata, count_, one), std::nullopt};
        sdk::make_uuid(message.id.emplace().data());
        unsettled_[count_] = {*message.id, message.bytes()};
        unsettled_bytes_ += message.bytes();
        owner_->enqueue(std::move(message), {shared_from_this(), count_++, deadline_, codec::compression::none});
    }

    response summary() const {
        if (owner_->settings().fire_and_forget) return service::accepted();
        if (rejected_ > 0) return text_response(422, sdk::join(rejected_, " of ", count_, " messages were dead-lettered or rejected"));
        if (replies_.empty()) return text_response(202, sdk::join(count_, count_ == 1 ? " message processed" : " messages processed"));
        response all{200, {}, {}, {}};
        all.headers.text("content-type", reply_format_ == item_format::sse ? "text/event-stream" : "application/x-ndjson");
        for (const auto& [index, reply] : replies_) append_reply(all.body, reply);
        return all;
    }

    // A line break in a reply cannot start another item.
    void append_reply(std::string& to, std::string_view reply) const {
        const bool is_sse = reply_format_ == item_format::sse;
        if (is_sse) to += "data: ";
        char previous = 0;
        for (const char c : reply) {
            if (c != '\n' && c != '\r')
                to += c;
            else if (c == '\r' || previous != '\r')
                to += is_sse ? "\ndata: " : " ";
            previous = c;
        }
        to += is_sse ? "\n\n" : "\n";
    }

    void release_memory() noexcept override {
        splitter_.reset();
        decoder_.reset();
        std::string().swap(unread_);
        replies_.clear();
    }

    static constexpr std::size_t bytes_per_reply = 8;

    std::optional<item_splitter> splitter_;  // until the request is answered
    const item_format reply_format_;
    std::unique_ptr<body_decoder> decoder_;
    std::string unread_;
    std::size_t left_by_decoder_ = 0;  // of unread_: too little for the decoder to proceed
    bool decoder_has_more_ = false, is_deferred_ = false, is_flushed_ = false, has_all_items_ = false;
    std::uint64_t count_ = 0, rejected_ = 0;
    std::unordered_map<std::uint64_t, unsettled_item> unsettled_;  // by index
    std::map<std::uint64_t, std::string> replies_;
    std::size_t unsettled_bytes_ = 0, reply_bytes_ = 0;
};

}  // namespace

std::shared_ptr<exchange> make_streamed_request(exchange::setup with, const request_head& head, item_format format) {
    return std::make_shared<streamed_request>(std::move(with), head, format);
}

}  // namespace mqb::http
