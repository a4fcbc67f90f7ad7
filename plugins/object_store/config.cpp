#include "config.hpp"

#include "azure/account.hpp"
#include "bucket.hpp"
#include "formats/naming/rolling_period.hpp"
#include "key_pattern.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::object_store {

namespace {

void check_provider(const config& settings, std::uint32_t side) {
    const bool is_azure = location("url", settings.url).is_azure;
    if (side == MQB_SIDE_PUBLISHER && settings.url.find('?') != std::string::npos)
        throw sdk::bad_config("url: an output takes neither a pattern nor parameters; write a literal ? as %3F");
    if (is_azure && (settings.region || settings.access_key || settings.secret_key || settings.profile))
        throw sdk::bad_config(
            "url: is in Azure, to which region, access_key, secret_key and profile do not apply; use the options in azure");
    if (!settings.azure_login) return;
    if (!is_azure) throw sdk::bad_config("azure: applies only to a url that begins with az://");
    azure::check(*settings.azure_login);
}

void check_checkpoint(const config& with) {
    if (!with.checkpoint_store) return;
    if (!with.cursor_id) throw sdk::bad_config("checkpoint_store: needs cursor_id");
    if (support::is_host_store(with.checkpoint_store)) return;
    const location source("url", with.url);
    const bool allows_pattern = !with.prefix_only.value_or(false);
    bool is_inside = false;
    if (const auto path = support::checkpoint_path(with.checkpoint_store->text)) {
        const auto normal = [](const std::string& text) { return std::filesystem::absolute(text).lexically_normal().string(); };
        is_inside = source.bucket.empty() && normal(*path).starts_with(normal(source.prefix + '/'));
        is_inside = is_inside || (allows_pattern && source.bucket.empty() && key_pattern(normal(source.path)).matches(normal(*path)));
    } else {
        const location place("checkpoint_store", with.checkpoint_store->text);
        if (with.endpoint_url && !place.bucket.empty() && place.is_azure != source.is_azure)
            throw sdk::bad_config("checkpoint_store: must be with the same provider as url, because endpoint_url applies to both");
        const bool is_matched = key_pattern(source.path).matches((std::filesystem::path(place.prefix) / "cursor-.json").string());
        const bool shares_bucket = place.bucket == source.bucket && place.is_azure == source.is_azure;
        is_inside = shares_bucket && (place.prefix.starts_with(source.prefix) || (allows_pattern && is_matched));
    }
    if (is_inside) throw sdk::bad_config("checkpoint_store: must be outside url, or the input would read it");
}

void check_output(const config& with) {
    if (!with.date_partition && with.date_partition_time) throw sdk::bad_config("date_partition_time: needs date_partition: true");
    const bool has_dates = with.date_partition_time || (with.date_partition && !with.names_by_position());
    if (with.date_partition_unit != "day" && !has_dates)
        throw sdk::bad_config("date_partition_unit: has no effect, because the keys have no date; set date_partition_time");
    if (with.position_index.value_or(false) && !with.names_by_position())
        throw sdk::bad_config("position_index: needs name_by: source_position");
    if (with.escape_partitions.value_or(false) && !with.key_prefix.has_tokens())
        throw sdk::bad_config("escape_partitions: needs a templated key_prefix");
    if (with.rolling && !formats::duration_of(with.rolling->every))
        throw sdk::bad_config("rolling.every: must be a number and one of s, m, h and d, such as 30s");
    if (with.idempotency && with.name_by != "auto" && *with.idempotency != (with.name_by == "source_position"))
        throw sdk::bad_config("idempotency: is a deprecated form of name_by and contradicts it; remove it");
    if (with.extension && with.extension->find_first_of("/#") != std::string::npos)
        throw sdk::bad_config("extension: cannot contain / or #");
    if (!with.key_prefix.empty() && !is_key_prefix(with.key_prefix)) throw sdk::bad_config("key_prefix: ", key_prefix_rule);
}

}  // namespace

void config::check(std::uint32_t side) const {
    check_provider(*this, side);
    check_service();
    if (location("url", url).bucket.empty() && (region || endpoint_url || access_key || profile || tls.is_on()))
        throw sdk::bad_config("url: is a local directory, to which region, endpoint_url, credentials and tls do not apply");
    side == MQB_SIDE_CONSUMER ? check_checkpoint(*this) : check_output(*this);
    check_format(side);
}

// Routes that could be written before the index existed get no new objects in their buckets unless they ask for it.
bool config::has_position_index() const {
    return names_by_position() && position_index.value_or(date_partition_time || (format.is_plugin() && key_prefix.has_tokens()));
}

}  // namespace mqb::object_store
