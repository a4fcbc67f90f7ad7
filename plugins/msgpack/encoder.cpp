// Converts JSON to MessagePack. The message's types say which strings and keys stand for other values.
#include "converters.hpp"
#include "timestamp.hpp"

#include "json/document.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/decimal.hpp>
#include <mqb/base/time_scanner.hpp>

#include <msgpack/pack.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <limits>

namespace mqb::message_pack {

namespace {

// A value that cannot be encoded. Each level adds its step to the path as the exception passes it.
struct unencodable {
    std::string_view problem;
    std::string path = {};
};

// The double that gives the same digits when it is rounded to as many as were written.
std::optional<double> exact_double(std::string_view text, const base::decimal_digits& written) {
    constexpr std::int64_t max_digits = 800;  // no double has more
    double value = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc()) return std::nullopt;
    if (written.is_zero() || (written.size() <= std::numeric_limits<double>::digits10 && std::isnormal(value))) return value;
    if (written.size() > max_digits) return std::nullopt;
    std::array<char, max_digits + 16> printed;
    const auto has_same_digits = [&](std::to_chars_result result) {
        return base::scan_number({printed.data(), result.ptr}).value().digits() == written;
    };
    char* const end = printed.data() + printed.size();
    const int precision = static_cast<int>(written.size()) - 1;
    // The shortest form that identifies a double is not always its rounded value.
    if (has_same_digits(std::to_chars(printed.data(), end, value, std::chars_format::scientific)) ||
        has_same_digits(std::to_chars(printed.data(), end, value, std::chars_format::scientific, precision)))
        return value;
    return std::nullopt;
}

// With the members of each object in the order of their names.
types::field sorted_by_name(types::field root) {
    for (types::field& child : root.children) child = sorted_by_name(std::move(child));
    if (root.type.kind == types::type_kind::object) std::ranges::sort(root.children, {}, &types::field::name);
    return root;
}

struct known_types {
    explicit known_types(std::string_view notation) : schema(notation), root(sorted_by_name(schema.root())) {}

    types::schema schema;
    types::field root;
};

class value_writer {
public:
    explicit value_writer(std::string& to) : to_(to) {}

    // The stream of msgpack::packer.
    void write(const char* data, std::size_t size) { to_.append(data, size); }

    void add(const json::node& value, const types::field& type) {
        if (value.is_object()) return add_object(value, type);
        if (value.is_array()) return add_array(value, type);
        if (value.is_string()) return add_text(value.text, type.type.kind);
        if (value.is_number()) return add_number(value.raw, type.type.kind);
        add_word(value.raw);
    }

private:
    using kind = types::type_kind;

    const types::field& member_type(const types::field& parent, std::string_view name) const {
        if (parent.type.kind == kind::map) return parent.children.back();
        if (parent.type.kind != kind::object) return untyped_;
        const auto found = std::ranges::lower_bound(parent.children, name, {}, &types::field::name);
        return found != parent.children.end() && found->name == name ? *found : untyped_;
    }

    void add_object(const json::node& object, const types::field& type) {
        const kind key_kind = type.type.kind == kind::map ? type.children.front().type.kind : kind::string;
        packer_.pack_map(static_cast<std::uint32_t>(object.size()));
        for (const json::node& member : object) {
            try {
                add_text(member.name, key_kind);
                add(member, member_type(type, member.name));
            } catch (unencodable& fault) {
                fault.path.insert(0, sdk::join(".\"", member.name, "\""));
                throw;
            }
        }
    }

    void add_array(const json::node& array, const types::field& type) {
        const types::field& element_type = type.type.kind == kind::list ? type.children.back() : untyped_;
        packer_.pack_array(static_cast<std::uint32_t>(array.size()));
        std::size_t index = 0;
        try {
            for (auto element = array.begin(); element != array.end(); ++element, ++index) add(*element, element_type);
        } catch (unencodable& fault) {
            fault.path.insert(0, sdk::join("[", index, "]"));
            throw;
        }
    }

