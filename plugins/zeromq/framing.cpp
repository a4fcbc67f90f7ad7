#include "framing.hpp"

#include "support/repeated_headers.hpp"

#include <mqb/sdk/broker/plain_headers.hpp>

#include <ranges>

namespace mqb::zeromq {

namespace {

constexpr broker::dialect dialect{"zeromq.", {}};
constexpr std::string_view parts_key = "zeromq.parts", part_prefix = "zeromq.part.", blanks = " \t\r\n";
// The place of the payload among the parts, unless it is the last.
constexpr std::string_view payload_part_key = "zeromq.payload_part";
// The numbers of the parts that are bytes, separated by commas. Where metadata can only be text, these parts become base64.
constexpr std::string_view binary_parts_key = "zeromq.binary_parts";

std::int64_t number_at(sdk::metadata_view metadata, std::string_view key, std::int64_t otherwise) {
    const auto entry = metadata.get(key);
    return entry ? broker::number_of(*entry).value_or(otherwise) : otherwise;
}

bool describes_frames(std::string_view key) noexcept {
    constexpr std::string_view keys[] = {parts_key, payload_part_key, binary_parts_key, routing_id_key};
    return key.starts_with(part_prefix) || broker::is_listed_key(key, keys);
}

bool is_binary_part(sdk::metadata_view metadata, std::size_t index) {
    const auto list = metadata.get(binary_parts_key);
    const auto is_index = [index](auto number) { return broker::number_in<std::size_t>(std::string_view(number)) == index; };
    return list && std::ranges::any_of(std::views::split(list->value(), ','), is_index);
}

// The items of what looks like an array, unread: each is within the limits of the parser where all together are not.
bool split_array(std::string_view text, std::vector<std::string_view>& items) {
    const std::size_t first = text.find_first_not_of(blanks), last = text.find_last_not_of(blanks);
    if (first == text.npos || text[first] != '[' || text[last] != ']') return false;
    if (text.find_first_not_of(blanks, first + 1) == last) return true;
    std::size_t begin = first + 1;
    int depth = 0;
    bool is_in_text = false;
    for (std::size_t i = begin; i < last; ++i) {
        const char c = text[i];
        if (c == '\\') ++i;
        if (c == '"') is_in_text = !is_in_text;
        if (is_in_text) continue;
        depth += (c == '[' || c == '{') - (c == ']' || c == '}');
        if (c != ',' || depth != 0) continue;
        if (items.emplace_back(text.substr(begin, i - begin)).find("\"message_id\"") == text.npos) return false;
        begin = i + 1;
    }
    return items.emplace_back(text.substr(begin, last - begin)).find("\"message_id\"") != text.npos;
}

}  // namespace

void frame_reader::begin(framing format, frame_views body, std::optional<std::size_t> payload_index) {
    format_ = format;
    payload_index_ = payload_index;
    rest_ = body;
    items_.clear();
    broken_.clear();
    if (format == framing::json && body.size() == 1 && split_array(body[0], items_)) rest_ = items_;
}

void frame_reader::begin_broken(frame_views body, std::string why) {
    static constexpr std::string_view nothing[] = {""};
    begin(framing::multipart, body.empty() ? nothing : body);
    broken_ = std::move(why);
}

bool frame_reader::next() {
    if (rest_.empty()) return false;
    head.clear();
    if (format_ == framing::raw || format_ == framing::json) {
        payload = std::exchange(rest_, rest_.subspan(1)).front();
        if (format_ == framing::json) read_envelope();
        return true;
    }
    frame_views parts = std::exchange(rest_, {});
    if (format_ == framing::raw_framed && parts.size() > 1) {
        if (read_metadata_frame(parts.front(), parts.size() - 1))
            parts = parts.subspan(1);
        else if (is_strict_)
            head.set_fault("its metadata frame is not a JSON object of strings; set the same format on both ends");
    }
    if (!broken_.empty()) head.set_fault(broken_);
    const std::size_t payload_index = payload_index_.value_or(parts.size() - 1);
    payload = parts[payload_index];
    if (parts.size() > 1) keep_parts(parts, payload_index);
    return true;
}

void frame_reader::read_envelope() {
    const auto envelope = broker::json_in(payload);
    auto inside = envelope ? broker::read_envelope(dialect, *envelope, head, left_out_) : std::nullopt;
    if (inside)
        payload = bytes_ = std::move(*inside);
    else if (is_strict_)
        head.set_fault("its frame is neither an envelope nor an array of envelopes; set the same format on both ends");
}

bool frame_reader::read_metadata_frame(std::string_view frame, std::size_t later_frames) {
    auto object = broker::json_in(frame);
    if (!object) return false;
    const sdk::json_value* const place = object->find(payload_part_key);
    const auto index = place != nullptr ? broker::number_in<std::size_t>(place->text) : std::nullopt;
    if (place != nullptr && index.value_or(later_frames) >= later_frames) return false;
    std::erase_if(object->members, [](const sdk::json_member& member) { return member.name == payload_part_key; });
    if (!broker::read_headers(dialect, *object, head, left_out_)) return false;
    payload_index_ = index;
    return true;
}

void frame_reader::keep_parts(frame_views parts, std::size_t payload_index) {
    head.number(parts_key, std::ssize(parts));
    if (payload_index + 1 != parts.size()) head.number(payload_part_key, static_cast<std::int64_t>(payload_index));
    std::string binary_parts;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        if (i == payload_index) continue;
        if (sdk::is_utf8(parts[i])) {
            head.text(sdk::join(part_prefix, i), parts[i]);
        } else {
            head.any(sdk::join(part_prefix, i), parts[i]);
            binary_parts += sdk::join(binary_parts.empty() ? "" : ",", i);
        }
    }
    if (!binary_parts.empty()) head.text(binary_parts_key, binary_parts);
}

