// From Avro's binary encoding to JSON.
#include "logical_types.hpp"
#include "to_types.hpp"
#include "type_hints.hpp"
#include "wire.hpp"

#include "json/text.hpp"
#include "types/plain_values.hpp"

#include <mqb/base/json_scanner.hpp>
#include <mqb/base/json_string.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/uuid.hpp>

#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>
#include <utility>

namespace mqb::schema_registry::avro {

namespace {

static_assert(std::endian::native == std::endian::little, "floating-point values are copied as they are");

class decoder {
public:
    decoder(std::string_view body, std::string& to) noexcept : in_(body), to_(to) {}

    leading_record read_first(const type& root) {
        const std::size_t available = in_.rest().size();
        root_name_ = root.branch_name();
        read(root, 0);
        return {{root_name_, hints_.text(), {}, root_branch_, has_counts_, std::move(json_nulls_), mixed_union_},
                available - in_.rest().size(),
                is_utf8_};
    }

private:
    void read(const type& what, int depth) {
        if (depth > max_depth) throw invalid("the record is nested deeper than 100 levels");
        if (to_.size() > max_json_bytes) throw invalid("the record is larger than 64 MiB as JSON");
        switch (what.kind) {
            case kind::null: to_ += "null"; return;
            case kind::boolean: return read_boolean();
            case kind::int32:
            case kind::int64: return read_integer(what);
            case kind::float32: return read_float<float>();
            case kind::float64: return read_float<double>();
            case kind::bytes: return put_bytes(what, in_.bytes(in_.varint()));
            case kind::fixed: return put_bytes(what, in_.bytes(what.size));
            case kind::string:
                if (what.is_json_value) return read_json(what);
                read_string();
                return;
            case kind::enumeration: return sdk::append_json_text(to_, what.symbols[in_.index(what.symbols.size(), "enum symbol")]);
            case kind::choice: return read_choice(what, depth);
            case kind::record: return read_record(what, depth + 1);
            case kind::array: return read_array(what, depth + 1);
            case kind::map: return read_blocks(what, depth + 1);
        }
    }

    void read_choice(const type& choice, int depth) {
        const std::size_t index = in_.index(choice.inner.size(), "union branch");
        const type& branch = *choice.inner[index];
        if (choice.is_struct && branch.kind != kind::null) return read_union_struct(choice, index, depth + 1);
        if (choice.is_mixed && depth != 0 && branch.kind != kind::null) mixed_union_ = field_name_;
        const std::size_t start = to_.size();
        read(branch, depth);
        if (depth == 0) {
            root_name_ = branch.branch_name();
            root_branch_ = index;
        }
        unsigned form = json_forms::number;
        if (to_[start] == '"') form = json_forms::string;
        if (to_[start] == '{') form = json_forms::object;
        if ((choice.contested[index] & form) != 0) hints_.add_type(position_, branch.branch_name());
    }

    void read_union_struct(const type& choice, std::size_t chosen, int depth) {
        char separator = '{';
        for (std::size_t i = 0; i < choice.inner.size(); ++i) {
            const type& branch = *choice.inner[i];
            if (branch.kind == kind::null) continue;
            to_ += std::exchange(separator, ',');
            sdk::append_json_text(to_, branch.short_name());
            to_ += ':';
            if (i == chosen)
                read(branch, depth);
            else
                to_ += "null";
        }
        to_ += '}';
    }

    void read_pair(const type& entry, int depth) {
        to_ += '[';
        read(*entry.fields[0].what, depth);
        to_ += ',';
        read(*entry.fields[1].what, depth);
        to_ += ']';
    }

    void read_array(const type& array, int depth) {
        const std::size_t start = to_.size();
        const std::size_t hints_before = hints_.size();
        const bool is_nested = std::exchange(is_in_array_, true);
        read_blocks(array, depth);
        is_in_array_ = is_nested;
        if (!is_nested && hints_.size() != hints_before) hints_.add_array(position_, std::string_view(to_).substr(start));
    }

    void read_boolean() {
        const char byte = in_.bytes(1)[0];
        if (byte != 0 && byte != 1) throw invalid("a boolean is neither 0 nor 1");
        to_ += byte != 0 ? "true" : "false";
    }

