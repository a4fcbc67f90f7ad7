#include "rebuild.hpp"

#include "disk_space.hpp"
#include "page_releaser.hpp"
#include "queue_schema.hpp"

#include <mqb/base/files.hpp>

#include <algorithm>
#include <map>

namespace mqb::sqlite {

namespace {

[[noreturn]] void fail_to_rebuild(const queue_paths& paths, std::string_view reason) {
    throw sdk::retry_later('\'', paths.database, "' is damaged and cannot be rebuilt yet: ", reason);
}

void rename_if_present(const queue_paths& paths, const std::string& from, const std::string& to) {
    if (::rename(from.c_str(), to.c_str()) != 0 && errno != ENOENT) fail_to_rebuild(paths, std::generic_category().message(errno));
}

sdk::unique_fd open_if_present(const std::string& path) {
    sdk::unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file) fail_unless_missing(path);
    return file;
}

void write_records(const queue_paths& paths, const std::vector<queue_progress>& records, progress_file& file) {
    const bool is_written = std::ranges::all_of(records, [&](const queue_progress& record) { return file.write(record); });
    if (!is_written || !file.sync()) fail_to_rebuild(paths, "its progress file cannot be written");
}

// How far the copy has come. Its table mqb_rebuild has these values.
struct copy_position {
    std::uint64_t old_number = 0;  // of the last copied message; 0 before the first
    std::uint64_t new_number = 0;  // the same message's in the copy
    std::uint64_t copied = 0;
    std::uint64_t remaining = 0;
};

copy_position interrupted_move(const queue_paths& paths) {
    if (size_at(paths.moving) == 0) return {};
    const connection copy(paths.moving, file_role::queue);
    if (!statement(copy, "SELECT 1 FROM sqlite_schema")()) return {};
    const statement select(copy, "SELECT * FROM mqb_rebuild");
    const auto row = select();
    return {row.number(0), row.number(1), row.number(2), row.number(3)};
}

// What SQLite can still read of a damaged file.
class damaged_database {
public:
    explicit damaged_database(const queue_paths& paths) {
        if (size_at(paths.database) == 0) return;  // SQLite would delete the log
        try {
            file_.emplace(paths.database, file_role::queue);
            keep_log_at_close(*file_, true);
        } catch (const sdk::failure&) { file_.reset(); }
    }

    // 0 if the queue seems empty or cannot be read.
    [[nodiscard]] std::uint64_t first_number(std::string_view tree) const {
        try {
            return file_ ? statement(*file_, first_number_sql)(tree).number(0) : 0;
        } catch (const sdk::failure&) { return 0; }
    }

private:
    std::optional<connection> file_;
};

class queue_rebuild {
public:
    queue_rebuild(const queue_config& settings, progress_file& progress)
        : settings_(settings), paths_(settings), progress_(progress), database_(open_if_present(paths_.database)),
          log_(open_if_present(paths_.log)), scanner_(database_.get(), log_.get()), position_(interrupted_move(paths_)),
          is_resumed_(position_.copied != 0) {}

    // Steps 1 to 3.
    void run() {
        write_records(paths_, {}, progress_);  // the losses are unknown if that file cannot be opened
        if (!is_resumed_)
            for (const std::string& path : {paths_.unfinished, paths_.moving, paths_.next_progress}) ::unlink(path.c_str());
        find_messages();
        page_releaser pages(scanner_, paths_);
        is_moving_ = requires_move(pages);
        plan_progress();
        const std::string& copy = is_moving_ ? paths_.moving : paths_.unfinished;
        try {
            write_copy(copy, pages);
        } catch (const sdk::failure& why) {
            ::unlink(paths_.unfinished.c_str());
            fail_to_rebuild(paths_, why.what());
        }
        rename_if_present(paths_, copy, paths_.rebuilt);
        base::sync_directory_of(paths_.rebuilt);
    }
    [[nodiscard]] std::uint64_t message_count() const { return position_.copied; }
    [[nodiscard]] bool has_moved_messages() const { return is_moving_; }

private:
    struct found_message {
        std::uint64_t number = 0;
        page_scanner::place place;
    };
    struct queue_state {
        queue_progress progress;
        bool is_recorded = false;                    // the progress file knew the queue
        std::optional<std::uint64_t> deleted_below;  // known once a message of the queue was found
        std::uint64_t first_found = UINT64_MAX;
    };