void frame_writer::add(framing format, sdk::message_view message) {
    if (format == framing::json) {
        std::string item;
        append_item(item, message);
        return add('[' + item + ']');
    }
    const sdk::metadata_view metadata = message.metadata();
    const std::int64_t count = format == framing::raw ? 1 : std::max<std::int64_t>(number_at(metadata, parts_key, 1), 1);
    const std::int64_t payload_index = count == 1 ? 0 : number_at(metadata, payload_part_key, count - 1);
    if (payload_index < 0 || payload_index >= count) throw sdk::rejected(payload_part_key, " is not less than ", parts_key);
    if (format == framing::raw_framed) {
        broker::text_headers headers = broker::text_headers_of(dialect, message, nullptr);
        headers.erase(broker::keys::original_format);
        headers.erase(payload_part_key);
        if (payload_index + 1 != count) headers.emplace(payload_part_key, std::to_string(payload_index));
        broker::append_headers(kept_.emplace_back(), headers);
        views_.push_back(kept_.back());
    }
    for (std::int64_t i = 0; i < count; ++i) {
        if (i == payload_index)
            views_.push_back(message.text());
        else
            add_part(metadata, static_cast<std::size_t>(i));
    }
}

// The messages that 0.5.0 has stored have their binary parts under the name with ".base64".
void frame_writer::add_part(sdk::metadata_view metadata, std::size_t index) {
    const std::string key = sdk::join(part_prefix, index);
    auto part = metadata.get(key);
    if (part && (part->as_bytes() || !is_binary_part(metadata, index))) return views_.push_back(part->value());
    if (!part) part = metadata.get(key + ".base64");
    if (!part) throw sdk::rejected("the message lacks the metadata ", key);
    if (!broker::decode_base64(part->value(), kept_.emplace_back()))
        throw sdk::rejected("the metadata ", key, " is text, but not base64, although ", binary_parts_key, " lists it");
    views_.push_back(kept_.back());
}

void count_left_out(framing format, sdk::message_view message, broker::omissions& left_out) {
    const bool carries_headers = format == framing::raw_framed || format == framing::json;
    const bool carries_parts = format != framing::raw && format != framing::json;
    const auto field = [&](const sdk::metadata_entry& entry) {
        if (!carries_parts && entry.key().starts_with(part_prefix)) left_out.add(entry.key(), "the formats raw and json send one frame");
        if (!describes_frames(entry.key())) left_out.add(entry.key(), "names that begin with zeromq. are reserved for the frames");
        return false;
    };
    const auto header = [&](std::string_view name, const sdk::metadata_entry& entry) {
        if (carries_headers)
            support::is_replaced_field(message, entry, left_out);
        else
            left_out.add(name, "this format sends no metadata; between two bridges, set format: raw_framed on both ends");
    };
    broker::each_header({.plain_headers = !carries_headers}, dialect, message, left_out, field, header);
}

void append_item(std::string& items, sdk::message_view message) {
    broker::append_envelope(items += items.empty() ? "" : ",", message, broker::text_headers_of(dialect, message, nullptr));
}

}  // namespace mqb::zeromq
