#include "core/expressions/date_format.hpp"

#include <cstdio>

namespace mqb::core::expressions {

namespace {

std::string padded(const char* form, int n) {
    char text[24];
    return {text, static_cast<std::size_t>(std::snprintf(text, sizeof text, form, n))};
}

std::string offset_text(int seconds, const char* between) {
    const int minutes = (seconds < 0 ? -seconds : seconds) / 60;
    return (seconds < 0 ? "-" : "+") + padded("%02d", minutes / 60) + between + padded("%02d", minutes % 60);
}

// Without a number of digits, `%f` has six, and `%.f` has none, three, six or nine, as needed.
void append_fraction(std::string& to, int nanosecond, const date_directive& directive) {
    std::size_t digits = directive.digits != 0 ? directive.digits : 6;
    if (directive.flag == '.' && directive.digits == 0) {
        if (nanosecond == 0) return;
        if (nanosecond % ns_per_millisecond == 0) digits = 3;
        if (nanosecond % 1000 != 0) digits = 9;
    }
    if (directive.flag == '.') to += '.';
    to.append(padded("%09d", nanosecond), 0, digits);
}

struct formatter {
    milliseconds_utc at;
    zone z;
    wall_clock w = wall_of(at, z);

    [[nodiscard]] std::string clock(bool has_seconds) const {
        return padded("%02d", w.hour) + ":" + padded("%02d", w.minute) + (has_seconds ? ":" + padded("%02d", w.second) : "");
    }
    [[nodiscard]] std::string date() const {
        return padded("%04d", w.year) + "-" + padded("%02d", static_cast<int>(w.month)) + "-" + padded("%02d", static_cast<int>(w.day));
    }
    // False: there is no such letter.
    bool put(char letter, std::string& to) const {
        const int hour12 = w.hour % 12 == 0 ? 12 : w.hour % 12;
        const int milliseconds = w.millisecond;
        switch (letter) {
            case 'Y': to += padded("%04d", w.year); return true;
            case 'y': to += padded("%02d", w.year % 100); return true;
            case 'm': to += padded("%02d", static_cast<int>(w.month)); return true;
            case 'd': to += padded("%02d", static_cast<int>(w.day)); return true;
            case 'e': to += padded("%2d", static_cast<int>(w.day)); return true;
            case 'B': to += month_names[w.month - 1]; return true;
            case 'b':
            case 'h': to.append(month_names[w.month - 1], 3); return true;
            case 'A': to += weekday_names[weekday_of(w) - 1]; return true;
            case 'a': to.append(weekday_names[weekday_of(w) - 1], 3); return true;
            case 'j': to += padded("%03d", static_cast<int>(day_of_year(w))); return true;
            case 'u': to += std::to_string(weekday_of(w)); return true;
            case 'w': to += std::to_string(weekday_of(w) % 7); return true;
            case 'V': to += padded("%02d", static_cast<int>(week_of(w).number)); return true;
            case 'G': to += padded("%04d", week_of(w).year); return true;
            case 'H': to += padded("%02d", w.hour); return true;
            case 'I': to += padded("%02d", hour12); return true;
            case 'p': to += w.hour < 12 ? "AM" : "PM"; return true;
            case 'M': to += padded("%02d", w.minute); return true;
            case 'S': to += padded("%02d", w.second); return true;
            case 'F': to += date(); return true;
            case 'T': to += clock(true); return true;
            case 'R': to += clock(false); return true;
            case 's': to += std::to_string((at - milliseconds) / 1000); return true;
            case 'z': to += offset_text(zone_offset(z, at), ""); return true;
            case 'Z': to += zone_letters(z, at); return true;
            case '%': to += '%'; return true;
            default: return false;
        }
    }
};

}  // namespace

std::optional<milliseconds_utc> read_date(std::string_view text, zone z) {
    const base::scanned_time time = scan_date(text);
    const std::optional<milliseconds_utc> at = time ? time.utc_ticks(3) : std::nullopt;
    if (!at || *at < first_moment || *at >= end_of_moments) return std::nullopt;
    return time.offset || !z ? at : moment_of(wall_of(*at, nullptr), z);
}

std::optional<std::string> formatted(milliseconds_utc at, zone z, std::string_view pattern) {
    return formatted(value::moment{at, z, 0, false}, pattern);
}

std::optional<std::string> formatted(const value::moment& date, std::string_view pattern) {
    const formatter f{date.time, date.zone};
    std::string out;
    for (std::size_t percent = pattern.find('%'); percent != std::string_view::npos; percent = pattern.find('%')) {
        out += pattern.substr(0, percent);
        pattern.remove_prefix(percent + 1);
        const date_directive directive = take_directive(pattern);
        const std::size_t begin = out.size();
        if (directive.letter == 'f')
            append_fraction(out, nanosecond_of_second(date), directive);
        else if (directive.flag == ':')
            out += offset_text(zone_offset(date.zone, date.time), ":");
        else if (!f.put(directive.letter, out))
            return std::nullopt;
        if (directive.flag == '-') out.erase(begin, std::min(out.find_first_not_of("0 ", begin), out.size() - 1) - begin);
    }
    out += pattern;
    return out;
}

std::string date_text(milliseconds_utc at, zone z) { return date_text(value::moment{at, z, 0, false}); }

std::string date_text(const value::moment& date) {
    const int offset = zone_offset(date.zone, date.time);
    // RFC 3339 cannot express the seconds in a historical offset, or a local year outside 0 to 9999.
    const std::int64_t local = date.time + std::int64_t{offset} * 1000;
    const bool needs_utc = (date.is_precise && offset % 60 != 0) || local < first_moment || local >= end_of_moments;
    const zone z = needs_utc ? nullptr : date.zone;
    const formatter f{date.time, z};
    std::string out = f.date() + "T" + f.clock(true);
    append_fraction(out, nanosecond_of_second(date), {'f', '.'});
    out += z ? offset_text(offset, ":") : "Z";
    return out;
}

}  // namespace mqb::core::expressions
