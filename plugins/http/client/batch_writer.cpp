#include "client/batch_writer.hpp"

#include <mqb/base/json_scanner.hpp>

#include <algorithm>

namespace mqb::http {

namespace {

class batch_writer final : public formats::writer {
public:
    batch_writer(const config& settings, std::string& body)
        : format_(settings.batch), is_verbatim_(settings.verbatim.value_or(false)), body_(body) {}

    formats::append_result append(const sdk::message_view& message) override {
        if (format_ != batch_format::lines) return append_json(message.text());
        if (message.is_null()) return {formats::append_outcome::refused, "batch_format cannot send a null payload"};
        return append_line(message.text());
    }
    std::uint64_t buffered() const override { return 0; }
    void finish() override {
        if (format_ == batch_format::json_array) body_ += ']';
    }

private:
    formats::append_result append_line(std::string_view line) {
        if (line.ends_with('\n')) line.remove_suffix(1);
        if (!is_verbatim_ && (line.empty() || line.contains('\n')))
            return {formats::append_outcome::refused,
                    "the payload is empty or contains a line break, so it would not arrive as one record; use `batch_format: ndjson` for "
                    "JSON, or set `verbatim: true` to send it anyway"};
        body_ += line;
        body_ += '\n';
        return {};
    }

    formats::append_result append_json(std::string_view payload) {
        if (const base::scanned_json scanned = base::scan_json(payload); !scanned) {
            reason_ = "batch_format needs a JSON payload: " + scanned.fault();
            return {formats::append_outcome::refused, reason_};
        }
        if (format_ == batch_format::json_array) body_ += body_.empty() ? '[' : ',';
        // In valid JSON, a line break can only be white space.
        const auto is_line_break = [](char c) { return c == '\n' || c == '\r'; };
        std::ranges::replace_copy_if(base::without_byte_order_mark(payload), std::back_inserter(body_), is_line_break, ' ');
        if (format_ == batch_format::ndjson) body_ += '\n';
        return {};
    }

    const batch_format format_;
    const bool is_verbatim_;
    std::string& body_;
    std::string reason_;
};

}  // namespace

std::string_view media_type_of(batch_format format) noexcept {
    if (format == batch_format::lines) return "text/plain; charset=utf-8";
    return format == batch_format::ndjson ? "application/x-ndjson" : "application/json";
}

std::unique_ptr<formats::writer> open_batch_writer(const config& settings, std::string& body) {
    return std::make_unique<batch_writer>(settings, body);
}

}  // namespace mqb::http
