// Config: what a route file may say of a file endpoint.
#pragma once

#include <mqb/sdk/option.hpp>

#include "format_layer.hpp"
#include "formats/format_options.hpp"

namespace mqb::file {

// An output replaces `by_input` by one of the others. Only that selects `at_end`.
enum class fsync_mode { by_input, off, batch, periodic, at_end };

// The block `rolling`.
struct rolling_config {
    std::optional<std::uint64_t> max_bytes;
    std::optional<std::string> every;
    std::uint64_t keep = 0;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("max_bytes", &rolling_config::max_bytes)
                .size()
                .at_least(1)
                .doc("The maximum size of a file. The record that would exceed it starts the next file."),
            sdk::option("every", &rolling_config::every)
                .doc(
                    "A period such as `1h`, with the unit `s`, `m`, `h` or `d`. The first record of each period in UTC starts a new file."),
            sdk::option("keep", &rolling_config::keep)
                .by_default(0)
                .doc("The number of renamed files to keep. The output deletes the oldest ones beyond that. 0 keeps all."));
    }
};

// How the end of a record is found in the stored bytes.
struct record_boundaries {
    std::optional<record_frame> frame;
    std::string delimiters;
    bool may_be_cr = false;
    std::string sequence{};  // replaces `delimiters` if it has several bytes
};

struct config : format_options {
    sdk::path_template path;  // with tokens: of the file that each message names
    std::string name_by;
    std::string mode;  // `subscribe`, or empty
    fsync_mode fsync = fsync_mode::off;
    rolling_config rolling;
    std::optional<std::string> group, start, move_to, failed_to, done_marker;
    sdk::child_field report_to;
    std::optional<bool> idempotency, accept_pipe_loss;
    std::optional<std::uint64_t> max_message_bytes;
    std::optional<std::uint32_t> stable_for_ms;
    bool resume = false, remove = false, read_from_tail = false, source_metadata = false, checkpoints_in_state = false;
    bool detect_replacement = false, format_by_name = false;
    std::vector<std::string> exclude;
    std::string on_delete;
    std::string checkpoint_directory;    // not an option: the consumer sets it
    bool lacks_state_directory = false;  // likewise
    bool detects_compression = true;     // likewise
    std::uint64_t fsync_interval_ms = 1000;
    std::optional<std::uint64_t> max_open_files;

