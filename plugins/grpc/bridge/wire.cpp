#include "wire.hpp"

#include <mqb/sdk/utf8.hpp>

#include <algorithm>
#include <cstdint>

namespace mqb::grpc::bridge {

namespace {

enum wire_type : unsigned { varint_type = 0, fixed64_type = 1, delimited_type = 2, fixed32_type = 5 };

class field_reader {
public:
    explicit field_reader(std::string_view input) : rest_(input) {}

    bool next() {
        if (rest_.empty()) return false;
        tag_ = read_varint();
        if (number() == 0) throw malformed_message("malformed Protobuf: a field has the number 0");
        switch (tag_ & 7) {
            case varint_type: integer_ = read_varint(); break;
            case fixed64_type: read_bytes(8); break;
            case delimited_type: read_bytes(read_varint()); break;
            case fixed32_type: read_bytes(4); break;
            default: throw malformed_message("malformed Protobuf: unknown wire type");
        }
        return true;
    }

    std::uint64_t number() const noexcept { return tag_ >> 3; }
    std::uint64_t integer() const {
        expect(varint_type);
        return integer_;
    }
    std::string_view bytes() const {
        expect(delimited_type);
        return bytes_;
    }
    std::string_view text() const {
        if (!sdk::is_utf8(bytes())) throw malformed_message("malformed Protobuf: a string is not UTF-8");
        return bytes_;
    }

private:
    void expect(wire_type type) const {
        if ((tag_ & 7) != type) throw malformed_message("field " + std::to_string(number()) + " has another type than in bridge.proto");
    }

    void read_bytes(std::uint64_t size) {
        if (size > rest_.size()) throw malformed_message("malformed Protobuf: a field is truncated");
        bytes_ = rest_.substr(0, size);
        rest_.remove_prefix(size);
    }

    std::uint64_t read_varint() {
        std::uint64_t value = 0;
        for (unsigned shift = 0; shift < 64; shift += 7) {
            read_bytes(1);
            const std::uint64_t byte = static_cast<std::uint8_t>(bytes_.front());
            value |= (byte & 0x7f) << shift;
            if (byte < 0x80) return value;
        }
        throw malformed_message("malformed Protobuf: a number is too long");
    }

