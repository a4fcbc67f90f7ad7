// Functions that parse and write JSON inside a string. Numbers keep their digits.
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <bit>

namespace mqb::core::expressions::text_library {

namespace {

// Raw arrays and objects always refer to the payload, so those of another document are expanded. Scalars still point into the text.
value expand_json(const call& c, const json_document& document, const value& item) {
    c.by.spend(c.at, 1);
    // The document returns new arrays in the arena, which can be changed in place.
    if (item.what == kind::raw_list) {
        const auto items = document.elements_of(item.at, c.by.memory());
        for (const value& child : items) const_cast<value&>(child) = expand_json(c, document, child);
        return value::of(items);
    }
    if (item.what != kind::raw_object) return item;
    const auto fields = document.members_of(item.at, c.by.memory());
    for (const member& field : fields) const_cast<value&>(field.what) = expand_json(c, document, field.what);
    return value::of(fields);
}

value parse_json_text(const call& c) {
    const std::string_view text = read_bytes(c, 0);
    // The document's index lies outside the arena and takes up to four bytes for each byte of text.
    if (text.size() > workspace::most_memory / 4) throw arena::exhausted{};
    thread_local json_document reused;
    json_document temporary;
    json_document& document = text.size() <= 256u << 10 ? reused : temporary;
    if (!document.read(text).empty()) reject(c, 0, "is not valid JSON: " + document.fault());
    return expand_json(c, document, document.at(0));
}

constexpr std::string_view json_styles[] = {"compact", "pretty", "sorted"};

// Unlike the machine's writer, it does not keep the payload's whitespace and escapes, so equal documents give equal text.
class json_formatter {
public:
    json_formatter(const call& c, std::string_view style)
        : call_(c), out_(c, 128), is_pretty_(style == "pretty"), is_sorted_(style == "sorted") {}

    void write(const value& item, std::size_t depth) {
        call_.by.spend(call_.at, 1);
        if (item.is_list()) {
            write_array(call_.by.elements_of(call_.at, item), depth);
        } else if (item.is_object()) {
            write_object(call_.by.members_of(item), depth);
        } else if (item.is_text()) {
            out_.append_quoted(call_.by.text_of(item));
        } else if (item.what == kind::raw_number) {
            out_.append(item.view());
        } else {
            std::string literal;
            call_.by.append_json(literal, item);
            out_.append(literal);
        }
    }
    [[nodiscard]] value finish() const noexcept { return out_.finish(); }

private:
    void write_array(std::span<const value> items, std::size_t depth) {
        const machine::deeper level{call_.by, call_.at};
        out_.push('[');
        for (std::size_t i = 0; i < items.size(); ++i) {
            if (i != 0) out_.push(',');
            start_line(depth + 1);
            write(items[i], depth + 1);
        }
        if (!items.empty()) start_line(depth);
        out_.push(']');
    }

    void write_object(std::span<const member> fields, std::size_t depth) {
        const machine::deeper level{call_.by, call_.at};
        if (is_sorted_) fields = in_key_order(fields);
        out_.push('{');
        for (std::size_t i = 0; i < fields.size(); ++i) {
            if (i != 0) out_.push(',');
            start_line(depth + 1);
            out_.append_quoted(fields[i].key);
            out_.append(is_pretty_ ? ": " : ":");
            write(fields[i].what, depth + 1);
        }
        if (!fields.empty()) start_line(depth);
        out_.push('}');
    }

    std::span<const member> in_key_order(std::span<const member> fields) {
        const auto comparisons = static_cast<std::size_t>(std::bit_width(fields.size()));
        for (const member& field : fields) call_.by.spend(call_.at, comparisons * (1 + field.key.size() / 256));
        const auto copy = call_.by.memory().array<member>(fields.size());
        std::ranges::copy(fields, copy.begin());
        std::ranges::sort(copy, {}, &member::key);
        return copy;
    }

    void start_line(std::size_t depth) {
        if (!is_pretty_) return;
        out_.push('\n');
        out_.append_copies(" ", 2 * depth);
    }

    const call& call_;
    text_builder out_;
    bool is_pretty_;
    bool is_sorted_;
};

value write_json_text(const call& c) {
    json_formatter formatter{c, json_styles[read_choice(c, 1, json_styles)]};
    formatter.write(c[0], 0);
    return formatter.finish();
}

constexpr function json_table[] = {
    {"parseJson", 1, 1, false, true, &parse_json_text},
    {"toJson", 1, 2, true, true, &write_json_text, &prepare_choice<1, json_styles>},
};

}  // namespace

std::span<const function> json_functions() noexcept { return json_table; }

}  // namespace mqb::core::expressions::text_library
