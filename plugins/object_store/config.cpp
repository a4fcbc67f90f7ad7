#include "config.hpp"

#include "bucket.hpp"
#include "formats/naming/rolling_period.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::object_store {

namespace {

void check_checkpoint(const config& with) {
    if (!with.checkpoint_store) return;
    if (!with.cursor_id) throw sdk::bad_config("checkpoint_store: needs cursor_id");
    if (support::is_host_store(with.checkpoint_store)) return;
    const location source("url", with.url);
    bool is_inside = false;
    if (const auto path = support::checkpoint_path(with.checkpoint_store->text)) {
        const auto normal = [](const std::string& text) { return std::filesystem::absolute(text).lexically_normal().string(); };
        is_inside = source.bucket.empty() && normal(*path).starts_with(normal(source.prefix + '/'));
    } else {
        const location place("checkpoint_store", with.checkpoint_store->text);
        is_inside = place.bucket == source.bucket && place.prefix.starts_with(source.prefix);
    }
    if (is_inside) throw sdk::bad_config("checkpoint_store: must be outside url, or the input would read it");
}

void check_output(const config& with) {
    if (with.format_name == "json_array") throw sdk::bad_config("format: json_array can only be read; use jsonl");
    if (with.rolling && !formats::duration_of(with.rolling->every))
        throw sdk::bad_config("rolling.every: must be a number and one of s, m, h and d, such as 30s");
    if (with.idempotency && with.name_by != "auto" && *with.idempotency != (with.name_by == "source_position"))
        throw sdk::bad_config("idempotency: is a deprecated form of name_by and contradicts it; remove it");
    if (with.extension && with.extension->find_first_of("/#") != std::string::npos)
        throw sdk::bad_config("extension: cannot contain / or #");
    if (!with.key_prefix.empty() && !is_key_prefix(with.key_prefix)) throw sdk::bad_config("key_prefix: ", key_prefix_rule);
}

}  // namespace

location::location(std::string_view option, std::string_view url) {
    const std::size_t end = url.find("://");
    const std::string_view scheme = url.substr(0, end), rest = end == std::string_view::npos ? "" : url.substr(end + 3);
    for (const std::string_view later : {"gs", "gcs", "az", "azure", "abfs", "abfss"})
        if (scheme == later) throw sdk::bad_config(option, ": ", scheme, ":// is not supported yet; only s3:// and local directories are");
    if (const std::size_t query = rest.find('?'); query != std::string_view::npos)
        throw sdk::bad_config(option, ": the parameter ", broker::quoted(rest.substr(query + 1, rest.find('=', query) - query - 1)),
                              " is not an option of object_store");
    const bool is_local = scheme == "file" || scheme == "local-store";
    if (rest.empty() || (!is_local && scheme != "s3" && scheme != "s3a"))
        throw sdk::bad_config(option, ": must be s3://BUCKET/PREFIX, file:///PATH or local-store:///PATH");
    constexpr broker::scheme any[] = {{"s3", 1}};
    prefix = broker::url(is_local ? sdk::join("s3://local/", rest) : sdk::join("s3://", rest), any).path;
    if (is_local) return;
    bucket = rest.substr(0, rest.find('/'));
    if (bucket.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_") != std::string::npos)
        throw sdk::bad_config(
            option, ": the bucket name is not valid; give the server as endpoint_url, and credentials as access_key and secret_key");
    if (!prefix.empty() && !is_key_prefix(prefix)) throw sdk::bad_config(option, ": the prefix ", key_prefix_rule);
    if (!prefix.empty() && !prefix.ends_with('/')) prefix += '/';
}

void config::check(std::uint32_t side) const {
    check_service();
    if (location("url", url).bucket.empty() && (region || endpoint_url || access_key || profile || tls.is_on()))
        throw sdk::bad_config("url: is a local directory, to which region, endpoint_url, credentials and tls do not apply");
    side == MQB_SIDE_CONSUMER ? check_checkpoint(*this) : check_output(*this);
    as_file().check_format(side);
}

formats::format_options config::as_file() const {
    using enum formats::record_format;
    constexpr std::pair<std::string_view, formats::record_format> formats[] = {{"normal", normal}, {"envelope", normal},
                                                                               {"json", json},     {"envelope_json", json},
                                                                               {"text", text},     {"envelope_text", text},
                                                                               {"raw", raw},       {"payload", raw},
                                                                               {"csv", csv},       {"tsv", tsv},
                                                                               {"jsonl", jsonl},   {"json_array", json_array},
                                                                               {"fixed", fixed},   {"rdw", rdw}};
    const auto* const found = std::ranges::find_if(formats, [&](const auto& one) { return one.first == format_name; });
    if (found == std::end(formats)) throw sdk::bad_config("format: ", format_name, " is not supported yet; use jsonl or csv");
    formats::format_options out;
    out.format = found->first;
    out.csv = this->csv;
    out.delimiter = delimiter;
    out.record_bytes = record_bytes;
    out.length_includes_rdw = length_includes_rdw;
    out.encoding = encoding;
    out.compression = compression;
    out.encryption = encryption;
    out.max_record_bytes = max_record_bytes;
    return out;
}

}  // namespace mqb::object_store