    std::string_view rest_, bytes_;
    std::uint64_t tag_ = 0, integer_ = 0;
};

// The strings with the numbers 1 and 2, as in a map's entry.
std::pair<std::string_view, std::string_view> parse_pair(std::string_view bytes) {
    std::pair<std::string_view, std::string_view> pair{"", ""};
    for (field_reader field(bytes); field.next();) {
        if (field.number() == 1) pair.first = field.text();
        if (field.number() == 2) pair.second = field.text();
    }
    return pair;
}

void append_varint(std::string& bytes, std::uint64_t value) {
    for (; value >= 0x80; value >>= 7) bytes += static_cast<char>(value | 0x80);
    bytes += static_cast<char>(value);
}

void append_true(std::string& bytes, unsigned number) {
    append_varint(bytes, number << 3 | varint_type);
    append_varint(bytes, 1);
}

void append_field(std::string& bytes, unsigned number, std::string_view value) {
    append_varint(bytes, number << 3 | delimited_type);
    append_varint(bytes, value.size());
    bytes += value;
}

std::size_t field_size(std::string_view value) noexcept {
    std::size_t size = 2 + value.size();
    for (std::size_t length = value.size(); length >= 0x80; length >>= 7) ++size;
    return size;
}

void append_entry(std::string& bytes, unsigned number, std::string_view key, std::string_view value) {
    append_varint(bytes, number << 3 | delimited_type);
    append_varint(bytes, field_size(key) + field_size(value));
    append_field(bytes, 1, key);
    append_field(bytes, 2, value);
}

}  // namespace

bridge_message bridge_message::parse(std::string_view bytes, string_map* entries) {
    constexpr std::size_t max_entries = 1 << 16;
    bridge_message message;
    std::size_t count = 0;
    for (field_reader field(bytes); field.next();) {
        if (field.number() == 1) message.payload = field.bytes();
        if (field.number() == 2) message.id = field.text();
        if (field.number() != 3) continue;
        if (++count > max_entries) throw malformed_message("a message has more than 65536 metadata entries");
        const auto entry = parse_pair(field.bytes());
        if (entry.first == topic_key) message.topic = entry.second;
        if (entries != nullptr) entries->push_back(entry);
    }
    return message;
}

void bridge_message::append_payload(std::string& bytes, std::string_view payload) { append_field(bytes, 1, payload); }

void bridge_message::append_id(std::string& bytes, std::string_view id) { append_field(bytes, 2, id); }

void bridge_message::append_metadata(std::string& bytes, std::string_view key, std::string_view value) {
    append_entry(bytes, 3, key, value);
}

acknowledgement acknowledgement::parse(std::string_view bytes) {
    acknowledgement ack;
    for (field_reader field(bytes); field.next();) {
        if (field.number() == 1) ack.id = field.text();
        if (field.number() == 2) ack.is_positive = field.integer() == 0;
        if (field.number() == 3) ack.reason = field.text();
        if (field.number() != 4) continue;
        const auto [key, value] = parse_pair(field.bytes());
        if (key == consumer_key) ack.consumer = value;
        if (key == topic_key) ack.topic = value;
    }
    return ack;
}

std::string acknowledgement::serialize() const {
    std::string bytes;
    append_field(bytes, 1, id);
    if (!is_positive) append_true(bytes, 2);
    if (!reason.empty()) append_field(bytes, 3, reason);
    if (!consumer.empty()) append_entry(bytes, 4, consumer_key, consumer);
    if (!topic.empty()) append_entry(bytes, 4, topic_key, topic);
    return bytes;
}

publish_response publish_response::parse(std::string_view bytes) {
    publish_response response;
    for (field_reader field(bytes); field.next();) {
        if (field.number() == 10) response = {.reply = field.bytes()};
        if (field.number() == 11) response = {.ack = acknowledgement::parse(field.bytes())};
        if (field.number() == 12) response = {.error = field.text()};
    }
    return response;
}

std::string publish_response::serialize() const {
    std::string bytes;
    if (reply) append_field(bytes, 10, *reply);
    if (ack) append_field(bytes, 11, ack->serialize());
    if (error) append_field(bytes, 12, *error);
    return bytes;
}

subscribe_request subscribe_request::parse(std::string_view bytes) {
    const auto pair = parse_pair(bytes);
    return {pair.first, pair.second};
}

std::string subscribe_request::serialize() const {
    std::string bytes;
    append_field(bytes, 1, topic);
    append_field(bytes, 2, consumer);
    return bytes;
}

ack_response ack_response::parse(std::string_view bytes) {
    ack_response response;
    for (field_reader field(bytes); field.next();) {
        if (field.number() == 1) response.is_success = field.integer() != 0;
        if (field.number() == 2) response.error = field.text();
        if (field.number() == 100) response.is_durable = field.integer() != 0;
        if (field.number() == 101) response.resumes = field.integer() != 0;
        if (field.number() == 102) response.is_discarded = field.integer() != 0;
    }
    return response;
}

std::string ack_response::serialize() const {
    std::string bytes;
    if (is_success) append_true(bytes, 1);
    if (!error.empty()) append_field(bytes, 2, error);
    if (is_durable) append_true(bytes, 100);
    if (resumes) append_true(bytes, 101);
    if (is_discarded) append_true(bytes, 102);
    return bytes;
}

std::string printable(std::string_view text) {
    std::string result;
    sdk::append_as_utf8(text.substr(0, 200), result);
    const auto is_control = [](char character) { return static_cast<unsigned char>(character) < ' '; };
    std::ranges::replace_if(result, is_control, ' ');
    return result;
}

}  // namespace mqb::grpc::bridge
