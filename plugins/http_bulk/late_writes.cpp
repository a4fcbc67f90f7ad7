#include "late_writes.hpp"

namespace mqb::http_bulk {

bool is_abandoned(const http_client::response& response) noexcept {
    using http_client::fault;
    if (response.was_repeated || response.status == 502 || response.status == 504) return true;
    const bool is_cut_off = response.failure == fault::interrupted || response.failure == fault::cancelled;
    return is_cut_off && (response.status == 0 || response.is_success());
}

void log_order_limit(sdk::host_ref host, std::string_view remedy) {
    host.info("order holds unless the server applies a request late, after a timeout or a crash; ", remedy);
}

void report_abandoned_write(sdk::host_ref host, std::string_view cause) {
    host.count("writes_abandoned", 1);
    host.warning("a write has no result (", cause,
                 "). If the server applies it late, it overwrites newer changes of its documents; compare them with the source. Such "
                 "requests are counted as writes_abandoned");
}

}  // namespace mqb::http_bulk
