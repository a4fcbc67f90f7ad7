#include "core/structural/static.hpp"

#include "core/expressions/json_text.hpp"
#include "core/message_ids.hpp"
#include "core/metadata_edit.hpp"
#include "core/middlewares/stage/stage_log.hpp"
#include "core/templates/renderer.hpp"
#include "core/text/quotations.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace mqb::core {

namespace {

// Of one batch whose messages are not all the same, where the route names no bound.
constexpr std::uint64_t usual_bytes = 16u << 20;
constexpr std::size_t most_kept = 1u << 20;

struct static_config {
    templates::text_template body;
    bool raw = false;
    std::vector<std::pair<std::string, std::string>> metadata = {};
    std::uint64_t count = UINT64_MAX;  // messages in all
};

counted_block block_of(std::string_view text) {
    counted_block block{text.size()};
    std::ranges::copy(text, block.bytes());
    return block;
}

counted_block metadata_of(const static_config& config) {
    std::vector<text_edit> entries;
    for (const auto& [key, value] : config.metadata) entries.push_back({key, value});
    return edited(buffer{}, entries);
}

struct static_batch {
    std::vector<message> messages;
    counted_block texts;  // of the messages, where each has its own
    std::uint64_t unsettled = 0;
};

std::string text_in(const boost::json::value& v) { return std::string{v.get_string().data(), v.get_string().size()}; }

// Nothing if the metadata has no content type.
std::optional<bool> declares_json(const std::vector<std::pair<std::string, std::string>>& metadata) {
    std::optional<bool> is_json;
    for (const auto& [key, value] : metadata)
        if (const std::string name = base::lower_case(key); name == "content-type" || name == "content_type")
            is_json = is_json.value_or(false) || base::lower_case(value).contains("json");
    return is_json;
}

bool is_in_brackets(std::string_view body) {
    const std::string_view text = base::trim(body);
    return (text.starts_with('{') && text.ends_with('}')) || (text.starts_with('[') && text.ends_with(']'));
}

result<static_config> read(std::string_view config, side which) {
    boost::system::error_code failed;
    const boost::json::value value = boost::json::parse({config.data(), config.size()}, failed);
    if (failed) return failure{status::bad_config, failed.message()};
    const boost::json::object nothing;
    const boost::json::object& all = value.is_object() ? value.get_object() : nothing;
    std::vector<std::pair<std::string, std::string>> metadata;
    if (const auto* entries = all.if_contains("metadata"); entries && entries->is_object())
        for (const auto& entry : entries->get_object()) {
            if (entry.key().empty() || entry.key().size() > UINT16_MAX || !entry.value().is_string())
                return failure{status::bad_config,
                               "metadata: \"" + std::string{entry.key()} + "\" must be a key of 1 to 65535 bytes with a string value"};
            metadata.emplace_back(entry.key(), text_in(entry.value()));
        }
    const auto* raw = all.if_contains("raw");
    const bool is_raw = which == consumer_side || (raw && raw->is_bool() && raw->get_bool());
    const boost::json::value* body = value.is_string() ? &value : all.if_contains("body");
    if (!body || !body->is_string()) return failure{status::bad_config, "has no body"};
    const std::string text = text_in(*body);
    const std::optional<bool> declared = declares_json(metadata);
    const bool is_json = declared.value_or(templates::starts_as_json(text));
    // What is made a JSON string as a whole is escaped then.
    auto made = templates::compile(text, is_raw && is_json ? templates::escaping::json : templates::escaping::none);
    if (!made)
        return failure{status::bad_config, "body: " + made.error().text, expressions::excerpt(text, made.error()), {}, made.error().offset};
    if (which == publisher_side && is_raw && !declared && !is_json && is_in_brackets(text) && made->reads_message())
        return failure{status::bad_config,
                       "body: could be JSON or text, and only JSON has its values escaped; set metadata: {content-type: application/json} "
                       "or metadata: {content-type: text/plain}"};
    static_config out{std::move(*made), is_raw, std::move(metadata)};
    if (const auto* count = all.if_contains("count"); count && count->is_int64())
        out.count = static_cast<std::uint64_t>(count->get_int64());
    if (!out.metadata.empty() && metadata_of(out).get().is_null()) return failure{status::bad_config, "metadata: too large for a message"};
    return out;
}

class static_consumer final : public consumer {
public:
    static_consumer(const static_config& config, std::uint64_t count)
        : template_(config.body), body_(block_of(config.body.constant())), metadata_(metadata_of(config)), left_(count) {}

