#include "publisher.hpp"

#include <mqb/sdk/thread.hpp>

namespace mqb::clickhouse {

publisher::~publisher() {
    if (probe_thread_.joinable()) probe_thread_.join();
}

sdk::promises publisher::promise(const config& settings) {
    if (settings.is_mirror) return sdk::promises().ordered().concurrent().ordered_retry().idempotent();
    sdk::promises promised = base::promise(settings);
    if (!settings.is_lookup() && settings.async_insert && !settings.wait_for_async_insert) promised.unconfirmed();
    return promised;
}

sdk::status publisher::control(sdk::control_call& call) {
    if (call.name() != "permissions") return base::control(call);
    if (probe_thread_.joinable()) probe_thread_.join();
    client_.open();
    probe_ = call.later();
    probe_thread_ = sdk::start_thread([this] {
        try {
            try_permissions();
        } catch (const std::exception& error) { return probe_.complete(sdk::status::rejected, error.what()); }
        probe_.complete(sdk::status::done);
    });
    return sdk::status::pending;
}

// No message is sent during a probe, so the operation needs no comparison.
void publisher::cancel(std::uint64_t operation) {
    client_.interrupt();
    base::cancel(operation);
}

void publisher::try_permissions() {
    const config& settings = client_.settings();
    if (settings.is_lookup()) {
        client_.run({"SELECT 1"});
        return;
    }
    if (settings.allows_change("create") && client_.run({sdk::join("EXISTS TABLE ", settings.quoted_table(), " FORMAT TSV")}) == "0\n")
        return;
    const row_encoder encoder(host(), settings, client_.run({settings.describe_sql()}).value_or(""), "UTC");
    client_.run({encoder.insert_clause() + " FORMAT JSONEachRow\n", {{"async_insert", "0"}}});
}

}  // namespace mqb::clickhouse
