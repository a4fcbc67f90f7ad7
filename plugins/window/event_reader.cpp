#include "event_reader.hpp"

#include "json/text.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/message.hpp>

namespace mqb::windowing {

namespace {

struct event_hash {
    std::uint64_t value = 0;

    void mix(std::uint64_t word) {
        value = (value ^ word) * 0x9e37'79b9'7f4a'7c15;
        value ^= value >> 29;
    }
    void mix_text(std::string_view text) {
        mix(text.size());
        for (const char byte : text) mix(static_cast<unsigned char>(byte));
    }
};

// Removes the quotes and escapes of a string. The result may be in `buffer`.
std::string_view unquote(std::string_view json, std::string& buffer) {
    if (!json.starts_with('"')) return json;
    if (json.find('\\') == json.npos) return json.substr(1, json.size() - 2);
    buffer = json::unquoted(json);
    return buffer;
}

// Also accepts the forms of XML and fixed-width files, such as "007", "+5", ".5" and " 5".
std::optional<decimal> parse_numeric_text(std::string_view text) {
    if (const auto number = parse_decimal(text)) return number;
    while (text.starts_with(' ')) text.remove_prefix(1);
    while (text.ends_with(' ')) text.remove_suffix(1);
    const std::string_view sign = text.starts_with('-') ? "-" : "";
    if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
    if (text.starts_with('-')) return {};
    while (text.size() > 1 && text[0] == '0' && text[1] >= '0' && text[1] <= '9') text.remove_prefix(1);
    return parse_decimal(sdk::join(sign, text.starts_with('.') ? "0" : "", text));
}

// Such as 20260301 or 202603011000, which as numbers are times in the 1970s.
bool is_compact_date(std::string_view text) {
    if ((text.size() != 8 && text.size() != 12) || text.find_first_not_of("0123456789") != text.npos) return false;
    const auto is_between = [&](std::size_t offset, std::string_view low, std::string_view high) {
        return text.substr(offset, 2) >= low && text.substr(offset, 2) <= high;
    };
    return is_between(0, "19", "20") && is_between(4, "01", "12") && is_between(6, "01", "31");
}

}  // namespace

const event& event_reader::read(const mqb_message& message, std::int64_t wall_ms) {
    root_ = {};
    event_.time = read_time(message, wall_ms);
    event_.window.first = layout_.start_of(event_.time.ms);
    read_group(message);
    event_.values.clear();
    for (const field& aggregate : layout_.fields) {
        event::value& value = event_.values.emplace_back();
        value.json = aggregate.kind == function::count && aggregate.path.empty() ? "1" : find(message, aggregate.path);
        if (value.json.empty() || !aggregate.is_numeric()) continue;
        const auto number = parse_numeric_text(unquote(value.json, rendered_));
        if (!number) throw sdk::rejected(aggregate.path.empty() ? "the payload" : aggregate.path, " is not a number of at most 38 digits");
        value.number = *number;
    }
    event_.fingerprint = fingerprint(message);
    event_.identity = identity(message);
    return event_;
}

std::string_view event_reader::find(const mqb_message& message, std::string_view path) {
    if (!root_.exists()) root_ = json_.read(sdk::view(message.payload));
    return json::field_at(root_, path);
}

std::string_view event_reader::render(std::string_view option, const sdk::name_field& text, const mqb_message& message) {
    if (!host_.render({text.number}, message, rendered_)) throw sdk::rejected(option, ": ", host_.why_not_rendered({text.number}, message));
    return rendered_;
}

event_time event_reader::read_time(const mqb_message& message, std::int64_t wall_ms) {
    if (!config_.time) return {wall_ms, 0};
    const sdk::name_field& source = *config_.time;
    const std::string_view text = source.has_tokens() ? render("time", source, message) : unquote(find(message, source), rendered_);
    if (config_.unit == time_unit::automatic && is_compact_date(text))
        throw sdk::rejected("time: ", text, " looks like a date; convert it with parseDate, or set time_unit if it is a number since 1970");
    const auto time = parse_event_time(text, config_.unit);
    if (!time)
        throw sdk::rejected("time: ", source.has_tokens() ? "the value" : std::string_view(source),
                            text.empty() ? " is missing" : " is not a valid RFC 3339 time or number since 1970",
                            base::time_fault_note(text));
    if (time->ms > wall_ms + layout_.max_future)
        throw sdk::rejected("the event time ", format_time(time->ms), " is more than max_future ahead of the clock, ",
                            format_time(wall_ms));
    return *time;
}

// Strings are escaped anew, so that "ä" and its escaped form are one group.
void event_reader::read_group(const mqb_message& message) {
    std::string& members = event_.window.second;
    members.clear();
    if (config_.key.is_set()) {
        const std::string_view key = render("key", config_.key, message);
        if (!sdk::is_utf8(key)) throw sdk::rejected("key: the value is not UTF-8");
        members += "\"key\":";
        sdk::append_json_text(members, key);
        members += ',';
    }
    for (const field& group : layout_.groups) {
        const std::string_view json = find(message, group.path);
        if (json.empty()) throw sdk::rejected("group_by: ", group.path, " is missing or null");
        if (json.starts_with('{') || json.starts_with('['))
            throw sdk::rejected("group_by: ", group.path, " is not a string, number or boolean");
        sdk::append_json_text(members, group.name);
        members += ':';
        if (json.starts_with('"'))
            sdk::append_json_text(members, unquote(json, rendered_));
        else
            members += json;
        members += ',';
    }
}

// Producers can give different messages the same id, so the content counts too. Fingerprints are stored: do not change the hash.
std::uint64_t event_reader::fingerprint(const mqb_message& message) {
    if (!config_.id.is_set() && !sdk::message_view(&message).has_id()) return 0;
    const std::string_view id = config_.id.is_set() ? render("id", config_.id, message) : sdk::view(sdk::byte_view(message.id));
    if (id.empty()) throw sdk::rejected("id: the value is empty");
    event_hash hash;
    hash.mix_text(id);
    hash.mix_text(event_.window.second);
    for (const event::value& value : event_.values) hash.mix_text(value.json);
    if (config_.time) {
        hash.mix(static_cast<std::uint64_t>(event_.time.ms));
        hash.mix(static_cast<std::uint64_t>(event_.time.ns));
    }
    return hash.value;
}

std::uint64_t event_reader::identity(const mqb_message& message) {
    if (config_.result_id == id_basis::result) return 0;
    event_hash hash;
    if (config_.result_id == id_basis::payloads) {
        hash.mix_text(sdk::view(message.payload));
        if (config_.time) hash.mix(static_cast<std::uint64_t>(event_.time.ms));
    } else {
        hash.mix(event_.fingerprint != 0 ? event_.fingerprint : random_());
    }
    hash.mix(0);  // identities are added up, so similar events must not give similar ones
    return hash.value;
}

}  // namespace mqb::windowing
