// Collects messages into objects, and confirms them when their object is stored.
#pragma once

#include "date_partition.hpp"
#include "files/deletions.hpp"
#include "formats/naming/source_position.hpp"
#include "late_uploads.hpp"
#include "object_writer.hpp"
#include "position_index.hpp"
#include "range_listing.hpp"
#include "saved_schema.hpp"
#include "support/ordered_publisher.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::object_store {

// An object is open, then finished, then stored. Its stem is the start of its key: the directory and the source partition, if any.
// - A stem has at most one open and one finished object, so its objects appear in order.
// - The finished objects are stored together, at the end of the event loop iteration at the latest, after the schema and the index.
// - Without the position index, an object that is named by position holds every position of its range.
// - Before a repeated position is looked up, the objects that may hold it are stored.
class publisher final : public support::ordered_publisher {
public:
    publisher(const sdk::context& made, const config& with);
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

    sdk::status send(sdk::send_call& call);

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { uploader_.interrupt(); }
    void serve() override { late_uploads_.check_due(); }
    pollfd watched() override { return {-1, 0, 0}; }
    void try_permissions() override;
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    struct open_object {
        object_text text;
        std::vector<broker::ticket> tickets;
        std::size_t held_bytes = 0;  // that the route counts for its messages
        position_set positions;      // empty if it is named by time
        std::int64_t newest_ms = 0;  // the latest creation time at those positions
        position_index* index = nullptr;
        std::optional<std::int64_t> takeover_ms;  // of its first message
        broker::clock::time_point opened_at = broker::clock::now();
    };
    using object_map = std::map<std::string, open_object, std::less<>>;  // by stem
    struct finished_objects {
        std::vector<upload> uploads;
        std::vector<std::vector<broker::ticket>> tickets;  // of each upload
        std::set<std::string> stems;
        std::size_t bytes = 0;
    };

    void set_prefix(sdk::message_view message);
    void escape_prefix();
    void report_date_fields(std::string_view record);
    std::int64_t event_time_of(sdk::message_view message);
    std::optional<formats::source_position> position_of(sdk::message_view message);
    bool is_stored(const formats::source_position& at);
    bool is_reused(std::uint64_t position, std::int64_t created_ms) const;
    bool is_in_index(std::size_t prefix_size, std::uint64_t position, std::int64_t created_ms);
    bool is_in_ranges(std::size_t prefix_size, std::uint64_t position, std::int64_t created_ms);
    void count_gap();
    void make_room();
    object_map::iterator append(sdk::message_view message);
    std::string key_of(const std::string& stem, const open_object& object, std::string_view content);
    void remember_range(const std::string& stem, const open_object& object);
    void finish(object_map::iterator object);
    void finish_whole(broker::ticket number, sdk::message_view message);
    void store_if_due();
    void finish_current();
    void finish_expired();
    void store_index();
    bool fails_alone(const upload& object) const;
    void store_finished();
    void write_all();
    void complete_flushes() noexcept;

    config config_;
    const bool keeps_order_, drains_;
    const std::string route_tag_;  // keeps routes apart that read logs of the same name
    const std::chrono::milliseconds max_age_;
    const std::uint64_t max_bytes_, max_held_bytes_;
    uploader uploader_;
    late_uploads late_uploads_{host(), uploader_};
    object_writer writer_;
    saved_schema schema_;
    date_partition dates_{config_.date_partition_style, config_.date_partition_unit};
    std::optional<std::string> writable_directory_;  // of the last stored object
    broker::destination prefix_{host(), "key_prefix", config_.key_prefix};
    broker::destination object_name_{host(), "object_name", config_.object_name};
    formats::position_reader positions_;
    std::map<std::string, range_listing, std::less<>> partitions_;  // by stem
    std::map<std::string, position_index, std::less<>> indexes_;    // by source partition
    std::map<std::string, files::written_positions> own_ranges_;    // by stem: the objects that this process has finished
    object_map objects_;
    finished_objects finished_;
    broker::clock::time_point oldest_opened_at_;  // no open object is older
    // Messages that are sent again after a failure have waited already, and the flush that was meant for them is not repeated.
    bool expects_resends_ = false;
    std::optional<broker::clock::time_point> resends_due_at_;
    std::vector<sdk::operation<sdk::send_call>> flushes_;
    std::string stem_, event_time_;    // of the current message
    position_index* index_ = nullptr;  // of the current message
    // The time of the current message, if another process may still be uploading it.
    std::optional<std::int64_t> takeover_ms_;
    std::size_t held_bytes_ = 0, gaps_ = 0;
    bool uses_positions_, has_reported_duplicate_ = false, has_reported_limit_ = false;
    bool has_reported_escape_ = false, has_reported_date_field_ = false;
};

}  // namespace mqb::object_store
