// Converts MessagePack to JSON as the library visits it. Nothing is allocated for a size that the payload merely declares.
#include "converters.hpp"
#include "decoded_types.hpp"
#include "timestamp.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/json.hpp>

#include <msgpack.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <ranges>
#include <vector>

namespace mqb::message_pack {

namespace {

constexpr std::size_t max_levels = 1000;
constexpr std::int64_t first_second = base::days_of({1, 1, 1}) * base::seconds_per_day;
constexpr std::int64_t end_second = base::days_of({10'000, 1, 1}) * base::seconds_per_day;

// It throws sdk::rejected at the first fault.
class json_visitor : public msgpack::null_visitor {
public:
    explicit json_visitor(std::string& json) : json_(json) {}

    // Whether a value or a key has become a string.
    bool has_lost_types() const noexcept { return has_lost_types_; }

    bool visit_nil() { return add_literal("null"); }
    bool visit_boolean(bool value) { return add_literal(value ? "true" : "false"); }
    bool visit_positive_integer(std::uint64_t value) { return add_literal(digits_of(value)); }
    bool visit_negative_integer(std::int64_t value) { return add_literal(digits_of(value)); }
    bool visit_float32(float value) { return visit_float64(static_cast<double>(value)); }

    bool visit_float64(double value) {
        if (std::isnan(value)) return add_as_string("NaN");
        if (std::isinf(value)) return add_as_string(value < 0 ? "-Infinity" : "Infinity");
        const std::string_view digits = digits_of(value);
        if (digits.find_first_of(".e") != std::string_view::npos) return add_literal(digits);
        return add_literal(std::string(digits) + ".0");  // so that it is encoded as a float again
    }

    bool visit_str(const char* data, std::uint32_t size) {
        const std::string_view text(data, size);
        if (!base::is_utf8(text)) refuse("a string that is not UTF-8", "the sender must write bytes with the type bin");
        sdk::append_json_text(json_, text);
        return true;
    }

    bool visit_bin(const char* data, std::uint32_t size) {
        std::string text;
        base::append_base64(text, {data, size});
        return add_as_string(text);
    }

    // The first byte is the extension's type.
    bool visit_ext(const char* data, std::uint32_t size) {
        const auto type = static_cast<std::int8_t>(data[0]);
        if (type != timestamp_extension)
            refuse(sdk::join("a value of the extension type ", int{type}), "only the timestamp extension, -1, has a JSON form");
        const std::optional<timestamp> time = read_timestamp({data + 1, size - 1});
        if (!time) refuse("a malformed timestamp", "it must have 4, 8 or 12 bytes, and fewer than a billion nanoseconds");
        if (time->seconds < first_second || time->seconds >= end_second)
            refuse("a timestamp outside the years 1 to 9999", "check the unit of the sender's time");
        std::string text;
        base::append_utc_time(text, time->seconds, time->nanoseconds);
        return add_as_string(text);
    }

    bool start_array(std::uint32_t /*size*/) { return open('['); }
    bool start_array_item() { return begin_item(); }
    bool end_array() { return close(']'); }
    bool start_map(std::uint32_t /*size*/) { return open('{'); }

    bool start_map_key() {
        begin_item();
        is_key_ = true;
        keys_.push_back({json_.size(), json_.size()});
        return true;
    }

    bool end_map_key() {
        is_key_ = false;
        keys_.back().end = json_.size();
        json_ += ':';
        return true;
    }

    bool end_map() {
        if (levels_.back().has_converted_key) require_distinct_keys();
        keys_.resize(levels_.back().first_key);
        return close('}');
    }

    [[noreturn]] static void parse_error(std::size_t /*parsed*/, std::size_t offset) {
        throw sdk::rejected("the payload is not MessagePack: it has an invalid type at byte ", offset);
    }

    [[noreturn]] static void insufficient_bytes(std::size_t /*parsed*/, std::size_t /*offset*/) {
        throw sdk::rejected("the payload is not MessagePack: it ends before its value is complete");
    }

private:
    struct key_span {
        std::size_t begin = 0;  // in `json_`, with the quotes
        std::size_t end = 0;
    };
    struct level {
        bool is_map = false;
        std::size_t first_key = 0;  // in `keys_`
        std::size_t items = 0;
        bool has_converted_key = false;
    };

    template <class Number>
    std::string_view digits_of(Number value) {
        return {digits_.data(), std::to_chars(digits_.data(), digits_.data() + digits_.size(), value).ptr};
    }

    bool add_literal(std::string_view text) {
        if (is_key_) return add_as_string(text);
        json_ += text;
        return true;
    }

    // The text needs no escapes.
    bool add_as_string(std::string_view text) {
        has_lost_types_ = true;
        if (is_key_) levels_.back().has_converted_key = true;
        json_.append(1, '"').append(text).append(1, '"');
        return true;
    }

    bool begin_item() {
        if (levels_.back().items++ != 0) json_ += ',';
        return true;
    }

    bool open(char bracket) {
        if (is_key_) refuse("a key that is an array or a map", "JSON has no such keys");
        if (levels_.size() == max_levels) throw sdk::rejected("the payload is nested deeper than ", max_levels, " levels");
        levels_.push_back({.is_map = bracket == '{', .first_key = keys_.size()});
        json_ += bracket;
        return true;
    }

    bool close(char bracket) {
        levels_.pop_back();
        json_ += bracket;
        return true;
    }

    std::string_view text_of(key_span key) const { return std::string_view(json_).substr(key.begin, key.end - key.begin); }

    // The keys 1 and "1" differ in MessagePack.
    void require_distinct_keys() {
        const auto keys = keys_ | std::views::drop(levels_.back().first_key);
        const auto text = [this](key_span key) { return text_of(key); };
        std::ranges::sort(keys, {}, text);
        const auto repeated = std::ranges::adjacent_find(keys, {}, text);
        if (repeated == keys.end()) return;
        keys_.back() = *repeated;
        refuse("two keys with the same JSON form", "the sender must give them different names");
    }

    // Such as $."lines"[2]. The current key of a map precedes the keys of its child.
    std::string path() const {
        std::string result = "$";
        for (std::size_t i = 0; i < levels_.size(); ++i) {
            const bool is_innermost = i + 1 == levels_.size();
            if (!levels_[i].is_map)
                result += sdk::join("[", levels_[i].items - 1, "]");
            else if (!is_innermost || !is_key_)
                result.append(1, '.').append(text_of(keys_[(is_innermost ? keys_.size() : levels_[i + 1].first_key) - 1]));
        }
        return result;
    }

    [[noreturn]] void refuse(std::string_view what, std::string_view advice) const {
        throw sdk::rejected("the payload has ", what, " at ", path(), "; ", advice);
    }

    std::string& json_;
    std::vector<level> levels_;
    std::vector<key_span> keys_;  // of all open maps
    std::array<char, 32> digits_{};
    bool is_key_ = false;
    bool has_lost_types_ = false;
};

class decoder final : public conversion::converter {
public:
    explicit decoder(bool gives_types) : gives_types_(gives_types) {}

    void convert(std::string_view payload, std::string& result) override {
        json_visitor visitor(result);
        std::size_t end = 0;
        msgpack::parse(payload.data(), payload.size(), end, visitor);
        if (end < payload.size())
            throw sdk::rejected("the payload is not one MessagePack value: more bytes follow its value at byte ", end,
                                payload.starts_with('{') ? "; if it is JSON, set `to: msgpack`" : "");
        notation_ = gives_types_ && visitor.has_lost_types() ? decoded_types(payload) : std::string();
    }

    std::string_view result_types() const override { return notation_; }

private:
    const bool gives_types_;
    std::string notation_;
};

}  // namespace

std::unique_ptr<conversion::converter> make_decoder(bool gives_types) { return std::make_unique<decoder>(gives_types); }

}  // namespace mqb::message_pack
