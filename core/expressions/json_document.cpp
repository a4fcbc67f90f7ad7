#include "core/expressions/json_document.hpp"

#include "core/expressions/json_text.hpp"
#include "core/expressions/repeated_keys.hpp"

#include <mqb/base/json_scanner.hpp>

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <vector>

namespace mqb::core::expressions {

namespace {

static_assert(json_document::deepest == base::max_json_depth);
constexpr std::size_t usual_size = 1u << 20;
constexpr std::size_t longest_text = 0xffff'fff0u;

bool has_escape(std::string_view t) noexcept { return t.find('\\') != std::string_view::npos; }

// What begins with the letter and is no text.
[[gnu::always_inline]] inline bool is_scalar_good(char letter, std::string_view scalar) noexcept {
    switch (letter) {
        case 't': return scalar == "true";
        case 'f': return scalar == "false";
        case 'n': return scalar == "null";
        default: return is_json_number(scalar);
    }
}

// A shortcut for numbers such as 12 and 3.50 that are directly followed by `next`, a readable character. False decides nothing.
[[gnu::always_inline]] inline bool is_simple_number(const char* at, const char* next) noexcept {
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    if (!is_digit(*at)) return false;
    // No token starts inside a run of digits and points, so these loops stop at `next` or before it.
    if (*at++ != '0')
        while (is_digit(*at)) ++at;
    if (at == next) return true;
    if (*at != '.' || !is_digit(at[1])) return false;
    at += 2;
    while (is_digit(*at)) ++at;
    return at == next;
}

// Room to grow is of no use to a text whose index is not kept.
std::size_t with_reserve(std::size_t size) noexcept { return size > usual_size ? size : size + size / 4; }

}  // namespace

json_document::json_document() = default;
json_document::~json_document() = default;

std::string_view json_document::read(std::string_view text) {
    const bool is_pinned = text.data() == pinned_.data() && text.size() == pinned_.size();
    if (is_pinned && has_pinned_) return {};
    has_pinned_ = false;
    const std::string_view wrong = parse(text) ? std::string_view{} : diagnose(text);
    has_pinned_ = is_pinned && wrong.empty();
    return wrong;
}

// The index only gives the verdict. The scanner that plugins use names the problem, so that all steps report it alike.
[[gnu::cold]] std::string_view json_document::diagnose(std::string_view text) {
    if (base::has_byte_order_mark(text) && parse(base::without_byte_order_mark(text))) return {};
    const base::scanned_json scanned = base::scan_json(text);
    problem_ = scanned ? "it exceeds the size limit" : scanned.problem;
    fault_offset_ = scanned ? longest_text : scanned.offset;
    return problem_;
}

std::string json_document::fault() const { return base::json_fault(problem_, fault_offset_); }

void json_document::reserve_text(std::size_t size) {
    const std::size_t capacity = std::max<std::size_t>(with_reserve(size), 4096);
    parser_.reset();
    capacity_ = 0;
    if (simdjson::get_active_implementation()->create_dom_parser_implementation(capacity, 1, parser_) != simdjson::SUCCESS) {
        parser_.reset();
        throw std::bad_alloc{};
    }
    capacity_ = capacity;
}

void json_document::reserve_places() try {
    const std::size_t size = with_reserve(count_);
    const std::size_t max_keys = size / 4 + 2;  // a member takes four places, and `check` writes one key ahead
    ends_size_ = 0;
    ends_.reset(new std::uint32_t[size]);
    top_keys_.reset(new std::uint32_t[max_keys]);
    top_letters_.reset(new std::uint64_t[max_keys / 8 + 1]);
    ends_size_ = size;
} catch (const std::bad_alloc&) {
    shrink();
    throw;
}

[[gnu::always_inline]] inline bool json_document::parse(std::string_view text) {
    text_ = {text.data(), text.size()};  // GCC 12 copies a whole view through the stack, which stalls the processor
    count_ = 0;
    if (text.empty() || text.size() > longest_text) return false;
    if (capacity_ < text.size()) reserve_text(text.size());
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(text.data());
    if (parser_->stage1(bytes, text.size(), simdjson::stage1_mode::regular) != simdjson::SUCCESS) return false;
    places_ = parser_->structural_indexes.get();
    count_ = parser_->n_structural_indexes;
    if (ends_size_ < count_) reserve_places();
    const std::size_t first_escape = text.find('\\');
    has_escapes_ = first_escape != std::string_view::npos;
    has_escaped_keys_ = false;
    top_count_ = 0;
    // One that stands in no text is part of what is no scalar.
    if (!has_escapes_) return check<false>(first_escape);
    return has_good_escapes(text.substr(first_escape)) && check<true>(first_escape);
}

void json_document::shrink() noexcept { shrink_to(usual_size); }

void json_document::shrink_to(std::size_t text_size) noexcept {
    if (capacity_ <= text_size) return;
    has_pinned_ = false;
    parser_.reset();
    ends_.reset();
    top_keys_.reset();
    top_letters_.reset();
    capacity_ = ends_size_ = 0;
    count_ = top_count_ = 0;
}

// escape: the first one in the text; none: npos.
template <bool has_escapes>
bool json_document::check(std::size_t escape) noexcept {
    const char* const text = text_.data();
    const std::uint32_t *const first = places_, *const end = first + count_;
    std::uint32_t *const ends = ends_.get(), *const top_keys = top_keys_.get();
    std::uint32_t depth = 0, top_count = 0;
    std::array<std::uint32_t, deepest> open;
    std::uint64_t *const top_letters = top_letters_.get(), letters = 0;
    bool in_object = false;
    const auto place_of = [first](const std::uint32_t* p) { return static_cast<std::uint32_t>(p - first); };
    for (const std::uint32_t* at = first;;) {
        // At a value, in an object at the key before it.
        if (in_object) {
            if (end - at < 3 || ((text[at[0]] ^ '"') | (text[at[1]] ^ ':')) != 0) return false;
            if constexpr (has_escapes) {
                if (escape < at[0]) escape = text_.find('\\', at[0]);
                if (escape < at[1]) has_escaped_keys_ = true;
            }
            top_keys[top_count] = place_of(at);
            if (depth == 1) {
                letters = letters << 8 | static_cast<unsigned char>(text[at[0] + 1]);
                if (++top_count % 8 == 0) top_letters[top_count / 8 - 1] = letters;
            }
            at += 2;
        } else if (at == end) {
            return false;
        }
        const char c = text[*at];
        if (c == '{' || c == '[') {
            if (depth == deepest) return false;
            open[depth++] = place_of(at++);
            in_object = c == '{';
            if (at == end) return false;
            if (text[*at] != (in_object ? '}' : ']')) continue;
        } else {
            const bool is_checked = c == '"' || (at + 1 != end && is_simple_number(text + at[0], text + at[1]));
            if (!is_checked && !is_scalar_good(c, scalar(place_of(at)))) return false;
            ++at;
        }
        // Behind a value, or before the end of what is empty.
        for (;;) {
            if (depth == 0) {
                top_count_ = top_count;
                if (top_count % 8 != 0) top_letters[top_count / 8] = letters;
                return at == end;
            }
            if (at == end) return false;
            const char sign = text[*at++];
            if (sign == ',') break;
            if (sign != (in_object ? '}' : ']')) return false;
            ends[open[--depth]] = place_of(at - 1);
            in_object = depth != 0 && text[first[open[depth - 1]]] == '{';
        }
    }
}

bool json_document::is_escaped_key(std::uint32_t place, std::string_view key) const noexcept {
    const std::string_view raw = in_quotes(place);
    if (!has_escape(raw)) return raw == key;
    // An escape is never shorter than its character.
    if (raw.size() < key.size() || raw.size() > key.size() * 6) return false;
    char fixed[256];
    if (raw.size() <= sizeof fixed) return std::string_view{fixed, unescape(raw, fixed)} == key;
    std::string longer(raw.size(), '\0');
    longer.resize(unescape(raw, longer.data()));
    return longer == key;
}

// A word holds what stands before its own letters, too, where it has less than eight: a match there is a match.
inline std::uint32_t json_document::place_at_top(std::string_view key) const noexcept {
    // Most keys begin with another letter; of an empty one the quote behind it stands there. What is to be escaped begins none.
    const auto first = static_cast<unsigned char>(key.empty() ? '"' : key.front());
    if (first < ' ') return 0;
    constexpr std::uint64_t ones = 0x0101'0101'0101'0101;
    const std::uint64_t* word = top_letters_.get() + (top_count_ + 7) / 8;
    for (std::uint32_t left = top_count_; left != 0; left = (left - 1) & ~7u) {
        const std::uint64_t differ = *--word ^ ones * first;
        // Of each byte that is 0 the highest bit, and of a byte above one perhaps, too.
        for (std::uint64_t same = (differ - ones) & ~differ & ones << 7; same != 0; same &= same - 1) {
            const std::uint32_t place = top_keys_[left - 1 - static_cast<std::uint32_t>(std::countr_zero(same)) / 8];
            if (is_key(place, key)) return place + 2;
        }
    }
    return 0;
}

std::uint32_t json_document::place_of_member(std::uint32_t object, std::string_view key) const noexcept {
    if (object == 0 && !has_escaped_keys_) return place_at_top(key);
    std::uint32_t found = 0;
    each(object, [&](std::uint32_t place) {
        if (is_key(place, key)) found = place + 2;
        return true;
    });
    return found;
}

std::uint32_t json_document::place_of_element(std::uint32_t list, std::uint64_t index) const noexcept {
    std::uint32_t found = 0;
    each(list, [&](std::uint32_t place) {
        if (index-- != 0) return true;
        found = place;
        return false;
    });
    return found;
}

std::span<const value> json_document::elements_of(std::uint32_t list, arena& memory) const {
    std::size_t count = 0;
    each(list, [&](std::uint32_t) { return ++count, true; });
    const std::span<value> out = memory.array<value>(count);
    std::size_t i = 0;
    each(list, [&](std::uint32_t place) { return out[i++] = at(place), true; });
    return out;
}

std::string_view json_document::key_text(std::uint32_t place, arena& memory) const {
    const std::string_view raw = in_quotes(place);
    if (!has_escaped_keys_ || !has_escape(raw)) return raw;
    const std::span<char> to = memory.array<char>(raw.size());
    return {to.data(), unescape(raw, to.data())};
}

std::span<const member> json_document::members_of(std::uint32_t object, arena& memory) const {
    std::size_t count = 0;
    each(object, [&](std::uint32_t) { return ++count, true; });
    const std::span<member> out = memory.array<member>(count);
    std::size_t i = 0;
    each(object, [&](std::uint32_t place) { return out[i++] = {key_text(place, memory), at(place + 2)}, true; });
    return out.first(without_repeated(out, memory));
}

std::uint32_t json_document::depth(std::uint32_t container) const noexcept {
    std::uint32_t open = 0, most = 0;
    for (std::uint32_t i = container; i <= ends_[container]; ++i) {
        const char c = letter(i);
        if (c == '{' || c == '[') most = std::max(most, ++open);
        if (c == '}' || c == ']') --open;
    }
    return most;
}

bool json_document::has_repeated_keys(std::uint32_t place, arena& memory) const {
    return (is_object(place) || is_list(place)) && find_repeating(place, memory) != no_place;
}

std::uint32_t json_document::find_repeating(std::uint32_t place, arena& memory) const {
    if (place == 0 && ends_[0] == 4 * top_count_ && !has_escaped_keys_) {
        // An object of scalars. Its keys usually differ in their first two bytes; an empty key has only its quote.
        std::array<std::uint64_t, 64> seen;  // a word is cleared on first use, which is cheaper than clearing all
        std::uint64_t cleared = 0, repeated = 0;
        for (std::uint32_t k = 0; k < top_count_; ++k) {
            const char* const key = text_.data() + places_[top_keys_[k]] + 1;
            const std::uint64_t bit = std::uint64_t{1} << (key[0] == '"' ? 0 : key[1] & 63);
            const unsigned initial = static_cast<unsigned char>(key[0]) & 63;
            std::uint64_t& word = seen[initial];
            if ((cleared >> initial & 1) == 0) word = 0;
            cleared |= std::uint64_t{1} << initial;
            repeated |= word & bit;
            word |= bit;
        }
        if (repeated == 0) return no_place;
    }
    std::vector<std::string_view> keys;
    for (std::uint32_t i = place; i < ends_[place]; ++i) {
        if (letter(i) != '{' || !may_repeat_keys(i)) continue;
        keys.clear();
        each(i, [&](std::uint32_t key) { return keys.push_back(key_text(key, memory)), true; });
        if (keys.size() < 2) continue;
        std::ranges::sort(keys);
        if (std::ranges::adjacent_find(keys) != keys.end()) return i;
    }
    return no_place;
}

// False: no two keys of the object are the same, by a few of their bytes. Most objects are small, and end here.
bool json_document::may_repeat_keys(std::uint32_t object) const noexcept {
    constexpr std::size_t bits = 1024;
    std::array<std::uint64_t, bits / 64> seen{};
    bool may = false;
    each(object, [&](std::uint32_t key) {
        const std::string_view raw = in_quotes(key);
        std::uint64_t mixed = raw.size();
        if (raw.size() >= 8) {
            std::uint64_t first, last;
            std::memcpy(&first, raw.data(), 8);
            std::memcpy(&last, raw.data() + raw.size() - 8, 8);
            mixed ^= first ^ last * 31;
        } else if (!raw.empty()) {
            for (const char c : {raw.front(), raw[raw.size() / 2], raw.back()}) mixed = mixed * 257 + static_cast<unsigned char>(c);
        }
        const std::uint64_t bit = (mixed * 0x9e37'79b9'7f4a'7c15) >> 54;
        may = (has_escaped_keys_ && has_escape(raw)) || (seen[bit / 64] >> (bit % 64) & 1) != 0;
        seen[bit / 64] |= std::uint64_t{1} << (bit % 64);
        return !may;
    });
    return may;
}

std::string_view json_document::without_repeated_keys(std::uint32_t place, arena& memory) const {
    std::string made;
    append(made, at(place), memory);
    return memory.copy(made);
}

void json_document::append(std::string& to, const value& v, arena& memory) const { append_value(to, v, memory, no_place); }

void json_document::append_value(std::string& to, const value& v, arena& memory, std::uint32_t repeating) const {
    const auto write_all = [&to](char open, char close, const auto& all, auto one) {
        to += open;
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (i != 0) to += ',';
            one(all[i]);
        }
        to += close;
    };
    switch (v.what) {
        case kind::null: to += "null"; break;
        case kind::boolean: to += v.flag ? "true" : "false"; break;
        case kind::raw_list:
        case kind::raw_object:
            if (repeating < v.at || repeating > ends_[v.at]) repeating = find_repeating(v.at, memory);
            if (repeating == no_place) {
                to += raw(v.at);
            } else if (v.what == kind::raw_list) {
                write_all('[', ']', elements_of(v.at, memory), [&](const value& e) { append_value(to, e, memory, repeating); });
            } else {
                write_all('{', '}', members_of(v.at, memory), [&](const member& m) {
                    append_json(to, m.key);
                    to += ':';
                    append_value(to, m.what, memory, repeating);
                });
            }
            break;
        case kind::raw_number: to += v.view(); break;
        default: to.append(1, '"').append(v.view()).append(1, '"'); break;  // a text, whose escapes are those of the document
    }
}

}  // namespace mqb::core::expressions
