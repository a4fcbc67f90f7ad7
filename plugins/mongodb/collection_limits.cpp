#include "collection_limits.hpp"

namespace mqb::mongodb {

namespace {

// Empty if the collection is missing or the user lacks the privilege. The next command reports an outage.
document listing(const client& server, const document& command) try { return server.read(command); } catch (const server_error&) {
    return {};
}

}  // namespace

void report_collection_limits(sdk::host_ref host, const client& server, const config& settings, const std::string& collection) {
    const auto report = [&](std::string_view limit) {
        host.warning("the route requires at_least_once, but the collection ", broker::quoted(collection), ' ', limit,
                     ", so the server removes its documents, read or not; use a collection without that limit");
    };
    const document listed = listing(server, {{"listCollections", 1}, {"filter", document{{"name", collection}}}});
    const value options = listed["cursor.firstBatch.0.options"];
    if (options["capped"].exists() && !settings.capped_size_bytes) report("is capped");
    if (settings.ttl) return;
    bool expires = options["expireAfterSeconds"].exists();
    listing(server, {{"listIndexes", collection}})["cursor.firstBatch"].each(
        [&](std::string_view, value index) { expires = expires || index["expireAfterSeconds"].exists(); });
    if (expires) report("has expireAfterSeconds");
}

}  // namespace mqb::mongodb
