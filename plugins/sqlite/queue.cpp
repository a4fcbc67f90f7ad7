#include "queue.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::sqlite {

std::unique_ptr<connection> open_queues(const queue_config& with) {
    constexpr std::uint64_t queue_format = 1;
    const std::filesystem::path directory = std::filesystem::absolute(with.path);
    if (std::error_code unknown; std::filesystem::exists(directory / "conf", unknown) && std::filesystem::exists(directory / "db", unknown))
        throw sdk::bad_config("path: '", with.path,
                              "' holds a sled database, which mqbridge cannot read; empty it with mq-bridge, and use a new directory");
    auto file = std::make_unique<connection>(directory / with.file_name);
    const std::uint64_t format = statement(*file, "PRAGMA user_version")().number(0);
    if (format > queue_format)
        throw sdk::bad_config(file->name(), " has the format ", format, ", and this plugin reads ", queue_format,
                              ": use the version that wrote it");
    file->run("PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA journal_size_limit = 16777216");
    if (format == 0)
        file->run(sdk::join(
            "BEGIN IMMEDIATE; CREATE TABLE IF NOT EXISTS mqb_messages(number INTEGER PRIMARY KEY AUTOINCREMENT, tree BLOB, id BLOB, "
            "metadata BLOB, is_null INTEGER, payload BLOB); CREATE INDEX IF NOT EXISTS mqb_trees ON mqb_messages(tree); "
            "PRAGMA user_version = ",
            queue_format, "; COMMIT"));
    return file;
}

// SQLite keeps using a file that has lost its name, where nobody else reads or writes.
bool was_replaced(const connection& file) {
    int has_moved = 0;
    sqlite3_file_control(file.get(), "main", SQLITE_FCNTL_HAS_MOVED, &has_moved);
    return has_moved != 0;
}

namespace {

std::string_view start_description(const queue_config& settings) {
    if (settings.delete_after_read) return "its oldest message, because `delete_after_read` leaves only unacknowledged ones";
    if (settings.read_from_start) return "its oldest message at each start; set `delete_after_read: true` to read each message once";
    return "its end, so existing messages are skipped; set `start: earliest` to read them";
}

}  // namespace

void queue_publisher::connect() {
    file_.reset();
    file_ = open_queues(config_);
}

void queue_publisher::send(sdk::send_call& call) {
    constexpr std::size_t max_payload = 900'000'000;  // SQLite's limit for a row is 1 GB
    if (call.flushes()) return;
    if (!file_) throw sdk::disconnected("the queue is not open");
    if (was_replaced(*file_)) throw sdk::disconnected(file_->name(), " was removed or replaced");
    try {
        const statement insert(*file_, insert_into_queue);
        sdk::metadata_block metadata;
        file_->run("BEGIN IMMEDIATE");
        for (const sdk::message_view message : call) {
            metadata.clear();
            metadata.append_without(message.metadata(),
                                    [](std::string_view key) { return key.starts_with(sdk::broker::keys::source_prefix); });
            if (message.payload().size() <= max_payload)
                insert(config_.tree, sdk::view(message.id()), sdk::view(metadata.buffer()), std::uint64_t{message.is_null()},
                       message.text());
        }
        file_->run("COMMIT");
    } catch (const sdk::failure&) {
        sqlite3_exec(file_->get(), "ROLLBACK", nullptr, nullptr, nullptr);
        throw;
    }
    for (const sdk::message_view message : call)
        message.payload().size() <= max_payload ? call.done(message.index())
                                                : call.refused(message.index(), "the payload is larger than 900 MB");
}

sdk::promises queue_consumer::promise(const queue_config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.delete_after_read) return all.keeps_position();
    return with.read_from_start ? all : all.clear(MQB_ACKNOWLEDGES);
}

std::unique_ptr<connection> queue_consumer::open_file() {
    std::unique_ptr<connection> file = open_queues(config_);
    if (!settled_) host().info("the queue '", config_.tree, "' is read from ", start_description(config_));
    return file;
}

void queue_consumer::open() {
    file_ = open_file();
    const bool starts_at_end = !config_.read_from_start && !config_.delete_after_read;
    if (!settled_) settled_ = starts_at_end ? statement(*file_, "SELECT max(number) FROM mqb_messages")().number(0) : 0;
    read_ = *settled_;
    flush();
}

// The next file numbers its messages independently, so it is read from its start.
void queue_consumer::leave_replaced_file() {
    read_ = settled_.value_or(0);
    const auto unsettled = static_cast<std::int64_t>(lag().value_or(0));
    if (unsettled > 0)
        sdk::broker::report_gap(host(), sdk::join(file_->name(), " was removed or replaced with ", unsettled, " unsettled messages in it"),
                                unsettled);
    settled_ = 0;
    deleted_ = 0;
    throw sdk::disconnected(file_->name(), " was removed or replaced");
}

void queue_consumer::take(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) {
    if (was_replaced(*file_)) leave_replaced_file();
    const statement select(*file_,
                           "SELECT number, id, metadata, is_null, payload FROM mqb_messages WHERE tree = ? AND number > ? ORDER BY number");
    for (auto rows = select(config_.tree, read_); rows && to.takes(call, rows.bytes(4).size()); rows.next()) {
        const sdk::metadata_view metadata(sdk::borrowed(rows.bytes(2)));
        if (rows.bytes(1).size() != sizeof(sdk::message_id) || !metadata.is_valid())
            to.add_broken(rows.bytes(4), sdk::join("the message ", rows.number(0), " in ", file_->name(), " is damaged"));
        else
            (rows.number(3) != 0 ? to.add_null() : to.add(rows.bytes(4))).id(sdk::bytes_of(rows.bytes(1)).data()).metadata(metadata);
        sdk::added_message(to, to.size() - 1).lane(rewinds_);
        read_ = rows.number(0);
        receipts.push_back({read_, rewinds_});
    }
    hurry(queue_poll_interval);
}

bool queue_consumer::record(const queue_receipt& of, const sdk::settle_entry& /*entry*/) {
    if (of.rewinds == rewinds_) settled_ = of.number;
    return of.rewinds == rewinds_;
}

void queue_consumer::give_back(const queue_receipt& of) {
    if (of.rewinds != rewinds_) return;
    ++rewinds_;
    read_ = settled_.value_or(0);
}

void queue_consumer::flush() {
    const std::uint64_t settled = settled_.value_or(0);
    if (!config_.delete_after_read || settled <= deleted_) return;
    remove_through(settled);
    deleted_ = settled;
}

void queue_consumer::remove_through(std::uint64_t number) {
    statement(*file_, "DELETE FROM mqb_messages WHERE tree = ? AND number <= ?")(config_.tree, number);
}

std::optional<std::uint64_t> queue_consumer::lag() {
    return statement(*file_, "SELECT count(*) FROM mqb_messages WHERE tree = ? AND number > ?")(config_.tree, read_).number(0);
}

}  // namespace mqb::sqlite
