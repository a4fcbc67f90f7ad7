// Reads FORMAT|TEXT as a date, and TEXT as a duration. What is read can be written and read again without a change.
#include "core/expressions/date_format.hpp"
#include "tests/fuzz/check.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::core::expressions;
    const std::string_view input{reinterpret_cast<const char*>(data), size};
    const std::string_view format = input.substr(0, input.find('|'));
    const std::string_view text = input.substr(input.find('|') + 1);
    if (const auto duration = read_duration(text)) check(read_duration(duration_text(*duration)) == duration);
    (void)formatted(value::moment{}, format);
    if (!parse_format_problem(format).empty()) return 0;

    static const zone berlin = zone_named("Europe/Berlin").value_or(nullptr);
    parsed_date parsed = parse_date(text, format, berlin, static_cast<dst_choice>(size % 4));
    check(parsed.offset.value_or(0) <= text.size());
    if (!parsed.problem.empty()) return 0;
    check(formatted(parsed.date, format).has_value());
    parsed.date.zone = nullptr;
    const parsed_date again = parse_date(date_text(parsed.date), "rfc3339");
    check(again.problem.empty() && since_epoch(again.date) == since_epoch(parsed.date));
    return 0;
}
