#include "geometry.hpp"

#include "events/json_text.hpp"
#include "numeric.hpp"
#include "text_scanner.hpp"

#include <bit>

namespace mqb::sqlx::events::debezium {

namespace {

constexpr std::size_t srid_size = 4;
constexpr std::string_view point_header("\1\1\0\0\0", 5);  // the byte order and the type

std::uint64_t little_endian(std::string_view bytes) noexcept {
    std::uint64_t number = 0;
    for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) number = number << 8 | static_cast<unsigned char>(*byte);
    return number;
}

void append_wkb_members(std::string& to, std::string_view wkb, std::uint64_t srid) {
    to += "\"wkb\":";
    append_base64_string(to, wkb);
    if (srid == 0)
        to += ",\"srid\":null";
    else
        append(to, ",\"srid\":", srid);
}

fidelity append_point(std::string& to, std::string_view wkb, std::uint64_t srid) {
    if (!wkb.starts_with(point_header) || wkb.size() != point_header.size() + 2 * sizeof(double)) return fidelity::impossible;
    const std::string_view coordinates = wkb.substr(point_header.size());
    to += "{\"x\":";
    append_double(to, std::bit_cast<double>(little_endian(coordinates.substr(0, sizeof(double)))));
    to += ",\"y\":";
    append_double(to, std::bit_cast<double>(little_endian(coordinates.substr(sizeof(double)))));
    to += ',';
    append_wkb_members(to, wkb, srid);
    to += '}';
    return fidelity::exact;
}

fidelity append_geometry(std::string& to, std::string_view wkb, std::uint64_t srid) {
    to += '{';
    append_wkb_members(to, wkb, srid);
    to += ",\"extensions\":null}";
    return fidelity::exact;
}

}  // namespace

fidelity append_postgres_point(std::string& to, std::string_view text, std::string& buffer) {
    text_scanner scanner(text);
    buffer = point_header;
    scanner.expect("(");
    for (const std::string_view delimiter : {",", ")"}) {
        const std::string_view number = scanner.until(delimiter);
        double coordinate = 0;
        scanner.require(std::from_chars(number.data(), number.data() + number.size(), coordinate).ec == std::errc());
        scanner.expect(delimiter);
        for (int shift = 0; shift < 64; shift += 8) buffer += static_cast<char>(std::bit_cast<std::uint64_t>(coordinate) >> shift);
    }
    return scanner.is_complete() ? append_point(to, buffer, 0) : fidelity::impossible;
}

fidelity append_postgis_geometry(std::string& to, std::string_view text, std::string& buffer) {
    constexpr std::uint64_t srid_flag = 0x20000000;
    if (!text.starts_with("01") || text.size() % 2 != 0 || text.size() < 2 * (point_header.size() + srid_size)) return fidelity::impossible;
    buffer.clear();
    for (; !text.empty(); text.remove_prefix(2)) {
        unsigned byte = 0;
        if (std::from_chars(text.data(), text.data() + 2, byte, 16).ptr != text.data() + 2) return fidelity::impossible;
        buffer += static_cast<char>(byte);
    }
    const std::string_view wkb = buffer;
    const bool has_srid = (little_endian(wkb.substr(1, 4)) & srid_flag) != 0;
    return append_geometry(to, wkb, has_srid ? little_endian(wkb.substr(point_header.size(), srid_size)) : 0);
}

fidelity append_mysql_point(std::string& to, std::string_view bytes) {
    if (bytes.size() < srid_size) return fidelity::impossible;
    return append_point(to, bytes.substr(srid_size), little_endian(bytes.substr(0, srid_size)));
}

fidelity append_mysql_geometry(std::string& to, std::string_view bytes) {
    if (bytes.size() < srid_size) return fidelity::impossible;
    return append_geometry(to, bytes.substr(srid_size), little_endian(bytes.substr(0, srid_size)));
}

}  // namespace mqb::sqlx::events::debezium
