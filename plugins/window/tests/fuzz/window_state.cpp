// Reads any bytes as a payload, a number, an event time and a log of windows. What is accepted must survive a round trip.
#include "json/path.hpp"
#include "plugins/window/window_table.hpp"

#include <mqb/sdk/json.hpp>

#include <cstdlib>

namespace {

using namespace mqb::windowing;

// The SDK's parser is the reference, except that it also refuses repeated keys, deep nesting and a byte order mark.
void check_payload(std::string_view text) {
    static mqb::json::document index;
    const mqb::json::node root = index.try_read(text);
    const bool is_valid = root.exists();
    try {
        mqb::sdk::parse_json(text);
        if (!is_valid) std::abort();
    } catch (const mqb::sdk::json_error& error) {
        const bool is_syntax_error = std::string_view(error.what()).find("expected") != std::string_view::npos;
        if (is_valid && is_syntax_error && !text.starts_with('\xEF')) std::abort();
    }
    if (!is_valid) return;
    const auto changed = with_field(root, "a.0.b", "7");
    if (changed && field_at(index.try_read(*changed), "a.0.b") != "7") std::abort();
}

// A sum is exact up to 38 digits. A longer one keeps 18 decimal places.
void check_doubling(const decimal& number) {
    constexpr int128 first_inexact = int128{5'000'000'000'000'000'000} * 10'000'000'000'000'000'000U;
    const auto twice = aggregate_sum(number, number);
    const auto half = [&] { return quotient(twice.value(), decimal::of(2)).value(); };
    if (static_cast<int128>(number.coefficient()) < first_inexact) {
        if (plain_text(half()) != plain_text(number)) std::abort();
    } else if (twice) {
        const int128 error = at_scale(half(), 18).value() - at_scale(number, 18).value();
        if (error < -1 || error > 1) std::abort();
    }
}

void check_scalars(std::string_view text) {
    if (const auto number = parse_decimal(text)) {
        if (parse_decimal(plain_text(*number)).value().coefficient() != number->coefficient()) std::abort();
        check_doubling(*number);
    }
    if (const auto time = parse_event_time(text, time_unit::automatic))
        if (parse_event_time(format_time(time->ms), time_unit::automatic).value().ms != time->ms) std::abort();
}

void check_log(std::string_view text) {
    layout shape;
    shape.fields = {{"v", function::avg, "v"}};
    window_table table(shape, 1024, 4);
    try {
        table.restore(text);
    } catch (const mqb::sdk::failure&) { return; }
    for (const window_table::entry* closed : table.unsent)
        if (!table.result_of(*closed).ends_with('}')) std::abort();
    const std::string snapshot = table.take_records(true);
    window_table copy(shape, 1024, 4);
    copy.restore(snapshot);
    if (copy.take_records(true) != snapshot) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view text{reinterpret_cast<const char*>(data), size};
    check_payload(text);
    check_scalars(text);
    check_log(text);
    return 0;
}
