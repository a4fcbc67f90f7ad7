#include "pgoutput.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/status.hpp>

#include <chrono>
#include <cstdio>
#include <utility>

namespace mqb::sqlx {

namespace {

constexpr std::int64_t postgres_epoch_us = 946'684'800'000'000;

// For a domain, the server sends the name of its base type.
type type_of_name(std::string_view name) noexcept {
    constexpr std::pair<std::string_view, std::uint32_t> oids[] = {
        {"bool", 16},    {"bytea", 17},   {"int8", 20},        {"int2", 21},          {"int4", 23},      {"oid", 26},    {"json", 114},
        {"float4", 700}, {"float8", 701}, {"timestamp", 1114}, {"timestamptz", 1184}, {"numeric", 1700}, {"jsonb", 3802}};
    for (const auto& [known, oid] : oids)
        if (known == name) return postgres_type(oid);
    return type::text;
}

// The server would send the same bytes again, and skipping them could lose a change.
[[noreturn]] void malformed(std::string_view what) {
    throw sdk::bad_config("cannot decode a replication message: ", what, "; the slot keeps its position");
}

[[noreturn]] void unknown_message_type(char tag) { malformed(sdk::join("its type ", int{static_cast<unsigned char>(tag)}, " is unknown")); }

}  // namespace

class pgoutput_decoder::reader {
public:
    explicit reader(std::string_view bytes) noexcept : rest_(bytes) {}

