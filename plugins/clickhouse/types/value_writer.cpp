#include "value_writer.hpp"

#include "numbers.hpp"
#include "times.hpp"
#include "types/json_nulls.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>
#include <mqb/sdk/uuid_text.hpp>

#include <arpa/inet.h>

#include <algorithm>
#include <array>

namespace mqb::clickhouse {

namespace {

using sdk::json_kind;
using sdk::json_value;

void append_string(std::string& json, std::string_view text) {
    const auto needs_escape = [](unsigned char byte) { return byte < 0x20 || byte == '"' || byte == '\\'; };
    if (std::ranges::any_of(text, needs_escape)) return sdk::append_json_text(json, text);
    json += '"';
    json += text;
    json += '"';
}

void separate(std::string& json) {
    if (json.back() != '[' && json.back() != '{') json += ',';
}

void append_key(std::string& json, std::string_view name) {
    separate(json);
    append_string(json, name);
    json += ':';
}

std::string shortened(std::string_view text) {
    constexpr std::size_t max_shown = 80;
    std::string shown;
    sdk::append_as_utf8(text.substr(0, max_shown), shown);
    return text.size() > max_shown ? shown + "…" : shown;
}

std::size_t index_in(const std::vector<std::string>& names, std::string_view name) {
    return static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
}

// A step from the column to a value inside it.
struct value_place {
    const value_place* parent = nullptr;
    std::string_view name = {};
    std::optional<std::size_t> index = {};
    const types::field* source = nullptr;

    bool comes_from(types::type_kind kind) const noexcept { return source != nullptr && source->type.kind == kind; }
    value_place element(std::size_t position) const noexcept {
        return {this, {}, position, comes_from(types::type_kind::list) ? &source->children.front() : nullptr};
    }
    value_place member(std::string_view key, std::size_t position = 0) const noexcept {
        return {this, key, {}, member_type(source, key, position)};
    }
    value_place map_key() const noexcept {
        return {parent, name, index, comes_from(types::type_kind::map) ? &source->children.front() : nullptr};
    }

    std::string text() const {
        if (parent == nullptr) return std::string(name);
        return index ? sdk::join(parent->text(), '[', index.value(), ']') : sdk::join(parent->text(), '.', shortened(name));
    }
};

// CSV has no other way to write a null.
bool is_empty_cell(const column_type& type, const json_value& value) {
    if (!type.is_nullable || !value.is(json_kind::text) || !value.text.empty()) return false;
    return type.kind != type_kind::string && type.kind != type_kind::enumeration && type.kind != type_kind::unchecked;
}

// The server gives the numbers of an untyped array, including its inner arrays, one type.
template <class Integer>
bool has_only_numbers_of(const json_value& value) {
    if (value.is(json_kind::number)) return value.as_integer<Integer>().has_value();
    return std::ranges::all_of(value.items, [](const json_value& item) { return has_only_numbers_of<Integer>(item); });
}

class value_writer {
public:
    value_writer(std::string& json, const value_rules& rules) : json_(json), rules_(rules) {}

    bool has_emptied_null() const noexcept { return has_emptied_null_; }

    void write(const column_type& type, const json_value& value, const value_place& place) {
        try {
            write_by_kind(type, value, place);
        } catch (const misfit& reason) {
            std::string shown;
            append_compact(shown, value);
            const std::string origin = place.source != nullptr ? sdk::join("; the field's type is ", place.source->type.name()) : "";
            throw sdk::rejected("column \"", place.text(), "\" (", shortened(type.name), "): ", shortened(shown), ' ', reason.what(),
                                origin);
        }
    }

private:
    static void require_kind(const json_value& value, json_kind kind) {
        if (!value.is(kind)) throw misfit(sdk::join("is not ", sdk::name_of(kind)));
    }
    static std::string_view number_text(const json_value& value) {
        if (!value.is(json_kind::boolean)) return value.text;
        return value.boolean ? "1" : "0";
    }

    void write_by_kind(const column_type& type, const json_value& value, const value_place& place) {
        if (value.is(json_kind::null)) return write_null(type, place);
        if (place.parent == nullptr && is_empty_cell(type, value)) return append_compact(json_, json_value());
        switch (type.kind) {
            case type_kind::unchecked: return append_compact(json_, value);
            case type_kind::boolean: return write_boolean(number_text(value));
            case type_kind::integer: return append_integer(json_, type, number_text(value));
            case type_kind::decimal: return append_decimal(json_, type, value.text, rules_.digits);
            case type_kind::floating: return append_floating(json_, type.size, value.text, rules_.digits);
            case type_kind::string: return write_string(type, value, place);
            case type_kind::enumeration: return write_enumeration(type, value);
            case type_kind::uuid: return write_uuid(value.text);
            case type_kind::ipv4:
            case type_kind::ipv6: return write_address(type, value.text);
            case type_kind::date:
                if (value.is(json_kind::number)) return append_day_number(json_, type, value.text);
                return append_date(json_, type, value.text, rules_.digits);
            case type_kind::timestamp: return append_timestamp(json_, type, value.text, rules_.digits);
            case type_kind::array: return write_array(type, value, place);
            case type_kind::map: return write_map(type, value, place);
            case type_kind::tuple: return write_tuple(type, value, place);
            case type_kind::json: return write_document(type, value, place, "");
        }
    }

