#include "reader.hpp"

#include <mqb/sdk/text.hpp>
#include <mqb/sdk/utf8.hpp>

#include <algorithm>
#include <stdexcept>

namespace mqb::packing {
namespace {

struct malformed : std::runtime_error {
    using runtime_error::runtime_error;
};
constexpr const char* cut = "the packed messages of the payload are truncated";
constexpr const char* too_many = "a message exceeds the metadata limit";

std::string_view take(std::string_view& from, std::uint64_t size) {
    if (size > from.size()) throw malformed(cut);
    const std::string_view taken = from.substr(0, static_cast<std::size_t>(size));
    from.remove_prefix(taken.size());
    return taken;
}

unsigned take_byte(std::string_view& from) { return static_cast<unsigned char>(take(from, 1).front()); }

std::uint64_t take_number(std::string_view& from) {
    std::uint64_t number = 0;
    for (unsigned shift = 0;; shift += 7) {
        const std::uint64_t byte = take_byte(from);
        if (shift == 63 && byte > 1) throw malformed("a number in the payload has more than 64 bits");
        number |= (byte & 0x7f) << shift;
        if (byte < 0x80) return number;
    }
}

std::uint32_t take_u32(std::string_view& from) {
    std::uint32_t number = 0;
    for (const char byte : take(from, 4)) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
}

struct entry {
    std::string_view key, value;
};
entry take_entry(std::string_view& from) {
    const std::string_view key = take(from, take_number(from));
    return {key, take(from, take_number(from))};
}

// As a message may have it.
void check(const entry& one) {
    if (one.key.empty() || one.key.size() > UINT16_MAX || one.key.find('\0') != std::string_view::npos)
        throw malformed("a metadata key is empty, too long or has a zero byte");
    if (!sdk::is_utf8(one.key) || !sdk::is_utf8(one.value)) throw malformed("the metadata is not valid UTF-8");
}

void skip_entries(std::string_view& from, std::uint64_t count) {
    std::uint64_t size = 0;
    for (; count > 0; --count) {
        const entry one = take_entry(from);
        check(one);
        size += 8 + one.key.size() + one.value.size();
        if (size > MQB_META_MAX_SIZE) throw malformed(too_many);
    }
}

}  // namespace

bool member::is_null() const {
    if (!payload.empty()) return false;
    std::string_view from = metadata;
    bool found = false;
    for (std::uint64_t i = 0; i < entries; ++i)
        if (const entry one = take_entry(from); one.key == tombstone_key) found = one.value == tombstone_value;
    return found;
}

void member::add_metadata(sdk::metadata_block& to) const {
    const bool is_marked = is_null();
    std::string_view from = metadata;
    for (std::uint64_t i = 0; i < entries; ++i) {
        const entry one = take_entry(from);
        if (one.key.starts_with(source_prefix) || (is_marked && one.key == tombstone_key)) continue;
        to.text(one.key, one.value);
    }
}

void reader::begin_mqb() {
    if (rest_.substr(0, magic.size()) != magic.substr(0, rest_.size())) throw malformed("the payload is not a pack in the mqb format");
    take(rest_, magic.size());
    if (const unsigned found = take_byte(rest_); found != version)
        throw malformed(sdk::join("the packed messages have the unknown version ", found));
    if (const unsigned reserved = take_byte(rest_); reserved != 0)
        throw malformed(sdk::join("the reserved byte of the packed messages is ", reserved, " and not 0"));
    const unsigned low = take_byte(rest_), high = take_byte(rest_);
    flags_ = static_cast<std::uint16_t>(low | high << 8);
    if (flags_ & ~(flag_metadata | flag_ids)) throw malformed(sdk::join("the packed messages have the unknown flags ", flags_));
    left_ = take_number(rest_);
}

std::uint64_t reader::smallest() const noexcept {
    if (format_ == form::benthos_binary) return 4;
    return 1u + (flags_ & flag_ids ? sizeof(sdk::message_id) : 0) + (flags_ & flag_metadata ? 1 : 0);
}

void reader::begin(std::uint64_t most) {
    if (format_ == form::mqb)
        begin_mqb();
    else
        left_ = take_u32(rest_);
    if (left_ > rest_.size() / smallest())
        throw malformed(sdk::join("the payload announces ", left_, " messages, but is too short to hold them"));
    if (left_ > most) throw malformed(sdk::join("the payload holds ", left_, " messages, more than ", most, " (max_messages)"));
}

std::string reader::open(form format, std::string_view payload, std::uint64_t most) {
    format_ = format;
    flags_ = 0;
    rest_ = payload;
    try {
        begin(most);
        reader ahead = *this;
        while (ahead.left_ > 0) {
            const member one = ahead.next();
            std::string_view metadata = one.metadata;
            skip_entries(metadata, one.entries);
        }
        if (!ahead.rest_.empty())
            throw malformed(sdk::join("there are ", ahead.rest_.size(), " bytes after the packed messages of the payload"));
    } catch (const malformed& wrong) {
        left_ = 0;
        return wrong.what();
    }
    return {};
}

member reader::next() {
    member one;
    --left_;
    if (format_ == form::benthos_binary) {
        one.payload = take(rest_, take_u32(rest_));
        return one;
    }
    if (flags_ & flag_ids) {
        const std::string_view id = take(rest_, sizeof(sdk::message_id));
        std::reverse_copy(id.begin(), id.end(), one.id.emplace().begin());
    }
    one.payload = take(rest_, take_number(rest_));
    if (!(flags_ & flag_metadata)) return one;
    one.entries = take_number(rest_);
    if (one.entries > MQB_META_MAX_ENTRIES) throw malformed(too_many);
    const std::string_view from = rest_;
    for (std::uint64_t i = 0; i < one.entries; ++i) take_entry(rest_);
    one.metadata = from.substr(0, from.size() - rest_.size());
    return one;
}

}  // namespace mqb::packing
