#include "core/templates/renderer.hpp"

#include "core/expressions/indexed_name.hpp"
#include "core/expressions/json_text.hpp"
#include "core/expressions/scratch.hpp"
#include "core/metadata_edit.hpp"
#include "core/random_id.hpp"
#include "core/templates/text_forms.hpp"
#include "core/wall_time.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/json_scanner.hpp>
#include <mqb/base/url.hpp>
#include <mqb/base/utf8.hpp>

#include <simdjson.h>
#include <algorithm>

#include <charconv>
#include <new>
#include <random>

namespace mqb::core::templates {

namespace {

using expressions::kind;

constexpr std::size_t most_memory = 64u << 20;
constexpr std::size_t most_kept = 1u << 20;
constexpr std::string_view no_memory = "out of memory";
constexpr int type_bytes = 1;  // of metadata
constexpr int type_json = 7;

// A token outside the quotes of a JSON template yields exactly one JSON value, unless it has a filter.
bool is_json_value(const template_code& code, const template_part& part) noexcept {
    return code.escapes_json && !part.is_in_quotes && part.from != token_source::literal && part.through == token_filter::none;
}

std::size_t escaped_size(std::string_view text) noexcept {
    std::size_t out = text.size();
    for (const char c : text) {
        if (c == '"' || c == '\\' || c == '\n' || c == '\r' || c == '\t')
            out += 1;
        else if (static_cast<unsigned char>(c) < 0x20)
            out += 5;
    }
    return out;
}

// Reads `items[0]`. A member with exactly that name comes first.
expressions::value indexed_member(const expressions::json_document& document, expressions::value parent, std::string_view segment) {
    if (parent.is_object() && document.place_of_member(parent.at, segment) != 0) return document.member_of(parent.at, segment);
    const auto [name, indexes] = expressions::split_indexes(segment);
    if (!name.empty()) parent = parent.is_object() ? document.member_of(parent.at, name) : expressions::value{};
    for (const std::uint32_t index : indexes) parent = parent.is_list() ? document.element_of(parent.at, index) : expressions::value{};
    return parent;
}

}  // namespace

struct renderer::task {
    std::string& to;
    const template_code& code;
    const message& of;
    const std::size_t begin = to.size();
    rendering result = {};
    std::uint32_t part = 0;
    payload_state payload = payload_state::unread;
    std::string_view payload_fault = {};
    std::size_t name_begin = to.size();  // of a path: of the name that is being written
    std::uint32_t name_part = no_part;   // the first token in it

