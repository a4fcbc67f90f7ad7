// A request whose body is a file in the configured format. Its records are read once the body is complete and verified.
#include "body_reader.hpp"
#include "server/itemized_request.hpp"

namespace mqb::http {

namespace {

// `body_` collects the bytes until the request is complete. `reader_` then has them until its last record is queued.
class formatted_request final : public itemized_request {
public:
    formatted_request(setup request, const request_head& head, formats::format& format)
        : itemized_request(std::move(request), head, format.info().name, item_format::ndjson), format_(format),
          announced_bytes_(head.content_length.value_or(0)) {
        if (owner_->settings().hmac) headers_ = head.headers;
        if (message_.id) id_prefix_ = sdk::uuid_text(message_.id->data()) + '/';
    }

private:
    void add_data(std::string_view data) override { collect(body_, data, announced_bytes_); }

    void complete() override {
        const std::string_view refusal = owner_->access().verify_signature(headers_.view(), body_);
        if (!refusal.empty()) return finish(text_response(401, refusal));
        body_reader::settings options{"the request body", std::move(message_.metadata), owner_->settings().max_message_bytes, coding_};
        reader_ = std::make_unique<body_reader>(format_, std::exchange(body_, {}), std::move(options));
        advance();
    }

    bool queue_items() override {
        if (waits_for_route() || !ensure_room()) return false;
        try {
            queue_records();
        } catch (const std::exception& error) {
            owner_->warn(sdk::join("cannot read a request body: ", error.what()));
            finish(text_response(500, "The body could not be read"));
            return false;
        }
        switch (reader_->current_state()) {
            case body_reader::state::reading: defer(); return false;
            case body_reader::state::too_large: finish(owner_->too_large()); return false;
            case body_reader::state::malformed: error_ = reader_->error(); break;
            case body_reader::state::complete: break;
        }
        reader_.reset();
        return true;
    }

    // A repeated request with the same id gives its records the same ids.
    void queue_records() {
        for (net::incoming& message : reader_->read()) {
            if (!id_prefix_.empty()) message.id = sdk::id_from_text(sdk::join(id_prefix_, item_count()));
            enqueue(std::move(message));
        }
    }

    response summary() const override { return error_.empty() ? itemized_request::summary() : text_response(400, "The body is " + error_); }
    std::size_t held_bytes() const noexcept override { return reader_ ? reader_->held_bytes() : 0; }

    void release_memory() noexcept override {
        itemized_request::release_memory();
        reader_.reset();
        std::string().swap(body_);
    }

    formats::format& format_;
    const std::uint64_t announced_bytes_;
    sdk::metadata_block headers_;  // only to verify a signature
    std::string body_, id_prefix_, error_;
    std::unique_ptr<body_reader> reader_;
};

}  // namespace

std::shared_ptr<exchange> make_formatted_request(exchange::setup request, const request_head& head, formats::format& format) {
    return std::make_shared<formatted_request>(std::move(request), head, format);
}

}  // namespace mqb::http
