// The committed ids of a state topic, on local disk. The index can be deleted between runs, because the topic restores it.
#pragma once

#include "id_database.hpp"

#include <chrono>
#include <optional>
#include <vector>

namespace mqb::kafka::stamps {

inline constexpr std::size_t id_size = 16;
inline constexpr std::size_t id_entry_size = 24;  // the id and its digest

// The key of a record of ids.
struct id_group {
    std::uint64_t expiry_ms = 0;
    std::uint64_t hash = 0;

    bool operator==(const id_group&) const = default;
};

// The last record of ids in the index. No key is written twice, so a topic that has this one at this offset has the same history.
struct id_anchor {
    std::int64_t offset = 0;
    id_group group;
    bool follows_logs = false;  // the topic has earlier records of positions, which the index lacks
};

// Invariant: the index has all records of ids up to its anchor. Applying later ones again, in their order, does no harm.
// The first record creates the file. Threads: one. Errors: disconnected, after which open() returns to the last saved anchor.
class id_index {
public:
    // Without a directory, the file is a temporary one.
    id_index(const std::string& directory, std::string topic);

    // Loads what was saved, unless the index is open and intact.
    void open();
    void clear();
    void save();
    void save_if_due();
    [[nodiscard]] const std::optional<id_anchor>& anchor() const noexcept { return anchor_; }
    void set_anchor(const id_anchor& anchor) noexcept { anchor_ = anchor; }

    void insert(id_group group, std::string_view entries);
    void erase(id_group group);
    // Changes go to a backlog, and digest_of() must not be used, until finish_loading() has returned true. Each call does a bounded step.
    void begin_loading() noexcept { is_loading_ = true; }
    bool finish_loading();

    [[nodiscard]] std::optional<std::string> digest_of(std::string_view id, std::uint64_t now_ms);
    // The oldest ones, until they have `max_ids` together.
    [[nodiscard]] std::vector<id_group> expired_groups(std::uint64_t now_ms, std::size_t max_ids);

private:
    void open_database();
    void submit(std::string_view change, std::uint64_t expiry_ms);
    void apply(std::string_view change, std::uint64_t expiry_ms);

    std::string path_, topic_;
    std::unique_ptr<id_database> database_;
    std::optional<id_anchor> anchor_;
    bool is_loading_ = false;
    std::uint64_t backlog_sequence_ = 0;
    std::size_t unsaved_changes_ = 0;
    std::chrono::steady_clock::time_point next_save_;
};

}  // namespace mqb::kafka::stamps
