// What the batches of one output share.
#pragma once

#include "http_sink/publisher.hpp"
#include "lookup_query.hpp"
#include "open_inserts.hpp"
#include "row_encoder.hpp"

namespace mqb::clickhouse {

// Threads: that of the session.
struct sink {
    sink(const sdk::context& context, http_sink::session_for<config>& session);

    static http_sink::policy policy(const config& settings);
    std::unique_ptr<http_sink::batch> make_batch();
    void report_lost_cells(std::int64_t rows);
    void report_repeats(std::int64_t rows, std::string_view error);

    sdk::host_ref host;
    const config& settings;
    url_parameters parameters;  // of an insert or a lookup
    lookup_query lookup;
    std::string description;  // from which the encoder was created
    std::unique_ptr<row_encoder> encoder;
    row_reader reader;  // for changes of the table
    open_inserts unconfirmed;
    std::uint32_t max_rows = UINT32_MAX;  // lowered while halving, so that a lost response does not restart it
    bool has_reported_lost_cells = false, has_reported_repeats = false;
};

// Leaves every complete response to decode(), whatever its status.
class statement_batch : public http_sink::batch {
protected:
    http_sink::step post(const url_parameters& parameters);
    // Whether the server has refused a setting that the output can do without, and from now on omits.
    bool drop_unknown_setting(sink& output) const;
    // For a response that is no success and is not the fault of a message.
    http_sink::step wait_for_server() const;

private:
    http_sink::step decode_error() final { return decode(); }
};

}  // namespace mqb::clickhouse