    status connect(call&) override { return status::ok; }
    status receive(receive_call& c) override {
        if (left_ == 0) return status::end;
        std::uint64_t n = std::min<std::uint64_t>(left_, c.max_messages);
        const std::uint64_t size = body_.get().size;
        if (c.max_bytes != 0 && size != 0) n = std::clamp<std::uint64_t>(c.max_bytes / size, 1, n);
        auto batch = std::make_unique<static_batch>();
        if (template_.is_constant()) {
            batch->messages.resize(n);
            for (message& m : batch->messages) m.payload = body_.get();
        } else if (const auto rendered = render(*batch, n, c.max_bytes != 0 ? c.max_bytes : usual_bytes); !rendered) {
            c.texts.set(whole_call, rendered.error().text);
            return rendered.error().what;
        }
        batch->unsettled = batch->messages.size();
        ids_.start(static_cast<std::uint64_t>(std::chrono::nanoseconds{std::chrono::system_clock::now().time_since_epoch()}.count()));
        for (message& m : batch->messages) {
            m.metadata = metadata_.get();
            ids_.write(m.id);
        }
        left_ -= batch->unsettled;
        c.messages = message_list{std::span<const message>{batch->messages}};
        c.batch = batch.release();
        return status::ok;
    }
    status settle(settle_call& c) override {
        static_cast<static_batch*>(c.batch)->unsettled -= c.entries.count;
        for (std::uint32_t i = 0; i < c.outcomes.count; ++i) c.outcomes[i].set(settle_result::ok);
        return status::ok;
    }
    void free_batch(void* batch) override {
        const std::unique_ptr<static_batch> ended{static_cast<static_batch*>(batch)};
        if (left_ != UINT64_MAX) left_ += ended->unsettled;
    }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    // Up to n messages, each with a text of its own, in one block. There is no message that a token could look at.
    result<void> render(static_batch& batch, std::uint64_t n, std::uint64_t most_bytes) {
        texts_.clear();
        std::vector<std::size_t> ends;
        while (ends.size() < n && (ends.empty() || texts_.size() + texts_.size() / ends.size() <= most_bytes)) {
            const templates::rendering body = renderer_.append(texts_, template_, {});
            if (body.has_failed()) return failure{status::bad_config, "static: body: " + templates::why_not(template_, body)};
            ends.push_back(texts_.size());
        }
        batch.texts = block_of(texts_);
        std::size_t from = 0;
        for (const std::size_t end : ends) {
            buffer& payload = batch.messages.emplace_back().payload;
            payload = {batch.texts.get().data + from, end - from, batch.texts.get().owner};
            from = end;
        }
        if (texts_.capacity() > most_kept) std::string{}.swap(texts_);
        return {};
    }

    const templates::text_template template_;
    templates::renderer renderer_;
    std::string texts_;
    counted_block body_, metadata_;  // that all messages share; no body where the template is not constant
    std::uint64_t left_;
    message_ids ids_;
};

// Answers each message with the body, if anybody wants an answer.
class static_publisher final : public publisher {
public:
    static_publisher(const static_config& config, stage_log log)
        : template_(config.body), is_raw_(config.raw), body_(block_of(as_answer(config.body.constant()))), metadata_(metadata_of(config)),
          log_(std::move(log)) {}

    status connect(call&) override { return status::ok; }
    status send(send_call& c) override {
        for (std::uint32_t i = 0; i < c.messages.count; ++i) {
            if (!c.answer || answer(c, i)) c.outcomes[i].set(send_result::done);
        }
        return status::ok;
    }
    void cancel(call&) override {}
    status close(call&) override { return status::ok; }
    void listen(event_sink*) override {}

private:
    [[nodiscard]] std::string as_answer(const std::string& text) const {
        if (is_raw_) return text;
        std::string out;
        expressions::append_json(out, text);
        return out;
    }

