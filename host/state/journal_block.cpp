#include "host/state/journal_block.hpp"

#include <mqb/base/fnv.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstring>
#include <utility>

namespace mqb::state {

namespace {

constexpr std::array entry_numbers{&journal_entry::serial,          &journal_entry::received_ms,    &journal_entry::time_ms,
                                   &journal_entry::attempts,        &journal_entry::delivery_count, &journal_entry::flags,
                                   &journal_entry::first_failure_ns};
constexpr std::array entry_texts{&journal_entry::id,     &journal_entry::sender_id,       &journal_entry::correlation_id,
                                 &journal_entry::key,    &journal_entry::position,        &journal_entry::outcome,
                                 &journal_entry::step,   &journal_entry::destinations,    &journal_entry::route,
                                 &journal_entry::source, &journal_entry::passed_failures, &journal_entry::masked_tags};
constexpr std::size_t searchable_texts = 4;  // the first ones

constexpr std::uint64_t number_bit(std::size_t index) { return std::uint64_t{1} << index; }
constexpr std::uint64_t text_bit(std::size_t index) { return number_bit(entry_numbers.size() + index); }

void append_varint(std::string& bytes, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) bytes += static_cast<char>(number | 0x80);
    bytes += static_cast<char>(number);
}

bool take_varint(std::string_view& bytes, std::uint64_t& number) {
    number = 0;
    for (unsigned shift = 0; shift < 64 && !bytes.empty(); shift += 7) {
        const auto byte = static_cast<std::uint8_t>(bytes.front());
        bytes.remove_prefix(1);
        number |= std::uint64_t{byte & 0x7fU} << shift;
        if (byte < 0x80) return true;
    }
    return false;
}

// Positions are long and differ in few bytes, so these two compare a word at a time.
constexpr std::size_t compared_bytes = 8;

std::size_t common_prefix_size(std::string_view first, std::string_view second) {
    const std::size_t limit = std::min(first.size(), second.size());
    std::size_t size = 0;
    while (size + compared_bytes <= limit && std::memcmp(&first[size], &second[size], compared_bytes) == 0) size += compared_bytes;
    while (size < limit && first[size] == second[size]) ++size;
    return size;
}

std::size_t common_suffix_size(std::string_view first, std::string_view second) {
    const std::size_t limit = std::min(first.size(), second.size());
    first.remove_prefix(first.size() - limit);
    second.remove_prefix(second.size() - limit);
    std::size_t rest = limit;
    while (rest >= compared_bytes && std::memcmp(&first[rest - compared_bytes], &second[rest - compared_bytes], compared_bytes) == 0)
        rest -= compared_bytes;
    while (rest != 0 && first[rest - 1] == second[rest - 1]) --rest;
    return limit - rest;
}

void append_difference(std::string& bytes, std::string_view previous, std::string_view text) {
    const std::size_t prefix = common_prefix_size(text, previous);
    text.remove_prefix(prefix);
    previous.remove_prefix(prefix);
    const std::size_t suffix = common_suffix_size(text, previous);
    text.remove_suffix(suffix);
    append_varint(bytes, prefix);
    append_varint(bytes, suffix);
    append_varint(bytes, text.size());
    bytes += text;
}

bool apply_difference(std::string_view& bytes, std::string& text) {
    std::uint64_t prefix = 0;
    std::uint64_t suffix = 0;
    std::uint64_t size = 0;
    if (!take_varint(bytes, prefix) || !take_varint(bytes, suffix) || !take_varint(bytes, size)) return false;
    if (prefix > text.size() || suffix > text.size() - prefix || size > bytes.size()) return false;
    text.replace(prefix, text.size() - prefix - suffix, bytes.substr(0, size));
    bytes.remove_prefix(size);
    return true;
}

std::uint64_t changed_members(const journal_entry& previous, const journal_entry& entry) {
    std::uint64_t changed = 0;
    for (std::size_t i = 0; i < entry_numbers.size(); ++i)
        if (entry.*entry_numbers[i] != previous.*entry_numbers[i]) changed |= number_bit(i);
    for (std::size_t i = 0; i < entry_texts.size(); ++i)
        if (entry.*entry_texts[i] != previous.*entry_texts[i]) changed |= text_bit(i);
    return changed;
}

}  // namespace

// FNV-1a, mixed once more, because the high bits select a bucket.
std::uint32_t journal_hash(std::string_view value) noexcept {
    const std::uint64_t hash = base::fnv1a(value);
    return static_cast<std::uint32_t>((hash ^ (hash >> 32)) * 0xd6e8feb86659fd93U >> 32);
}

std::string journal_tag(std::string_view value) { return std::string{"<"}.append(std::to_string(journal_hash(value))).append(">"); }

std::uint64_t journal_now_ms() noexcept {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

void journal_encoder::add(const journal_entry& entry) {
    const std::uint64_t changed = changed_members(previous_, entry);
    append_varint(block_.bytes, changed);
    for (std::size_t i = 0; i < entry_numbers.size(); ++i) {
        if ((changed & number_bit(i)) == 0) continue;
        append_varint(block_.bytes, entry.*entry_numbers[i] ^ previous_.*entry_numbers[i]);
        previous_.*entry_numbers[i] = entry.*entry_numbers[i];
    }
    for (std::size_t i = 0; i < entry_texts.size(); ++i) {
        if ((changed & text_bit(i)) == 0) continue;
        const std::string& text = entry.*entry_texts[i];
        append_difference(block_.bytes, previous_.*entry_texts[i], text);
        previous_.*entry_texts[i] = text;
        if (i < searchable_texts && !text.empty()) block_.hashes.push_back(journal_hash(text));
    }
    if (empty()) block_.first_ms = entry.time_ms;
    block_.last_ms = entry.time_ms;
    ++block_.count;
}

journal_block journal_encoder::take() {
    previous_ = {};
    return std::exchange(block_, {});
}

bool decode_journal_block(std::string_view bytes, const std::function<void(const journal_entry&)>& visit) {
    journal_entry entry;
    while (!bytes.empty()) {
        std::uint64_t changed = 0;
        if (!take_varint(bytes, changed) || changed >= text_bit(entry_texts.size())) return false;
        for (std::size_t i = 0; i < entry_numbers.size(); ++i) {
            std::uint64_t difference = 0;
            if ((changed & number_bit(i)) != 0 && !take_varint(bytes, difference)) return false;
            entry.*entry_numbers[i] ^= difference;
        }
        for (std::size_t i = 0; i < entry_texts.size(); ++i)
            if ((changed & text_bit(i)) != 0 && !apply_difference(bytes, entry.*entry_texts[i])) return false;
        visit(entry);
    }
    return true;
}

}  // namespace mqb::state
