#include "buffer.hpp"

namespace mqb::sqlite {

namespace {

std::uint64_t stored_size(sdk::message_view message) {
    constexpr std::uint64_t row_overhead = 64;
    return message.payload().size() + message.metadata().raw().size + row_overhead;
}

void report_drops(sdk::host_ref host, const queue_file& file, drop_cause cause, std::int64_t count) {
    if (count == 0) return;
    const bool is_full = cause == drop_cause::size;
    host.count(is_full ? "buffer_dropped" : "buffer_expired", count);
    const std::string_view text = is_full ? " is full and drops messages" : " drops messages that have reached its maximum age";
    host.warning("the buffer ", file.name(), text);
}

// Called now and then, so that a reader that keeps up does not remove the mark after each batch.
void unmark_if_empty(queue_file& file) {
    if (!has_backlog_mark(file) || file.was_replaced() || file.first_number() != 0) return;
    const queue_transaction transaction(file);
    if (file.first_number() == 0) mark_backlog(file, false);
}

// Small transactions keep the write-ahead log small.
void drop_expired(queue_file& file, const buffer_config& settings, transaction_sizer& sizer, sdk::host_ref host) {
    constexpr std::uint64_t max_rows = 10'000;
    if (!settings.max_age_ms) return;
    const buffer_rows rows(file);
    const std::uint64_t now = buffer_time_ms(host);
    const std::uint64_t last = rows.last_before(now - std::min(now, *settings.max_age_ms));
    for (std::uint64_t first = file.first_number(); first != 0 && first <= last; first = file.first_number_after_deleting(first)) {
        sizer.remove(file, std::min(last - first + 1, max_rows), [&](std::uint64_t count) {
            queue_transaction transaction(file);
            const std::int64_t lost = rows.drop_through(first + count - 1, drop_cause::age);
            transaction.note_deleted(first + count - 1);
            transaction.commit();
            report_drops(host, file, drop_cause::age, lost);
        });
    }
}

// The free space during one transaction. The file is measured again only when a pessimistic estimate has run out.
class buffer_space {
public:
    explicit buffer_space(queue_file& file) : file_(file), rows_(file), max_bytes_(file.settings().max_bytes) {}

    bool reserve(std::uint64_t size) {
        const std::uint64_t worst_case = 2 * size;  // a row of just over half a page
        if (free_ < worst_case) free_ = max_bytes_ - std::min(max_bytes_, rows_.used_bytes());
        if (free_ < size) return false;
        free_ -= std::min(free_, worst_case);
        return true;
    }
    // Returns the number of dropped messages.
    std::int64_t reserve_by_dropping(std::uint64_t size, queue_transaction& transaction) {
        std::int64_t dropped = 0;
        while (!reserve(size)) {
            const std::uint64_t first = file_.first_number_after_deleting(last_dropped_);
            if (first == 0) break;
            dropped += rows_.drop_through(first, drop_cause::size);
            transaction.note_deleted(first);
            last_dropped_ = first;
        }
        return dropped;
    }

private:
    queue_file& file_;
    buffer_rows rows_;
    std::uint64_t max_bytes_;
    std::uint64_t free_ = 0;
    std::uint64_t last_dropped_ = 0;
};

}  // namespace

buffer_publisher::buffer_publisher(const sdk::context& made, buffer_config settings)
    : blocking_publisher(made), settings_(std::move(settings)) {
    keep_order_of_retries();
    if (settings_.max_age_ms) set_idle_period(std::chrono::seconds(1));
}

sdk::promises buffer_publisher::promise(const buffer_config& settings) {
    sdk::promises all;
    all.ordered().ordered_retry();
    if (settings.when_full != full_policy::block || settings.max_age_ms) all.unconfirmed();
    return all;
}

void buffer_publisher::connect() {
    file_.reset();
    file_ = open_buffer(settings_, host());
    if (!std::exchange(has_checked_disk_, true)) warn_of_small_disk();
}

void buffer_publisher::warn_of_small_disk() {
    const queue_paths& paths = file_->paths();
    const std::uint64_t used = size_at(paths.database) + size_at(paths.log);
    const std::uint64_t available = free_bytes_at(paths.directory);
    if (available >= settings_.max_bytes || used + available >= settings_.max_bytes) return;
    host().warning("max_bytes exceeds the ", (used + available) >> 20U, " MiB that the disk has for the buffer ", file_->name(),
                   ", and a full disk makes the route wait whatever when_full says; lower max_bytes or free some space");
}

void buffer_publisher::idle() {
    try {
        if (!file_) return;
        drop_expired(*file_, settings_, expiries_, host());
        unmark_if_empty(*file_);
    } catch (const sdk::failure& why) { host().debug(why.what()); }  // the next send reports it
}

bool buffer_publisher::is_too_large(sdk::message_view message) const {
    constexpr std::uint64_t empty_file = 32 << 10;
    constexpr std::uint64_t max_row = 900'000'000;
    return stored_size(message) > std::min(settings_.max_bytes - empty_file, max_row);
}

void buffer_publisher::send(sdk::send_call& call) {
    if (call.flushes()) return;
    if (!file_) throw sdk::disconnected("the buffer is not open");
    drop_expired(*file_, settings_, expiries_, host());
    for (std::uint32_t next = 0; next < call.size();) {
        writes_.add(*file_, call.size() - next, [&](std::uint64_t count) {
            const auto end = static_cast<std::uint32_t>(next + count);
            for (const std::uint32_t handled = write(call, next, end); next < handled; ++next) {
                if (is_too_large(call[next]))
                    call.refused(next, "the message is larger than the buffer's max_bytes allows, or than 900 MB");
                else
                    call.done(next);
            }
            if (next < end) throw sdk::retry_later("the buffer ", file_->name(), " is full: it has reached max_bytes");
        });
    }
}

std::uint32_t buffer_publisher::write(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end) {
    queue_transaction transaction(*file_);
    buffer_space space(*file_);
    std::int64_t dropped = 0;
    std::uint32_t handled = begin;
    for (; handled < end; ++handled) {
        const sdk::message_view message = call[handled];
        if (is_too_large(message)) continue;
        if (settings_.when_full == full_policy::drop_oldest) {
            dropped += space.reserve_by_dropping(stored_size(message), transaction);
        } else if (!space.reserve(stored_size(message))) {
            if (settings_.when_full == full_policy::block) break;
            ++dropped;
            continue;
        }
        transaction.append(message, sdk::view(message.metadata().raw()));
    }
    buffer_rows(*file_).note_write(buffer_time_ms(host()));
    mark_backlog(*file_, true);
    transaction.commit();
    report_drops(host(), *file_, drop_cause::size, dropped);
    return handled;
}

buffer_consumer::buffer_consumer(const sdk::context& made, const buffer_config& settings)
    : queue_consumer(made, queue_of_buffer(settings)), settings_(settings), awaits_writer_(settings.follows_writer) {}

sdk::status buffer_consumer::control(sdk::control_call& call) {
    if (call.name() != "writer.ended") return queue_consumer::control(call);
    return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
        awaits_writer_ = false;
        taken.complete(sdk::status::done);
    });
}

