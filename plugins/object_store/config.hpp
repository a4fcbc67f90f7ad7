// The options of the object_store endpoint.
#pragma once

#include "aws/settings.hpp"
#include "azure/settings.hpp"
#include "formats/format_options.hpp"
#include "object_properties.hpp"
#include "support/checkpoint.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::object_store {

namespace broker = sdk::broker;

// An S3 bucket, an Azure container or a local directory, with a prefix.
struct location {
    // Throws bad_config.
    location(std::string_view option, std::string_view url);
    std::string bucket;  // empty for a directory
    std::string prefix;  // of a bucket: empty, or ends with a slash; otherwise the directory
    std::string path;    // the prefix as the URL has it, with or without a final slash
    bool is_azure = false;
    std::string account_host;          // of abfss://CONTAINER@HOST
    std::size_t max_parts = SIZE_MAX;  // a listing may omit keys with more parts
};

enum class change_policy : std::uint8_t { by_store, continue_reading, reread };

struct rolling_config {
    std::uint64_t max_bytes = 0;
    std::string every;

    static constexpr auto options() {
        return sdk::options(sdk::option("max_bytes", &rolling_config::max_bytes)
                                .size()
                                .by_default(16 << 20)
                                .at_least(1)
                                .at_most(4e9)
                                .doc("The size of the collected messages, before compression, at which the output writes an object."),
                            sdk::option("every", &rolling_config::every)
                                .by_default("10s")
                                .doc("The longest time that a message waits for its object to be written."));
    }
};

struct config : aws::settings, object_properties, formats::format_options {
    // In a route, the surface sets the format or asks for it.
    config() { format = "jsonl"; }

    std::string url, name_by, date_partition_style, date_partition_unit, on_decode_error, fsync;
    sdk::name_field key_prefix, object_name;
    sdk::template_field date_partition_time;
    std::uint32_t concurrency;
    std::optional<rolling_config> rolling;
    std::optional<std::string> extension, group, move_to;
    support::checkpoint_option checkpoint_store;
    std::optional<azure::settings> azure_login;
    std::optional<bool> resume, prefix_only, must_exist, partition_columns, escape_partitions;
    std::optional<std::uint64_t> max_object_bytes;
    std::optional<bool> idempotency, position_index;
    std::uint64_t part_bytes;
    int poll_interval_ms, rescan_interval_ms;
    std::optional<change_policy> on_change;  // the consumer fills it in
    bool date_partition, skip_hidden;
    bool remove = false, unique_keys = false, format_by_name = false;
    std::vector<std::string> exclude;
    std::string on_delete;

