#include "sink.hpp"

#include "insert_batch.hpp"
#include "responses.hpp"

namespace mqb::clickhouse {

using http_sink::step;

namespace {

class lookup_batch final : public statement_batch {
public:
    explicit lookup_batch(sink& output) : sink_(output) {}

private:
    step encode() override {
        take(1);
        statement query = sink_.lookup.bind(sink_.host, message(0));
        query.parameters.insert(sink_.parameters.begin(), sink_.parameters.end());
        body = std::move(query.sql);
        return post(query.parameters);
    }

    step decode() override {
        if (drop_unknown_setting(sink_)) return step::restart();
        const verdict result = verdict_of(response);
        if (is_syntax_error(response)) return step::stop("lookup_query: " + error_text(response));
        if (result == verdict::bad_data) return step::reject(error_text(response));
        if (result != verdict::success) return wait_for_server();
        std::string_view rows = response.body;
        const std::string_view row = take_until(rows, '\n');
        if (!rows.empty() || (!row.empty() && !row.starts_with('{'))) return wait_for_server();
        sdk::metadata_block metadata;
        metadata.text("clickhouse.found", row.empty() ? "false" : "true");
        if (wants_replies()) reply(0, row, &metadata);
        return step::confirm();
    }

    sink& sink_;
};

}  // namespace

sink::sink(const sdk::context& context, http_sink::session_for<config>& session)
    : host(context.host()), settings(session.settings()),
      parameters(settings.is_lookup() ? settings.select_parameters() : settings.insert_parameters()), lookup(settings.lookup_query.text) {}

http_sink::policy sink::policy(const config& settings) {
    // Which sends are combined depends on timing, so a redelivery would get another token.
    if (!settings.is_lookup())
        return {.keeps_order = true, .combines_sends = !settings.deduplicate_redeliveries, .reports_partial_writes = true};
    return {.concurrency = 8, .responds = true};
}

std::unique_ptr<http_sink::batch> sink::make_batch() {
    if (!settings.is_lookup()) return std::make_unique<insert_batch>(*this);
    return std::make_unique<lookup_batch>(*this);
}

void sink::report_lost_cells(std::int64_t rows) {
    if (rows == 0) return;
    host.count("rows_with_lost_cells", rows);
    if (std::exchange(has_reported_lost_cells, true)) return;
    host.warn(
        "a captured change omits an unchanged large value, so its row is stored without it; set REPLICA IDENTITY FULL on the source "
        "table. Such rows are counted as rows_with_lost_cells");
}

void sink::report_repeats(std::int64_t rows, std::string_view error) {
    host.count("possible_duplicates", rows);
    if (std::exchange(has_reported_repeats, true)) return;
    host.warn(
        sdk::join("a materialized view has failed after the table received the rows. They are sent again so that the view gets them, "
                  "which can leave duplicates in the table; make the view accept every row, or give the table a CHECK constraint. "
                  "Such rows are counted as possible_duplicates: ",
                  error));
}

step statement_batch::post(const url_parameters& parameters) {
    step next = send("POST", query_string(parameters), "text/plain");
    request.keeps_headers = true;
    return next;
}

// A concurrent batch may have dropped it already, so the request decides.
bool statement_batch::drop_unknown_setting(sink& output) const {
    const std::string setting = unknown_setting(response);
    if (!output.settings.is_optional_parameter(setting)) return false;
    output.parameters.erase(setting);
    return request.url.find(setting + '=') != std::string::npos;
}

step statement_batch::wait_for_server() const {
    return verdict_of(response) == verdict::busy ? step::throttle(error_text(response)) : step::hold(error_text(response));
}

}  // namespace mqb::clickhouse
