#include "object_marks.hpp"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstring>
#include <functional>
#include <vector>

namespace mqb::object_store {

namespace {

// In the stored order, after the key and the flags.
constexpr std::array mark_fields{&object_mark::version,
                                 &object_mark::size,
                                 &object_mark::modified_ms,
                                 &object_mark::digested_bytes,
                                 &object_mark::digest,
                                 &object_mark::id_prefix,
                                 &object_mark::records,
                                 &object_mark::position,
                                 &object_mark::last_record,
                                 &object_mark::line_offset,
                                 &object_mark::records_before_line};
constexpr std::uint64_t finished_flag = 1;
constexpr std::uint64_t growth_flag = 2;

// A round of MurmurHash64A.
std::uint64_t with_word(std::uint64_t digest, const char* bytes, std::size_t size) noexcept {
    static_assert(std::endian::native == std::endian::little);
    constexpr std::uint64_t factor = 0xc6a4a7935bd1e995;
    std::uint64_t word = std::uint64_t{size} << 56;  // a whole word overwrites it
    std::memcpy(&word, bytes, size);
    word *= factor;
    word ^= word >> 47;
    return (digest ^ (word * factor)) * factor;
}

void append_field(std::string& text, std::uint64_t number) {
    std::array<char, 16> digits{};
    char* const end = std::to_chars(digits.data(), digits.data() + digits.size(), number, 16).ptr;
    text.append(digits.data(), end);
    text += ' ';
}

bool take_field(std::string_view& text, std::uint64_t& number) {
    const std::size_t size = text.find(' ');
    if (size == std::string_view::npos) return false;
    const char* const end = text.data() + size;
    const std::from_chars_result result = std::from_chars(text.data(), end, number, 16);
    text.remove_prefix(size + 1);
    return result.ec == std::errc{} && result.ptr == end;
}

}  // namespace

std::uint64_t digest_of(std::string_view bytes, std::uint64_t seed) noexcept {
    for (; bytes.size() >= 8; bytes.remove_prefix(8)) seed = with_word(seed, bytes.data(), 8);
    return bytes.empty() ? seed : with_word(seed, bytes.data(), bytes.size());
}

std::optional<object_marks> object_marks::parse(std::string_view text) {
    object_marks result;
    while (!text.empty()) {
        std::uint64_t key = 0;
        std::uint64_t flags = 0;
        if (!take_field(text, key) || !take_field(text, flags)) return {};
        object_mark mark;
        for (const auto field : mark_fields)
            if (!take_field(text, mark.*field)) return {};
        if (mark.line_offset > mark.size || mark.records_before_line > mark.position) return {};
        mark.is_finished = (flags & finished_flag) != 0;
        mark.grows = (flags & growth_flag) != 0;
        result.set(key, mark);
    }
    return result;
}

std::string object_marks::text() const {
    std::string result;
    for (const group& kind : groups_)
        for (const auto& [key, mark] : kind.marks) {
            append_field(result, key);
            append_field(result, (mark.is_finished ? finished_flag : 0) | (mark.grows ? growth_flag : 0));
            for (const auto field : mark_fields) append_field(result, mark.*field);
        }
    return result;
}

std::optional<object_mark> object_marks::find(std::uint64_t key) const {
    for (const group& kind : groups_)
        if (const auto entry = kind.marks.find(key); entry != kind.marks.end()) return entry->second;
    return {};
}

object_marks::key_set object_marks::keys() const {
    key_set result;
    for (const group& kind : groups_)
        for (const auto& entry : kind.marks) result.insert(entry.first);
    return result;
}

void object_marks::set(std::uint64_t key, const object_mark& mark) {
    constexpr std::uint64_t growth_window_ms = 2 * 3'600'000;
    erase(key);
    group& kind = mark.grows ? groups_.back() : groups_.front();
    if (kind.marks.size() >= kind.prune_at) kind.prune(mark.grows ? growth_window_ms : 0);
    kind.marks[key] = mark;
}

bool object_marks::erase(std::uint64_t key) {
    return std::ranges::any_of(groups_, [key](group& kind) { return kind.marks.erase(key) > 0; });
}

void object_marks::group::prune(std::uint64_t kept_ms) {
    std::vector<std::pair<std::uint64_t, std::uint64_t>> by_time;
    by_time.reserve(marks.size());
    for (const auto& [key, mark] : marks) by_time.emplace_back(mark.modified_ms, key);
    std::ranges::sort(by_time, std::greater{});
    for (std::size_t i = kept_marks; i < by_time.size(); ++i)
        if (by_time.front().first - by_time[i].first >= kept_ms) marks.erase(by_time[i].second);
    prune_at = marks.size() + marks.size() / 4;
}

}  // namespace mqb::object_store
