// Keeps the state of idle logs out of memory. A directory input leaves one for each file that it has ever read.
#pragma once

#include <mqb/sdk/unique_fd.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace mqb::kafka::stamps {

// A hash table with chained entries in an unlinked file, which the first put() creates. It only caches the state topic.
// The keys are those of the records of logs. All incarnations of a log are in one chain, and the first entry with a key counts.
// Threads: one. Errors: disconnected if the file fails.
class log_archive {
public:
    // An empty `directory` stands for the temporary one.
    explicit log_archive(std::string directory) : directory_(std::move(directory)) {}

    void put(std::string_view key, std::string_view value);
    void erase(std::string_view key);
    // Empty: there is none.
    [[nodiscard]] std::string get(std::string_view key) const;
    // `prefix` is a key without its incarnation.
    [[nodiscard]] bool has_incarnation_of(std::string_view prefix) const;
    // A key can come more than once, and also if it was erased.
    void for_each_key(const std::function<void(std::string_view)>& visit) const;

private:
    // The key and the room for the value follow it.
    struct entry {
        std::uint64_t offset, next, key_size, value_size, capacity;
    };

    void create();
    [[nodiscard]] std::optional<entry> find(std::string_view key, bool is_prefix) const;
    [[nodiscard]] std::string read(std::uint64_t offset, std::size_t size) const;
    [[noreturn]] void fail() const;

    std::string directory_;
    sdk::unique_fd file_;
    std::vector<std::uint64_t> chains_;  // the offset of each first entry
    std::uint64_t end_ = 1;              // 0 ends a chain
    mutable std::string missing_key_;    // each message asks for its log's refusals, which rarely exist
};

}  // namespace mqb::kafka::stamps
