// Functions that generate identifiers and random values.
#include "core/expressions/date_argument.hpp"
#include "core/expressions/library/digests.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"
#include "core/random_id.hpp"

#include <bit>
#include <stdexcept>

namespace mqb::core::expressions::text_library {

namespace {

value uuid_value(const call& c, const uuid_text& text) {
    c.by.spend(c.at, 8);
    return value::of(c.by.memory().copy({text.data(), text.size()}));
}

std::optional<uuid_bytes> parse_uuid_text(std::string_view rest) {
    if (rest.size() != uuid_text{}.size()) return std::nullopt;
    uuid_bytes bytes{};
    for (std::size_t i = 0; i < bytes.size(); ++i) {
        const bool follows_hyphen = i == 4 || i == 6 || i == 8 || i == 10;
        if (follows_hyphen && !take_prefix(rest, "-")) return std::nullopt;
        const auto byte = parse_count(take_bytes(rest, 2), 255, 16);
        if (!byte) return std::nullopt;
        bytes[i] = static_cast<std::uint8_t>(*byte);
    }
    return bytes;
}

constexpr std::string_view expected_namespace = R"(must be a UUID, "dns", "url", "oid" or "x500")";

std::optional<uuid_bytes> uuid_namespace(std::string_view name) {
    if (name == "dns") return parse_uuid_text("6ba7b810-9dad-11d1-80b4-00c04fd430c8");
    if (name == "url") return parse_uuid_text("6ba7b811-9dad-11d1-80b4-00c04fd430c8");
    if (name == "oid") return parse_uuid_text("6ba7b812-9dad-11d1-80b4-00c04fd430c8");
    if (name == "x500") return parse_uuid_text("6ba7b814-9dad-11d1-80b4-00c04fd430c8");
    return parse_uuid_text(name);
}

prepared_data check_uuid_namespace(const call_site& site) {
    const auto name = site.literal_text(1);
    if (name && !uuid_namespace(*name)) site.fail(1, "the namespace " + std::string{expected_namespace});
    return nullptr;
}

value name_based_uuid(const call& c) {
    const auto space = uuid_namespace(read_text(c, 1, "url"));
    if (!space) reject(c, 1, expected_namespace);
    text_builder input{c};
    input.append({reinterpret_cast<const char*>(space->data()), space->size()});
    input.append(read_bytes_or_scalar(c, 0));
    uuid_bytes bytes{};
    try {
        const digest_bytes digest = compute_digest(digest_algorithm::sha1, input.view());
        std::copy_n(digest.bytes.begin(), bytes.size(), bytes.begin());
    } catch (const std::runtime_error& error) { c.by.fail(c.at, error.what()); }
    return uuid_value(c, versioned_uuid(bytes, 5));
}

value random_ulid(const call& c) {
    c.by.spend(c.at, 8);
    u128 bits = 0;
    for (const std::uint8_t byte : time_ordered_bytes(now())) bits = bits << 8 | byte;
    text_builder out{c, 26};
    for (int offset = 125; offset >= 0; offset -= 5)
        out.push("0123456789ABCDEFGHJKMNPQRSTVWXYZ"[static_cast<unsigned>(bits >> offset) & 31]);
    return out.finish();
}

// Draws again instead of taking a remainder, which would favour small values.
std::uint64_t random_up_to(std::uint64_t max) {
    if (max == 0) return 0;
    const auto bit_count = static_cast<unsigned>(std::bit_width(max));
    std::array<unsigned char, 8> storage{};
    const auto bytes = std::span{storage}.first((bit_count + 7) / 8);
    while (true) {
        fill_random(bytes);
        std::uint64_t candidate = 0;
        for (const unsigned char byte : bytes) candidate = candidate << 8 | byte;
        candidate &= UINT64_MAX >> (64 - bit_count);
        if (candidate <= max) return candidate;
    }
}

value random_nanoid(const call& c) {
    const std::size_t length = read_count(c, 0, 21);
    const std::string_view alphabet = read_nonempty(c, 1, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");
    if (base::count_characters(alphabet) != alphabet.size()) reject(c, 1, "must contain only ASCII characters");
    c.by.spend(c.at, length);
    text_builder out{c, length};
    for (char& character : out.extend(length)) character = alphabet[random_up_to(alphabet.size() - 1)];
    return out.finish();
}

value random_byte_string(const call& c) {
    const std::size_t size = read_count(c, 0);
    c.by.spend(c.at, size / 4);
    const auto bytes = c.by.memory().array<unsigned char>(size);
    fill_random(bytes);
    return value::of(std::string_view{reinterpret_cast<const char*>(bytes.data()), size}, kind::bytes);
}

value random_integer(const call& c) {
    const auto lowest = whole(read_number(c, 0));
    const auto highest = whole(read_number(c, 1));
    if (!lowest) reject(c, 0, "must be a 64-bit integer");
    if (!highest || *highest < *lowest) reject(c, 1, "must be a 64-bit integer that is not below the lower bound");
    const auto start = static_cast<std::uint64_t>(*lowest);
    return value::of(decimal::of(static_cast<std::int64_t>(start + random_up_to(static_cast<std::uint64_t>(*highest) - start))));
}

constexpr function id_table[] = {
    {"uuid", 0, 0, false, false, [](const call& c) { return uuid_value(c, random_uuid_v4()); }},
    {"uuidV7", 0, 0, false, false, [](const call& c) { return uuid_value(c, random_uuid_v7(now())); }},
    {"uuidV5", 1, 2, false, true, &name_based_uuid, &check_uuid_namespace},
    {"isUuid", 1, 1, true, true, [](const call& c) { return value::of(c[0].is_text() && parse_uuid_text(read_text(c, 0))); }},
    {"ulid", 0, 0, false, false, &random_ulid},
    {"nanoid", 0, 2, false, false, &random_nanoid},
    {"randomBytes", 1, 1, false, false, &random_byte_string},
    {"randomInt", 2, 2, false, false, &random_integer},
    {"random", 0, 0, false, false, [](const call&) { return value::of(decimal::of(random_up_to(999'999'999'999'999), -15, false)); }},
};

}  // namespace

std::span<const function> id_functions() noexcept { return id_table; }

}  // namespace mqb::core::expressions::text_library