    static constexpr std::uint32_t no_part = UINT32_MAX;
    void lacks(lack what = lack::value, std::string_view reason = {}) noexcept { lacks_at(part, what, reason); }
    void lacks_at(std::uint32_t which, lack what, std::string_view reason) noexcept {
        if (result.is_whole()) result = {rendered::partial, what, which, reason};
    }
    // False: it is too long from now on.
    [[nodiscard]] bool has_room(std::size_t size) noexcept {
        const std::size_t used = to.size() - begin;
        if (size <= longest_text && used <= longest_text - size) return true;
        result = {rendered::too_long};
        return false;
    }
};

renderer::renderer() : renderer(&wall_time_ns) {}

renderer::renderer(wall_clock clock) : clock_(clock), random_(random_seed()), memory_(most_memory) {}

void renderer::use_document(std::shared_ptr<expressions::json_document> shared) {
    document_ = std::move(shared);
    owns_document_ = false;
    evaluator_.reset();
}

void renderer::trim() noexcept {
    if (evaluator_) evaluator_->trim();
    document_->shrink_to(expressions::max_idle_scratch);
    expressions::trim_scratch(scratch_);
}

rendering renderer::append(std::string& to, const text_template& from, const message& of) {
    if (owns_document_) document_->pin(of.payload.text());
    return append_further(to, from, of);
}

rendering renderer::append_further(std::string& to, const text_template& from, const message& of) {
    const template_code& code = from.internal();
    if (from.is_constant()) {
        to += code.constant;
        return {};
    }
    task t{to, code, of};
    try {
        for (const template_part& part : code.parts) {
            const std::size_t before = to.size();
            write(t, part);
            if (to.size() == before && is_json_value(code, part) && t.result.what != rendered::too_long && t.has_room(4)) to += "null";
            if (t.result.what == rendered::too_long) break;
            ++t.part;
        }
        if (code.is_path) end_name(t, to.size());
    } catch (const std::bad_alloc&) {
        t.result = {rendered::too_long, lack::value, t.part, no_memory};
    } catch (const expressions::arena::exhausted&) { t.result = {rendered::too_long}; }
    if (t.result.what == rendered::too_long) to.resize(t.begin);
    if (t.payload != payload_state::unread || evaluator_ || scratch_.capacity() > most_kept) shrink();
    return t.result;
}

void renderer::write(task& t, const template_part& part) {
    switch (part.from) {
        case token_source::literal:
            if (!t.has_room(part.text.size())) return;
            t.to += part.text;
            for (std::size_t at = t.to.size() - part.text.size(); t.code.is_path && at < t.to.size(); ++at)
                if (t.to[at] == '/') end_name(t, at);
            return;
        case token_source::payload_field: return write_field(t, part);
        case token_source::metadata: return write_metadata(t, part);
        case token_source::message_id:
            if (!has_id(t.of)) return t.lacks();
            scratch_.clear();
            append_uuid(scratch_, t.of.id);
            return put(t, part, scratch_);
        case token_source::message_payload: return write_payload(t, part);
        case token_source::uuid: {
            std::array<std::uint8_t, 16> id;
            ids_.start(clock_());
            ids_.write(id);
            scratch_.clear();
            append_uuid(scratch_, id);
            return put(t, part, scratch_);
        }
        case token_source::random_uuid: {
            const auto id = random_uuid_v4();
            return put(t, part, {id.data(), id.size()});
        }
        case token_source::expression: return write_expression(t, part);
        case token_source::now:
            scratch_.clear();
            append_time(scratch_, static_cast<std::int64_t>(clock_() / 1'000'000'000), 0);
            return put(t, part, scratch_);
        case token_source::timestamp: return write_generated(t, part, clock_() / 1'000'000);
        case token_source::counter: return write_generated(t, part, t.code.counter.fetch_add(1, std::memory_order_relaxed));
        case token_source::random: {
            const std::uint64_t span = static_cast<std::uint64_t>(part.most) - static_cast<std::uint64_t>(part.least) + 1;
            const std::uint64_t bits = random_bits();
            const std::uint64_t step = span == 0 ? bits : static_cast<std::uint64_t>(static_cast<expressions::u128>(bits) * span >> 64);
            return write_generated(t, part, static_cast<std::uint64_t>(part.least) + step);
        }
    }
}

// A number of random may be below zero; the others never are so large.
void renderer::write_generated(task& t, const template_part& part, std::uint64_t number) {
    char digits[24];
    const char* const end = std::to_chars(digits, digits + sizeof digits, static_cast<std::int64_t>(number)).ptr;
    put(t, part, {digits, static_cast<std::size_t>(end - digits)}, true);
}

void renderer::write_expression(task& t, const template_part& part) {
    if (t.result.has_failed()) return;
    if (!evaluator_) evaluator_.emplace(document_);
    t.payload = payload_state::unread;  // an evaluation frees the index of a very long payload
    const auto evaluation = evaluator_->evaluate(*part.expression, t.of);
    if (!evaluation) return fail_evaluation(t, evaluation.error().full_text());
    const auto [type, text, null_field] = *evaluation;
    if (type == kind::null) return t.lacks();
    if (!null_field.empty() && t.result.is_whole()) {
        evaluation_error_ = evaluation->why_incomplete();
        t.lacks(lack::value, evaluation_error_);
    }
    if (type == kind::bytes && part.through != token_filter::base64 && !simdjson::validate_utf8(text))
        return fail_evaluation(t, "the result is not UTF-8; encode it with hex() or base64()");
    if (type != kind::text && type != kind::bytes && type != kind::date) return put(t, part, text, !part.is_in_quotes);
    if (!is_json_value(t.code, part)) return put(t, part, text);
    // An expression chooses its type, so a string of digits stays a string.
    if (t.has_room(escaped_size(text) + 2)) expressions::append_json(t.to, text);
}

void renderer::fail_evaluation(task& t, std::string_view reason) {
    evaluation_error_ = reason;
    t.result = {rendered::partial, lack::evaluation, t.part, evaluation_error_};
}

void renderer::write_field(task& t, const template_part& part) {
    if (!read_payload(t)) {
        t.lacks(t.of.payload.is_null() ? lack::value : lack::json, t.payload_fault);
        t.result.json_offset = document_->fault_offset();
        return;
    }
    const expressions::value v = field_of(part);
    const bool escapes = t.code.escapes_json && part.through == token_filter::none;
    switch (v.what) {
        case kind::null: return t.lacks();
        case kind::text: return put(t, part, v.view());
        // It stands in the payload with its escapes.
        case kind::raw_text:
            if (escapes && part.is_in_quotes) return put(t, part, v.view(), true);
            scratch_.resize(v.view().size());
            scratch_.resize(expressions::unescape(v.view(), scratch_.data()));
            return put(t, part, scratch_);
        default:
            scratch_.clear();
            document_->append(scratch_, v, memory_);
            return put(t, part, scratch_, !part.is_in_quotes);
    }
}

expressions::value renderer::field_of(const template_part& part) const {
    expressions::value v = document_->at(0);
    for (const path_step& step : part.path) {
        if (step.name.ends_with(']'))
            v = indexed_member(*document_, v, step.name);
        else if (v.is_object())
            v = document_->member_of(v.at, step.name);
        else if (v.is_list() && step.index != path_step::no_index)
            v = document_->element_of(v.at, step.index);
        else
            return {};
    }
    return v;
}

void renderer::write_payload(task& t, const template_part& part) {
    if (t.of.payload.is_null()) return t.lacks();
    const std::string_view text = t.of.payload.text();
    if (is_json_value(t.code, part) && read_payload(t)) return put(t, part, document_->raw(0), true);
    if (part.through == token_filter::base64 || simdjson::validate_utf8(text)) return put(t, part, text);
    if (!t.result.has_failed())
        t.result = {rendered::partial, lack::text, t.part, "the payload is not UTF-8; add | base64, or convert it with decodeText"};
    if (!t.has_room(text.size())) return;
    scratch_.clear();
    base::append_as_utf8(text, scratch_);
    put(t, part, scratch_);
}

void renderer::write_metadata(task& t, const template_part& part) {
    const metadata_entry entry = last_entry(t.of.metadata, part.text);
    if (entry.type <= 0) return t.lacks();  // none, or null
    if (entry.type == type_bytes && part.through == token_filter::base64) return put(t, part, entry.value);
    scratch_.clear();
    append_metadata(scratch_, entry);
    const bool is_json = entry.type == type_json && is_json_value(t.code, part) && value_.read(scratch_).empty();
    put(t, part, is_json ? base::without_byte_order_mark(scratch_) : std::string_view{scratch_}, is_json);
    if (entry.type == type_json) value_.shrink();
}

void renderer::put(task& t, const template_part& part, std::string_view text, bool is_plain) {
    if (t.code.is_url) return put_url_value(t, part, text);
    if (part.through == token_filter::base64) {
        if (text.size() <= longest_text && t.has_room((text.size() + 2) / 3 * 4)) return base::append_base64(t.to, text);
        t.result = {rendered::too_long};
        return;
    }
    if (!is_plain && is_json_value(t.code, part)) return put_json_value(t, text);
    if (t.code.is_path) {
        if (text.empty()) return t.lacks(lack::file_name, "the value is empty");
        if (text.find('/') != std::string_view::npos) return t.lacks(lack::file_name, "the value contains a /");
        if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
            return t.lacks(lack::file_name, "the value contains a control character");
        if (t.name_part == task::no_part) t.name_part = t.part;
    }
    if (t.code.is_destination) {
        const bool takes_separators = part.through == token_filter::raw || t.code.parts.size() == 1;
        const bool is_reserved = text.empty() || (t.to.size() == t.begin && text.front() == '$');
        const bool takes_any_name = t.code.takes_any_name && t.code.parts.size() == 1;
        if (is_reserved && !takes_any_name)
            return t.lacks(lack::value, "it is not valid in a destination name (it is empty or starts with $)");
        if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 0x7f; }))
            return t.lacks(lack::value, "it is not valid in a destination name (it contains a control character)");
        if (!takes_separators && text.find_first_of(t.code.separators) != std::string_view::npos)
            return t.lacks(lack::value, "it is not valid in a destination name (it contains a separator, which `| raw` would allow)");
    }
    const bool escapes = t.code.escapes_json && !is_plain && part.through == token_filter::none;
    if (!t.has_room(escapes ? escaped_size(text) : text.size())) return;
    if (escapes)
        expressions::append_escaped(t.to, text);
    else
        t.to += text;
}

