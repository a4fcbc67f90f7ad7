#include "host/state/stored_letter.hpp"

#include "host/state/metadata_entry.hpp"

#include <mqb/base/text.hpp>

#include <cstring>
#include <utility>

namespace mqb::state {

namespace {

constexpr std::uint64_t letter_format = 1;

class letter_encoder {
public:
    template <class... Fields>
    std::string operator()(const Fields&... fields) {
        add(letter_format);
        (add(fields), ...);
        return std::move(value_);
    }

private:
    template <class Number>
    void add(const Number& number) {
        for (unsigned shift = 0; shift < 64; shift += 8) value_ += static_cast<char>(static_cast<std::uint64_t>(number) >> shift);
    }
    void add(const std::string& bytes) {
        add(bytes.size());
        value_ += bytes;
    }
    void add(const std::optional<std::string>& bytes) {
        add(bytes.has_value());
        if (bytes) add(*bytes);
    }
    void add(const std::array<std::uint8_t, 16>& id) { value_.append(reinterpret_cast<const char*>(id.data()), id.size()); }

    std::string value_;
};

class letter_decoder {
public:
    explicit letter_decoder(std::string_view value) : rest_(value) {}

    template <class... Fields>
    bool operator()(Fields&... fields) {
        std::uint64_t format = 0;
        if (!take(format) || format != letter_format) return false;
        return (take(fields) && ...) && rest_.empty();
    }

private:
    template <class Number>
    bool take(Number& number) {
        if (rest_.size() < 8) return false;
        const std::uint64_t stored = read_number(rest_, 8);
        rest_.remove_prefix(8);
        number = static_cast<Number>(stored);
        return static_cast<std::uint64_t>(number) == stored;
    }
    bool take(std::string& bytes) {
        std::size_t size = 0;
        if (!take(size) || size > rest_.size()) return false;
        bytes = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return true;
    }
    bool take(std::optional<std::string>& bytes) {
        bool is_present = false;
        bytes.reset();
        return take(is_present) && (!is_present || take(bytes.emplace()));
    }
    bool take(std::array<std::uint8_t, 16>& id) {
        if (rest_.size() < id.size()) return false;
        std::memcpy(id.data(), rest_.data(), id.size());
        rest_.remove_prefix(id.size());
        return true;
    }

    std::string_view rest_;
};

template <class Head, class Codec>
auto visit_letter_head(Head& head, Codec codec) {
    auto& record = head.record;
    return codec(record.id, record.route, record.endpoint, record.why, record.error, record.attempts, record.first_at, record.last_at,
                 record.may_have_arrived, record.source, record.size, head.taken, head.identity);
}

template <class Head, class Codec>
auto visit_waiting_head(Head& head, Codec codec) {
    auto& record = head.record;
    return codec(record.id, record.route, record.endpoint, record.why, record.error, record.attempts, record.first_at, record.last_at,
                 record.may_have_arrived, record.source, record.size, head.taken, head.has_key, head.key, head.due_at, head.is_behind,
                 head.receipts, head.resume, head.masked_error, head.order_by);
}

template <class Body, class Codec>
auto visit_letter_body(Body& body, Codec codec) {
    auto& content = body.content;
    return codec(content.message_id, content.lane, content.delivery_count, content.metadata, content.payload, body.is_edited,
                 body.original_source, body.original_taken, body.original_payload);
}

}  // namespace

std::string encode_letter(const letter_head& head) { return visit_letter_head(head, letter_encoder{}); }
std::string encode_letter(const letter_body& body) { return visit_letter_body(body, letter_encoder{}); }
std::string encode_letter(const waiting_head& head) { return visit_waiting_head(head, letter_encoder{}); }
bool decode_letter(std::string_view value, letter_head& head) { return visit_letter_head(head, letter_decoder{value}); }
bool decode_letter(std::string_view value, letter_body& body) { return visit_letter_body(body, letter_decoder{value}); }
bool decode_letter(std::string_view value, waiting_head& head) { return visit_waiting_head(head, letter_decoder{value}); }

std::string waiting_name(std::int64_t id) { return 'w' + std::to_string(id); }

std::optional<std::int64_t> waiting_id(std::string_view name) {
    return name.starts_with('w') ? base::parse_integer<std::int64_t>(name.substr(1)) : std::nullopt;
}

}  // namespace mqb::state