    // A string or a key.
    void add_text(std::string_view text, kind type) {
        switch (type) {
            case kind::binary: return add_binary(text);
            case kind::timestamp: return add_timestamp(text);
            case kind::null:
            case kind::boolean: return add_word(text);
            case kind::signed_integer:
            case kind::unsigned_integer: return add_integer(text);
            case kind::floating: return add_float(text);
            default: return add_string(text);
        }
    }

    void add_number(std::string_view digits, kind type) {
        if (type == kind::decimal) return add_string(digits);
        if (type == kind::floating || digits.find_first_of(".eE") != std::string_view::npos) return add_float(digits);
        add_integer(digits);
    }

    void add_word(std::string_view word) {
        if (word == "null")
            packer_.pack_nil();
        else if (word == "true")
            packer_.pack_true();
        else if (word == "false")
            packer_.pack_false();
        else
            throw unencodable{"is not true, false or null, as its type requires"};
    }

    void add_string(std::string_view text) {
        const auto size = static_cast<std::uint32_t>(text.size());
        packer_.pack_str(size).pack_str_body(text.data(), size);
    }

    void add_integer(std::string_view digits) {
        if (const auto value = base::parse_integer<std::int64_t>(digits))
            packer_.pack_int64(*value);
        else if (const auto large = base::parse_integer<std::uint64_t>(digits))
            packer_.pack_uint64(*large);
        else
            throw unencodable{"is not an integer of at most 64 bits; write it as a string, or give it the type decimal"};
    }

    void add_float(std::string_view text) {
        using limits = std::numeric_limits<double>;
        std::optional<double> value;
        if (text == "NaN") value = limits::quiet_NaN();
        if (text == "Infinity") value = limits::infinity();
        if (text == "-Infinity") value = -limits::infinity();
        if (const auto number = base::scan_number(text)) value = exact_double(text, number->digits());
        if (!value) throw unencodable{"is not a number that a 64-bit float holds; write it as a string, or give it the type decimal"};
        // The library's pack_double writes a whole number as an integer, and drops the sign of -0.0.
        constexpr char float64_marker = '\xcb';
        to_ += float64_marker;
        append_big_endian(to_, std::bit_cast<std::uint64_t>(*value), sizeof(double));
    }

    void add_binary(std::string_view text) {
        std::string bytes(text.size(), '\0');
        const auto size = base::read_base64(bytes.data(), text, base::base64_rule::lenient);
        if (!size) throw unencodable{"is not base64, as the type binary requires"};
        packer_.pack_bin(static_cast<std::uint32_t>(*size)).pack_bin_body(bytes.data(), static_cast<std::uint32_t>(*size));
    }

    void add_timestamp(std::string_view text) {
        const base::scanned_time time = base::scan_time(text);
        if (!time) throw unencodable{"is not a time such as 2026-01-31T10:00:00Z, as the type timestamp requires"};
        if (!time.is_exact_at(9)) throw unencodable{"is a time that is finer than a nanosecond; give it the type string"};
        const std::string data = timestamp_data({time.utc_seconds(), time.nanoseconds()});
        packer_.pack_ext(data.size(), timestamp_extension).pack_ext_body(data.data(), static_cast<std::uint32_t>(data.size()));
    }

    std::string& to_;
    msgpack::packer<value_writer> packer_{*this};
    const types::field untyped_;
};

class encoder final : public conversion::converter {
public:
    void set_source_types(std::string_view notation) override { notation_ = notation; }

    void convert(std::string_view payload, std::string& result) override try {
        if (notation_.empty()) return value_writer(result).add(document_.read(payload), {});
        const known_types& known = *types_.get(notation_, [](std::string_view text) { return known_types(text); });
        value_writer(result).add(document_.read(known.schema.plain_payload(payload, plain_)), known.root);
    } catch (const types::type_error& error) { throw sdk::rejected(error.what()); } catch (const unencodable& fault) {
        throw sdk::rejected("the value at $", fault.path, " ", fault.problem);
    }

    void release_memory() override {
        document_.clear();
        std::string().swap(plain_);
    }

private:
    json::document document_;
    types::schema_cache<known_types> types_;
    std::string_view notation_;
    std::string plain_;
};

}  // namespace

std::unique_ptr<conversion::converter> make_encoder() { return std::make_unique<encoder>(); }

}  // namespace mqb::message_pack
