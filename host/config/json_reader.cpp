#include "host/config/json_reader.hpp"

#include <mqb/base/json_scanner.hpp>

#include <boost/json/parse.hpp>

namespace mqb::config {

namespace {

// Passes the scanner's tokens on with their positions. A number keeps its text, because the schema decides its type.
class token_relay {
public:
    token_relay(const char* text, tree_builder& to) : to_(to), counted_to_(text), line_start_(text) {}

    void on_key(std::string_view token) { on_scalar(token); }
    void on_scalar(std::string_view token) {
        if (!has_root_) throw unreadable({1, 1}, "expected a JSON object");
        const position at = position_of(token.data());
        if (token == "null") return to_.null(at);
        if (!token.starts_with('"')) return to_.scalar(at, token, false);
        to_.scalar(at, boost::json::parse(token).get_string(), true);
    }
    void on_open(const char* bracket) {
        has_root_ = true;
        if (*bracket == '{') return to_.start_map(position_of(bracket));
        to_.start_list(position_of(bracket));
    }
    void on_close(const char*) { to_.end(); }

    // Tokens come in the order of the text, so lines are counted on from the last one.
    position position_of(const char* at) {
        for (; counted_to_ < at; ++counted_to_)
            if (*counted_to_ == '\n') {
                ++line_;
                line_start_ = counted_to_ + 1;
            }
        return {line_, static_cast<std::uint32_t>(at - line_start_ + 1)};
    }

private:
    tree_builder& to_;
    const char* counted_to_;
    const char* line_start_;
    std::uint32_t line_ = 1;
    bool has_root_ = false;
};

}  // namespace

void read_json(const std::string& text, tree_builder& to) {
    if (text.find_first_not_of(" \t\r\n") == std::string::npos) return to.null({1, 1});
    token_relay relay{text.data(), to};
    const base::scanned_json scanned = base::scan_json(text, base::json_rules::standard, relay);
    if (!scanned) throw unreadable(relay.position_of(text.data() + scanned.offset), "JSON: " + std::string{scanned.problem});
}

}  // namespace mqb::config
