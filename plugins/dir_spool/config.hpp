// Config: what a route file may say of a directory spool.
#pragma once

#include <mqb/sdk/option.hpp>

namespace mqb::dir_spool {

enum class fsync_mode { off, chunk };
enum class done_mode { never, success, end };
enum class claim_mode { exclusive, warn, off };

struct config {
    std::string path, naming_pattern, payload_extension, metadata_extension, done_file, producer_file, consumer_file;
    std::uint32_t shard_depth = 0, shard_width = 3;
    bool atomic = true, drain_on_read = true, stop_on_done = false, source_metadata = false;
    fsync_mode fsync = fsync_mode::chunk;
    done_mode emit_done = done_mode::never;
    claim_mode claim = claim_mode::exclusive;
    std::uint64_t poll_interval_ms = 100, max_message_bytes = 0;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("path", &config::path)
                .required()
                .not_empty()
                .uri_path()
                .address("path")
                .doc("The spool directory, which is created if it does not exist."),
            sdk::option("naming_pattern", &config::naming_pattern)
                .by_default("{seq:09}")
                .publisher_only()
                .uri_query()
                .doc("The pattern for the file name of each chunk, which holds one message. It must begin with `{seq}` or `{seq:0N}`, not "
                     "followed by a digit. It may also contain `{timestamp}` (milliseconds) and `{message_id}`."),
            sdk::option("shard_depth", &config::shard_depth)
                .by_default(0)
                .at_most(16)
                .uri_query()
                .doc("The number of subdirectory levels, which are named by the leading digits of the sequence number. It must be the same "
                     "on the input and the output."),
            sdk::option("shard_width", &config::shard_width)
                .by_default(3)
                .at_least(1)
                .at_most(9)
                .uri_query()
                .doc("The number of digits in the name of a shard directory. It must be the same on the input and the output."),
            sdk::option("payload_extension", &config::payload_extension)
                .by_default("bin")
                .uri_query()
                .doc("The extension of payload files. The dot is optional."),
            sdk::option("metadata_extension", &config::metadata_extension)
                .by_default("json")
                .uri_query()
                .doc("The extension of sidecar files, which hold the id and the metadata. If it is empty, neither is stored."),
            sdk::option("atomic", &config::atomic)
                .by_default(true)
                .publisher_only()
                .uri_query()
                .doc("Writes each chunk under a temporary name and renames it when it is complete. If false, an input may read a partial "
                     "chunk."),
            sdk::option("fsync", &config::fsync)
                .by_default("chunk")
                .value("chunk", fsync_mode::chunk)
                .value("off", fsync_mode::off)
                .uri_query()
                .doc("Whether writes and deletions are flushed to disk. `chunk` flushes each one before it counts as done. With `off`, a "
                     "power failure can lose messages."),
            sdk::option("done_file", &config::done_file)
                .by_default("DONE")
                .uri_query()
                .doc("The name of the marker file that signals the end of the data."),
            sdk::option("emit_done", &config::emit_done)
                .by_default("never")
                .value("never", done_mode::never)
                .value("success", done_mode::success)
                .value("end", done_mode::end)
                .publisher_only()
                .uri_query()
                .doc("When the output writes `done_file`. `success` writes it when the route's input ends, and `end` also when the route "
                     "is stopped or fails."),
            sdk::option("producer_file", &config::producer_file)
                .by_default("PRODUCER")
                .uri_query()
                .doc("The name of the producer's lock file."),
            sdk::option("consumer_file", &config::consumer_file)
                .by_default("CONSUMER")
                .uri_query()
                .doc("The name of the consumer's lock file."),
            sdk::option("claim", &config::claim)
                .by_default("exclusive")
                .value("exclusive", claim_mode::exclusive)
                .value("warn", claim_mode::warn)
                .value("off", claim_mode::off)
                .uri_query()
                .doc("What happens if the spool already has a producer or consumer. `exclusive` refuses a second one, `warn` logs a "
                     "warning, and `off` allows it."),
            sdk::option("drain_on_read", &config::drain_on_read)
                .by_default(true)
                .consumer_only()
                .uri_query()
                .doc("Deletes a message's files when it is acknowledged. With `false`, they are kept, and every run reads all of them "
                     "again."),
            sdk::option("stop_on_done", &config::stop_on_done)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .doc("Ends the input when the spool is empty and `done_file` exists."),
            sdk::option("poll_interval", &config::poll_interval_ms)
                .duration()
                .by_default("100ms")
                .at_least(1)
                .at_most(3'600'000)
                .consumer_only()
                .uri_query()
                .doc("How often an empty spool is polled."),
            sdk::option("max_message_bytes", &config::max_message_bytes)
                .by_default(100 << 20)
                .size()
                .at_least(1)
                .consumer_only()
                .uri_query()
                .doc("The maximum payload size. A larger chunk is handled by the route's `on_error` and kept with the suffix `.refused`."),
            sdk::option("source_metadata", &config::source_metadata)
                .by_default(false)
                .consumer_only()
                .uri_query()
                .doc("Adds the metadata `mqb.src.spool_path` and `mqb.src.spool_chunk`."));
    }
    // Throws what a schema cannot say.
    void check(std::uint32_t side) const;
};

}  // namespace mqb::dir_spool
