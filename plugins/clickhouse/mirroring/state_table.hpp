// The table mqb_mirror_positions, which holds the records and the progress of all mirrors of a database.
#pragma once

#include "mirror/guards.hpp"
#include "progress.hpp"

namespace mqb::clickhouse::mirroring {

// The first write creates it. Errors: disconnected, because no mirrored table is at fault.
class state_table final : public mirror::record_store {  // NOLINT(cppcoreguidelines-virtual-class-destructor): the class is final
public:
    state_table(const sdk::context& context, server& database);

    const std::string& owner() const noexcept { return owner_; }
    void act_for(const std::string& owner) { owner_ = owner; }
    // For each new connection.
    void open();
    // Whether it lacks a write that this host has seen confirmed, as after a restore.
    bool has_lost_writes() const;
    void forget_writes() const;

    std::vector<std::string> load(mirror::entry_kind kind) override;
    void save(mirror::entry_kind kind, const std::string& key, const std::string& json) override;
    void erase(mirror::entry_kind kind, const std::string& key) override;

    // Of all routes; without a target, for all tables.
    std::vector<table_progress> load_progress(std::string_view target = {});
    void save_progress(const std::vector<const table_progress*>& tables);
    // For table_survey::rival.
    std::string rival_of(const table_progress& progress);

private:
    std::vector<std::string> contents_where(const std::string& condition);
    std::string row_of(std::string_view kind, std::string_view key, std::string_view target, std::string_view content);
    void write(const std::string& rows);

    server& database_;
    std::string owner_;
    const std::string directory_;  // may be empty
    std::uint64_t next_version_ = 0, progress_version_ = 0;
    bool exists_ = false;
};

mirror::repair_policy repair_policy_of(const config& settings);

}  // namespace mqb::clickhouse::mirroring
