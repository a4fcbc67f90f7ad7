// Functions for IPv4 and IPv6 addresses.
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <arpa/inet.h>

namespace mqb::core::expressions::text_library {

namespace {

// IPv4 is held in its IPv6-mapped form, so an address that a dual-stack server logs as ::ffff:192.0.2.1 is in 192.0.2.0/24.
using ip_bytes = std::array<unsigned char, 16>;
constexpr ip_bytes ipv4_prefix{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
constexpr std::size_t ipv4_prefix_bits = 96;

std::optional<ip_bytes> parse_ip(std::string_view text) {
    char terminated[INET6_ADDRSTRLEN] = {};
    if (text.size() >= sizeof terminated || text.find('\0') != npos) return std::nullopt;
    text.copy(terminated, text.size());
    ip_bytes address = ipv4_prefix;
    if (::inet_pton(AF_INET, terminated, &address[ipv4_prefix_bits / 8]) == 1) return address;
    if (::inet_pton(AF_INET6, terminated, address.data()) == 1) return address;
    return std::nullopt;
}

ip_bytes leading_bits(ip_bytes address, std::size_t bit_count) noexcept {
    for (unsigned char& byte : address) {
        const std::size_t kept_bits = std::min<std::size_t>(bit_count, 8);
        byte = static_cast<unsigned char>(byte & 0xff00u >> kept_bits);
        bit_count -= kept_bits;
    }
    return address;
}

struct ip_network {
    ip_bytes address;
    std::size_t bit_count;
};

std::optional<ip_network> parse_cidr(std::string_view rest) {
    const std::size_t implied_bits = rest.find(':') == npos ? ipv4_prefix_bits : 0;
    const auto address = parse_ip(take_bytes(rest, rest.find('/')));
    if (!address) return std::nullopt;
    if (rest.empty()) return ip_network{*address, 128};
    const auto length = parse_count(rest.substr(1), 128 - implied_bits);
    if (!length) return std::nullopt;
    return ip_network{leading_bits(*address, implied_bits + *length), implied_bits + *length};
}

ip_bytes read_ip(const call& c) {
    const auto address = parse_ip(read_text(c, 0));
    if (!address) reject(c, 0, "is not an IP address");
    return *address;
}

constexpr std::string_view expected_networks = "must be a network such as \"192.0.2.0/24\", or an array of networks";

prepared_data check_networks(const call_site& site) {
    const value* const literal = site.literal(1);
    if (!literal) return nullptr;
    for (const value& item : literal->is_list() ? literal->elements_view() : std::span{literal, 1})
        if (!item.is_text() || !parse_cidr(item.view())) site.fail(1, "argument 2 " + std::string{expected_networks});
    return nullptr;
}

value is_in_cidr(const call& c) {
    const ip_bytes address = read_ip(c);
    for (const value& item : c[1].is_list() ? read_array(c, 1) : c.arguments.subspan(1)) {
        const auto network = parse_cidr(read_scalar(c, 1, item));
        if (!network) reject(c, 1, expected_networks);
        if (leading_bits(address, network->bit_count) == network->address) return value::of(true);
    }
    return value::of(false);
}

value ip_subnet(const call& c) {
    const ip_bytes address = read_ip(c);
    c.by.spend(c.at, 8);
    char text[INET6_ADDRSTRLEN] = {};
    if (leading_bits(address, ipv4_prefix_bits) == ipv4_prefix) {
        const ip_bytes network = leading_bits(address, ipv4_prefix_bits + read_count(c, 1, 0, 32));
        ::inet_ntop(AF_INET, &network[ipv4_prefix_bits / 8], text, sizeof text);
    } else {
        const ip_bytes network = leading_bits(address, read_count(c, c.size() - 1, 0, 128));
        ::inet_ntop(AF_INET6, network.data(), text, sizeof text);
    }
    return value::of(c.by.memory().copy(text));
}

// 4, 6, or 0 for any other value.
int written_ip_version(const call& c) {
    const std::string_view text = c[0].is_text() ? read_text(c, 0) : "";
    if (!parse_ip(text)) return 0;
    return text.find(':') == npos ? 4 : 6;
}

constexpr function address_table[] = {
    {"isIp", 1, 1, true, true, [](const call& c) { return value::of(written_ip_version(c) != 0); }},
    {"isIpv4", 1, 1, true, true, [](const call& c) { return value::of(written_ip_version(c) == 4); }},
    {"isIpv6", 1, 1, true, true, [](const call& c) { return value::of(written_ip_version(c) == 6); }},
    {"inCidr", 2, 2, false, true, &is_in_cidr, &check_networks},
    {"ipSubnet", 2, 3, false, true, &ip_subnet},
};

}  // namespace

std::span<const function> address_functions() noexcept { return address_table; }

}  // namespace mqb::core::expressions::text_library
