#include "gtid.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/text.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <algorithm>
#include <charconv>

namespace mqb::sqlx::binlog {

namespace {

constexpr std::size_t uuid_length = 36;

bool is_uuid_dash(std::size_t index) { return index == 8 || index == 13 || index == 18 || index == 23; }

// Empty if the text is not a UUID.
std::string uuid_bytes(std::string_view text) {
    if (text.size() != uuid_length) return {};
    std::string bytes;
    for (std::size_t i = 0; i < text.size(); i += 2) {
        if (is_uuid_dash(i)) ++i;
        std::uint8_t byte = 0;
        std::from_chars(text.data() + i, text.data() + i + 2, byte, 16);
        bytes += static_cast<char>(byte);
    }
    return uuid_text(bytes) == text ? bytes : std::string();
}

bool is_gtid_tag(std::string_view text) {
    return !text.empty() && text.size() <= 32 && text[0] > '9' &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string_view::npos;
}

}  // namespace

std::string uuid_text(std::string_view bytes) {
    std::string text;
    text.reserve(uuid_length);
    for (const char byte : bytes) {
        if (is_uuid_dash(text.size())) text += '-';
        base::append_hex_number(text, static_cast<std::uint8_t>(byte), 2);
    }
    return text;
}

std::string gtid::text() const { return server_id ? sdk::join(origin, '-', *server_id, '-', number) : sdk::join(origin, ':', number); }

std::string gtid::series() const { return server_id ? sdk::join(origin, '-', *server_id) : origin; }

gtid gtid::in_series(std::string_view series, std::uint64_t number) {
    const std::size_t dash = series.find('-');
    const auto server = sdk::broker::number_in<std::uint64_t>(series.substr(dash + 1));
    return {std::string(server ? series.substr(0, dash) : series), number, server};
}

gtid_set gtid_set::parse(std::string_view text) {
    std::string compact;
    for (const char character : text)
        if (character != ' ' && character != '\n') compact += base::to_lower(character);
    gtid_set set;
    if (compact.empty()) return set;
    const bool is_mysql = compact.find(':') != std::string::npos;
    for (const std::string& part : sdk::broker::split(compact, ',')) {
        const bool is_valid = is_mysql ? set.parse_mysql_origin(part) : set.parse_mariadb_domain(part);
        if (!is_valid) throw sdk::bad_config('\'', part, "' is not a GTID set such as UUID:1-42, or 0-1-42 on MariaDB");
    }
    return set;
}

bool gtid_set::parse_mysql_origin(std::string_view text) {
    const std::vector<std::string> parts = sdk::broker::split(text, ':');
    if (parts.size() < 2 || uuid_bytes(parts[0]).empty() || is_gtid_tag(parts.back())) return false;
    std::string origin = parts[0];
    for (std::size_t i = 1; i < parts.size(); ++i) {
        const std::string_view part = parts[i];
        if (is_gtid_tag(part)) {
            origin = sdk::join(parts[0], ':', part);
            continue;
        }
        const std::size_t dash = part.find('-');
        const auto first = sdk::broker::number_in<std::int64_t>(part.substr(0, dash)).value_or(0);
        const auto last = sdk::broker::number_in<std::int64_t>(part.substr(dash + 1)).value_or(0);
        if (first < 1 || last < first) return false;
        add_interval(origin, static_cast<std::uint64_t>(first), static_cast<std::uint64_t>(last));
    }
    return true;
}

bool gtid_set::parse_mariadb_domain(std::string_view text) {
    const std::vector<std::string> parts = sdk::broker::split(text, '-');
    if (parts.size() != 3) return false;
    const auto domain = sdk::broker::number_in<std::uint32_t>(parts[0]);
    const auto server = sdk::broker::number_in<std::uint32_t>(parts[1]);
    const auto number = sdk::broker::number_in<std::uint64_t>(parts[2]);
    if (!domain || !server || !number) return false;
    const gtid id{std::to_string(*domain), *number, *server};
    if (!contains(id)) add(id);
    return true;
}

void gtid_set::add(const gtid& id) {
    if (id.server_id)
        domains_[id.origin] = id;
    else
        add_interval(id.origin, id.number, id.number);
}

// MariaDB accepts a position that it never logged, and continues with that server's next transaction in the domain.
void gtid_set::remove_from(const gtid& id) {
    if (id.server_id && contains(id)) {
        domains_.erase(id.origin);
        if (id.number > 1) add({id.origin, id.number - 1, id.server_id});
    }
    const auto found = origins_.find(id.origin);
    if (found == origins_.end()) return;
    intervals& known = found->second;
    known.erase(known.lower_bound(id.number), known.end());
    if (known.empty())
        origins_.erase(found);
    else
        known.rbegin()->second = std::min(known.rbegin()->second, id.number - 1);
}

std::uint64_t gtid_set::run_start(const gtid& id) const {
    if (id.server_id) return 0;
    if (!contains_interval(id.origin, id.number - 1, id.number - 1)) return id.number;
    return std::prev(origins_.at(id.origin).lower_bound(id.number))->first;
}

void gtid_set::add_interval(const std::string& origin, std::uint64_t first, std::uint64_t last) {
    intervals& known = origins_[origin];
    auto next = known.upper_bound(first);
    while (next != known.end() && next->first <= last + 1) {
        last = std::max(last, next->second);
        next = known.erase(next);
    }
    if (next != known.begin() && std::prev(next)->second + 1 >= first)
        std::prev(next)->second = std::max(std::prev(next)->second, last);
    else
        known.emplace(first, last);
}

bool gtid_set::contains_interval(const std::string& origin, std::uint64_t first, std::uint64_t last) const {
    const auto known = origins_.find(origin);
    if (known == origins_.end()) return false;
    const auto next = known->second.upper_bound(first);
    return next != known->second.begin() && std::prev(next)->second >= last;
}

bool gtid_set::contains(const gtid& id) const {
    if (!id.server_id) return contains_interval(id.origin, id.number, id.number);
    const auto last = domains_.find(id.origin);
    return last != domains_.end() && last->second.number >= id.number;
}

bool gtid_set::contains(const gtid_set& other) const {
    for (const auto& [origin, known] : other.origins_)
        for (const auto& [first, last] : known)
            if (!contains_interval(origin, first, last)) return false;
    return std::ranges::all_of(other.domains_, [&](const auto& domain) { return contains(domain.second); });
}

std::uint64_t gtid_set::first_missing(const std::string& origin) const {
    if (const auto last = domains_.find(origin); last != domains_.end()) return last->second.number + 1;
    return contains_interval(origin, 1, 1) ? origins_.at(origin).begin()->second + 1 : 1;
}

std::string gtid_set::text() const {
    std::string list;
    for (const auto& [domain, last] : domains_) list += last.text() + ',';
    for (const auto& [origin, known] : origins_) {
        list += origin;
        for (const auto& [first, last] : known) list += first == last ? sdk::join(':', first) : sdk::join(':', first, '-', last);
        list += ',';
    }
    if (!list.empty()) list.pop_back();
    return list;
}

// The format with tags, which only 8.3 and later read, has a 1 in the bytes on both sides of the count.
std::string gtid_set::encoded() const {
    const bool has_tags = std::ranges::any_of(origins_, [](const auto& origin) { return origin.first.size() > uuid_length; });
    std::string bytes;
    append_little(bytes, has_tags ? 0x0100000000000001U | origins_.size() << 8 : origins_.size(), 8);
    for (const auto& [origin, known] : origins_) {
        bytes += uuid_bytes(origin.substr(0, uuid_length));
        if (has_tags) {
            const std::string tag = origin.substr(std::min(origin.size(), uuid_length + 1));
            append_little(bytes, tag.size() << 1, 1);
            bytes += tag;
        }
        append_little(bytes, known.size(), 8);
        for (const auto& [first, last] : known) {
            append_little(bytes, first, 8);
            append_little(bytes, last + 1, 8);
        }
    }
    return bytes;
}

}  // namespace mqb::sqlx::binlog
