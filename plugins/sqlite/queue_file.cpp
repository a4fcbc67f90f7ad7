#include "queue_file.hpp"

#include "disk_space.hpp"
#include "page_scanner.hpp"
#include "rebuild.hpp"

#include <mqb/base/files.hpp>
#include <mqb/sdk/broker/guarantee.hpp>

#include <algorithm>
#include <fstream>

namespace mqb::sqlite {

namespace {

queue_paths prepared_paths(const queue_config& settings) {
    queue_paths paths(settings);
    if (file_exists(paths.directory + "/conf") && file_exists(paths.directory + "/db"))
        throw sdk::bad_config("path: '", settings.path,
                              "' holds a sled database, which mqbridge cannot read; empty it with mq-bridge, and use a new directory");
    prepare_directory_of(paths.database);
    return paths;
}

std::string marked_cause(const queue_paths& paths) {
    std::string cause;
    std::getline(std::ifstream(paths.damage_mark), cause);
    return cause.empty() ? "the cause was not recorded" : cause;
}

std::uint64_t last_written_of(const std::vector<queue_progress>& queues) {
    std::uint64_t last = 0;
    for (const queue_progress& queue : queues) last = std::max(last, queue.written);
    return last;
}

constexpr std::string_view lost_writes = "its last writes are missing";
constexpr std::string_view invalid_numbers = "its message numbers are invalid";

}  // namespace

queue_file::queue_file(queue_config settings, sdk::host_ref host)
    : settings_(std::move(settings)), paths_(prepared_paths(settings_)), progress_(paths_, paths_.progress) {
    const std::lock_guard locked(progress_);
    try {
        open_or_rebuild(host);
    } catch (const store_full&) {
        close_database();
        release_reserve(paths_);
        open_or_rebuild(host);
    }
    rebuilds_at_open_ = last_progress_.rebuilds;
}

queue_file::~queue_file() {
    if (is_damaged()) keep_log_at_close(*database_, true);
    if (database_->damage().empty()) return;
    try {
        const std::unique_lock locked = lock();
        mark_as_damaged(database_->damage());
    } catch (const std::exception&) {}  // it is marked or replaced already, or the next connection meets the damage again
}

void queue_file::mark_as_damaged(std::string_view cause) const {
    std::ignore = base::write_all(paths_.open(paths_.damage_mark).get(), cause);
}

void queue_file::open_or_rebuild(sdk::host_ref host) {
    if (file_exists(paths_.rebuilt)) install_rebuilt(paths_, progress_);
    const std::string damage = file_exists(paths_.damage_mark) ? marked_cause(paths_) : try_to_open();
    if (damage.empty()) return;
    mark_as_damaged(damage);
    rebuild_queues(settings_, progress_, damage, host);
    open_database();
}

// Returns the damage, or nothing if the database is open.
std::string queue_file::try_to_open() {
    if (size_at(paths_.database) == 0 && (should_have_messages() || size_at(paths_.log) != 0)) return "it is empty or missing";
    try {
        open_database();
        return {};
    } catch (const sdk::failure&) {
        if (!database_ || database_->damage().empty()) throw;
    }
    std::string damage = database_->damage();
    close_database();
    return damage;
}

// A buffer of release 0.4.0 has no progress file.
bool queue_file::should_have_messages() const {
    const std::vector<queue_progress> queues = progress_.read_all();
    if (queues.empty()) return settings_.is_buffer && file_exists(paths_.backlog_mark);
    return std::ranges::any_of(queues, &queue_progress::has_messages);
}

// A write would overwrite the frames of the log that SQLite has not accepted, so the checks come first.
void queue_file::open_database() {
    constexpr std::uint64_t max_plausible_format = 99;
    const connection& file = database_.emplace(paths_.database, file_role::queue);
    keep_log_at_close(file, true);
    sqlite3_busy_timeout(file.get(), 4000);
    const std::uint64_t format = statement(file, "PRAGMA user_version")().number(0);
    if (format > max_plausible_format) file.fail_as_damaged("its header is invalid");
    if (format > queue_format)
        throw sdk::bad_config(file.name(), " has the format ", format, ", and this plugin reads ", queue_format,
                              ": use the version that wrote it");
    const std::uint64_t last_written = last_written_of(progress_.read_all());
    const bool is_new = format == 0;
    if (is_new ? should_have_messages() : last_number() < last_written) file.fail_as_damaged(lost_writes);

    if (is_new) set_queue_page_size(file);
    file.run("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA journal_size_limit = 16777216; PRAGMA cell_size_check = ON");
    if (is_new) {
        file.run("BEGIN IMMEDIATE");
        create_queue_tables(file, last_written);
        file.run("COMMIT");
    }
    const std::optional<queue_progress> recorded = progress_.read(key_of_tree(settings_.tree));
    last_progress_ = recorded ? *recorded : progress_in_database();
    if (!recorded) progress_.write(last_progress_);
    keep_log_at_close(file, false);
}

void queue_file::close_database() {
    statements_.clear();
    database_.reset();
}

queue_progress queue_file::progress_in_database() {
    queue_progress found;
    found.queue = key_of_tree(settings_.tree);
    const std::uint64_t first = first_number();
    found.settled = first == 0 ? last_number() : first - 1;
    found.written = first == 0 ? found.settled : query("SELECT max(number) FROM mqb_messages WHERE tree = ?")(settings_.tree).number(0);
    if (found.written > last_number() || found.settled > found.written) database_->fail_as_damaged(invalid_numbers);
    return found;
}

const statement& queue_file::query(const char* sql) { return statements_.try_emplace(sql, *database_, sql).first->second; }

bool queue_file::was_replaced() const {
    int has_moved = 0;
    sqlite3_file_control(database_->get(), "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
    return has_moved != 0;
}

std::uint64_t queue_file::first_number() { return query(first_number_sql)(settings_.tree).number(0); }

std::uint64_t queue_file::first_number_after_deleting(std::uint64_t deleted) {
    const std::uint64_t first = first_number();
    if (first != 0 && first <= deleted) database_->fail_as_damaged("a message cannot be deleted");
    return first;
}

std::uint64_t queue_file::last_number() { return query(last_number_sql)().number(0); }

bool queue_file::has_messages_after(std::uint64_t number) {
    bool has_message = false;
    read_after(number, [&](const stored_message& /*message*/) {
        has_message = true;
        return false;
    });
    return has_message;
}

// Messages are found through the index. If that is damaged and skips some, the table still has them.
void queue_file::refuse_hidden_message(std::uint64_t after, std::uint64_t before) {
    constexpr std::uint64_t max_examined = 1000;  // they can all belong to other queues
    if (before <= after + 1) return;
    const statement& in_table = query("SELECT 1 FROM mqb_messages NOT INDEXED WHERE tree = ? AND number > ? AND number < ?");
    const std::uint64_t start = std::max(after, before - std::min(before, max_examined));
    if (in_table(settings_.tree, start, before)) database_->fail_as_damaged("its index lacks messages");
}

void queue_file::read_after(std::uint64_t number, const std::function<bool(const stored_message&)>& take) {
    const std::uint64_t written = progress().written;  // before the snapshot, which therefore has that message
    for (auto rows = query(select_messages_sql)(settings_.tree, number); rows; rows.next()) {
        const stored_message message = message_of_row(rows);
        if (message.number <= number || !message.is_intact()) database_->fail_as_damaged("a message has changed");
        // A rebuild by another endpoint frees overflow pages, which then read as zeros. Only a checksum would show that.
        const bool may_overflow = message.payload.size() + message.metadata.size() > queue_page_size / 2;
        if (!message.stored_checksum && may_overflow) refuse_abandoned_file();
        refuse_hidden_message(number, message.number);
        if (!take(message)) return;
        number = message.number;
    }
    if (written > last_progress_.settled) refuse_hidden_message(number, written + 1);
}

void queue_file::refuse_abandoned_file() const {
    if (was_replaced()) throw sdk::disconnected(name(), " was removed or replaced");
    if (file_exists(paths_.damage_mark)) throw sdk::disconnected(name(), " is damaged (", marked_cause(paths_), ")");
}

std::unique_lock<progress_file> queue_file::lock() {
    std::unique_lock locked(progress_);
    refuse_abandoned_file();
    return locked;
}

queue_progress queue_file::progress() {
    last_progress_ = progress_.read(last_progress_.queue).value_or(last_progress_);
    return last_progress_;
}

void queue_file::note_progress(std::uint64_t settled, std::uint64_t written) {
    const queue_progress before = progress();
    if (settled <= before.settled && written <= before.written) return;
    last_progress_.settled = std::max(before.settled, settled);
    last_progress_.written = std::max(before.written, written);
    progress_.write(last_progress_);
}

void queue_file::note_all_settled() {
    for (queue_progress& queue : progress_.read_all()) {
        queue.settled = std::max(queue.settled, queue.written);
        progress_.write(queue);
    }
    progress_.sync();
}

void queue_file::report_losses(sdk::host_ref host, bool forgets) {
    if (progress().gaps == 0) return;
    const std::unique_lock locked = lock();
    const auto missed = static_cast<std::int64_t>(progress().missed);
    if (missed == 0)
        sdk::broker::report_gap(host, sdk::join(name(), " may have lost messages through damage; their number is unknown"));
    else
        sdk::broker::report_gap(host, sdk::join(name(), " has lost ", missed, " messages through damage"), missed);
    if (!forgets) return;
    last_progress_.gaps = 0;
    last_progress_.missed = 0;
    progress_.write(last_progress_);
}

queue_transaction::queue_transaction(queue_file& file) : file_(file), lock_(file.lock()) { file_.query("BEGIN IMMEDIATE")(); }

queue_transaction::~queue_transaction() {
    sqlite3* const handle = file_.database().get();
    if (sqlite3_get_autocommit(handle) == 0) sqlite3_exec(handle, "ROLLBACK", nullptr, nullptr, nullptr);
}

void queue_transaction::begin_appending() {
    const connection& database = file_.database();
    written_ = file_.last_number();
    if (written_ < file_.progress().written) database.fail_as_damaged(lost_writes);
    const bool has_checksums = sqlite3_table_column_metadata(database.get(), "main", "mqb_messages", "checksum", nullptr, nullptr, nullptr,
                                                             nullptr, nullptr) == SQLITE_OK;
    if (!has_checksums) database.run("ALTER TABLE mqb_messages ADD COLUMN checksum INTEGER");
    insert_ = &file_.query(append_message_sql);
}

void queue_transaction::append(sdk::message_view message, std::string_view metadata) {
    if (insert_ == nullptr) begin_appending();
    ++written_;
    const std::string_view id = sdk::view(message.id());
    insert_message(*insert_, {written_, file_.settings().tree, id, metadata, message.is_null(), message.text(), std::nullopt});
    const auto given_number = static_cast<std::uint64_t>(sqlite3_last_insert_rowid(file_.database().get()));
    if (given_number != written_) file_.database().fail_as_damaged(invalid_numbers);
}

void queue_transaction::commit() {
    if (insert_ != nullptr) allocate_pages(file_);
    file_.query("COMMIT")();
    if (deleted_ != 0 || written_ != 0) file_.note_progress(deleted_, written_);
}

}  // namespace mqb::sqlite