    void read_integer(const type& what) {
        const std::int64_t value = in_.varint();
        if (what.kind == kind::int32 && !std::in_range<std::int32_t>(value)) throw invalid("an int has more than 32 bits");
        if (what.logical == meaning::none) return put_number(value);
        const std::size_t start = to_.size();
        append_temporal(to_, what, value);
        if (to_.back() == '"') return;
        if (!what.has_any_year || what.logical == meaning::time || !replace_count(what, start)) has_counts_ = true;
    }

    // Replaces the number from `start` on by its date or timestamp. False: it has no text form.
    bool replace_count(const type& what, std::size_t start) try {
        std::string text;
        types::append_plain(text, std::string_view(to_).substr(start), types_of(what, true));
        to_.resize(start);
        to_ += text;
        return true;
    } catch (const types::type_error&) { return false; }

    void read_json(const type& what) {
        const base::scanned_json scanned = base::scan_json(in_.bytes(in_.varint()));
        if (!scanned) throw invalid("a field of the type json is not valid JSON: " + scanned.fault());
        if (scanned.value == "null") {
            json_nulls_.push_back(to_.size());
            hints_.add_type(position_, what.branch_name());
        }
        json::append_on_one_line(to_, scanned.value);
    }

    template <class Float>
    void read_float() {
        Float value = 0;
        std::memcpy(&value, in_.bytes(sizeof value).data(), sizeof value);
        if (std::isfinite(value)) return put_number(value);
        to_ += std::isnan(value) ? R"("NaN")" : value > 0 ? R"("Infinity")" : R"("-Infinity")";
    }

    void put_number(auto value) {
        std::array<char, 32> digits{};
        to_ += std::string_view(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr);
    }

    void put_bytes(const type& what, std::string_view bytes) {
        if (what.logical == meaning::decimal) return append_decimal(to_, what, bytes);
        to_ += '"';
        if (what.logical == meaning::uuid)
            to_ += sdk::uuid_text(reinterpret_cast<const std::uint8_t*>(bytes.data()));
        else
            sdk::append_base64(to_, bytes);
        to_ += '"';
    }

    std::string_view read_string() {
        const std::string_view text = in_.bytes(in_.varint());
        if (!base::append_checked_json_string(to_, text)) is_utf8_ = false;
        return text;
    }

    void read_record(const type& what, int depth) {
        if (what.is_pair) return read_pair(what, depth);
        to_ += '{';
        for (const field& one : what.fields) {
            to_ += one.json_prefix;
            const json_path::step step(position_, one.name);
            field_name_ = one.name;
            read(*one.what, depth);
        }
        to_ += '}';
    }

    // Items may take no bytes, so their count is checked against the limit of the JSON and not against the record's size.
    void read_blocks(const type& what, int depth) {
        constexpr auto max_count = std::int64_t{max_json_bytes};
        to_ += what.kind == kind::map ? '{' : '[';
        std::size_t index = 0;
        for (std::int64_t count = 0; (count = in_.varint()) != 0;) {
            if (count > max_count || count < -max_count) throw invalid("an array or a map claims " + std::to_string(count) + " items");
            if (count < 0) in_.varint();  // the size of the block in bytes
            for (count = std::abs(count); count > 0; --count, ++index) {
                if (index != 0) to_ += ',';
                const auto step = what.kind == kind::map ? json_path::step(position_, read_string()) : json_path::step(position_, index);
                if (what.kind == kind::map) to_ += ':';
                read(*what.inner[0], depth);
            }
        }
        to_ += what.kind == kind::map ? '}' : ']';
    }

    wire_reader in_;
    std::string& to_;
    json_path position_;
    hint_writer hints_;
    std::string_view root_name_;
    std::string_view field_name_ = "$";  // of the field that was begun last
    std::string_view mixed_union_;
    std::vector<std::size_t> json_nulls_;
    std::size_t root_branch_ = 0;
    bool has_counts_ = false;
    bool is_utf8_ = true;
    bool is_in_array_ = false;
};

}  // namespace

record_details decode(const type& root, std::string_view body, std::string& to) {
    leading_record record = decode_first(root, body, to);
    if (!record.is_utf8) throw invalid("a string is not UTF-8");
    if (record.size != body.size()) throw invalid(std::to_string(body.size() - record.size) + " bytes follow the end of the record");
    return std::move(record.details);
}

leading_record decode_first(const type& root, std::string_view records, std::string& to) { return decoder(records, to).read_first(root); }

}  // namespace mqb::schema_registry::avro
