// Remembers the last record that transactions have committed to each partition, and warns of a partition that has lost it.
#pragma once

#include "mirror/group_admin.hpp"

#include <mqb/sdk/mark_journal.hpp>

namespace mqb::kafka {

// The evidence is a partition that ends before that record, gives out its offset again, or has another record there.
// Retention and compaction do none of these. Threads: one.
class partition_ends {
public:
    partition_ends(sdk::host_ref host, std::string_view directory);

    // The first call verifies the records of earlier runs, and blocks for that. Without it, the state directory is not used.
    void resume(const config& target);
    // For the last record of a confirmed batch.
    void note_batch(const rd_kafka_message_t& last, std::size_t size);
    // It verifies the earlier records first if a connection has failed since.
    void commit(const client& producer, const config& target);
    void forget_producer() noexcept;

private:
    struct last_record {
        std::int64_t offset = 0;
        std::string digest;
    };
    using record_map = std::map<mirror::partition_id, last_record>;

    static sdk::commit_mark mark_of(const record_map::value_type& entry);
    void verify(const config& target);
    void verify_contents(const record_map& overtaken, const config& target);
    void report_loss(const mirror::partition_id& partition, std::optional<std::int64_t> first_offset);
    void save_pending();

    sdk::host_ref host_;
    sdk::mark_journal journal_;
    record_map committed_;
    record_map pending_;
    broker::clock::time_point next_verification_;
    std::uint64_t connection_failures_ = 0;
    bool is_in_doubt_ = false;
    bool has_resumed_ = false;
};

}  // namespace mqb::kafka