    static constexpr auto record_options() {
        using sdk::option;
        return sdk::options(
            option("format", &config::format)
                .doc("The record format: `lines`, `jsonl`, `json_array`, `csv`, `tsv`, `envelope` (with id and metadata), `fixed`, `rdw`, "
                     "`whole` (one message for each file), or a plugin such as `parquet`. By default, the extension selects it."),
            plugin_option(), source_types_option(),
            option("csv", &config::csv).doc("Options for `format: csv` and `format: tsv`, as for `file`."), unknown_field_option(),
            verbatim_option(),
            option("record_bytes", &config::record_bytes).size().at_least(1).doc("The length of each record with `format: fixed`."),
            option("delimiter", &config::delimiter)
                .doc("The bytes that end a record, as text or as hex after `0x`. Only `format: lines` allows several bytes. The default is "
                     "a line feed."),
            option("encoding", &config::encoding)
                .consumer_only()
                .doc("The character encoding of objects without a byte order mark, as for `file`."),
            option("compression", &config::compression)
                .value("none")
                .value("gzip")
                .value("lz4")
                .value("zstd")
                .value("snappy")
                .value("brotli")
                .value("auto")
                .by_default_in_uri("auto")
                .doc("The compression of each object. Without a known extension, an output uses none, or the default of a format that "
                     "compresses itself, as Parquet does; only such a format takes `snappy` and `brotli`. By default or with `auto`, an "
                     "input recognizes each compressed object by its first bytes."),
            option("encryption", &config::encryption)
                .doc("Encrypts each object on an output, after compressing it, and decrypts it on an input. The options are those of "
                     "`file`."));
    }
    static constexpr auto input_options() {
        using sdk::option;
        return sdk::options(
            option("resume", &config::resume)
                .consumer_only()
                .doc("Whether the input saves its position and continues there after a restart. The default is true, except in "
                     "`transfer`."),
            option("group", &config::group)
                .not_empty()
                .consumer_only()
                .doc("The name under which the position is saved. The default is the route's name."),
            option("checkpoint_store", &config::checkpoint_store)
                .schema(
                    R"("type":["string","object"],"x-mqb-checkpoint-store":["file","s3","s3a","az","azure","abfs","abfss","local-store"])")
                .not_empty()
                .consumer_only()
                .warns(R"([{"prefix":"file:","local_state":"file","text":"the position is saved in a file"}])")
                .doc("Where the position is saved: `file:///PATH`, a store, or an `s3://` or `az://` prefix outside `url`. The default is "
                     "the state directory."),
            option("delete", &config::remove)
                .by_default(false)
                .consumer_only()
                .doc("With `format: whole`, deletes an object when its message is acknowledged."),
            option("move_to", &config::move_to)
                .not_empty()
                .consumer_only()
                .doc("With `format: whole`, the URL of a prefix in the same bucket to which an acknowledged object is moved."),
            option("unique_keys", &config::unique_keys)
                .by_default(false)
                .consumer_only()
                .doc("Declares that no object is ever overwritten. `delete` and `move_to` need this on an S3 service without conditional "
                     "deletes."),
            option("exclude", &config::exclude)
                .consumer_only()
                .doc("Objects that the input skips although `url` selects them, as patterns such as `*.crc` or `old/*`."),
            option("format_by_name", &config::format_by_name)
                .by_default(false)
                .consumer_only()
                .doc("Reads each object in the text format that its own extension names, instead of `format`."),
            option("skip_hidden", &config::skip_hidden)
                .by_default(true)
                .consumer_only()
                .doc("Skips objects and directories whose names begin with `_` or `.`, such as `_SUCCESS`."),
            option("prefix_only", &config::prefix_only)
                .consumer_only()
                .doc("Always treats `url` as a prefix, and never as one object or a pattern, even if there are no objects below it."),
            option("must_exist", &config::must_exist).consumer_only().doc("Fails a drain if `url` selects no object."),
            option("partition_columns", &config::partition_columns)
                .consumer_only()
                .doc("Adds each directory `NAME=VALUE` of an object's key to its records, as a string. It is on by default for CSV, TSV, "
                     "JSON, Parquet and Avro."),
            option("poll_interval", &config::poll_interval_ms)
                .duration()
                .by_default("1s")
                .at_least(1)
                .consumer_only()
                .doc("How often the input looks for new objects."),
            option("rescan_interval", &config::rescan_interval_ms)
                .duration()
                .by_default("1m")
                .at_least(1)
                .consumer_only()
                .doc("How often the input lists more than 1,000 objects again from the start, to find new ones whose keys sort before its "
                     "position."),
            option("max_object_bytes", &config::max_object_bytes)
                .size()
                .at_least(1)
                .consumer_only()
                .doc("The maximum size of an object. A larger one counts as undecodable. For encrypted objects, which are held in memory, "
                     "the default is 256 MiB."),
            option("max_message_bytes", &config::max_record_bytes)
                .by_default(100 << 20)
                .size()
                .at_least(1)
                .consumer_only()
                .doc("The maximum size of a record. A longer one is rejected."),
            option("on_change", &config::on_change)
                .value("auto", change_policy::by_store)
                .value("continue", change_policy::continue_reading)
                .value("reread", change_policy::reread)
                .consumer_only()
                .doc("How the input reads an object that has changed. `continue`, the default, delivers only the new records if the "
                     "object still begins with what was read. `reread` delivers all records again, as `format: whole` always does. `auto` "
                     "continues only Azure's append blobs and unchanged blobs."),
            option("on_decode_error", &config::on_decode_error)
                .by_default("dead_letter")
                .value("dead_letter")
                .value("skip")
                .value("fail")
                .consumer_only()
                .doc("What happens to an object that cannot be decoded. `dead_letter` writes a dead letter that names it, `skip` counts it "
                     "in `objects_skipped`, and `fail` fails the route. A drain exits with 1, except with `skip`."));
    }
    static constexpr auto output_options() {
        using sdk::option;
        return sdk::options(
            option("key_prefix", &config::key_prefix)
                .not_empty()
                .destination("/")
                .publisher_only()
                .doc("The directory below `url` in which the output writes objects. It can be a template."),
            option("object_name", &config::object_name)
                .not_empty()
                .destination("/")
                .publisher_only()
                .doc("With `format: whole`, the name of each message's object: a template such as `${metadata:filename}`."),
            option("on_delete", &config::on_delete)
                .value("delete")
                .value("ignore")
                .publisher_only()
                .doc("With `format: whole`, whether a tombstone or a captured delete removes its object or is skipped. If unset, it "
                     "fails."),
            option("escape_partitions", &config::escape_partitions)
                .publisher_only()
                .doc("Percent-encodes the value in each directory `NAME=VALUE` of a templated `key_prefix`, as readers of Hive partitions "
                     "expect. It is on by default if there is such a directory."),
            option("rolling", &config::rolling)
                .templated_send_window("1024")
                .publisher_only()
                .doc("Collects messages into larger objects, up to the size `max_bytes` (16 MiB) or for the time `every` (`10s`). Without "
                     "it, the messages that are waiting become one object at once."),
            option("name_by", &config::name_by)
                .by_default("auto")
                .value("auto")
                .value("write_time")
                .value("source_position")
                .publisher_only()
                .doc("How objects are named. With `source_position`, redelivered messages are not written again. `auto` uses it for "
                     "consecutive Kafka records with `source_metadata`."),
            option("position_index", &config::position_index)
                .publisher_only()
                .doc("With `name_by: source_position`, records each object's positions under `_mqbridge/`, so that a gap does not end an "
                     "object. It is on by default."),
            option("idempotency", &config::idempotency).publisher_only().deprecated().doc("Deprecated; use `name_by: source_position`."),
            option("date_partition", &config::date_partition)
                .by_default(true)
                .publisher_only()
                .doc("Puts objects that are named by `write_time` into directories for the date in UTC."),
            option("date_partition_style", &config::date_partition_style)
                .by_default("nested")
                .value("nested")
                .value("hive")
                .publisher_only()
                .doc("The form of the date directories: `nested` is `YYYY/MM/DD/`, and `hive` is `year=YYYY/month=MM/day=DD/`."),
            option("date_partition_unit", &config::date_partition_unit)
                .by_default("day")
                .value("year")
                .value("month")
                .value("day")
                .value("hour")
                .publisher_only()
                .doc("The smallest unit of time that gets its own date directory."),
            option("date_partition_time", &config::date_partition_time)
                .publisher_only()
                .doc("A template for the event time that selects the date directories instead of the time of writing, such as "
                     "`${metadata:timestamp}`. It must give an RFC 3339 time, a date, or milliseconds since 1970."),
            option("concurrency", &config::concurrency)
                .by_default(8)
                .at_least(1)
                .at_most(64)
                .publisher_only()
                .doc("How many objects, of different prefixes or source partitions, are uploaded at the same time."),
            option("extension", &config::extension)
                .not_empty()
                .publisher_only()
                .doc("The file extension of the objects' keys. The default follows the format, the compression and the encryption."),
            option("part_bytes", &config::part_bytes)
                .size()
                .by_default(8 << 20)
                .at_least(5 << 20)
                .publisher_only()
                .doc("The part size of multipart uploads to S3. An object that is larger than this is uploaded in parts."),
            option("fsync", &config::fsync)
                .by_default("periodic")
                .value("off")
                .value("batch")
                .value("periodic")
                .publisher_only()
                .doc("Whether an object in a local directory is flushed to disk before its messages are acknowledged. Both `batch` and "
                     "`periodic` flush it."));
    }
    static constexpr auto options() {
        return sdk::options(
                   sdk::option("url", &config::url)
                       .required()
                       .not_empty()
                       .uri_driver()
                       .templated_send_window("32")
                       .address("path")
                       .doc("The location of the objects: `s3://BUCKET/PREFIX`, `az://CONTAINER/PREFIX`, or a directory as `file:///PATH` "
                            "or `local-store:///PATH`. On an input, it can also be one object, or a pattern with `*`, `**`, `?` or `[…]`."),
                   sdk::option("azure", &config::azure_login)
                       .doc("The account and the credential for Azure Blob Storage. The defaults are the `AZURE_…` environment "
                            "variables.")) +
               record_options() + input_options() + output_options() + property_options() + service_options() + source_options() +
               framing_options([](std::string_view name, auto member, bool is_for_reading) {
                   const auto declared = sdk::option(name, member);
                   return is_for_reading ? declared.consumer_only() : declared;
               });
    }

    // Throws bad_config.
    void check(std::uint32_t side) const;

    bool is_partitioned() const { return key_prefix.has_tokens() || date_partition_time; }
    bool removes_objects() const noexcept { return remove || move_to; }
    bool has_position_index() const;
    bool names_by_position() const { return name_by == "source_position" || idempotency.value_or(false); }
};

}  // namespace mqb::object_store