// With `| raw`, a value may span several path segments.
void renderer::put_url_value(task& t, const template_part& part, std::string_view text) {
    if (text.empty() && t.to.find('?', t.begin) == std::string::npos) return t.lacks(lack::value, "a value in a URL path cannot be empty");
    if (!t.has_room(5 * text.size())) return;
    std::string encoded;
    if (part.through == token_filter::base64) {
        base::append_base64(encoded, text);
        text = encoded;
    }
    const bool keeps_slashes = part.through == token_filter::raw;
    base::append_percent_encoded(t.to, text, [keeps_slashes](char c) { return base::is_unreserved(c) || (c == '/' && keeps_slashes); });
}

// A string with a quote in it always stays a string, so that it cannot add keys, such as query operators, to the document.
void renderer::put_json_value(task& t, std::string_view text) {
    const std::size_t size = escaped_size(text);
    const bool is_value =
        size == text.size() && !base::has_byte_order_mark(text) && (expressions::is_json_number(text) || value_.read(text).empty());
    value_.shrink();
    if (!t.has_room(is_value ? size : size + 2)) return;
    if (is_value)
        t.to += text;
    else
        expressions::append_json(t.to, text);
}

void renderer::end_name(task& t, std::size_t end) {
    const std::string_view name{t.to.data() + t.name_begin, end - t.name_begin};
    if (t.name_part != task::no_part && (name == "." || name == ".."))
        t.lacks_at(t.name_part, lack::file_name, "the value would form the name . or ..");
    t.name_begin = end + 1;
    t.name_part = task::no_part;
}

