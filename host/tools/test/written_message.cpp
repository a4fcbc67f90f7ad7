#include "host/tools/test/written_message.hpp"

#include "core/metadata_entries.hpp"
#include "core/sha256_sum.hpp"
#include "host/state/metadata_entry.hpp"

#include <mqb/sdk/base64.hpp>

#include <algorithm>
#include <bit>
#include <stdexcept>

namespace mqb::host {

namespace {

[[noreturn]] void refuse_entry(const written_entry& entry) {
    throw std::invalid_argument("the value of \"" + entry.key + "\" is not of the type " + entry.type);
}

template <class Number>
std::string encoded_number(const written_entry& entry) {
    Number number{};
    const char* const end = entry.value.data() + entry.value.size();
    const auto parsed = std::from_chars(entry.value.data(), end, number);
    if (parsed.ec != std::errc{} || parsed.ptr != end) refuse_entry(entry);
    std::string bytes;
    for (unsigned shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(std::bit_cast<std::uint64_t>(number) >> shift);
    return bytes;
}

std::pair<state::metadata_type, std::string> encoded_entry(const written_entry& entry) {
    using type = state::metadata_type;
    if (entry.type == "int64") return {type::int64, encoded_number<std::int64_t>(entry)};
    if (entry.type == "double") return {type::float64, encoded_number<double>(entry)};
    if (entry.type == "bytes") return {type::bytes, bytes_from_base64(entry.value)};
    if (entry.type != "bool") return {entry.type == "json" ? type::json : type::text, entry.value};
    if (entry.value != "true" && entry.value != "false") refuse_entry(entry);
    return {type::boolean, std::string(1, entry.value == "true" ? '\1' : '\0')};
}

}  // namespace

const written_entry* written_message::find(std::string_view key) const {
    const auto found = std::ranges::find(metadata, key, &written_entry::key);
    return found == metadata.end() ? nullptr : &*found;
}

void written_message::set(written_entry entry) {
    constexpr std::array<std::string_view, 5> kept_types{"text", "json", "bool", "int64", "double"};
    std::erase_if(metadata, [&](const written_entry& other) { return other.key == entry.key; });
    if (entry.type == "null") return;
    if (std::ranges::count(kept_types, entry.type) == 0) entry.type = entry.type == "time" ? "text" : "bytes";
    metadata.push_back(std::move(entry));
}

std::string bytes_from_base64(std::string_view text) {
    std::string bytes(text.size() + 3, '\0');
    const std::optional<std::size_t> size = sdk::read_base64(bytes.data(), text);
    if (!size) throw std::invalid_argument("a binary value is not valid base64");
    bytes.resize(*size);
    return bytes;
}

core::owned_message to_message(const written_message& written) {
    core::counted_block block;
    for (const written_entry& entry : written.metadata) {
        if (!core::is_valid_metadata_key(entry.key)) throw std::invalid_argument("a metadata key is empty, too long or contains U+0000");
        const auto [type, bytes] = encoded_entry(entry);
        const core::text_edit edit{entry.key, bytes};
        block = core::edited(block.get(), {&edit, 1});
        if (block.get().is_null()) throw std::invalid_argument("the metadata exceeds 4096 entries or 16 MiB");
        core::set_entry_type(block, entry.key, static_cast<std::uint8_t>(type));
    }
    core::message head{};
    head.metadata = block.get();
    if (!written.id.empty()) {
        core::sha256_sum sum;
        sum.add(written.id.data(), written.id.size());
        std::memcpy(head.id.data(), sum.finish().data(), head.id.size());
    }
    core::owned_message message{head};
    if (written.payload) message.set_payload(*written.payload);
    return message;
}

}  // namespace mqb::host