// A deletion that a power failure undoes only repeats messages, so it is not synced.
std::unique_ptr<queue_file> buffer_consumer::open_file() {
    std::unique_ptr<queue_file> opened = open_buffer(settings_, host());
    opened->database().run("PRAGMA synchronous = NORMAL");
    if (settings_.delete_after_read) taken_ = UINT64_MAX;
    return opened;
}

void buffer_consumer::remove_through(std::uint64_t number) { buffer_rows(file()).settle_through(number); }

void buffer_consumer::maintain() {
    if (!settings_.delete_after_read || file().was_replaced()) return;
    try {
        if (is_asked() && taken_ > last_read()) give_up_taken();
        if (is_asked()) drop_expired(file(), settings_, expiries_, host());
    } catch (const store_full& why) { host().debug(why.what()); }  // forwarding must go on
    if (backlog_checked_.is_due(std::chrono::seconds(1))) unmark_if_empty(file());
}

void buffer_consumer::read(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) {
    write_.reset();
    if (!settings_.delete_after_read) return queue_consumer::read(to, receipts, call);
    if (!file().has_messages_after(last_read())) return;
    queue_transaction transaction(file());
    queue_consumer::read(to, receipts, call);
    taken_ = last_read();
    try {
        buffer_rows(file()).note_taken(taken_);
        transaction.commit();
    } catch (const store_full& why) { host().debug(why.what()); }  // only the drop counters depend on it
}

// The host discards a message whose time has come while it waits for the output.
void buffer_consumer::add_metadata(sdk::added_message message, std::uint64_t number) {
    if (!settings_.max_age_ms) return;
    if (!write_ || write_->last_number < number) write_ = buffer_rows(file()).write_of(number);
    if (!write_) return;
    const std::uint64_t expiry_ms = write_->time_ms + std::min<std::uint64_t>(*settings_.max_age_ms, INT64_MAX);
    message.time("mqb.src.expires_at",
                 {static_cast<std::int64_t>(expiry_ms / 1000), static_cast<std::uint32_t>(expiry_ms % 1000 * 1'000'000)});
}

// After an open or a rewind, the route no longer holds what was taken. A stop leaves this to the next run, which can report it.
void buffer_consumer::give_up_taken() {
    const buffer_rows rows(file());
    queue_transaction transaction(file());
    const std::int64_t dropped = rows.give_up_doubtful(drop_cause::size);
    const std::int64_t expired = rows.give_up_doubtful(drop_cause::age);
    taken_ = last_read();
    rows.note_taken(taken_);
    transaction.commit();
    report_drops(host(), file(), drop_cause::size, dropped);
    report_drops(host(), file(), drop_cause::age, expired);
}

void buffer_consumer::close() noexcept {
    try {
        if (is_stopping() && why_closed() == nullptr && settings_.delete_after_read) unmark_if_empty(file());
    } catch (const std::exception&) {}  // the next reader does it
    queue_consumer::close();
}

}  // namespace mqb::sqlite
