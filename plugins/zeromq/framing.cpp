#include "framing.hpp"

namespace mqb::zeromq {

namespace {

constexpr broker::dialect dialect{"zeromq.", {}};
constexpr std::string_view parts_key = "zeromq.parts", blanks = " \t\r\n";

// Bytes have another name than texts, so that they are known after a way through what has only texts.
std::string part_key(std::size_t index, bool is_text) { return sdk::join("zeromq.part.", index, is_text ? "" : ".base64"); }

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

void frame_reader::begin(framing format, frame_views body) {
    format_ = format;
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
        if (format_ == framing::raw) return true;
        if (const auto envelope = broker::json_in(payload))
            if (auto inside = broker::read_envelope(dialect, *envelope, head, left_out_)) payload = bytes_ = std::move(*inside);
        return true;
    }
    payload = rest_.back();
    frame_views parts = rest_.first(rest_.size() - 1);
    rest_ = {};
    if (format_ == framing::raw_framed && !parts.empty() && parts[0].starts_with('{'))
        if (const auto object = broker::json_in(parts[0]); object && broker::read_headers(dialect, *object, head, left_out_))
            parts = parts.subspan(1);
    if (!broken_.empty()) head.set_fault(broken_);
    if (!parts.empty()) keep_parts(parts);
    return true;
}

void frame_reader::keep_parts(frame_views parts) {
    head.number(parts_key, std::ssize(parts) + 1);
    for (std::size_t i = 0; i < parts.size(); ++i) {
        const bool is_text = sdk::is_utf8(parts[i]);
        if (!is_text) bytes_.clear(), sdk::append_base64(bytes_, parts[i]);
        head.text(part_key(i, is_text), is_text ? parts[i] : bytes_);
    }
}

void frame_writer::add(framing format, sdk::message_view message) {
    if (format == framing::json) {
        std::string item;
        append_item(item, message);
        return add('[' + item + ']');
    }
    if (format == framing::raw_framed) {
        broker::text_headers headers = broker::text_headers_of(dialect, message, nullptr);
        headers.erase(broker::keys::original_format);
        broker::append_headers(kept_.emplace_back(), headers);
        views_.push_back(kept_.back());
    }
    const auto parts = format == framing::raw ? std::nullopt : message.metadata().get(parts_key);
    for (std::size_t i = 0; parts && std::cmp_less(i + 1, broker::number_of(*parts).value_or(0)); ++i) {
        const auto text = message.metadata().get(part_key(i, true)), bytes = message.metadata().get(part_key(i, false));
        if (!text && !(bytes && broker::decode_base64(bytes->value(), kept_.emplace_back())))
            throw sdk::rejected("the message lacks the metadata ", part_key(i, true));
        views_.push_back(text ? text->value() : kept_.back());
    }
    views_.push_back(message.text());
}

void append_item(std::string& items, sdk::message_view message) {
    broker::append_envelope(items += items.empty() ? "" : ",", message, broker::text_headers_of(dialect, message, nullptr));
}

}  // namespace mqb::zeromq
