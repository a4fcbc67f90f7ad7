#include "host/state/letter_json.hpp"

#include "host/state/metadata_entry.hpp"
#include "host/state/utf8.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/time_printer.hpp>
#include <mqb/base/utf8.hpp>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <array>
#include <bit>
#include <charconv>
#include <chrono>
#include <cmath>
#include <cstdio>

namespace mqb::state {

namespace {

namespace json = boost::json;

constexpr std::size_t time_size = 12;

bool is_sound(const metadata_entry& e) {
    switch (e.type) {
        case metadata_type::null: return e.value.empty();
        case metadata_type::text:
        case metadata_type::json: return base::is_utf8(e.value);
        case metadata_type::boolean: return e.value.size() == 1;
        case metadata_type::int64:
        case metadata_type::float64: return e.value.size() == 8;
        case metadata_type::time: return e.value.size() == time_size;
        case metadata_type::bytes: break;
    }
    return false;
}

double double_of(const metadata_entry& e) { return std::bit_cast<double>(read_number(e.value, 8)); }

json::value value_json(const metadata_entry& e) {
    if (is_sound(e)) {
        if (e.type == metadata_type::null) return nullptr;
        if (e.type == metadata_type::boolean) return e.value[0] != 0;
        if (e.type == metadata_type::int64) return static_cast<std::int64_t>(read_number(e.value, 8));
        if (e.type == metadata_type::float64 && std::isfinite(double_of(e))) return double_of(e);
    }
    const std::string text = value_text(e);
    return json::string{text.data(), text.size()};
}

// Every string in it, at any depth.
void clean_strings(json::value& in, const text_filter& clean) {
    if (auto* text = in.if_string()) {
        const std::string cleaned = clean({text->data(), text->size()});
        text->assign(cleaned.data(), cleaned.size());
    } else if (auto* object = in.if_object()) {
        for (auto& member : *object) clean_strings(member.value(), clean);
    }
}

json::object head_json(const letter& l, const text_filter& clean) {
    const auto put = [](json::object& to, const char* key, const std::string& text) { to[key] = json::string{text.data(), text.size()}; };
    json::object out;
    out["id"] = l.id;
    put(out, "route", l.route);
    put(out, "endpoint", clean(l.endpoint));
    put(out, "class", std::string{class_name(l.why)});
    put(out, "error", clean(l.error));
    out["attempts"] = l.attempts;
    put(out, "first_at", rfc3339(l.first_at));
    put(out, "last_at", rfc3339(l.last_at));
    boost::system::error_code invalid;
    json::value source = json::parse(shown_source(l), invalid);
    clean_strings(source, clean);
    out["source"] = std::move(source);
    out["size"] = l.size;
    return out;
}

}  // namespace

std::string base64(std::string_view bytes) {
    std::string out;
    base::append_base64(out, bytes);
    return out;
}

std::string rfc3339(std::int64_t seconds, std::uint32_t nanoseconds) {
    const std::int64_t day = base::floor_divide(seconds, base::seconds_per_day).quotient;
    constexpr std::int64_t most_days = 2'932'896;                                             // of 9999-12-31
    if (day < -719'162 || day > most_days) return std::to_string(seconds) + " s since 1970";  // no year of four digits
    std::string text;
    base::append_utc_time(text, seconds, nanoseconds);
    return text;
}

std::string rfc3339(std::uint64_t ns) {
    return rfc3339(static_cast<std::int64_t>(ns / 1'000'000'000), static_cast<std::uint32_t>(ns % 1'000'000'000));
}

std::string type_name(const metadata_entry& entry) {
    switch (entry.type) {
        case metadata_type::null: return "null";
        case metadata_type::bytes: return "bytes";
        case metadata_type::text: return "text";
        case metadata_type::boolean: return "bool";
        case metadata_type::int64: return "int64";
        case metadata_type::float64: return "double";
        case metadata_type::time: return "time";
        case metadata_type::json: return "json";
    }
    return std::to_string(static_cast<unsigned>(entry.type));
}

std::string value_text(const metadata_entry& entry) {
    if (!is_sound(entry)) return base64(entry.value);
    switch (entry.type) {
        case metadata_type::boolean: return entry.value[0] != 0 ? "true" : "false";
        case metadata_type::int64: return std::to_string(static_cast<std::int64_t>(read_number(entry.value, 8)));
        case metadata_type::float64: {
            const double value = double_of(entry);
            if (std::isnan(value)) return "nan";
            std::array<char, 32> text{};
            return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value).ptr};
        }
        case metadata_type::time:
            return rfc3339(static_cast<std::int64_t>(read_number(entry.value, 8)),
                           static_cast<std::uint32_t>(read_number(entry.value.substr(8), 4)));
        default: return std::string{entry.value};
    }
}

std::string to_json(const letter& head, const text_filter& clean) { return json::serialize(head_json(head, clean)); }

std::string to_json(const letter& head, const letter_content& content, const text_filter& clean) {
    json::object out = head_json(head, clean);
    out["may_have_arrived"] = head.may_have_arrived;
    out["payload_base64"] = nullptr;
    if (content.payload) {
        const std::string text = base64(*content.payload);
        out["payload_base64"] = json::string{text.data(), text.size()};
    }
    json::array entries;
    metadata_walk walk{content.metadata};
    while (const auto entry = walk.next()) {
        // The ABI requires keys to be UTF-8, but the host does not check that.
        const std::string key = storable_text(entry->key, entry->key.size() * 3);
        entries.push_back(json::object{{"key", key}, {"type", type_name(*entry)}, {"value", value_json(*entry)}});
    }
    if (!walk.left().empty()) entries.push_back(json::object{{"key", ""}, {"type", "invalid"}, {"value", base64(walk.left())}});
    out["metadata"] = std::move(entries);
    return json::serialize(out);
}

}  // namespace mqb::state
