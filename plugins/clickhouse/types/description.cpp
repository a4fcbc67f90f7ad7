#include "description.hpp"

#include "sql.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::clickhouse {

namespace {

described_column parse_described_column(std::string_view line) {
    try {
        const std::vector<sdk::json_value> fields = sdk::parse_json(line, {.bytes = line.size()}).items;
        if (fields.size() >= 3) return {fields[0].text, fields[1].text, fields[2].text};
    } catch (const sdk::json_error&) {}
    throw sdk::retry_later("the server's description of a column is malformed: ", sdk::broker::quoted(line));
}

}  // namespace

std::vector<described_column> parse_description(std::string_view text) {
    std::vector<described_column> columns;
    while (!text.empty()) columns.push_back(parse_described_column(take_until(text, '\n')));
    return columns;
}

}  // namespace mqb::clickhouse