    // Free pages and old frames still hold deleted messages. In doubt, a message is kept.
    [[nodiscard]] std::uint64_t first_needed(const queue_state& queue, std::string_view tree, const damaged_database& damaged) const {
        if (is_resumed_ && settings_.is_buffer) return 0;
        const std::uint64_t first_visible = damaged.first_number(tree);
        if (queue.is_recorded) return std::min(queue.progress.settled + 1, first_visible == 0 ? UINT64_MAX : first_visible);
        return first_visible;
    }

    queue_state& queue_of(std::uint64_t key) {
        queue_state& queue = queues_[key];
        queue.progress.queue = key;
        return queue;
    }

    void find_messages() {
        for (const queue_progress& progress : progress_.read_all()) queues_[progress.queue] = {progress, true, std::nullopt};
        queue_of(key_of_tree(settings_.tree));
        const damaged_database damaged(paths_);
        scanner_.scan([&](const stored_message& message, page_scanner::place place) {
            if (settings_.is_buffer && message.tree != settings_.tree) return;
            queue_state& queue = queue_of(key_of_tree(message.tree));
            if (!queue.deleted_below) queue.deleted_below = first_needed(queue, message.tree, damaged);
            if (message.stored_checksum || !queue.is_recorded) queue.progress.written = std::max(queue.progress.written, message.number);
            last_number_ = std::max(last_number_, message.number);
            if (message.number < *queue.deleted_below || message.number <= position_.old_number) return;
            queue.first_found = std::min(queue.first_found, message.number);
            found_.push_back({message.number, place});
        });
        std::ranges::stable_sort(found_, {}, &found_message::number);
        const auto is_repeat = [](const found_message& one, const found_message& other) { return one.number == other.number; };
        found_.erase(std::unique(found_.begin(), found_.end(), is_repeat), found_.end());
        for (const auto& [key, queue] : queues_) last_number_ = std::max(last_number_, queue.progress.written);
    }

    // Throws if not even a move fits, because a failed attempt would fill the disk each time.
    bool requires_move(page_releaser& pages) {
        constexpr std::uint64_t empty_copy_size = 128 << 10;  // with its journal
        constexpr std::uint64_t index_entry_size = 24;
        std::uint64_t largest = 0;
        for (const found_message& found : found_) {
            if (!scanner_.read(found.place)) continue;
            pages.note_needed();
            largest = std::max<std::uint64_t>(largest, scanner_.last_images().size() * queue_page_size);
        }
        // A copy leaves some room for what else is on the disk.
        const std::uint64_t for_copy = empty_copy_size + pages.needed_bytes() / 8 * 9 + found_.size() * index_entry_size;
        if (!is_resumed_ && for_copy <= free_bytes_at(paths_.directory)) return false;
        release_reserve(paths_);
        const bool can_move = is_resumed_ || pages.is_supported();
        const std::uint64_t needed = can_move ? empty_copy_size + pages.kept_bytes() + largest : for_copy;
        if (needed > free_bytes_at(paths_.directory))
            fail_to_rebuild(paths_, sdk::join("that needs about ", (needed >> 20U) + 1, " MiB; free space on its disk"));
        return can_move;
    }

    void write_copy(const std::string& path, page_releaser& pages) {
        paths_.open(path).close();
        const connection copy(path, file_role::queue);
        set_queue_page_size(copy);
        copy.run("PRAGMA synchronous = EXTRA; BEGIN");  // with less, a power failure can undo a commit
        create_queue_tables(copy, last_number_);
        copy.run("CREATE TABLE IF NOT EXISTS mqb_rebuild(old_number, new_number, copied, remaining)");
        if (!is_resumed_) position_.new_number = last_number_ - found_.size();
        position_.remaining = found_.size();
        for (;;) {
            copy_part(copy, pages);
            copy.run("COMMIT");
            if (is_moving_) pages.release_copied();
            if (position_.remaining == 0) return;
            copy.run("BEGIN");
        }
    }

    // The numbers of a buffer have no gaps. They only rise here, so a reader's position skips no message.
    void copy_part(const connection& copy, page_releaser& pages) {
        constexpr std::uint64_t max_part_size = 2 << 20;
        constexpr std::uint64_t row_overhead = 64;
        const std::uint64_t part_size = is_moving_ ? std::min(free_bytes_at(paths_.directory) / 4, max_part_size) : UINT64_MAX;
        const statement insert(copy, insert_message_sql);
        for (std::uint64_t size = 0; position_.remaining != 0; --position_.remaining) {
            std::optional<stored_message> message = scanner_.read(found_[found_.size() - position_.remaining].place);
            if (!message) throw sdk::retry_later("a page was readable only once");
            const bool is_first = size == 0;
            size += message->payload.size() + message->metadata.size() + row_overhead;
            if (size > part_size && !is_first) break;
            position_.old_number = message->number;
            position_.new_number = settings_.is_buffer ? position_.new_number + 1 : message->number;
            message->number = position_.new_number;
            insert_message(insert, *message);
            pages.note_copied();
            ++position_.copied;
        }
        const statement save(copy, "REPLACE INTO mqb_rebuild(rowid, old_number, new_number, copied, remaining) VALUES (1, ?, ?, ?, ?)");
        save(position_.old_number, position_.new_number, position_.copied, position_.remaining);
    }

