// Translates Confluent's S3 sink. The directories and the contents stay the same, and the names of the objects do not.
#include <algorithm>
#include <cctype>

#include "../translators.hpp"

namespace mqb::connect_import {
namespace {

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t hour_ms = 60 * minute_ms;
constexpr std::int64_t day_ms = 24 * hour_ms;

// Whether the text needs no escaping in a template, an expression's string or a date format.
bool is_plain_path(std::string_view text) { return text.find_first_of("\"\\${}%|?#") == std::string_view::npos; }

std::string_view strftime_field(std::string_view letters) {
    constexpr std::pair<std::string_view, std::string_view> fields[] = {{"YYYY", "%Y"}, {"yyyy", "%Y"}, {"YY", "%y"}, {"yy", "%y"},
                                                                        {"MM", "%m"},   {"M", "%-m"},   {"dd", "%d"}, {"d", "%-d"},
                                                                        {"HH", "%H"},   {"H", "%-H"},   {"mm", "%M"}, {"ss", "%S"}};
    for (const auto& field : fields)
        if (field.first == letters) return field.second;
    return {};
}

// Empty if the pattern is not supported. In Joda-Time, `YYYY` is the calendar year.
std::string strftime_of_joda(std::string_view pattern) {
    if (!is_plain_path(pattern) || pattern.find("''") != std::string_view::npos) return {};
    std::string format;
    bool is_quoted = false;
    while (!pattern.empty()) {
        const auto run = pattern.substr(0, pattern.find_first_not_of(pattern.front()));
        pattern.remove_prefix(run.size());
        if (run == "'") {
            is_quoted = !is_quoted;
        } else if (is_quoted || std::isalpha(static_cast<unsigned char>(run.front())) == 0) {
            format += run;
        } else {
            if (strftime_field(run).empty()) return {};
            format += strftime_field(run);
        }
    }
    return format;
}

// Here and below, `value` is the expression for a record's value.
std::string record_time(properties& config, const std::string& value) {
    const auto extractor = config.take_choice("timestamp.extractor", "Wallclock", {"Wallclock", "Record", "RecordField"});
    const auto field = config.take("timestamp.field", "timestamp");
    if (extractor == "Wallclock") return "now()";
    if (extractor == "Record") return "d(meta.timestamp)";
    if (!is_plain_path(field)) config.refuse("timestamp.field", "has a character that is not supported in a field name");
    return "d(" + value + "[\"" + replace_all(field, ".", "\"][\"") + "\"])";
}

// An expression for the start of a record's period, which the connector counts in local time.
std::string period_start(properties& config, const std::string& value, std::int64_t period_ms) {
    const auto zone = config.require("timezone");
    if (!is_plain_path(zone)) config.refuse("timezone", "is not the name of a time zone");
    const auto time = record_time(config, value);
    const auto in_zone = ".tz(\"" + zone + "\")";
    if (period_ms == day_ms) return time + in_zone + ".startOf(\"day\")";
    if (period_ms == hour_ms) return time + in_zone + ".startOf(\"hour\")";
    const bool is_aligned = period_ms > 0 && (zone == "UTC" || 15 * minute_ms % period_ms == 0);
    if (!is_aligned) config.refuse("partition.duration.ms", "must be positive, and outside UTC a day, an hour or a divisor of 15 minutes");
    return "floorDate(" + time + ", \"" + std::to_string(period_ms) + "ms\")" + in_zone;
}

std::string time_directory(properties& config, const std::string& value, std::string_view pattern, std::int64_t period_ms) {
    const auto format = join(split(strftime_of_joda(pattern), '/'), "/");
    if (format.empty()) config.refuse("path.format", "may contain only quoted text and numeric fields from the year to the second");
    return "${expr:" + period_start(config, value, period_ms) + ".format(\"" + format + "\") | raw}";
}

std::string field_directory(properties& config, const std::string& value) {
    std::vector<std::string> levels;
    for (const auto& field : split(config.require("partition.field.name"))) {
        if (!is_plain_path(field)) config.refuse("partition.field.name", "has a character that is not supported in a field name");
        levels.push_back(join({field, "=${expr:", value, "[\"", field, "\"] ?? \"null\"}"}, ""));
    }
    return join(levels, "/");
}

std::string partition_directory(properties& config, const std::string& value) {
    const auto name = replace_all(config.take("partitioner.class", "DefaultPartitioner"), "io.confluent.connect.storage.partitioner.", "");
    if (name == "FieldPartitioner") return field_directory(config, value);
    if (name == "DailyPartitioner") return time_directory(config, value, "'year'=YYYY/'month'=MM/'day'=dd", day_ms);
    if (name == "HourlyPartitioner") return time_directory(config, value, "'year'=YYYY/'month'=MM/'day'=dd/'hour'=HH", hour_ms);
    if (name == "TimeBasedPartitioner")
        return time_directory(config, value, config.require("path.format"), config.take_int("partition.duration.ms", -1));
    if (name != "DefaultPartitioner")
        config.refuse("partitioner.class", "only Confluent's default, field and time partitioners are supported");
    return "partition=${metadata:mqb.src.kafka_partition}";
}

void add_object_layout(properties& config, node& output, const std::string& topic, const std::string& value) {
    auto root = split(config.take("topics.dir", "topics"), '/');
    root.insert(root.begin(), config.require("s3.bucket.name"));
    output["url"] = "s3://" + literal(replace_all(replace_all(join(root, "/"), "%", "%25"), "?", "%3F"));
    const auto directory = partition_directory(config, value);
    output["key_prefix"] = topic + "/" + directory;
    if (directory.find("now()") != std::string::npos) {
        output["date_partition"] = false;
    } else {
        output["name_by"] = "source_position";
        output["position_index"] = true;
    }
    config.take_only("directory.delim", "/");
}

// An object stays unacknowledged while it is open, so it needs a time limit even where the connector has only flush.size.
std::string rolling_period(properties& config) {
    const auto by_clock = config.take_int("rotate.schedule.interval.ms", -1);
    const auto by_records = config.take_int("rotate.interval.ms", -1);
    const auto period_ms = by_clock > 0 && by_records > 0 ? std::min(by_clock, by_records) : std::max(by_clock, by_records);
    if (period_ms <= 0) return "1m";
    if (period_ms % minute_ms == 0) return std::to_string(period_ms / minute_ms) + "m";
    return std::to_string(std::max<std::int64_t>(period_ms / 1000, 1)) + "s";
}

record_form take_value_form(properties& config) {
    const auto format = config.require("format.class");
    if (format == "io.confluent.connect.s3.format.bytearray.ByteArrayFormat") return record_form::bytes;
    if (format == "io.confluent.connect.s3.format.avro.AvroFormat") return record_form::json_with_schema;
    if (format != "io.confluent.connect.s3.format.json.JsonFormat")
        config.refuse("format.class",
                      "only AvroFormat, JsonFormat and ByteArrayFormat are supported; for Parquet, import as JSON, then set format: "
                      "parquet and declare the columns");
    return record_form::json;
}

void add_avro_format(connector& sink, node& output) {
    properties& config = sink.config;
    if (!converter_has_schema(sink, "value"))
        config.refuse("value.converter", "AvroFormat needs AvroConverter, or JsonConverter with schemas");
    output["format"] = "avro";
    const auto codec = config.take_choice("avro.codec", "null", {"null", "deflate", "snappy"});
    if (codec != "null") output["compression"] = codec == "deflate" ? "gzip" : "snappy";
    keep_uncompressed(output, output["url"].text());
    output["escape_partitions"] = false;
    config.take_only("connect.meta.data", "true");
    if (!config.has("enhanced.avro.schema.support"))
        sink.note(
            "As with enhanced.avro.schema.support=false, an Avro enum is stored as a string and a fixed as bytes. "
            "The schema loses its aliases, its docs and the logical types that Connect lacks, such as timestamp-micros.");
    config.take_only("enhanced.avro.schema.support", "false", "the route stores an enum as a string");
    config.ignore({"s3.compression.type"});  // the connector does not apply it to Avro
}

void add_line_format(properties& config, node& output, bool is_json) {
    output["format"] = is_json ? "jsonl" : "lines";
    auto extension = is_json ? ".json" : config.take("format.bytearray.extension", ".bin");
    if (extension.starts_with('.')) extension.erase(0, 1);
    if (config.take_choice("s3.compression.type", "none", {"none", "gzip"}) == "gzip") {
        output["compression"] = "gzip";
        extension += ".gz";
    }
    output["extension"] = literal(extension);
    keep_uncompressed(output, output["extension"].text());
}

void add_bucket_access(connector& sink, node& output) {
    output["region"] = sink.config.take("s3.region", "us-west-2");
    if (const auto url = sink.config.take("store.url", ""); !url.empty())
        output["endpoint_url"] = sink.url_without_secrets("store.url", url);
    if (const auto id = sink.secret("aws.access.key.id"); !id.empty()) output["access_key"] = id;
    if (const auto key = sink.secret("aws.secret.access.key"); !key.empty()) output["secret_key"] = key;
    const auto provider = simple_name(sink.config.take("s3.credentials.provider.class", "DefaultCredentialsProvider"));
    const names default_chain = {
        "DefaultCredentialsProvider",         "DefaultAWSCredentialsProviderChain",  "EnvironmentVariableCredentialsProvider",
        "InstanceProfileCredentialsProvider", "WebIdentityTokenCredentialsProvider", "WebIdentityTokenFileCredentialsProvider",
        "ProfileCredentialsProvider"};
    if (!is_any(provider, default_chain))
        sink.config.refuse("s3.credentials.provider.class", "only the providers of AWS's default chain are supported");
}

// The connector asks for KMS only if it also has a key.
void add_bucket_encryption(properties& config, node& output) {
    const auto algorithm = config.take_choice("s3.ssea.name", "", {"", "AES256", "aws:kms"});
    const auto key = config.take("s3.sse.kms.key.id", "");
    if (algorithm == "AES256") output["server_side_encryption"] = algorithm;
    if (algorithm == "aws:kms" && !key.empty()) output["kms_key_id"] = literal(key);
}

void take_bucket_options(properties& config) {
    config.take_only("storage.class", "io.confluent.connect.s3.storage.S3Storage");
    config.take_only("schema.compatibility", "NONE", "the route does not project records to another version of their schema");
    for (const auto* key : {"store.kafka.keys", "store.kafka.headers", "s3.object.tagging"})
        config.take_only(key, "false", "the route stores only the values");
    config.ignore({"flush.size", "s3.part.*", "s3.retry.backoff.ms", "retry.backoff.ms", "s3.compression.level", "s3.wan.mode",
                   "s3.elastic.buffer.*", "s3.http.send.expect.continue", "s3.path.style.access.enabled", "schema.generator.class",
                   "schemas.cache.config", "schema.cache.size", "shutdown.timeout.ms", "locale"});
    config.ignore({"s3.send.digest", "enable.conditional.writes", "max.files.scan.limit", "max.write.duration.ms",
                   "partitioner.max.open.files", "rotate.file.on.partition.change", "s3.object.behavior.on.tagging.error"});
    config.ignore({"file.delim", "filename.offset.zero.pad.width"});  // objects get other names
    // These have no effect with the chosen partitioner and format.
    config.ignore({"timezone", "path.format", "partition.duration.ms", "partition.field.name", "timestamp.extractor", "timestamp.field",
                   "keys.format.class", "headers.format.class", "avro.codec", "parquet.*", "connect.meta.data",
                   "enhanced.avro.schema.support"});
}

}  // namespace

void translate_s3_sink(connector& sink) {
    properties& config = sink.config;
    route& added = sink.add_route();
    added.value = take_value_form(config);
    const bool is_avro = added.value == record_form::json_with_schema;
    translate_records(sink);

    node& output = added.output["s3"];
    add_object_layout(config, output, added.topic, is_avro ? "$root.payload" : "$root");
    if (is_avro)
        add_avro_format(sink, output);
    else
        add_line_format(config, output, added.value == record_form::json);
    if (output["key_prefix"].text().find('=') != std::string::npos)
        override_default(output, "escape_partitions", false, "the values in directory names are percent-encoded");
    output["rolling"]["every"] = rolling_period(config);
    add_bucket_access(sink, output);
    add_bucket_encryption(config, output);
    take_bucket_options(config);
    if (output.find("name_by") != nullptr) added.input["kafka"]["source_metadata"] = true;
    // An ordered route would wait for an object after each record.
    added.options["require"] = std::vector<std::string>{"at_least_once"};
    const bool skips_nulls = config.take_choice("behavior.on.null.values", "fail", {"fail", "ignore"}) == "ignore";
    const char* const condition = skips_nulls ? "not $tombstone" : "not $tombstone or error(\"a tombstone cannot be stored\")";
    added.input["steps"].append(node::map({{"filter", condition}}));
    sink.note("Objects keep their directories and extension, but get other names. They end by size and time, not by flush.size.");
}

}  // namespace mqb::connect_import