    void write_null(const column_type& type, const value_place& place) {
        const bool is_json_null = place.source != nullptr && types::has_null_as_value(*place.source);
        if (is_json_null && type.kind == type_kind::string) return write_string(type, json_value(), place);
        if (type.is_nullable || rules_.null_as_default) return write_default(type);
        if (!rules_.null_as_empty || !type.is_container())
            throw misfit(sdk::join("needs a Nullable ", place.parent == nullptr ? "column" : "type", ", or null_as_default"));
        has_emptied_null_ = true;
        write_default(type);
    }

    // The server reads a null as zero, which an enumeration may lack.
    void write_default(const column_type& type) {
        if (type.is_nullable) return append_compact(json_, json_value());
        if (type.kind == type_kind::enumeration && !type.labels.empty()) return append_string(json_, type.labels.front());
        if (!type.is_container()) return append_compact(json_, json_value());
        if (type.kind != type_kind::tuple) {
            json_ += type.kind == type_kind::array ? "[]" : "{}";
            return;
        }
        json_ += type.is_named_tuple() ? '{' : '[';
        for (std::size_t index = 0; index < type.children.size(); ++index) {
            begin_tuple_element(type, index);
            write_default(type.children[index]);
        }
        json_ += type.is_named_tuple() ? '}' : ']';
    }

    void begin_tuple_element(const column_type& type, std::size_t index) {
        if (type.is_named_tuple())
            append_key(json_, type.labels[index]);
        else
            separate(json_);
    }

    // The server takes any bytes inside a JSON string.
    void write_bytes(const column_type& type, const json_value& value) {
        require_kind(value, json_kind::text);
        std::string bytes(value.text.size(), '\0');
        const auto size = sdk::read_base64(bytes.data(), value.text);
        if (!size) throw misfit("is not Base64 (a `types` step declares another encoding)");
        bytes.resize(size.value());
        if (type.size != 0 && std::ssize(bytes) != type.size) throw misfit(sdk::join("has ", bytes.size(), " bytes"));
        append_string(json_, bytes);
    }

    void write_boolean(std::string_view text) {
        const bool is_true = text == "1" || text == "true";
        if (!is_true && text != "0" && text != "false") throw misfit("is not a boolean");
        json_ += is_true ? "true" : "false";
    }

    void write_string(const column_type& type, const json_value& value, const value_place& place) {
        if (place.comes_from(types::type_kind::binary)) return write_bytes(type, value);
        const bool is_text = value.is(json_kind::text) && !place.comes_from(types::type_kind::json);
        std::string compact;
        if (!is_text) append_compact(compact, value);
        const std::string& text = is_text ? value.text : compact;
        if (type.size != 0 && std::ssize(text) > type.size) throw misfit("is too long");
        append_string(json_, text);
    }

    void write_enumeration(const column_type& type, const json_value& value) {
        std::size_t index = value.is(json_kind::text) ? index_in(type.labels, value.text) : type.labels.size();
        if (index == type.labels.size()) index = index_in(type.codes, value.text);
        if (index == type.labels.size()) throw misfit("is not one of its values");
        append_string(json_, type.labels[index]);
    }

    void write_uuid(std::string_view text) {
        std::array<std::uint8_t, 16> bytes{};
        const bool is_dashed = text.size() == sdk::uuid_text_size && sdk::get_uuid(text.data(), bytes.data());
        const bool is_plain = text.size() == 32 && base::from_hex(text);
        if (!is_dashed && !is_plain) throw misfit("is not a UUID");
        append_string(json_, text);
    }

    void write_address(const column_type& type, const std::string& text) {
        const int family = type.kind == type_kind::ipv6 && text.find(':') != text.npos ? AF_INET6 : AF_INET;
        in6_addr address{};
        if (text.find('\0') != text.npos || ::inet_pton(family, text.c_str(), &address) != 1)
            throw misfit("is not an address of this type");
        append_string(json_, text);
    }

