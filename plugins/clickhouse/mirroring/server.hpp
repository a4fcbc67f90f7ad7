// Runs the statements of a mirror, and tells the faults of a table from those of the server.
#pragma once

#include "query_client.hpp"

namespace mqb::clickhouse::mirroring {

using text_rows = std::vector<std::vector<std::string>>;

// Errors: rejected if the server refuses the statement itself or keeps failing it, retry_later for a result above max_response_bytes,
// and otherwise disconnected. Threads: one, and any for interrupt.
class server {
public:
    server(const sdk::context& context, const config& settings);

    sdk::host_ref host() const noexcept { return host_; }
    const config& settings() const noexcept { return client_.settings(); }
    const std::string& zone() const noexcept { return zone_; }
    // Throws bad_config for a refused login.
    void open();
    void interrupt() noexcept;

    // These two are limited by request_timeout.
    text_rows select(const std::string& sql);
    void insert(std::string sql);
    // For statements whose time depends on the size of a table.
    text_rows scan(const std::string& sql);
    std::string execute(std::string sql);
    // Also logs it.
    void alter(const std::string& sql);

private:
    http_client::response perform(query_client& client, std::string sql, codec::compression compression = codec::compression::none);

    sdk::host_ref host_;
    query_client client_, scanner_;
    std::string zone_;
    std::map<std::string, unsigned> failures_;  // since the last success of a statement, by its head; outages do not count
};

std::uint64_t count_in(const std::string& cell);

}  // namespace mqb::clickhouse::mirroring