bool renderer::read_payload(task& t) {
    if (t.payload == payload_state::unread) {
        memory_.reset();
        t.payload_fault = t.of.payload.is_null() ? std::string_view{"the message has no payload"} : document_->read(t.of.payload.text());
        t.payload = t.payload_fault.empty() ? payload_state::good : payload_state::broken;
    }
    return t.payload == payload_state::good;
}

// What a very long message needed is not kept.
void renderer::shrink() noexcept {
    document_->shrink();
    memory_.reset();
    if (scratch_.capacity() > most_kept) std::string{}.swap(scratch_);
}

// splitmix64
std::uint64_t renderer::random_bits() noexcept {
    std::uint64_t z = random_ += 0x9e37'79b9'7f4a'7c15;
    z = (z ^ z >> 30) * 0xbf58'476d'1ce4'e5b9;
    z = (z ^ z >> 27) * 0x94d0'49bb'1331'11eb;
    return z ^ z >> 31;
}

std::string why_not(const text_template& from, const rendering& what) {
    if (what.what == rendered::too_long)
        return what.reason.empty() ? "the rendered text is longer than " + std::to_string(renderer::longest_text >> 20) + " MiB"
                                   : std::string{what.reason};
    const template_part& part = from.internal().parts[what.part];
    std::string out = from.source().substr(part.offset, part.length);
    if (what.of == lack::evaluation) return out + " cannot be evaluated: " + std::string{what.reason};
    out += what.of == lack::file_name ? " cannot be used in a file path" : " has no value";
    if (what.reason.empty()) return out;
    if (what.of == lack::json) return out + ": the payload is not structured JSON: " + base::json_fault(what.reason, what.json_offset);
    return out + ": " + std::string{what.reason};
}

}  // namespace mqb::core::templates
