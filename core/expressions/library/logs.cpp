// Functions that parse a line of a web server's access log or of syslog (RFC 5424 and RFC 3164).
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

#include <mqb/base/byte_order_mark.hpp>

namespace mqb::core::expressions::text_library {

namespace {

struct unknown_layout {};

// The unread part of a line, with errors that give the position.
struct log_line {
    const call& caller;
    std::string_view format;
    std::string_view rest;
    std::size_t size;
    bool is_lenient = false;  // an error is an unknown_layout, which the parser catches

    log_line(const call& c, std::string_view name, std::string_view text)
        : caller(c), format(name), rest(strip_end(c, text, "\r\n")), size(rest.size()) {}

    [[noreturn]] void expected(std::string_view part) const {
        if (is_lenient) throw unknown_layout{};
        reject_syntax(caller, format, "expected " + std::string{part}, size - rest.size());
    }
    void skip(std::string_view literal, std::string_view part) {
        if (!take_prefix(rest, literal)) expected(part);
    }
    // Also takes the space after the word.
    std::string_view next_word(std::string_view part) {
        if (rest.empty() || rest[0] == ' ') expected(part);
        return take_until(rest, " ");
    }
    value next_count(std::string_view part) {
        const std::string_view digits = rest.substr(0, rest.find(' '));
        const auto count = parse_count(digits, npos >> 8);
        if (!count && digits != "-") expected(part);
        take_until(rest, " ");
        return count ? count_value(*count) : value{};
    }
    // A backslash is removed only before one of `escapable`.
    std::string_view next_quoted(std::string_view part, std::string_view escapable = "\"\\") {
        skip("\"", part);
        const auto content = take_quoted(rest, '"');
        if (!content) expected("a closing quote");
        text_builder out{caller, content->size()};
        for (std::size_t at = 0; at < content->size(); ++at) {
            if ((*content)[at] == '\\' && at + 1 < content->size() && escapable.find((*content)[at + 1]) != npos) ++at;
            out.push((*content)[at]);
        }
        return out.view();
    }
};

value log_field(std::string_view text) { return text.empty() || text == "-" ? value{} : value::of(text); }

// In the shape, "9" stands for a digit and "?" for any ASCII character.
bool starts_with_shape(std::string_view text, std::string_view shape) {
    return std::ranges::equal(text.substr(0, shape.size()), shape, [](char byte, char wanted) {
        if (wanted == '9') return digit_value(byte) < 10;
        return wanted == '?' ? static_cast<unsigned char>(byte) < 0x80 : byte == wanted;
    });
}

// "01" to "12", or empty.
std::string_view log_month(std::string_view name) {
    const std::size_t found = std::string_view{"JanFebMarAprMayJunJulAugSepOctNovDec"}.find(name);
    if (name.size() != 3 || found == npos || found % 3 != 0) return {};
    return std::string_view{"010203040506070809101112"}.substr(found / 3 * 2, 2);
}

// Rearranges the time as in RFC 3339.
value take_access_time(log_line& line) {
    constexpr std::string_view shape = "[99/?\?\?/9999:99:99:99 ?9999] ";
    const std::string_view stamp = line.rest;
    if (!starts_with_shape(stamp, shape) || log_month(stamp.substr(4, 3)).empty() || (stamp[22] != '+' && stamp[22] != '-'))
        line.expected("a time such as [01/Mar/2026:10:00:00 +0000]");
    line.rest.remove_prefix(shape.size());
    const std::string_view parts[] = {
        stamp.substr(8, 4), "-", log_month(stamp.substr(4, 3)), "-", stamp.substr(1, 2), "T", stamp.substr(13, 8), stamp.substr(22, 3), ":",
        stamp.substr(25, 2)};
    text_builder out{line.caller};
    for (const std::string_view part : parts) out.append(part);
    return out.finish();
}

// Servers also log requests that they could not parse. One without a space is kept whole as the path.
void push_request_line(std::string_view request, builder<member>& out) {
    out.push({"method", request.find(' ') == npos ? value{} : log_field(take_until(request, " "))});
    out.push({"path", log_field(take_bytes(request, request.rfind(" HTTP/")))});
    take_prefix(request, " ");
    out.push({"protocol", log_field(request)});
}

value parse_common_log(const call& c) {
    log_line line{c, "Common Log Format", read_text(c, 0)};
    builder<member> out{c, 12};
    out.push({"ip", log_field(line.next_word("the client address"))});
    out.push({"identity", log_field(line.next_word("the identity"))});
    out.push({"user", log_field(take_bytes(line.rest, line.rest.find(" [")))});
    take_prefix(line.rest, " ");
    out.push({"time", take_access_time(line)});
    push_request_line(line.next_quoted("the quoted request"), out);
    line.skip(" ", "the status");
    out.push({"status", line.next_count("the status")});
    out.push({"bytes", line.next_count("the size")});
    for (const std::string_view key : {"referrer", "userAgent"}) {
        if (!line.rest.starts_with('"')) break;
        out.push({key, log_field(line.next_quoted(key))});
        take_prefix(line.rest, " ");
    }
    if (!line.rest.empty()) out.push({"extra", value::of(line.rest)});
    return out.finish();
}

constexpr std::string_view syslog_facilities[] = {"kern",   "user",   "mail",     "daemon", "auth",   "syslog", "lpr",    "news",
                                                  "uucp",   "cron",   "authpriv", "ftp",    "ntp",    "audit",  "alert",  "clock",
                                                  "local0", "local1", "local2",   "local3", "local4", "local5", "local6", "local7"};
constexpr std::string_view syslog_severities[] = {"emerg", "alert", "crit", "err", "warning", "notice", "info", "debug"};

value take_structured_data(log_line& line) {
    const auto take_name = [&line] {
        const std::string_view name = take_bytes(line.rest, line.rest.find_first_of(" =]\""));
        if (name.empty()) line.expected("a name");
        return name;
    };
    builder<member> elements{line.caller, 1};
    if (take_prefix(line.rest, "-")) return elements.finish();
    line.skip("[", "structured data or \"-\"");
    do {
        const std::string_view id = take_name();
        builder<member> parameters{line.caller};
        while (take_prefix(line.rest, " ")) {
            const std::string_view name = take_name();
            line.skip("=", "\"=\"");
            parameters.push({name, value::of(line.next_quoted("a quoted value", "\"\\]"))});
        }
        line.skip("]", "\"]\"");
        elements.push({id, object_of_pairs(line.caller, parameters.items())});
    } while (take_prefix(line.rest, "["));
    return object_of_pairs(line.caller, elements.items());
}

constexpr std::string_view syslog_time_shape = "9999-99-99T99:99:99";

// `message` is always the text behind the fields that are set, so a parser can stop at any point.
struct syslog_fields {
    value time, host, app, pid, message_id;
    value data = value::of(std::span<const member>{});
    std::string_view message;
};

void read_rfc5424(log_line& line, syslog_fields& fields) {
    if (!line.rest.starts_with("- ") && !starts_with_shape(line.rest, syslog_time_shape)) line.expected("a time");
    const std::pair<std::string_view, value*> words[] = {
        {"time", &fields.time}, {"host", &fields.host}, {"app", &fields.app}, {"pid", &fields.pid}, {"msgId", &fields.message_id}};
    for (const auto& [name, field] : words) {
        *field = log_field(line.next_word(name));
        fields.message = line.rest;
    }
    const value data = take_structured_data(line);
    if (!line.rest.empty()) line.skip(" ", "a space");
    line.rest = base::without_byte_order_mark(line.rest);
    fields.data = data;
    fields.message = line.rest;
}

// Empty if there is none.
std::string_view take_rfc3164_time(log_line& line) {
    if (starts_with_shape(line.rest, syslog_time_shape)) return line.next_word("a time");
    for (const std::string_view shape : {"??? ?9 99:99:99", "??? 9 99:99:99"}) {
        if (!starts_with_shape(line.rest, shape) || log_month(line.rest.substr(0, 3)).empty()) continue;
        const std::string_view stamp = take_bytes(line.rest, line.rest.find(' ', shape.size()));
        take_prefix(line.rest, " ");
        return stamp;
    }
    return {};
}

// The host and the tag, "app[pid]:", are both optional. Only the tag ends with a colon.
void read_rfc3164(log_line& line, syslog_fields& fields) {
    const auto is_at_tag = [&line] { return line.rest.substr(0, line.rest.find(' ')).ends_with(':'); };
    fields.time = log_field(take_rfc3164_time(line));
    if (fields.time.is_null() && line.is_lenient) return;  // common enough to avoid an exception
    if (fields.time.is_null()) line.expected("a time");
    fields.message = line.rest;
    if (!is_at_tag()) fields.host = log_field(line.next_word("the host"));
    std::string_view app;
    if (is_at_tag()) {
        app = take_until(line.rest, " ");
        app.remove_suffix(1);
    }
    if (const std::size_t bracket = app.rfind('['); bracket != npos && app.ends_with(']')) {
        fields.pid = log_field(app.substr(bracket + 1, app.size() - bracket - 2));
        app = app.substr(0, bracket);
    }
    fields.app = log_field(app);
    fields.message = line.rest;
}

value parse_syslog(const call& c) {
    log_line line{c, "syslog", read_text(c, 0)};
    std::optional<std::size_t> priority;
    if (take_prefix(line.rest, "<")) {
        priority = parse_count(take_digits(line.rest), 191);
        if (!priority) line.expected("a priority from 0 to 191");
        line.skip(">", "\">\"");
    }
    line.is_lenient = priority.has_value();
    syslog_fields fields;
    fields.message = line.rest;
    try {
        if (take_prefix(line.rest, "1 "))
            read_rfc5424(line, fields);
        else
            read_rfc3164(line, fields);
    } catch (const unknown_layout&) {}  // the rest is the message
    builder<member> out{c, 9};
    out.push({"facility", priority ? value::of(syslog_facilities[*priority / 8]) : value{}});
    out.push({"severity", priority ? value::of(syslog_severities[*priority % 8]) : value{}});
    out.push({"time", fields.time});
    out.push({"host", fields.host});
    out.push({"app", fields.app});
    out.push({"pid", fields.pid});
    out.push({"msgId", fields.message_id});
    out.push({"data", fields.data});
    out.push({"message", value::of(fields.message)});
    return out.finish();
}

constexpr function log_table[] = {
    {"parseCommonLog", 1, 1, false, true, &parse_common_log},
    {"parseSyslog", 1, 1, false, true, &parse_syslog},
};

}  // namespace

std::span<const function> log_functions() noexcept { return log_table; }

}  // namespace mqb::core::expressions::text_library
