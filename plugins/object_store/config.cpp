#include "config.hpp"

#include "azure/account.hpp"
#include "bucket.hpp"
#include "files/pattern.hpp"
#include "formats/naming/format_names.hpp"
#include "formats/naming/rolling_period.hpp"
#include "formats/whole_format.hpp"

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
    if (with.resume == true && !with.group) throw sdk::bad_config("resume: true needs a group");
    if (with.resume == false && with.group) throw sdk::bad_config("group: names a saved position, but resume is false; remove one of them");
    if (!with.checkpoint_store) return;
    if (!with.group) throw sdk::bad_config("checkpoint_store: needs group");
    if (support::is_host_store(with.checkpoint_store)) return;
    const location source("url", with.url);
    const bool allows_pattern = !with.prefix_only.value_or(false);
    bool is_inside = false;
    if (const auto path = support::checkpoint_path(with.checkpoint_store->text)) {
        const auto normal = [](const std::string& text) { return std::filesystem::absolute(text).lexically_normal().string(); };
        is_inside = source.bucket.empty() && normal(*path).starts_with(normal(source.prefix + '/'));
        is_inside = is_inside || (allows_pattern && source.bucket.empty() &&
                                  files::pattern(normal(source.path), files::object_policy).matches_even_if_hidden(normal(*path)));
    } else {
        const location place("checkpoint_store", with.checkpoint_store->text);
        if (with.endpoint_url && !place.bucket.empty() && place.is_azure != source.is_azure)
            throw sdk::bad_config("checkpoint_store: must be with the same provider as url, because endpoint_url applies to both");
        const bool is_matched = files::pattern(source.path, files::object_policy)
                                    .matches_even_if_hidden((std::filesystem::path(place.prefix) / "cursor-.json").string());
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

void check_move(const location& source, const location& archive) {
    if (archive.bucket != source.bucket || archive.is_azure != source.is_azure || archive.account_host != source.account_host)
        throw sdk::bad_config("move_to: must be in the same bucket or container as url");
    const std::size_t wildcard = files::first_wildcard(source.path);
    const std::string directory = source.path.substr(0, source.path.rfind('/', wildcard) + 1);
    const bool spans_directories = source.path.find("**") != std::string::npos || source.path.find('/', wildcard) != std::string::npos;
    const std::string& tree = spans_directories ? directory : source.prefix;
    if (archive.prefix == directory || archive.prefix.starts_with(tree) || tree.starts_with(archive.prefix))
        throw sdk::bad_config("move_to: overlaps url, so the input could read the moved objects again; use a separate prefix");
}

void check_whole_objects(const config& settings, std::uint32_t side) {
    const location address("url", settings.url);
    if (address.bucket.empty()) throw sdk::bad_config("url: is a local directory; use the endpoint `file` with `format: whole`");
    formats::check_whole_format(settings);
    if (side == MQB_SIDE_PUBLISHER) {
        if (!settings.object_name.is_set())
            throw sdk::bad_config("format: whole needs `object_name`, a template such as ${metadata:filename} or ${message:id}");
        formats::refuse_with_whole(settings.rolling.has_value(), "rolling");
        formats::refuse_with_whole(settings.extension.has_value(), "extension");
        formats::refuse_with_whole(settings.name_by != "auto" || settings.names_by_position(), "name_by");
        if (!settings.date_partition_time && (settings.date_partition_style != "nested" || settings.date_partition_unit != "day"))
            throw sdk::bad_config("format: whole has date directories only with date_partition_time; set it");
        if (!settings.object_name.empty() && !is_key_prefix(settings.object_name)) throw sdk::bad_config("object_name: ", key_prefix_rule);
        return;
    }
    formats::refuse_with_whole(settings.partition_columns.value_or(false), "partition_columns");
    formats::refuse_with_whole(settings.on_change == change_policy::continue_reading, "on_change");
    if (settings.remove && settings.move_to) throw sdk::bad_config("move_to: cannot be combined with `delete`; remove one of them");
    if (settings.removes_objects() && settings.group)
        throw sdk::bad_config(
            settings.remove ? "delete" : "move_to",
            ": reads every object that is left, so it needs no position; remove `resume`, `group` and `checkpoint_store`");
    if (settings.move_to) check_move(address, location("move_to", *settings.move_to));
}

// The other options must suit every format that a name can select.
void check_named_formats(config settings) {
    settings.format_by_name = false;
    for (const auto& [extension, name] : formats::formats_by_extension) {
        settings.format = name;
        settings.check(MQB_SIDE_CONSUMER);
    }
}

}  // namespace

void config::check(std::uint32_t side) const {
    if (format_by_name) return check_named_formats(*this);
    check_provider(*this, side);
    check_service();
    if (side == MQB_SIDE_PUBLISHER) check_properties(location("url", url));
    if (location("url", url).bucket.empty() && (region || endpoint_url || access_key || profile || tls.is_on()))
        throw sdk::bad_config("url: is a local directory, to which region, endpoint_url, credentials and tls do not apply");
    side == MQB_SIDE_CONSUMER ? check_checkpoint(*this) : check_output(*this);
    check_format(side);
    if (unique_keys && (!removes_objects() || location("url", url).is_azure))
        throw sdk::bad_config("unique_keys: applies only to `delete` and `move_to` in S3; remove it");
    if (is_whole())
        check_whole_objects(*this, side);
    else if (removes_objects())
        throw sdk::bad_config(remove ? "delete" : "move_to", ": needs `format: whole`");
    else if (object_name.is_set() || !on_delete.empty())
        throw sdk::bad_config(object_name.is_set() ? "object_name" : "on_delete", ": needs `format: whole`");
}

// The surface turns it on. It is unset only for `position_index: null`, which must keep the layout that such a bucket already has.
bool config::has_position_index() const {
    return names_by_position() && position_index.value_or(date_partition_time || (format.is_plugin() && key_prefix.has_tokens()));
}

}  // namespace mqb::object_store
