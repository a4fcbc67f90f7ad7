#include "buffer.hpp"

namespace mqb::sqlite {

namespace {

std::uint64_t buffer_time_ms(sdk::host_ref host) { return host.wall() / 1'000'000; }

std::uint64_t stored_size(sdk::message_view message) {
    constexpr std::uint64_t row_overhead = 64;
    return message.payload().size() + message.metadata().raw().size + row_overhead;
}

void report_drops(sdk::host_ref host, const connection& file, drop_cause cause, std::int64_t count) {
    if (count == 0) return;
    const bool is_full = cause == drop_cause::size;
    host.count(is_full ? "buffer_dropped" : "buffer_expired", count);
    const std::string_view text = is_full ? " is full and drops messages" : " drops messages that have reached its maximum age";
    host.warning("the buffer ", file.name(), text);
}

// Called now and then, so that a reader that keeps up does not remove the mark after each batch.
void unmark_if_empty(const connection& file, const buffer_config& settings) {
    const buffer_rows rows(file);
    if (!has_backlog_mark(settings) || was_replaced(file) || rows.first() != 0) return;
    const buffer_transaction transaction(file, settings);
    if (rows.first() == 0) mark_backlog(settings, false);
}

// Small transactions keep the write-ahead log small.
void drop_expired(const connection& file, const buffer_config& settings, sdk::host_ref host) {
    constexpr std::uint64_t max_rows = 10'000;
    if (!settings.max_age_ms) return;
    const buffer_rows rows(file);
    const std::uint64_t now = buffer_time_ms(host);
    const std::uint64_t last = rows.last_before(now - std::min(now, *settings.max_age_ms));
    for (std::uint64_t first = rows.first(); first != 0 && first <= last; first = rows.first()) {
        const buffer_transaction transaction(file, settings);
        const std::int64_t lost = rows.drop_through(std::min(last, first + max_rows), drop_cause::age);
        transaction.commit();
        report_drops(host, file, drop_cause::age, lost);
    }
}

// The free space during one transaction. The file is measured again only when a pessimistic estimate has run out.
class buffer_space {
public:
    buffer_space(buffer_rows rows, std::uint64_t max_bytes) : rows_(rows), max_bytes_(max_bytes) {}

    bool reserve(std::uint64_t size) {
        const std::uint64_t worst_case = 2 * size;  // a row of just over half a page
        if (free_ < worst_case) free_ = max_bytes_ - std::min(max_bytes_, rows_.used_bytes());
        if (free_ < size) return false;
        free_ -= std::min(free_, worst_case);
        return true;
    }
    // Returns the number of dropped messages.
    std::int64_t reserve_by_dropping(std::uint64_t size) {
        std::int64_t dropped = 0;
        while (!reserve(size) && rows_.first() != 0) dropped += rows_.drop_through(rows_.first(), drop_cause::size);
        return dropped;
    }

private:
    buffer_rows rows_;
    std::uint64_t max_bytes_;
    std::uint64_t free_ = 0;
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
    file_ = open_buffer(settings_);
}

void buffer_publisher::idle() {
    try {
        if (!file_) return;
        drop_expired(*file_, settings_, host());
        unmark_if_empty(*file_, settings_);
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
    if (was_replaced(*file_)) throw sdk::disconnected(file_->name(), " was removed or replaced");
    drop_expired(*file_, settings_, host());
    const std::uint32_t handled = write(call);
    for (std::uint32_t index = 0; index < handled; ++index) {
        if (is_too_large(call[index]))
            call.refused(index, "the message is larger than the buffer's max_bytes allows, or than 900 MB");
        else
            call.done(index);
    }
    if (handled < call.size()) throw sdk::retry_later("the buffer ", file_->name(), " is full: it has reached max_bytes");
}

std::uint32_t buffer_publisher::write(const sdk::send_call& call) {
    const buffer_transaction transaction(*file_, settings_);
    const statement insert(*file_, insert_into_queue);
    const std::string tree = queue_of_buffer(settings_).tree;
    const buffer_rows rows(*file_);
    buffer_space space(rows, settings_.max_bytes);
    std::int64_t dropped = 0;
    std::uint32_t handled = 0;
    for (; handled < call.size(); ++handled) {
        const sdk::message_view message = call[handled];
        if (is_too_large(message)) continue;
        if (settings_.when_full == full_policy::drop_oldest) {
            dropped += space.reserve_by_dropping(stored_size(message));
        } else if (!space.reserve(stored_size(message))) {
            if (settings_.when_full == full_policy::block) break;
            ++dropped;
            continue;
        }
        insert(tree, sdk::view(message.id()), sdk::view(message.metadata().raw()), std::uint64_t{message.is_null()}, message.text());
    }
    rows.note_write(buffer_time_ms(host()));
    mark_backlog(settings_, true);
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
std::unique_ptr<connection> buffer_consumer::open_file() {
    std::unique_ptr<connection> file = open_buffer(settings_);
    file->run("PRAGMA synchronous = NORMAL");
    if (settings_.delete_after_read) taken_ = UINT64_MAX;
    return file;
}

void buffer_consumer::remove_through(std::uint64_t number) {
    const buffer_transaction transaction(open_connection(), settings_);
    buffer_rows(open_connection()).settle_through(number);
    transaction.commit();
}

void buffer_consumer::serve() {
    if (!settings_.delete_after_read) return;
    if (is_asked() && taken_ > last_read()) give_up_taken();
    if (is_asked()) drop_expired(open_connection(), settings_, host());
    if (backlog_checked_.is_due(std::chrono::seconds(1))) unmark_if_empty(open_connection(), settings_);
}

void buffer_consumer::take(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) {
    if (!settings_.delete_after_read || was_replaced(open_connection())) return queue_consumer::take(to, receipts, call);
    const buffer_rows rows(open_connection());
    if (rows.count_after(last_read()) == 0) return hurry(queue_poll_interval);
    const buffer_transaction transaction(open_connection(), settings_);
    queue_consumer::take(to, receipts, call);
    taken_ = last_read();
    rows.note_taken(taken_);
    transaction.commit();
}

// After an open or a rewind, the route no longer holds what was taken. A stop leaves this to the next run, which can report it.
void buffer_consumer::give_up_taken() {
    const connection& file = open_connection();
    const buffer_rows rows(file);
    const buffer_transaction transaction(file, settings_);
    const std::int64_t dropped = rows.give_up_doubtful(drop_cause::size);
    const std::int64_t expired = rows.give_up_doubtful(drop_cause::age);
    taken_ = last_read();
    rows.note_taken(taken_);
    transaction.commit();
    report_drops(host(), file, drop_cause::size, dropped);
    report_drops(host(), file, drop_cause::age, expired);
}

void buffer_consumer::close() noexcept {
    try {
        if (is_stopping() && why_closed() == nullptr && settings_.delete_after_read) unmark_if_empty(open_connection(), settings_);
    } catch (const std::exception&) {}  // the next reader does it
    queue_consumer::close();
}

}  // namespace mqb::sqlite
