// The machine's operations on containers that use its notes: searching, taking apart and growing.
#include "core/expressions/container_notes.hpp"

#include "core/expressions/machine.hpp"
#include "core/expressions/string_rules.hpp"

#include <mqb/base/decimals/digits.hpp>

#include <array>

namespace mqb::core::expressions {

namespace {

// Deeper parts of an element do not affect its hash.
constexpr int hashed_levels = 4;
// Notes lie outside the arena, and a slice takes nothing of it. So the limit on steps has to bound the notes of arrays.
constexpr std::size_t most_steps_of_a_note = 64;

std::size_t mixed_hash(std::size_t first, std::size_t second) noexcept {
    const std::size_t spread = (first * 31 + second) * 0x9e37'79b9'7f4a'7c15;
    return spread ^ spread >> 32;
}

std::size_t hash_of_number(const decimal& number) noexcept {
    if (number.is_zero()) return 0;
    u128 digits = number.coefficient();
    const std::int32_t exponent = number.exponent + base::decimals::strip_zeros(digits, decimal::most_digits);
    const std::size_t scale = static_cast<std::size_t>(exponent) * 2 + (number.is_negative ? 1 : 0);
    return mixed_hash(mixed_hash(static_cast<std::size_t>(digits), static_cast<std::size_t>(digits >> 64)), scale);
}

// Equal values have the same hash. A value with a number that cannot be read has none.
std::optional<std::size_t> hash_of_value(machine& by, const node& at, const value& item, int levels = hashed_levels) {
    by.spend(at, 1);
    if (item.what == kind::number) return hash_of_number(item.number);
    if (item.what == kind::raw_number) {
        decimal number;
        if (by.read_number(at, item.view(), number) != reading::number) return std::nullopt;
        return hash_of_number(number);
    }
    if (item.is_text() || item.is_bytes()) {
        by.spend(at, item.text.size / 64);
        return hash_of_text(by.text_of(item));
    }
    if (item.what == kind::date && item.flag) return mixed_hash(static_cast<std::size_t>(item.date.time), 0);
    std::size_t hash = item.what == kind::boolean && item.flag ? 2 : 1;
    if (levels == 0) return hash;
    if (item.is_list()) {
        for (const value& element : by.elements_of(at, item)) {
            const auto part = hash_of_value(by, at, element, levels - 1);
            if (!part) return std::nullopt;
            hash = mixed_hash(hash, *part);
        }
    } else if (item.is_object()) {
        for (const member& field : by.members_of(item)) {
            by.spend(at, field.key.size() / 64);
            const auto part = hash_of_value(by, at, field.what, levels - 1);
            if (!part) return std::nullopt;
            hash += mixed_hash(hash_of_text(field.key), *part);  // in any order
        }
    }
    return hash;
}

// The first element of each kind, and the first string that looks like a number, a boolean or a date.
std::span<const value> samples_of(std::span<const value> elements, arena& memory) {
    constexpr std::array lookalikes = {kind::number, kind::boolean, kind::date};
    constexpr unsigned kind_count = static_cast<unsigned>(kind::bytes) + 1;
    std::array<value, kind_count + lookalikes.size()> samples;
    std::size_t count = 0;
    unsigned seen = 0;
    for (const value& element : elements) {
        unsigned traits = 1U << static_cast<unsigned>(element.what);
        for (unsigned i = 0; i < lookalikes.size() && element.is_text(); ++i) {
            const unsigned trait = 1U << (kind_count + i);
            if ((seen & trait) == 0 && missing_conversion(element.view(), lookalikes[i])) traits |= trait;
        }
        if ((traits & ~seen) != 0) samples[count++] = element;
        seen |= traits;
    }
    const std::span<value> kept = memory.array<value>(count);
    std::copy_n(samples.begin(), count, kept.begin());
    return kept;
}

container_index index_of_raw_object(machine& by, const node& at, const json_document& document, std::uint32_t object) {
    std::size_t count = 0;
    document.each_member(object, [&](std::uint32_t, std::uint32_t) { ++count; });
    const auto entries = by.memory().array<hash_index::entry>(count);
    auto next = entries.begin();
    document.each_member(object, [&](std::uint32_t key, std::uint32_t) {
        const std::string_view name = by.text_of(document.at(key));
        by.spend(at, 1 + name.size() / 64);
        *next++ = hash_index::entry_of(hash_of_text(name), key);
    });
    return {hash_index{entries}};
}

}  // namespace

std::optional<container_index> machine::build_index(const node& at, const value& container, arena& storage) {
    if (container.what == kind::object) {
        const auto fields = container.members_view();
        const auto entries = storage.array<hash_index::entry>(fields.size());
        for (std::size_t i = 0; i < fields.size(); ++i) {
            spend(at, 1 + fields[i].key.size() / 64);
            entries[i] = hash_index::entry_of(hash_of_text(fields[i].key), i);
        }
        return container_index{hash_index{entries}};
    }
    const auto elements = container.elements_view();
    const auto entries = storage.array<hash_index::entry>(elements.size());
    for (std::size_t i = 0; i < elements.size(); ++i) {
        const auto hash = hash_of_value(*this, at, elements[i]);
        if (!hash) return std::nullopt;
        entries[i] = hash_index::entry_of(*hash, i);
    }
    return container_index{hash_index{entries}, samples_of(elements, storage)};
}

container_notes& machine::notes() {
    if (!notes_) notes_ = std::make_unique<container_notes>();
    return *notes_;
}

// Counts a search of a list or an object. Null if the caller is to scan it.
const container_index* machine::index_for_search(const node& at, const value& container) {
    const bool is_list = container.what == kind::list;
    const std::size_t size = is_list ? container.items.size : container.entries.size;
    if (size < container_notes::fewest_items) return nullptr;
    if (container.at != 0) return static_cast<const container_index*>(code_.prepared[container.at].get());
    if (!has_scanned_much(size)) return nullptr;
    container_note& note = notes().of(container);
    if (is_list && note.searches == 0) spend(at, std::min(size, most_steps_of_a_note));
    const std::uint32_t scans = is_list ? container_notes::scans_by_value : container_notes::scans_by_key;
    if (++note.searches == scans) note.index = build_index(at, container, memory());
    return note.index ? &*note.index : nullptr;
}

// Counts a search of a raw container. Null if the caller is to scan it.
container_note* machine::note_for_raw_search(std::uint32_t container) {
    const std::uint32_t extent = work_.document.extent(container);
    if (extent < container_notes::fewest_places || !has_scanned_much(extent)) return nullptr;
    container_note& note = notes().of(work_.document.at(container));
    return ++note.searches >= container_notes::scans_by_key ? &note : nullptr;
}

std::uint32_t machine::place_of_member(const node& n, std::uint32_t object, std::string_view key) {
    const json_document& document = work_.document;
    container_note* const note = note_for_raw_search(object);
    if (!note) {
        spend(n, document.extent(object) / 64 * (1 + key.size() / 64));
        return document.place_of_member(object, key);
    }
    if (!note->index) note->index = index_of_raw_object(*this, n, document, object);
    spend(n, key.size() / 64);
    // Where a key repeats, the last one is the member.
    for (const std::uint32_t place : note->index->positions.candidates(hash_of_text(key)) | std::views::reverse) {
        spend(n, 1);
        if (document.is_key(place, key)) return place + 2;
    }
    return 0;
}

std::uint32_t machine::place_of_element(const node& n, std::uint32_t list, std::uint64_t index) {
    const json_document& document = work_.document;
    container_note* const note = note_for_raw_search(list);
    if (!note) {
        spend(n, document.extent(list) / 64);
        return document.place_of_element(list, index);
    }
    if (note->places.empty()) {
        std::size_t count = 0;
        document.each_element(list, [&](std::uint32_t) { ++count; });
        spend(n, count / 16);
        const auto places = memory().array<std::uint32_t>(count);
        auto next = places.begin();
        document.each_element(list, [&](std::uint32_t place) { *next++ = place; });
        note->places = places;
    }
    return index < note->places.size() ? note->places[index] : 0;
}

std::optional<value> machine::find_member(const node& at, const value& object, std::string_view key) {
    if (object.what == kind::raw_object) {
        const std::uint32_t place = place_of_member(at, object.at, key);
        return place == 0 ? std::nullopt : std::optional{work_.document.at(place)};
    }
    if (object.what != kind::object) return std::nullopt;
    const auto fields = object.members_view();
    if (const container_index* const index = index_for_search(at, object)) {
        spend(at, key.size() / 64);
        for (const std::uint32_t position : index->positions.candidates(hash_of_text(key))) {
            spend(at, 1);
            if (fields[position].key == key) return fields[position].what;
        }
        return std::nullopt;
    }
    spend(at, fields.size() / 16 * (1 + key.size() / 64));
    const auto found = std::ranges::find(fields, key, &member::key);
    return found == fields.end() ? std::nullopt : std::optional{found->what};
}

machine::element_search machine::find_element(const node& at, const value& list, const value& wanted, bool is_last) {
    const auto elements = elements_of(at, list);
    const auto first_equal = [&](auto positions) -> std::optional<std::size_t> {
        const std::size_t count = positions.size();
        for (std::size_t i = 0; i < count; ++i) {
            spend(at, 1);
            const std::size_t position = positions.begin()[static_cast<std::ptrdiff_t>(is_last ? count - 1 - i : i)];
            if (are_equal(at, wanted, elements[position])) return position;
        }
        return std::nullopt;
    };
    if (const container_index* const index = index_for_search(at, list.what == kind::list ? list : value::of(elements)))
        if (const auto hash = hash_of_value(*this, at, wanted)) return {first_equal(index->positions.candidates(*hash)), index->samples};
    return {first_equal(std::views::iota(std::uint32_t{0}, static_cast<std::uint32_t>(elements.size()))), elements};
}

// A raw container as a list or an object.
value machine::lifted(const node& at, const value& raw) {
    const json_document& document = work_.document;
    if (notes_ && document.extent(raw.at) >= 2 * container_notes::fewest_items)
        if (const container_note* const note = notes_->find(raw); note && note->lifted) return *note->lifted;
    const bool is_list = raw.what == kind::raw_list;
    const value result = is_list ? value::of(document.elements_of(raw.at, memory())) : value::of(document.members_of(raw.at, memory()));
    const std::size_t size = is_list ? result.items.size : result.entries.size;
    if (is_list) spend(at, size);
    if (size >= container_notes::fewest_items && has_scanned_much(size)) notes().of(raw).lifted = result;
    return result;
}

template <class T>
std::span<T> machine::extended(std::span<const T> start, std::size_t count) {
    constexpr std::size_t least_bytes = 256;
    constexpr std::size_t most_spare_bytes = 1U << 20;
    const std::size_t size = start.size() + count;
    const bool is_noted = start.size_bytes() >= least_bytes && has_scanned_much(start.size_bytes() / sizeof(value));
    std::size_t spare = 0;
    if (is_noted) {
        if (auto room = notes().room_behind.extract(start.data() + start.size())) {
            if (count <= room.mapped().count) {
                T* const end = static_cast<T*>(room.mapped().start) + count;
                room.key() = end;
                room.mapped() = {end, room.mapped().count - count};
                notes_->room_behind.insert(std::move(room));
                return {end - size, size};
            }
            // It has grown before, so it will probably grow again.
            spare = std::min(size / 2, most_spare_bytes / sizeof(T));
        }
    }
    const std::span<T> result = memory().array<T>(size + spare).first(size);
    std::ranges::copy(start, result.begin());
    if (is_noted) notes_->room_behind[result.data() + size] = {result.data() + size, spare};
    return result;
}

template std::span<char> machine::extended(std::span<const char> start, std::size_t count);
template std::span<value> machine::extended(std::span<const value> start, std::size_t count);

}  // namespace mqb::core::expressions