    // False: the message is refused.
    bool answer(send_call& c, std::uint32_t i) {
        const message asked = c.messages.copy(i);
        message response;
        response.id = asked.id;
        response.metadata = metadata_.get();
        response.payload = body_.get();
        counted_block own;
        if (!template_.is_constant()) {
            text_.clear();
            const templates::rendering made = renderer_.append(text_, template_, asked);
            if (const auto* warning = renderer_.take_warning()) log_.warn(warning->text);
            if (made.has_failed()) {
                c.outcomes[i].set(send_result::refused);
                c.texts.set(i, "static: body: " + mark_quotations(templates::why_not(template_, made), asked.payload.text()));
                return false;
            }
            own = block_of(is_raw_ ? text_ : as_answer(text_));
            response.payload = own.get();
            if (text_.capacity() > most_kept) std::string{}.swap(text_);
        }
        c.answer(c, i, response);
        return true;
    }

    const templates::text_template template_;
    const bool is_raw_;
    templates::renderer renderer_;
    std::string text_;
    counted_block body_, metadata_;
    stage_log log_;
};

}  // namespace

std::string_view static_factory::schema() const noexcept {
    return R"({
  "type": ["string", "object"],
  "x-mqb-template": true,
  "x-mqb-surface": {
    "summary": "Produces a fixed message, or responds with one.",
    "common": ["body", "metadata", "count"],
    "examples": [
      {"side": "input", "options": {"body": "{\"n\": ${gen:counter}}", "count": 10}},
      {"side": "output", "options": {"body": "accepted"}}
    ],
    "shorthand": "body",
    "rules": [{"side": "output", "option": "raw", "value": true}]
  },
  "description": "As an input, produces the same message repeatedly. As an output, responds with it. A plain string is shorthand for `body`.",
  "properties": {
    "body": {"type": "string", "x-mqb-template": true, "description": "The payload, as a template (see docs/components/templates.md). On an input there is no incoming message for the template to read."},
    "raw": {"type": "boolean", "default": false, "description": "Makes an output respond with the body as is, instead of encoding it as a JSON string. Ignored on an input."},
    "metadata": {"type": "object", "additionalProperties": {"type": "string"}, "default": {}, "description": "The metadata of each message or response. Values inserted into the body are JSON-escaped if `content-type` contains `json`, or if it is unset and the body starts as JSON."},
    "count": {"type": "integer", "minimum": 1, "description": "The total number of messages that an input produces. If unset, it produces messages indefinitely, or one batch when draining."}
  },
  "required": ["body"],
  "additionalProperties": false
})";
}

result<promises> static_factory::promise(std::string_view config, side which) const {
    const auto read_config = read(config, which);
    if (!read_config) return read_config.error();
    promises out;
    if (which == publisher_side) {
        out.flags = promises::responds | promises::ordered | promises::ordered_retry | promises::concurrent | promises::idempotent;
        return out;
    }
    out.flags = promises::acknowledges | (read_config->count != UINT64_MAX ? promises::finite : 0u);
    out.dispositions = bit(disposition::ack);
    return out;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> static_factory::make_consumer(instance_context context, std::string config) {
    const auto read_config = read(config, consumer_side);
    if (!read_config) co_return read_config.error();
    std::uint64_t count = read_config->count;
    if (count == UINT64_MAX && context.drain) count = context.batch_messages;
    co_return std::unique_ptr<consumer>{std::make_unique<static_consumer>(*read_config, count)};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> static_factory::make_publisher(instance_context context, std::string config) {
    const auto read_config = read(config, publisher_side);
    if (!read_config) co_return read_config.error();
    stage_log log{context.log, "static", context.route, context.path};
    co_return std::unique_ptr<publisher>{std::make_unique<static_publisher>(*read_config, std::move(log))};
}

}  // namespace mqb::core