    std::string_view bytes(std::size_t size) {
        if (size > rest_.size()) malformed("it is truncated");
        return std::exchange(rest_, rest_.substr(size)).substr(0, size);
    }
    template <class Integer>
    Integer number() {
        std::uint64_t bits = 0;
        for (const std::uint8_t byte : sdk::bytes_of(bytes(sizeof(Integer)))) bits = bits << 8 | byte;
        return static_cast<Integer>(bits);
    }
    std::string_view text() {
        const std::string_view out = bytes(rest_.find('\0'));
        rest_.remove_prefix(1);
        return out;
    }
    void tuple(std::size_t width, std::vector<tuple_cell>& to) {
        if (number<std::uint16_t>() != width) malformed("a row does not have the columns of its table");
        for (std::size_t i = 0; i < width; ++i) {
            const char kind = number<char>();
            if (kind != 'n' && kind != 'u' && kind != 't') malformed("a value has an unknown format");
            to.push_back({static_cast<tuple_cell::form>(kind), kind == 't' ? bytes(number<std::uint32_t>()) : ""});
        }
    }

private:
    std::string_view rest_;
};

std::string lsn_text(lsn position) {
    char text[17], *end = std::to_chars(text, text + 8, position >> 32, 16).ptr;
    *end++ = '/';
    std::string out(text, std::to_chars(end, std::end(text), position & UINT32_MAX, 16).ptr);
    for (char& c : out) c = c >= 'a' ? static_cast<char>(c - 'a' + 'A') : c;
    return out;
}

std::optional<lsn> parse_lsn(std::string_view text) noexcept {
    const std::size_t slash = text.find('/');
    if (slash == std::string_view::npos) return {};
    const auto high = sdk::broker::number_in<std::uint32_t>(text.substr(0, slash), 16),
               low = sdk::broker::number_in<std::uint32_t>(text.substr(slash + 1), 16);
    return high && low ? std::optional(lsn{*high} << 32 | *low) : std::nullopt;
}

const replication_event& pgoutput_decoder::decode(std::string_view message) {
    reader from(message);
    event_.what = replication_event::kind::other;
    event_.tables.clear();
    event_.old_row.clear();
    event_.new_row.clear();
    const char tag = from.number<char>();
    if (tag != 'k' && tag != 'w') unknown_message_type(tag);
    event_.position = from.number<lsn>();
    from.bytes(tag == 'k' ? 8 : 16);  // the server's clock, and before it the end of the WAL
    event_.wants_reply = tag == 'k' && from.number<char>() != 0;
    tag == 'k' ? void(event_.what = replication_event::kind::keepalive) : decode_change(from);
    return event_;
}

void pgoutput_decoder::decode_change(reader& from) {
    using kind = replication_event::kind;
    switch (const char tag = from.number<char>()) {
        case 'B':
            event_.what = kind::begin;
            event_.commit = from.number<lsn>();
            event_.time_us = static_cast<std::int64_t>(from.number<std::uint64_t>() + postgres_epoch_us);
            event_.transaction = from.number<std::uint32_t>();
            break;
        case 'C':
            event_.what = kind::commit;
            event_.time_us = 0;
            event_.transaction = 0;
            from.bytes(9);  // flags, and the position of the commit record
            event_.position = from.number<lsn>();
            break;
        case 'R': decode_relation(from); break;
        case 'Y': {
            const auto oid = from.number<std::uint32_t>();
            const bool is_built_in = from.text().empty();
            domains_[oid] = is_built_in ? type_of_name(from.text()) : type::text;
            break;
        }
        case 'I':
        case 'U':
        case 'D': decode_row(tag, from); break;
        case 'T': {
            event_.what = kind::truncate;
            auto count = from.number<std::uint32_t>();
            for (from.bytes(1); count > 0; --count) add_table(from.number<std::uint32_t>());
            break;
        }
        case 'M':
            event_.what = kind::message;
            from.bytes(1);  // whether it is transactional
            event_.position = from.number<lsn>();
            event_.prefix = from.text();
            event_.content = from.bytes(from.number<std::uint32_t>());
            break;
        case 'O': break;  // the origin of a transaction
        default: unknown_message_type(tag);
    }
}

void pgoutput_decoder::decode_relation(reader& from) {
    const auto oid = from.number<std::uint32_t>();
    relation table{std::string(from.text()), std::string(from.text())};
    table.oid = oid;
    table.has_full_identity = from.number<char>() == 'f';
    for (auto count = from.number<std::uint16_t>(); count > 0; --count) {
        if ((from.number<std::uint8_t>() & 1) != 0 && !table.has_full_identity) table.key.push_back(table.columns.size());
        const std::string_view name = from.text();
        const auto type_oid = from.number<std::uint32_t>();
        const auto modifier = from.number<std::int32_t>();
        const auto domain = domains_.find(type_oid);
        table.columns.push_back(
            {std::string(name), domain != domains_.end() ? domain->second : postgres_type(type_oid), type_oid, modifier});
    }
    event_.what = replication_event::kind::relation;
    event_.tables.push_back(&(relations_[oid] = std::move(table)));
}

relation& pgoutput_decoder::add_table(std::uint32_t oid) {
    const auto found = relations_.find(oid);
    if (found == relations_.end()) malformed("a change names a table that was not described");
    return *event_.tables.emplace_back(&found->second);
}

void pgoutput_decoder::decode_row(char operation, reader& from) {
    using kind = replication_event::kind;
    event_.what = operation == 'I' ? kind::insert : operation == 'U' ? kind::update : kind::remove;
    const std::size_t width = add_table(from.number<std::uint32_t>()).columns.size();
    char part = from.number<char>();
    if (operation != 'I' && (part == 'K' || part == 'O')) {
        from.tuple(width, event_.old_row);
        if (operation == 'D') return;
        part = from.number<char>();
    }
    if (operation == 'D' || part != 'N') malformed("a change has no row");
    from.tuple(width, event_.new_row);
}

std::string status_update(lsn received, lsn confirmed, bool wants_reply) {
    const auto now = std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::system_clock::now().time_since_epoch());
    std::string message = "r";
    for (const std::uint64_t field : {received, confirmed, confirmed, static_cast<std::uint64_t>(now.count() - postgres_epoch_us)})
        for (int shift = 56; shift >= 0; shift -= 8) message += static_cast<char>(field >> shift);
    return message + (wants_reply ? '\1' : '\0');
}

}  // namespace mqb::sqlx
