#include "core/expressions/json_text.hpp"
#include "core/expressions/machine.hpp"
#include "core/text/encoding.hpp"
#include "core/tombstone.hpp"

#include <mqb/base/utf8.hpp>

#include <simdjson.h>

#include <algorithm>

namespace mqb::core::expressions {

void machine::read_payload(const node& n) {
    if (has_payload_) return;
    if (!of_ || of_->payload.is_null()) fail(n, "the message has no payload", payload_fault::missing);
    const std::string_view wrong = work_.document.read(of_->payload.text());
    if (!wrong.empty()) {
        spend(n, of_->payload.size / 64);  // `try` can repeat the attempt
        const bool is_other_format = of_->payload.text().find_first_of("{[") == std::string_view::npos;
        const char* const hint = is_other_format ? "; convert it to JSON in an earlier step, or read it as $text" : "";
        fail(n, "the payload is not structured JSON: " + work_.document.fault() + hint, payload_fault::not_json);
    }
    has_payload_ = true;
}

value machine::read_part(const node& n) {
    if (!of_) return {};
    const buffer& payload = of_->payload;
    if (payload.size == 0) spend(n, of_->metadata.size / 64);  // for is_tombstone
    switch (static_cast<message_part>(n.data)) {
        case message_part::tombstone: return value::of(is_tombstone(payload, of_->metadata));
        case message_part::bytes: return is_tombstone(payload, of_->metadata) ? value{} : value::of(payload.text(), kind::bytes);
        case message_part::text:
            if (is_tombstone(payload, of_->metadata)) return {};
            if (!is_payload_utf8_) {
                spend(n, payload.size / 64);
                if (!simdjson::validate_utf8(payload.text()))
                    fail(n, "the payload is not UTF-8 text; read it with $bytes", payload_fault::not_text);
                is_payload_utf8_ = true;
            }
            return value::of(payload.text());
        case message_part::id: {
            if (of_->id == decltype(subject::id){}) return {};
            work_.scratch.clear();
            encode_uuid(work_.scratch, of_->id);
            return value::of(memory().copy(work_.scratch));
        }
        case message_part::metadata:
            if (all_metadata_.empty()) {
                spend(n, of_->metadata.size / 64);
                all_metadata_ = metadata_members(of_->metadata, memory());
            }
            return value::of(all_metadata_);
    }
    return {};
}

std::string_view machine::utf8_of(const node& at, std::string_view bytes) {
    spend(at, bytes.size() / 64);
    if (!simdjson::validate_utf8(bytes))
        fail(at, "the bytes in \"" + described(at) + "\" are not UTF-8 text; encode them as base64 or hex, or use decodeText");
    return bytes;
}

std::string_view machine::key_of(const node& at, const value& key) {
    if (key.is_text()) {
        spend(at, key.text.size / 16);
        return text_of(key);
    }
    if (!key.is_number() && key.what != kind::boolean && key.what != kind::date)
        fail(at, "a key must be a string, a number, a boolean or a date, but \"" + described(at) + "\" gives a key of type " +
                     std::string{type_name(key.what)});
    return memory().copy(text_form(at, key));
}

value machine::field(const node& n) {
    workspace::slot& slot = work_.fields[n.data];
    if (slot.evaluation == work_.evaluation) return slot.what;
    read_payload(n);
    slot.what = follow(n, code_.fields[n.data]);
    slot.evaluation = work_.evaluation;
    return slot.what;
}

value machine::metadata(const node& n) {
    workspace::slot& slot = work_.metadata[n.data];
    if (slot.evaluation == work_.evaluation) return slot.what;
    if (!of_) return {};
    spend(n, of_->metadata.size / 64);
    const std::string& key = code_.metadata[n.data];
    bool is_text = true;
    slot.what = metadata_value(of_->metadata, key, memory(), is_text);
    if (!is_text) fail(n, "the metadata \"" + key + "\" has a value that expressions cannot read");
    slot.evaluation = work_.evaluation;
    return slot.what;
}

value machine::follow(const node& n, const path& p) {
    const json_document& document = work_.document;
    if (std::holds_alternative<std::string>(p.steps.front()) && !document.is_object(0))
        fail(n, "the payload must be a JSON object, but is of type " + std::string{type_name(document.at(0).what)},
             payload_fault::not_object);
    std::uint32_t place = 0;
    for (const step& s : p.steps) {
        if (const auto* key = std::get_if<std::string>(&s)) {
            if (!document.is_object(place)) return {};
            place = place_of_member(n, place, *key);
        } else if (const auto index = std::get<std::uint32_t>(s); document.is_list(place)) {
            place = place_of_element(n, place, index);
        } else {
            // A character of a text has neither members nor elements but itself.
            value v = element_of(n, document.at(place), index);
            for (const step* more = &s + 1; more != p.steps.data() + p.steps.size(); ++more) {
                const auto* next = std::get_if<std::uint32_t>(more);
                v = next ? element_of(n, v, *next) : value{};
            }
            return v;
        }
        if (place == 0) return {};
    }
    return document.at(place);
}

value machine::member_of(const node& n, const value& of, std::string_view key) { return find_member(n, of, key).value_or(value{}); }

value machine::element_of(const node& n, const value& of, std::uint64_t index) {
    if (of.what == kind::raw_list) {
        const std::uint32_t place = place_of_element(n, of.at, index);
        return place == 0 ? value{} : work_.document.at(place);
    }
    if (of.what == kind::list) return index < of.items.size ? of.items.data[index] : value{};
    if (of.is_bytes()) return index < of.text.size ? value::of(decimal::of(static_cast<unsigned char>(of.text.data[index]))) : value{};
    if (!of.is_text()) return {};
    const std::string_view text = text_of(of);
    spend(n, text.size() / 16);
    for (std::size_t at = 0; at < text.size(); --index) {
        const std::size_t from = at;
        (void)next_character(text, at);
        if (index == 0) return value::of(text.substr(from, at - from));
    }
    return {};
}

std::string_view machine::text_of(const value& text) {
    if (text.what != kind::raw_text) return text.view();
    const std::span<char> to = memory().array<char>(text.text.size);
    return {to.data(), unescape(text.view(), to.data())};
}

reading machine::read_number(const node& at, std::string_view text, decimal& out) {
    spend(at, text.size() / 16);
    return read_decimal(text, out);
}

decimal machine::number_of(const node& at, const value& number) {
    if (number.what == kind::number) return number.number;
    decimal d;
    if (read_number(at, number.view(), d) != reading::number)
        fail(at, "the number in \"" + described(at) + "\" has more than " + std::to_string(decimal::most_digits) +
                     " digits, or is out of range");
    return d;
}

std::span<const value> machine::elements_of(const node& at, const value& list) {
    if (list.what == kind::list) return list.elements_view();
    if (list.what == kind::raw_list) {
        if (lifted_ && lifted_at_ == list.at) return *lifted_;
        lifted_ = lifted(at, list).elements_view();
        lifted_at_ = list.at;
        return *lifted_;
    }
    if (list.what != kind::range)
        fail(at, '"' + described(at) + "\" must be an array, but is of type " + std::string{type_name(list.what)});
    const auto ends = list.elements_view();
    if (!ends[0].is_number() || !ends[1].is_number()) fail(at, "only a range of integers can be used as an array");
    const auto first = whole(number_of(at, ends[0])), last = whole(number_of(at, ends[1]));
    constexpr std::int64_t furthest = 1'000'000'000'000;
    if (!first || !last || std::max(std::abs(*first), std::abs(*last)) > furthest)
        fail(at, "only a range of integers can be used as an array");
    const std::int64_t from = list.flag ? *first : *first + 1, to = list.flag ? *last : *last - 1;
    if (to < from) return {};
    spend(at, static_cast<std::uint64_t>(to - from) + 1);
    const std::span<value> out = memory().array<value>(static_cast<std::size_t>(to - from) + 1);
    for (std::size_t i = 0; i < out.size(); ++i) out[i] = value::of(decimal::of(from + static_cast<std::int64_t>(i)));
    return out;
}

std::span<const member> machine::members_of(const value& object) {
    return (object.what == kind::object ? object : lifted(code_.nodes[code_.start], object)).members_view();
}

// 0 for a value that cannot be indexed.
std::int64_t machine::length_of(const node& n, const value& sequence) {
    if (sequence.is_list()) return std::ssize(elements_of(n, sequence));
    if (sequence.is_bytes()) return std::ssize(sequence.view());
    if (!sequence.is_text()) return 0;
    spend(n, sequence.text.size / 16);
    return static_cast<std::int64_t>(base::count_characters(text_of(sequence)));
}

value machine::index(const node& n) {
    const value of = kid(n, 0), which = kid(n, 1);
    if (which.is_text()) return member_of(n, of, text_of(which));
    if (which.is_null()) return no_value(n, 1);
    const auto i = which.is_number() ? whole(number_of(kid_node(n, 1), which)) : std::nullopt;
    if (!i) fail(kid_node(n, 1), "an index must be an integer or a string");
    const std::int64_t position = *i < 0 ? *i + length_of(n, of) : *i;
    return position < 0 ? value{} : element_of(n, of, static_cast<std::uint64_t>(position));
}

value machine::slice(const node& n) {
    const value of = kid(n, 0);
    const auto end = [&](std::size_t which, std::int64_t standard) -> std::int64_t {
        const value v = kid(n, which);
        if (v.is_null()) return standard;
        const auto i = v.is_number() ? whole(number_of(kid_node(n, which), v)) : std::nullopt;
        if (!i) fail(kid_node(n, which), "a slice bound must be an integer");
        return *i < 0 ? *i + length_of(n, of) : *i;
    };
    const std::int64_t lower = std::max<std::int64_t>(end(1, 0), 0);
    const std::int64_t upper = end(2, INT64_MAX);
    // A slice that ends before the first element is empty, like [1:0].
    const auto from = static_cast<std::size_t>(upper < 0 ? 1 : lower);
    const auto to = static_cast<std::size_t>(upper < 0 ? 0 : upper);
    if (of.is_null()) return no_value(n, 0);
    if (of.is_bytes()) {
        const bool is_empty = from >= of.text.size || to < from;
        return value::of(is_empty ? std::string_view{""} : of.view().substr(from, to - from + 1), kind::bytes);
    }
    if (of.is_list()) {
        const auto all = elements_of(n, of);
        if (from >= all.size() || to < from) return value::of(std::span<const value>{});
        return value::of(all.subspan(from, std::min(to, all.size() - 1) - from + 1));
    }
    if (!of.is_text()) fail(kid_node(n, 0), "only an array, a string or bytes can be sliced, not " + std::string{type_name(of.what)});
    const std::string_view text = text_of(of);
    std::size_t at = 0, count = 0, first = text.size();
    for (; at < text.size() && count <= to; ++count) {
        if (count == from) first = at;
        (void)next_character(text, at);
    }
    spend(n, text.size() / 16);
    return value::of(first >= at ? std::string_view{} : text.substr(first, at - first));
}

}  // namespace mqb::core::expressions
