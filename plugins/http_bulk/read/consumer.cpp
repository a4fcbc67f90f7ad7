#include "read/consumer.hpp"

namespace mqb::http_bulk {

http_pages::listing checked_listing(const std::string& url, const read_settings& read, const sdk::json_value& secret_files) {
    if (!read.path.starts_with('/')) throw sdk::bad_config("read.path: must start with /");
    http_pages::listing plan{static_cast<const http_pages::settings&>(read), "read", url + read.path};
    const std::string server = http_pages::masked_option(secret_files, "/url", url);
    plan.masked_url = server.substr(0, server.find('?')) + http_pages::masked_option(secret_files, "/read/path", read.path);
    plan.masked_body = http_pages::masked_option(secret_files, "/read/body", read.body.value_or(""));
    plan.items = read.items.value_or("");
    plan.method = read.method;
    if (read.stream) plan.stream = read.stream == "sse" ? http_pages::item_format::sse : http_pages::item_format::ndjson;
    plan.interval = std::chrono::milliseconds(read.poll_interval_ms);
    plan.max_interval = std::chrono::milliseconds(read.max_poll_interval_ms.value_or(0));
    plan.default_end = http_pages::end_action::stop;
    if (read.path.starts_with("/indexes/") && plan.uses("/documents?offset={cursor}")) {
        plan.limit_rule = meilisearch_limit;
        plan.follow_warning =
            "delivery is not at least once for documents that are added from now on: Meilisearch can list one in the place of a deleted "
            "one, which only a new export reads";
    }
    plan.check();
    return plan;
}

}  // namespace mqb::http_bulk
