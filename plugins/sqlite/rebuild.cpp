#include "rebuild.hpp"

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
        : settings_(settings), paths_(settings), progress_(progress), database_(::open(paths_.database.c_str(), O_RDONLY | O_CLOEXEC)),
          log_(::open(paths_.log.c_str(), O_RDONLY | O_CLOEXEC)), scanner_(database_.get(), log_.get()) {}

    // Returns the name of the damaged database.
    std::string run() {
        find_messages();
        copy_messages();
        record_losses();
        rename_if_present(paths_, paths_.unfinished, paths_.rebuilt);
        base::sync_directory_of(paths_.rebuilt);
        std::string kept = install_rebuilt(paths_);
        if (settings_.is_buffer) record_renumbering();
        return kept;
    }
    [[nodiscard]] std::size_t message_count() const { return found_.size(); }

private:
    struct found_message {
        std::uint64_t number = 0;
        page_scanner::place place;
    };
    struct queue_state {
        queue_progress progress;
        bool is_recorded = false;                    // the progress file knew the queue
        std::optional<std::uint64_t> deleted_below;  // known once a message of the queue was found
    };

    // Free pages and old frames still hold deleted messages. In doubt, a message is kept.
    static std::uint64_t first_needed(const queue_state& queue, std::string_view tree, const damaged_database& damaged) {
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
            if (message.number >= *queue.deleted_below) found_.push_back({message.number, place});
        });
        std::ranges::stable_sort(found_, {}, &found_message::number);
        const auto is_repeat = [](const found_message& one, const found_message& other) { return one.number == other.number; };
        found_.erase(std::unique(found_.begin(), found_.end(), is_repeat), found_.end());
        for (const auto& [key, queue] : queues_) last_number_ = std::max(last_number_, queue.progress.written);
    }

    // A failed attempt would fill the disk each time.
    void require_space() {
        constexpr std::uint64_t row_overhead = 64;
        std::uint64_t needed = 256 << 10;
        for (const found_message& found : found_)
            if (const auto message = scanner_.read(found.place))
                needed += message->payload.size() + message->metadata.size() + row_overhead;
        if (needed > free_bytes_at(paths_.directory))
            fail_to_rebuild(paths_, sdk::join("a copy of its messages needs about ", (needed >> 20U) + 1, " MiB; free space on its disk"));
    }

    void copy_messages() {
        ::unlink(paths_.unfinished.c_str());
        require_space();
        paths_.open(paths_.unfinished).close();
        try {
            write_copy();
        } catch (const sdk::failure& why) {
            ::unlink(paths_.unfinished.c_str());
            fail_to_rebuild(paths_, why.what());
        }
    }

    // The numbers of a buffer have no gaps. They only rise here, so a reader's position skips no message.
    void write_copy() {
        const connection copy(paths_.unfinished, file_role::queue);
        set_queue_page_size(copy);
        copy.run("PRAGMA journal_mode = OFF; PRAGMA synchronous = FULL; BEGIN");
        create_queue_tables(copy, last_number_);
        const statement insert(copy, insert_message_sql);
        std::uint64_t consecutive_number = last_number_ - found_.size();
        for (const found_message& found : found_) {
            std::optional<stored_message> message = scanner_.read(found.place);
            if (!message) throw sdk::retry_later("a page was readable only once");
            if (settings_.is_buffer) message->number = ++consecutive_number;
            insert_message(insert, *message);
        }
        copy.run("COMMIT");
    }

    [[nodiscard]] std::uint64_t missing_numbers(const queue_progress& progress) const {
        if (!progress.has_messages()) return 0;
        const auto begin = std::ranges::upper_bound(found_, progress.settled, {}, &found_message::number);
        const auto end = std::ranges::upper_bound(found_, progress.written, {}, &found_message::number);
        return progress.written - progress.settled - static_cast<std::uint64_t>(end - begin);
    }

    // In a file of sled queues, a missing number can also be that of another queue, or of an earlier loss.
    void record_losses() {
        bool is_written = true;
        for (auto& [key, queue] : queues_) {
            queue_progress& progress = queue.progress;
            const std::uint64_t missing = missing_numbers(progress);
            const bool is_exact = settings_.is_buffer || (queues_.size() == 1 && progress.settled >= progress.written_before_rebuild);
            if (missing != 0 || !queue.is_recorded) ++progress.gaps;
            if (is_exact && queue.is_recorded) progress.missed += missing;
            ++progress.rebuilds;
            progress.written_before_rebuild = progress.written;
            is_written = is_written && progress_.write(progress);
        }
        if (!is_written || !progress_.sync()) fail_to_rebuild(paths_, sdk::join('\'', paths_.progress, "' cannot be written"));
    }

    void record_renumbering() {
        queue_progress& progress = queue_of(key_of_tree(settings_.tree)).progress;
        progress.settled = last_number_ - found_.size();
        progress.written = last_number_;
        progress_.write(progress);
    }

    const queue_config& settings_;
    const queue_paths paths_;
    progress_file& progress_;
    sdk::unique_fd database_;
    sdk::unique_fd log_;
    page_scanner scanner_;
    std::map<std::uint64_t, queue_state> queues_;
    std::vector<found_message> found_;  // in order, each once
    std::uint64_t last_number_ = 0;
};

}  // namespace

void rebuild_queues(const queue_config& settings, progress_file& progress, std::string_view cause, sdk::host_ref host) {
    queue_rebuild rebuild(settings, progress);
    const std::string kept = rebuild.run();
    const std::string kept_note = kept.empty() ? "" : sdk::join("; the damaged file is kept as '", kept, "' until you delete it");
    host.warning('\'', queue_paths(settings).database, "' was damaged (", cause, ") and has been rebuilt with its ",
                 rebuild.message_count(), " intact messages", kept_note);
}

std::string install_rebuilt(const queue_paths& paths) {
    std::string kept;
    for (int number = 1; kept.empty() || file_exists(kept) || file_exists(kept + "-wal"); ++number)
        kept = sdk::join(paths.database, ".damaged-", number);
    const bool has_files = file_exists(paths.database) || file_exists(paths.log);
    rename_if_present(paths, paths.log, kept + "-wal");
    rename_if_present(paths, paths.database, kept);
    ::unlink(paths.log_index.c_str());
    ::unlink(paths.damage_mark.c_str());
    base::sync_directory_of(paths.database);  // the old log must never meet the new database
    rename_if_present(paths, paths.rebuilt, paths.database);
    base::sync_directory_of(paths.database);
    return has_files ? kept : std::string();
}

}  // namespace mqb::sqlite