    [[nodiscard]] std::uint64_t missing_numbers(const queue_progress& progress) const {
        if (!progress.has_messages()) return 0;
        const auto begin = std::ranges::upper_bound(found_, progress.settled, {}, &found_message::number);
        const auto end = std::ranges::upper_bound(found_, progress.written, {}, &found_message::number);
        return progress.written - progress.settled - static_cast<std::uint64_t>(end - begin);
    }

    // In a file of sled queues, a missing number can also be that of another queue, or of an earlier loss.
    [[nodiscard]] queue_progress progress_after_rebuild(const queue_state& queue) const {
        queue_progress progress = queue.progress;
        const std::uint64_t missing = missing_numbers(progress);
        const bool is_exact = settings_.is_buffer || (queues_.size() == 1 && progress.settled >= progress.written_before_rebuild);
        if (missing != 0 || !queue.is_recorded) ++progress.gaps;
        if (is_exact && queue.is_recorded) progress.missed += missing;
        ++progress.rebuilds;
        progress.written_before_rebuild = progress.written;
        progress.settled = std::max(progress.settled, std::min(queue.first_found - 1, progress.written));  // that loss is counted now
        if (settings_.is_buffer) {
            progress.settled = last_number_ - found_.size();
            progress.written = last_number_;
        }
        return progress;
    }

    void plan_progress() {
        progress_file plan(paths_, paths_.next_progress);
        std::vector<queue_progress> records = plan.read_all();
        if (!is_resumed_)
            for (const auto& [key, queue] : queues_) records.push_back(progress_after_rebuild(queue));
        const bool has_further_loss = found_.size() < position_.remaining;  // since the move was interrupted
        if (has_further_loss)
            for (queue_progress& record : records) {
                record.gaps = 1;
                record.missed = 0;
            }
        write_records(paths_, records, plan);
    }

    const queue_config& settings_;
    const queue_paths paths_;
    progress_file& progress_;
    sdk::unique_fd database_;
    sdk::unique_fd log_;
    page_scanner scanner_;
    copy_position position_;
    const bool is_resumed_;
    bool is_moving_ = false;
    std::map<std::uint64_t, queue_state> queues_;
    std::vector<found_message> found_;  // in order, each once; without those that an interrupted move has copied
    std::uint64_t last_number_ = 0;
};

}  // namespace

void rebuild_queues(const queue_config& settings, progress_file& progress, std::string_view cause, sdk::host_ref host) {
    queue_rebuild rebuild(settings, progress);
    rebuild.run();
    const queue_paths paths(settings);
    const std::string kept = install_rebuilt(paths, progress);
    const char* const moved_note = rebuild.has_moved_messages() ? ", without those messages for lack of space," : "";
    const std::string kept_note =
        kept.empty() ? "" : sdk::join("; the damaged file is kept as '", kept, '\'', moved_note, " until you delete it");
    host.warning('\'', paths.database, "' was damaged (", cause, ") and has been rebuilt with its ", rebuild.message_count(),
                 " intact messages", kept_note);
}

std::string install_rebuilt(const queue_paths& paths, progress_file& progress) {
    if (file_exists(paths.next_progress)) {
        write_records(paths, progress_file(paths, paths.next_progress).read_all(), progress);
        ::unlink(paths.next_progress.c_str());
    }
    std::string kept;
    for (int number = 1; kept.empty() || file_exists(kept) || file_exists(kept + "-wal"); ++number)
        kept = sdk::join(paths.database, ".damaged-", number);
    rename_if_present(paths, paths.log, kept + "-wal");
    rename_if_present(paths, paths.database, kept);
    ::unlink(paths.log_index.c_str());
    ::unlink(paths.damage_mark.c_str());
    base::sync_directory_of(paths.database);  // the old log must never meet the new database
    rename_if_present(paths, paths.rebuilt, paths.database);
    base::sync_directory_of(paths.database);
    if (file_exists(kept)) return kept;
    return file_exists(kept + "-wal") ? kept + "-wal" : std::string();
}

}  // namespace mqb::sqlite
