#include "server.hpp"

#include "responses.hpp"

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::clickhouse::mirroring {

namespace {

constexpr std::string_view text_format = " FORMAT JSONCompactStringsEachRow";

config scan_settings(config settings) {
    constexpr std::uint32_t day_ms = 86'400'000;
    settings.request_timeout_ms = std::max(settings.request_timeout_ms, day_ms);
    return settings;
}

std::string body_of(http_client::response response) {
    const verdict result = verdict_of(response);
    if (result == verdict::success) return std::move(response.body);
    if (response.failure == http_client::fault::too_large) throw sdk::retry_later("a result is larger than max_response_bytes");
    const bool is_refused = result == verdict::misconfigured || result == verdict::stale_columns;
    if (is_refused || is_refused_definition(response) || is_expression_error(response)) throw sdk::rejected(error_text(response));
    throw sdk::disconnected(error_text(response));
}

// It omits the rows and the versions, which differ between attempts.
std::string head_of(std::string_view sql) {
    const std::string_view line = take_until(sql, '\n');
    return std::string(line.substr(0, line.find(") SELECT ")));
}

// A default or a comment in the catalog can have any bytes.
text_rows rows_in(std::string_view body) try {
    text_rows rows;
    while (!body.empty()) {
        std::string line;
        sdk::append_as_utf8(take_until(body, '\n'), line);
        std::vector<std::string>& cells = rows.emplace_back();
        sdk::json_value row = sdk::parse_json(line, {.bytes = line.size()});
        cells.reserve(row.items.size());
        for (sdk::json_value& cell : row.items) cells.push_back(std::move(cell.text));
    }
    return rows;
} catch (const sdk::json_error& error) { throw sdk::disconnected("the server's result is malformed: ", error.what()); }

// Values that are read are written again, so no setting of the user may change them or cut a result short.
url_parameters mirror_parameters(const config& settings) {
    url_parameters parameters = {{"date_time_output_format", "iso"},
                                 {"do_not_merge_across_partitions_select_final", "0"},
                                 {"final", "0"},
                                 {"group_by_overflow_mode", "throw"},
                                 {"max_query_size", "67108864"},
                                 {"output_format_json_quote_denormals", "1"},
                                 {"output_format_json_validate_utf8", "0"},
                                 {"set_overflow_mode", "throw"}};
    parameters.merge(settings.select_parameters());
    parameters.merge(settings.insert_parameters());
    return parameters;
}

url_parameters scan_parameters(const config& settings) {
    url_parameters parameters = mirror_parameters(settings);
    std::erase_if(parameters, [](const auto& entry) { return entry.first.find("_insert_block_size") != std::string::npos; });
    parameters.insert({{"max_bytes_before_external_group_by", "500000000"}, {"max_table_size_to_drop", "0"}});
    return parameters;
}

}  // namespace

server::server(const sdk::context& context, const config& settings)
    : host_(context.host()), client_(context, settings, mirror_parameters(settings)),
      scanner_(context, scan_settings(settings), scan_parameters(settings)) {}

void server::open() {
    client_.open();
    scanner_.open();
    zone_ = rows_in(client_.run({sdk::join("SELECT timezone()", text_format)}).value_or("")).at(0).at(0);
}

void server::interrupt() noexcept {
    client_.interrupt();
    scanner_.interrupt();
}

// Each attempt follows a new connection, which shows that the server works. Unlike a batch, a whole table may never fit its limits.
http_client::response server::perform(query_client& client, std::string sql, codec::compression compression) {
    constexpr unsigned max_attempts = 5;
    constexpr std::size_t max_statements = 1000;
    const std::string head = head_of(sql);
    http_client::response response = client.perform({std::move(sql)}, compression);
    if (verdict_of(response) == verdict::success) {
        failures_.erase(head);
        return response;
    }
    const bool copies_table = &client == &scanner_ && head.starts_with("INSERT ");
    if (is_outage(response) && !(copies_table && is_over_limit(response))) return response;
    if (failures_.size() >= max_statements) failures_.clear();
    unsigned& attempts = failures_[head];
    ++attempts;
    if (attempts >= max_attempts) throw sdk::rejected(error_text(response));
    return response;
}

text_rows server::select(const std::string& sql) { return rows_in(body_of(perform(client_, sdk::join(sql, text_format)))); }

// After a change of the table by another client, a new connection reads its columns again.
void server::insert(std::string sql) {
    http_client::response response = perform(client_, std::move(sql), settings().compression);
    if (verdict_of(response) == verdict::stale_columns || is_missing_table(response)) throw sdk::disconnected(error_text(response));
    if (!body_of(std::move(response)).empty()) throw sdk::disconnected("the response to an insert is not from ClickHouse");
}

text_rows server::scan(const std::string& sql) { return rows_in(execute(sdk::join(sql, text_format))); }

std::string server::execute(std::string sql) { return body_of(perform(scanner_, std::move(sql))); }

void server::alter(const std::string& sql) {
    execute(sql);
    host_.info("has run: ", sql);
}

std::uint64_t count_in(const std::string& cell) {
    const auto number = sdk::broker::number_in<std::uint64_t>(cell);
    if (!number) throw sdk::disconnected("the server's result is malformed");
    return number.value();
}

}  // namespace mqb::clickhouse::mirroring
