#include "source_position.hpp"

#include <array>
#include <charconv>
#include <cstdio>
#include <filesystem>

#include <mqb/base/hex.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/text.hpp>

#include "checksum.hpp"

namespace mqb::formats {
namespace {

using sdk::metadata_entry;

// The keys by which sources say where a message stood.
struct keys {
    std::string_view kind, place, epoch, partition, number;
    bool has_times = false;  // its messages have the time at which the source created them
};
constexpr std::array known{
    keys{"file", "mqb.src.file_path", "mqb.src.file_epoch", {}, "mqb.src.file_record"},
    keys{"kafka", "mqb.src.kafka_topic", "mqb.src.kafka_topic_id", "mqb.src.kafka_partition", "mqb.src.kafka_offset", true},
};

std::optional<std::uint64_t> number_of(const std::optional<metadata_entry>& entry) {
    if (!entry) return std::nullopt;
    if (const auto number = entry->as_int()) return *number >= 0 ? std::optional(static_cast<std::uint64_t>(*number)) : std::nullopt;
    const auto text = entry->as_text();
    std::uint64_t value = 0;
    if (!text || text->empty()) return std::nullopt;
    const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), value);
    return error == std::errc{} && end == text->data() + text->size() ? std::optional(value) : std::nullopt;
}

// Starts with a NUL, which no path has. Empty if there is no epoch.
void assign_epoch(std::string& text, const std::optional<metadata_entry>& entry) {
    text.clear();
    if (const auto number = number_of(entry)) {
        std::array<char, 20> digits{};
        text.append(1, '\0').append(digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), *number).ptr);
    } else if (const auto id = entry ? entry->as_text() : std::nullopt; id && !id->empty()) {
        text.append(1, '\0').append(*id);
    }
}

std::int64_t created_ms_of(sdk::metadata_view metadata) {
    const auto entry = metadata.get(sdk::broker::keys::timestamp);
    const auto time = entry ? sdk::broker::time_of(*entry) : std::nullopt;
    return time ? time->ms() : 0;
}

// <kind>-<last part of the place>-<16 hex of all of it>, at most so long that a file's name has room for the rest.
std::string name_for_files(std::string_view kind, std::string_view place, std::string_view whole) {
    constexpr std::size_t longest = 120;
    std::string name(place.substr(place.rfind('/') + 1).substr(0, longest));
    for (char& byte : name)
        if (static_cast<unsigned char>(byte) < 0x20 || byte == 0x7f) byte = '_';
    std::string text = sdk::join(kind, "-", name, "-");
    base::append_hex_number(text, checksum(whole), 16);
    return text;
}

}  // namespace

std::optional<source_position> position_reader::look(sdk::metadata_view metadata) {
    if (metadata.get("mqb.src.split_index")) return std::nullopt;  // the elements of one message share its position
    for (const keys& of : known) {
        const auto place = metadata.get(of.place);
        if (!place || !place->as_text()) continue;
        const auto number = number_of(metadata.get(of.number));
        const auto partition = of.partition.empty() ? std::optional<std::uint64_t>(0) : number_of(metadata.get(of.partition));
        if (!number || !partition) return std::nullopt;
        // Numbers begin anew with each epoch: another one is another source.
        assign_epoch(epoch_, metadata.get(of.epoch));
        const std::string_view epoch_text = epoch_;
        const std::string_view said = *place->as_text();
        const std::string_view before = place_;
        const bool is_same = kind_ == of.kind && before.size() == said.size() + epoch_text.size() && before.starts_with(said) &&
                             before.ends_with(epoch_text);
        if (!is_same) {
            kind_ = of.kind;
            place_.assign(said).append(epoch_text);
            // The same relative path is another file in another folder, whose records would be taken for repeats.
            const bool is_path = of.kind == "file" && !said.empty();
            source_ = name_for_files(of.kind, said,
                                     is_path ? std::filesystem::absolute(said).lexically_normal().string().append(epoch_text) : place_);
        }
        return source_position{source_, *partition, *number, of.has_times ? created_ms_of(metadata) : 0};
    }
    return std::nullopt;
}

}  // namespace mqb::formats
