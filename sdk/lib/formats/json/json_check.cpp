#include "json_check.hpp"

#include <mqb/base/json_scanner.hpp>

namespace mqb::formats {

bool is_json(std::string_view text) { return !base::has_byte_order_mark(text) && base::scan_json(text); }

bool is_json_list(const std::function<std::string()>& next_piece) {
    constexpr std::size_t max_cut_token = 12;  // the escapes of a surrogate pair
    std::string buffer;
    std::string_view rest;
    bool has_more = true;
    while (!base::has_byte_order_mark(rest)) {
        const base::scanned_json scanned = base::scan_json(rest);
        if (scanned.problem == base::json_problem::more_text && rest[scanned.offset] == ',') {
            rest.remove_prefix(scanned.offset + 1);
            continue;
        }
        if (!has_more || (!scanned && rest.size() - scanned.offset > max_cut_token)) return static_cast<bool>(scanned);
        buffer.erase(0, buffer.size() - rest.size());
        // Doubling keeps the repeated scans of a long value linear.
        while (has_more && buffer.size() <= 2 * rest.size()) {
            const std::string piece = next_piece();
            has_more = !piece.empty();
            buffer += piece;
        }
        rest = buffer;
    }
    return false;
}

std::string why_not_json(std::string_view text) {
    const base::scanned_json scanned = base::scan_json(text);
    if (scanned) return "it has a byte order mark inside the file";
    if (scanned.problem == base::json_problem::not_utf8) return scanned.fault() + " (a file input has the option `encoding`)";
    if (scanned.problem == base::json_problem::more_text && text[scanned.offset - 1] == '\r')
        return base::json_fault("it has a second value after a CR line ending (read the file with `format: jsonl`)", scanned.offset);
    return scanned.fault();
}

}  // namespace mqb::formats
