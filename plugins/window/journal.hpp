// A log in a store, to which any number of bytes can be appended atomically although the store changes only one key at a time.
#pragma once

#include "stateful/store_client.hpp"

namespace mqb::windowing {

// The log consists of the numbered parts of one generation, followed by a short tail. The head key holds the generation, the number of
// parts and the tail.
//
// A commit writes any new parts, then replaces the head if its version is unchanged, then deletes obsolete parts. Only the second step
// changes the log. The first commit of each run starts a new, random generation, so two writers never write the same part, and the one
// whose head is outdated fails. Threads: as a middleware.
class journal {
public:
    // Begins to load the log.
    journal(mqb_store* store, std::function<void()> wake);

    // Continues the load or the commit, as store_client::run. The functions below require that it has returned done.
    sdk::status run();
    void cancel() { store_.cancel(); }

    // Returns the loaded log, once.
    std::optional<std::string> take_log();
    // Whether the records of the next commit replace the log.
    bool needs_snapshot() const noexcept;
    void commit(std::string records);

private:
    enum class phase { reading_head, reading_parts, idle, writing_parts, writing_head, verifying_head, deleting };

    void request(phase next, stateful::store_request first);
    std::string part_key(std::uint64_t number) const;
    std::string head() const;
    void on_head_read();
    void on_parts_read();
    void write_next();
    void on_head_written();

    stateful::store_client store_;
    phase phase_ = phase::idle;
    std::uint64_t head_version_ = 0;
    std::uint64_t generation_ = 0;
    std::uint64_t part_count_ = 0;
    std::string tail_;
    std::size_t spilled_ = 0;  // the prefix of tail_ that this commit has moved to parts
    std::vector<std::string> obsolete_;

    std::optional<std::string> loaded_;
    std::uint64_t loaded_parts_ = 0;
    std::size_t snapshot_bytes_ = 0;  // 0 before the first commit
    std::size_t log_bytes_ = 0;
};

}  // namespace mqb::windowing