    void write_array(const column_type& type, const json_value& value, const value_place& place) {
        require_kind(value, json_kind::array);
        json_ += '[';
        for (std::size_t index = 0; index < value.items.size(); ++index) {
            separate(json_);
            write(type.children[0], value.items[index], place.element(index));
        }
        json_ += ']';
    }

    void write_map(const column_type& type, const json_value& value, const value_place& place) {
        require_kind(value, json_kind::object);
        json_value key;
        key.kind = json_kind::text;
        json_ += '{';
        for (const sdk::json_member& member : value.members) {
            separate(json_);
            key.text = member.name;
            write(type.children[0], key, place.map_key());  // the server reads a key like a value, so a number stays unquoted
            json_ += ':';
            write(type.children[1], member.value, place.member(member.name));
        }
        json_ += '}';
    }

    void write_tuple(const column_type& type, const json_value& value, const value_place& place) {
        const bool is_named = type.is_named_tuple();
        if (!is_named || !value.is(json_kind::object)) {
            require_kind(value, json_kind::array);
            if (value.items.size() != type.children.size()) throw misfit("has the wrong number of elements");
        }
        for (const sdk::json_member& member : value.members) {
            if (rules_.null_as_empty && member.value.is(json_kind::null)) continue;
            if (index_in(type.labels, member.name) == type.labels.size()) throw misfit("has the unknown element " + shortened(member.name));
        }
        json_ += is_named ? '{' : '[';
        for (std::size_t index = 0; index < type.children.size(); ++index) {
            const std::string& label = type.labels[index];
            const json_value* const element = value.is(json_kind::array) ? &value.items[index] : value.find(label);
            if (element == nullptr) continue;
            begin_tuple_element(type, index);
            write(type.children[index], *element, is_named ? place.member(label, index) : place.element(index));
        }
        json_ += is_named ? '}' : ']';
    }

    // An object inside a JSON column. `prefix` is its path, with a final dot.
    void write_document(const column_type& type, const json_value& value, const value_place& place, const std::string& prefix) {
        require_kind(value, json_kind::object);
        json_ += '{';
        for (const sdk::json_member& member : value.members) {
            append_key(json_, member.name);
            const std::string path = type.labels.empty() ? std::string() : prefix + member.name;
            if (const std::size_t index = index_in(type.labels, path); index < type.labels.size()) {
                write(type.children[index], member.value, {&place, member.name});
            } else if (member.value.is(json_kind::object)) {
                write_document(type, member.value, {&place, member.name}, path + '.');
            } else {
                check_untyped_numbers(member.value);
                append_compact(json_, member.value);
            }
        }
        json_ += '}';
    }

    void check_untyped_numbers(const json_value& value) const {
        const bool has_integer_type = has_only_numbers_of<std::int64_t>(value) || has_only_numbers_of<std::uint64_t>(value);
        check_elements(value, has_integer_type);
    }

    void check_elements(const json_value& value, bool has_integer_type) const {
        for (const json_value& item : value.items) check_elements(item, has_integer_type);
        for (const sdk::json_member& member : value.members) check_untyped_numbers(member.value);
        if (!value.is(json_kind::number) || has_integer_type) return;
        std::string unused;
        append_floating(unused, 64, value.text, rules_.digits);
    }

    std::string& json_;
    value_rules rules_;
    bool has_emptied_null_ = false;
};

}  // namespace

bool append_value(std::string& json, std::string_view column, const column_type& type, const json_value& value, const types::field* source,
                  const value_rules& rules) {
    value_writer writer(json, rules);
    writer.write(type, value, {nullptr, column, {}, source});
    return writer.has_emptied_null();
}

const types::field* member_type(const types::field* parent, std::string_view name, std::size_t likely_index) noexcept {
    if (parent == nullptr || parent->type.kind == types::type_kind::list) return nullptr;
    if (parent->type.kind == types::type_kind::map) return &parent->children.back();
    const bool is_in_order = likely_index < parent->children.size() && parent->children[likely_index].name == name;
    return is_in_order ? &parent->children[likely_index] : parent->find(name);
}

void append_compact(std::string& json, const json_value& value) {
    switch (value.kind) {
        case json_kind::null: json += "null"; break;
        case json_kind::boolean: json += value.boolean ? "true" : "false"; break;
        case json_kind::number: json += value.text; break;
        case json_kind::text: append_string(json, value.text); break;
        case json_kind::array:
            json += '[';
            for (const json_value& item : value.items) {
                separate(json);
                append_compact(json, item);
            }
            json += ']';
            break;
        case json_kind::object:
            json += '{';
            for (const sdk::json_member& member : value.members) {
                append_key(json, member.name);
                append_compact(json, member.value);
            }
            json += '}';
    }
}

}  // namespace mqb::clickhouse
