// parsed_json: Extended JSON v2 into BSON. Not by the reader of libbson 1.23, which crashes on some objects and makes 1 of 2^64 + 1.
#include "extended_json.hpp"

#include "exact_number.hpp"
#include "json/document.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::mongodb {

namespace {

using element = const json::node&;

struct wrong_form {};

void add_element(document& to, std::string_view key, element from, fractions numbers, int depth);

void require_form(bool holds) {
    if (!holds) throw wrong_form();
}

std::string c_text(std::string_view text) { return require_form(text.find('\0') == text.npos), std::string(text); }

template <class Number>
Number whole(std::string_view text, auto... base) {
    Number number{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base...);
    return require_form(error == std::errc{} && end == text.data() + text.size()), number;
}

json::node object_of(element from, std::size_t members) {
    require_form(from.is_object() && from.size() == members);
    return from;
}

std::string_view string_in(element from) {
    require_form(from.is_string());
    return from.text;
}

std::int64_t milliseconds_of(std::string_view text) {
    const base::scanned_time time = base::scan_time(text);
    require_form(time && time.offset && time.days >= base::days_of({0, 1, 1}) && time.days <= base::days_of({9999, 12, 31}));
    return time.utc_seconds() * 1000 + time.fraction_ticks(3);
}

bson_oid_t object_id(std::string_view hex) {
    bson_oid_t id;
    require_form(hex.size() == 2 * sizeof id);
    for (std::size_t i = 0; i < sizeof id; ++i) id.bytes[i] = whole<std::uint8_t>(hex.substr(2 * i, 2), 16);
    return id;
}

value decimal(const std::string& text) {
    bson_value_t made{BSON_TYPE_DECIMAL128, 0, {}};
    return require_form(text.size() <= 100 && bson_decimal128_from_string(text.c_str(), &made.value.v_decimal128)), made;
}

value real(double number) { return bson_value_t{BSON_TYPE_DOUBLE, 0, {.v_double = number}}; }

value number_in_json(element from, fractions numbers) {
    if (numbers == fractions::doubles)
        if (const json::machine_number number = machine_number_of(from); std::holds_alternative<double>(number))
            return real(std::get<double>(number));
    const value exact = exact_number(from.raw);
    if (numbers == fractions::exact_doubles && exact.is(BSON_TYPE_DECIMAL128)) throw sdk::rejected("a number needs a BSON decimal");
    return exact;
}

// What {name: inside} stands for, in the memory of `texts`. None: it is an object like any other, such as an operator of a query.
value wrapped(std::string_view name, element inside, std::string (&texts)[2]) {
    const auto kept = [&](int at, element text) { return (texts[at] = c_text(string_in(text))).data(); };
    const auto size = [&] { return static_cast<std::uint32_t>(texts[0].size()); };
    if (name == "$oid") return bson_value_t{BSON_TYPE_OID, 0, {.v_oid = object_id(string_in(inside))}};
    if (name == "$numberInt") return whole<std::int32_t>(string_in(inside));
    if (name == "$numberLong") return whole<std::int64_t>(string_in(inside));
    if (name == "$numberDouble") return real(whole<double>(string_in(inside)));
    if (name == "$numberDecimal") return decimal(c_text(string_in(inside)));
    if (name == "$date")
        return value::date(inside.is_string()   ? milliseconds_of(inside.text)
                           : inside.is_number() ? whole<std::int64_t>(inside.raw)
                                                : whole<std::int64_t>(string_in(object_of(inside, 1)["$numberLong"])));
    if (name == "$binary") {
        require_form(broker::decode_base64(string_in(object_of(inside, 2)["base64"]), texts[0]));
        return value::binary(sdk::bytes_of(texts[0]), static_cast<bson_subtype_t>(whole<std::uint8_t>(string_in(inside["subType"]), 16)));
    }
    if (name == "$uuid") {
        std::erase(texts[1] = c_text(string_in(inside)), '-');
        const auto id = sdk::id_from_digits(texts[1], 16);
        require_form(id && texts[1].size() == 32);
        return value::binary(sdk::bytes_of(texts[0] = sdk::view(*id)), BSON_SUBTYPE_UUID);
    }
    if (name == "$timestamp") {
        const std::uint64_t time = whole<std::uint64_t>(object_of(inside, 2)["t"].raw), increment = whole<std::uint64_t>(inside["i"].raw);
        require_form((time | increment) <= UINT32_MAX);
        return bson_value_t{
            BSON_TYPE_TIMESTAMP, 0, {.v_timestamp = {static_cast<std::uint32_t>(time), static_cast<std::uint32_t>(increment)}}};
    }
    if (name == "$regularExpression")
        return bson_value_t{BSON_TYPE_REGEX, 0, {.v_regex = {kept(0, object_of(inside, 2)["pattern"]), kept(1, inside["options"])}}};
    if (name == "$code") return bson_value_t{BSON_TYPE_CODE, 0, {.v_code = {kept(0, inside), size()}}};
    if (name == "$symbol") return bson_value_t{BSON_TYPE_SYMBOL, 0, {.v_symbol = {kept(0, inside), size()}}};
    if (name == "$dbPointer")
        return bson_value_t{BSON_TYPE_DBPOINTER,
                            0,
                            {.v_dbpointer = {kept(0, object_of(inside, 2)["$ref"]), size(), object_id(string_in(inside["$id"]["$oid"]))}}};
    if (name == "$undefined") return require_form(inside.raw == "true"), bson_value_t{BSON_TYPE_UNDEFINED, 0, {}};
    if (name != "$minKey" && name != "$maxKey") return {};
    return require_form(inside.raw == "1"), bson_value_t{name == "$minKey" ? BSON_TYPE_MINKEY : BSON_TYPE_MAXKEY, 0, {}};
}

void add_object(document& to, std::string_view key, element from, fractions numbers, int depth) {
    const json::node inside = from.first_child();
    const std::string_view first = inside.name;
    try {
        std::string texts[2];
        if (const value one = first.starts_with('$') && from.size() == 1 ? wrapped(first, inside, texts) : value(); one.exists())
            return (void)to.add(key, one);
    } catch (const wrong_form&) {
        const std::string note = first == "$date" && inside.is_string() ? base::time_fault_note(inside.text) : "";
        throw sdk::rejected("it is not valid Extended JSON: the ", first, " at \"", key.substr(0, 80), "\" is malformed", note);
    }
    document inner;
    for (element member : from) {
        if (member.name.find('\0') != member.name.npos) throw sdk::rejected("BSON does not allow U+0000 in a key");
        add_element(inner, member.name, member, numbers, depth + 1);
    }
    if (first != "$code" || from.size() != 2 || !inner["$code"].is(BSON_TYPE_UTF8) || !inner["$scope"].is(BSON_TYPE_DOCUMENT))
        return (void)to.add(key, inner);
    bson_append_code_with_scope(to.get(), key.data(), static_cast<int>(key.size()), inner["$code"].bytes().data(),
                                document::copy_of(inner["$scope"]).get());
}

void add_element(document& to, std::string_view key, element from, fractions numbers, int depth) {
    constexpr int deepest_stored = 180;  // the server refuses a whole command for more than 200
    if (depth > deepest_stored) throw sdk::rejected("it is nested more than ", deepest_stored, " levels deep");
    switch (from.kind) {
        case sdk::json_kind::object: return add_object(to, key, from, numbers, depth);
        case sdk::json_kind::array: {
            document items = document::array();
            for (std::size_t i = 0; element item : from) add_element(items, std::to_string(i++), item, numbers, depth + 1);
            return (void)to.add(key, items);
        }
        case sdk::json_kind::number: return (void)to.add(key, number_in_json(from, numbers));
        case sdk::json_kind::text: return (void)to.add(key, from.text);
        case sdk::json_kind::boolean: return (void)to.add(key, from.raw == "true");
        default: to.add(key, nullptr);
    }
}

}  // namespace

parsed_json::parsed_json(std::string_view text, fractions numbers) {
    // A document of 16 MiB has fewer values, at three bytes each. libbson aborts if it lacks memory.
    thread_local json::document parser({.max_values = (16 << 20) / 3});
    const json::node root = parser.try_read(text);
    if (!root.exists()) throw sdk::rejected("it is not valid Extended JSON: ", parser.fault());
    add_element(around_, "v", root, numbers, 0);
    parser.clear();
}

value parsed_json::object() const {
    if (!get().is(BSON_TYPE_DOCUMENT)) throw sdk::rejected("it is not a JSON object");
    return get();
}

}  // namespace mqb::mongodb