    static constexpr auto own_options() {
        return sdk::options(
            sdk::option("path", &config::path)
                .required()
                .not_empty()
                .uri_path()
                .exclusive_path()
                .address("path")
                .templated_send_window("32")
                .warns(R"([{"one_process":true,"sides":["consumer"],"with":{"delete":"true"},)"
                       R"("text":"each process would delete records that the other has not read. Use resume: true without delete"}])")
                .doc("The path of the file, or `-` for standard input or output. On an input, it can be a pattern with `*`, `?` or `[…]`, "
                     "or a directory that ends in `/`. On an output, it can be a template, such as `out/${metadata:country}.jsonl`."),
            sdk::option("format", &config::format)
                .uri_query()
                .doc("The record format: `lines`, `jsonl`, `json_array`, `csv`, `tsv`, `envelope` (with id and metadata), `fixed`, `rdw`, "
                     "`whole` (one message for each file), or a plugin such as `parquet`. Without this option, the extension of `path` "
                     "selects it, and `.log`, `.txt` and the standard streams use `lines`."),
            sdk::option("format_by_name", &config::format_by_name)
                .by_default(false)
                .consumer_only()
                .doc("Reads each file of a pattern in the text format that its own extension names, instead of `format`."),
            sdk::option("exclude", &config::exclude)
                .consumer_only()
                .uri_query()
                .doc("Files that the input skips although `path` matches them, as patterns such as `*.gz` or `old/*`."),
            plugin_option(), source_types_option(),
            sdk::option("resume", &config::resume)
                .warns(R"([{"stamps":true,"needs":true,"sides":["consumer"],"text":"no mode: subscribe, standard input, record_start, )"
                       R"(delete, move_to, plugin format or resumed compressed file"},)"
                       R"({"stamps":true,"rereads":true,"text":"resume: true"}])")
                .consumer_only()
                .uri_query()
                .doc("Whether the input saves its position, and continues there after a restart. Without this option, it does so except "
                     "for standard input."),
            sdk::option("mode", &config::mode)
                .value("subscribe")
                .warns(R"([{"is":"subscribe","loss":true,"text":"each run starts at the end of the file"}])")
                .consumer_only()
                .uri_query()
                .doc("With `subscribe`, each run starts at the end of the file, and the input saves no position."),
            sdk::option("start", &config::start)
                .value("earliest")
                .value("latest")
                .consumer_only()
                .uri_query()
                .doc("Where reading starts if no position is saved: at the beginning, which is the default, or at the end."),
            sdk::option("record_bytes", &config::record_bytes)
                .size()
                .at_least(1)
                .uri_query()
                .doc("The length of each record with `format: fixed`."),
            sdk::option("delimiter", &config::delimiter)
                .uri_query()
                .doc(
                    "The bytes that end a record, as text or as hex after `0x`. Only `format: lines` allows several bytes. If unset, it is "
                    "a line feed, and inputs in other formats also detect CR line endings."),
            record_timeout_option().uri_query(),
            sdk::option("keep_empty_lines", &config::keep_empty_lines)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .doc("Delivers an empty line as a message instead of skipping it. It requires `format: lines`."),
            sdk::option("encoding", &config::encoding)
                .consumer_only()
                .uri_query()
                .doc("The encoding of a file without a byte order mark: `utf-8`, `utf-16`, or a name of iconv such as `windows-1251`, "
                     "`shift_jis` or `ibm037`. If unset, it is UTF-8, and `format: lines` passes other bytes unchanged."),
            sdk::option("csv", &config::csv).doc("Options for `format: csv` and `format: tsv`."), unknown_field_option().uri_query(),
            verbatim_option().uri_query(),
            sdk::option("max_message_bytes", &config::max_message_bytes)
                .size()
                .uri_query()
                .doc("The maximum size of a record that an input reads, or of a payload that an output writes. A longer one is rejected, "
                     "and the next one is handled as usual. An output has no limit unless this is set."),
            sdk::option("accept_pipe_loss", &config::accept_pipe_loss)
                .uri_query()
                .doc("Allows standard input or output in a route that requires at-least-once delivery or more, although a pipe can lose "
                     "messages."),
            sdk::option("fsync", &config::fsync)
                .by_default("auto")
                .value("auto", fsync_mode::by_input)
                .value("off", fsync_mode::off)
                .value("batch", fsync_mode::batch)
                .value("periodic", fsync_mode::periodic)
                .publisher_only()
                .uri_query()
                .doc("When written data is flushed to disk, which protects it from a power failure. `batch` flushes before messages are "
                     "acknowledged, `periodic` flushes within `fsync_interval`, and `off` leaves it to the kernel. `auto` means "
                     "`batch`, except that it flushes only at the end of a run that saves no position, and periodically behind an input "
                     "that acknowledges nothing."),
            sdk::option("fsync_interval", &config::fsync_interval_ms)
                .duration()
                .by_default("1s")
                .at_least(1)
                .publisher_only()
                .uri_query()
                .doc("The longest time that written data stays unflushed with `fsync: periodic`."),
            sdk::option("max_open_files", &config::max_open_files)
                .at_least(1)
                .at_most(100000)
                .publisher_only()
                .uri_query()
                .doc("The maximum number of open files for a templated `path`. The least recently written one is closed first. If "
                     "unset, it is up to 4,096, as the descriptor limit of the process allows, or 256 with compression."),
            sdk::option("rolling", &config::rolling)
                .publisher_only()
                .doc("Starts a new file by size or time, and renames the previous one with a timestamp."),
            sdk::option("delete", &config::remove)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .doc("Deletes what has been delivered. With a pattern or `format: whole`, the input deletes each file when all its records "
                     "are acknowledged. From any other single file, it removes the acknowledged records."),
            sdk::option("move_to", &config::move_to)
                .not_empty()
                .consumer_only()
                .uri_query()
                .doc("The directory to which each file is moved when all its records are acknowledged."),
            sdk::option("failed_to", &config::failed_to)
                .not_empty()
                .consumer_only()
                .uri_query()
                .doc("The directory to which a file of an inbox is moved if any of its records became a dead letter. Other files go to "
                     "`move_to`, or are deleted."),
            sdk::option("done_marker", &config::done_marker)
                .not_empty()
                .consumer_only()
                .uri_query()
                .doc("The ending of a marker file, such as `.done`. The input reads `a.csv` only when `a.csv.done` or `a.done` exists. An "
                     "inbox deletes the marker with its file."),
            sdk::option("report_to", &config::report_to)
                .child_publisher()
                .consumer_only()
                .doc("An endpoint that gets one JSON message for each finished file of an inbox, with its name and its numbers of records "
                     "and dead letters."),
            sdk::option("on_delete", &config::on_delete)
                .value("delete")
                .value("ignore")
                .publisher_only()
                .uri_query()
                .doc("With `format: whole`, whether a tombstone or a captured delete removes its file or is skipped. If unset, it "
                     "fails."),
            sdk::option("stable_for", &config::stable_for_ms)
                .duration()
                .consumer_only()
                .uri_query()
                .doc("How long a file must stay unchanged before the input takes it as finished: before it reads a file of an inbox or in "
                     "a format such as `whole`, or a last record without a delimiter. If unset, it is one minute, and applies only "
                     "if nothing shows that the writer has closed the file."),
            sdk::option("group", &config::group)
                .alias("group_id")
                .consumer_only()
                .uri_query()
                .warns(R"([{"local_state":"file","text":"the position is saved in a file"}])")
                .doc("The name under which the input saves its position. Only one input at a time may use it."),
            sdk::option("position_in_state_dir", &config::checkpoints_in_state)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .warns(R"([{"stamps":true,"depends":true,"matches":"true",)"
                       R"("text":"with position_in_state_dir, another host or route name writes the file again"}])")
                .doc("Saves the input's position in the state directory instead of beside the file. The file can then be in a read-only "
                     "directory."),
            sdk::option("read_from_tail", &config::read_from_tail)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .doc("Starts at the end of the file if no position is saved yet, like `start: latest`."),
            sdk::option("source_metadata", &config::source_metadata)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .doc("Adds the metadata `mqb.src.file_path` and `mqb.src.file_record` to each message, and for text also "
                     "`mqb.src.file_line`. It is off by default only for standard input, a plain copy to a file and a route that reads "
                     "all of `$meta`."),
            sdk::option("detect_replacement", &config::detect_replacement)
                .by_default(false)
                .consumer_only()
                .doc(
                    "Detects a file that was replaced by another at the same path, by keeping a checksum in the state directory. The new "
                    "file's records get their own `mqb.src.file_epoch`. It is on by default if the output has `name_by: source_position`."),
            sdk::option("compression", &config::compression)
                .value("none")
                .value("gzip")
                .value("lz4")
                .value("zstd")
                .value("snappy")
                .value("brotli")
                .value("auto")
                .uri_query()
                .by_default_in_uri("auto")
                .doc("The compression of the file. By default or with `auto`, the extension `.gz`, `.lz4` or `.zst` selects it, which "
                     "`.enc` may follow, and an input also recognizes each compressed file by its first bytes. Only a format that "
                     "compresses itself, such as `parquet`, accepts `snappy` and `brotli`."),
            sdk::option("encryption", &config::encryption)
                .doc("Encrypts the file on an output, and decrypts it on an input. Each batch is encrypted after it is compressed."),
            sdk::option("name_by", &config::name_by)
                .by_default("auto")
                .value("auto")
                .value("write_time")
                .value("source_position")
                .publisher_only()
                .uri_query()
                .doc("How the output names its files. With `source_position`, `path` is a directory, and each file in it is named after "
                     "the source positions that it contains. A redelivered message is then not written again."),
            sdk::option("idempotency", &config::idempotency)
                .publisher_only()
                .deprecated()
                .uri_query()
                .doc("Deprecated; use `name_by: source_position`."));
    }
    static constexpr auto options() {
        return own_options() + framing_options([](std::string_view name, auto member, bool is_for_reading) {
                   const auto declared = sdk::option(name, member).uri_query();
                   return is_for_reading ? declared.consumer_only() : declared;
               });
    }
    // Throws what a schema cannot say.
    void check(std::uint32_t side) const;

    // The part of check() for an input that follows one path.
    void check_single_file() const;

    // Of a configuration that was checked.
    record_boundaries boundaries() const { return {frame(), stored_bytes_of(delimiter_byte()), detects_line_ends(), delimiter_text()}; }
    // The file that holds the position of a group, or its journal for a pattern.
    std::string position_file(bool of_pattern = false) const;
    // Options that have no effect, and likely mistakes.
    std::vector<std::string> warnings() const;
    const std::string& path_text() const noexcept { return path; }
    bool rolls() const { return rolling.max_bytes || rolling.every; }
    packing packed() const { return packing_of(path); }
    intake_source source() const { return {is_group(), remove}; }
    bool is_parts() const { return name_by == "source_position" || idempotency.value_or(false); }
    bool syncs() const noexcept { return fsync != fsync_mode::off && fsync != fsync_mode::by_input; }
    bool is_array() const noexcept { return format == record_format::json_array; }
    bool removes_files() const noexcept;
    // Otherwise, the records of a file are read while it grows.
    bool reads_complete_files() const noexcept { return format.is_plugin() || is_whole() || removes_files(); }
    bool is_excluded(const std::string& file) const;
    // The path of a file below the directory that precedes the first wildcard.
    std::string relative_name(const std::string& file) const;
    // With format_by_name: sets `format` for this file. Throws undecodable.
    void choose_format(std::string_view file);
    bool is_group() const noexcept { return resume; }
    bool is_subscriber() const noexcept { return !mode.empty(); }
    // Whether each run starts at the first record that the file still has.
    bool starts_over() const noexcept { return !resume && !is_subscriber(); }
};

// Replaces the path "-" with the standard stream of the side, applies `start` to `mode` and `read_from_tail`, and passes
// the size limit of an input to the format.
config normalized(config chosen, std::uint32_t side);

inline constexpr std::string_view standard_input = "/dev/stdin";
inline constexpr std::string_view standard_output = "/dev/stdout";

}  // namespace mqb::file
