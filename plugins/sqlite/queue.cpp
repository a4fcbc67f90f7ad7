#include "queue.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::sqlite {

namespace {

constexpr std::size_t max_queue_payload = 900'000'000;  // SQLite's limit for a row is 1 GB

std::string_view start_description(const queue_config& settings) {
    if (settings.delete_after_read) return "its oldest message, because `delete_after_read` leaves only unacknowledged ones";
    if (settings.start == queue_start::earliest)
        return "its oldest message at each start; set `delete_after_read: true` to read each message once";
    return "its end, so existing messages are skipped; set `start: earliest` to read them";
}

}  // namespace

void queue_publisher::connect() {
    file_.reset();
    file_ = std::make_unique<queue_file>(config_, host());
}

void queue_publisher::send(sdk::send_call& call) {
    if (call.flushes()) return;
    if (!file_) throw sdk::disconnected("the queue is not open");
    for (std::uint32_t next = 0; next < call.size();) {
        sizer_.add(*file_, call.size() - next, [&](std::uint64_t count) {
            const auto end = static_cast<std::uint32_t>(next + count);
            write(call, next, end);
            for (; next < end; ++next)
                call[next].payload().size() <= max_queue_payload ? call.done(next)
                                                                 : call.refused(next, "the payload is larger than 900 MB");
        });
    }
}

void queue_publisher::write(const sdk::send_call& call, std::uint32_t begin, std::uint32_t end) {
    queue_transaction transaction(*file_);
    sdk::metadata_block metadata;
    for (std::uint32_t index = begin; index < end; ++index) {
        const sdk::message_view message = call[index];
        metadata.clear();
        metadata.append_without(message.metadata(), [](std::string_view key) { return key.starts_with(sdk::broker::keys::source_prefix); });
        if (message.payload().size() <= max_queue_payload) transaction.append(message, sdk::view(metadata.buffer()));
    }
    transaction.commit();
}

queue_consumer::queue_consumer(const sdk::context& made, const queue_config& with)
    : consumer(made), config_(with), is_main_reader_(with.delete_after_read || !made.directory().empty()) {}

sdk::promises queue_consumer::promise(const queue_config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.delete_after_read) return all.keeps_position();
    return with.start == queue_start::earliest ? all : all.clear(MQB_ACKNOWLEDGES);
}

std::unique_ptr<queue_file> queue_consumer::open_file() {
    auto file = std::make_unique<queue_file>(config_, host());
    if (!settled_) host().info("the queue '", config_.tree, "' is read from ", start_description(config_));
    return file;
}

void queue_consumer::open() {
    reopen_file();
    const bool starts_at_end = config_.start == queue_start::latest && !config_.delete_after_read;
    if (!settled_) settled_ = starts_at_end ? file_->last_number() : 0;
    if (*settled_ > file_->last_number()) start_over();
    read_ = *settled_;
    flush();
}

void queue_consumer::reopen_file() {
    file_.reset();
    file_ = open_file();
    has_reported_losses_ = false;
    deleted_ = 0;  // a rebuild can bring deleted messages back
}

// Receipts stay valid in a rebuilt file, so the route keeps its connection and the messages that it has.
void queue_consumer::despite_damage(const std::function<void()>& work) {
    try {
        return work();
    } catch (const sdk::failure&) {
        if (!file_ || !(file_->is_damaged() || file_->was_rebuilt())) throw;
    }
    reopen_file();
    if (read_ > file_->last_number()) throw sdk::disconnected(file_->name(), " has been rebuilt");
    work();
}

// For a file that numbers its messages independently of the previous one.
void queue_consumer::start_over() {
    settled_ = 0;
    read_ = 0;
    deleted_ = 0;
}

// While the progress file remains, the next open finds out what was lost.
void queue_consumer::leave_replaced_file() {
    if (file_->was_rebuilt()) throw sdk::disconnected(file_->name(), " has been rebuilt");
    read_ = settled_.value_or(0);
    const auto unsettled = static_cast<std::int64_t>(file_->was_removed_with_progress() ? count_unread() : 0);
    if (unsettled > 0)
        sdk::broker::report_gap(host(), sdk::join(file_->name(), " was removed or replaced with ", unsettled, " unsettled messages in it"),
                                unsettled);
    start_over();
    throw sdk::disconnected(file_->name(), " was removed or replaced");
}

void queue_consumer::serve() {
    flush();  // repeats a deletion that has found the disk full
    despite_damage([this] { maintain(); });
}

void queue_consumer::take(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) {
    despite_damage([&] {
        if (file_->was_replaced()) leave_replaced_file();
        if (!has_reported_losses_) file_->report_losses(host(), is_main_reader_);
        has_reported_losses_ = true;
        read(to, receipts, call);
    });
    hurry(queue_poll_interval);
}

void queue_consumer::read(sdk::batch& to, std::vector<queue_receipt>& receipts, const sdk::receive_call& call) {
    file_->read_after(read_, [&](const stored_message& stored) {
        if (!to.takes(call, stored.payload.size())) return false;
        sdk::added_message message = stored.is_null ? to.add_null() : to.add(stored.payload);
        message.id(sdk::bytes_of(stored.id).data()).metadata(sdk::metadata_view(sdk::borrowed(stored.metadata))).lane(rewinds_);
        add_metadata(message, stored.number);
        read_ = stored.number;
        receipts.push_back({read_, rewinds_});
        return true;
    });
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
    if (config_.delete_after_read && settled > deleted_) despite_damage([&] { delete_or_defer(settled); });
}

// If not even a deletion fits on the disk, the position stays in memory until the whole file can go.
void queue_consumer::delete_or_defer(std::uint64_t settled) {
    if (file_->was_replaced()) leave_replaced_file();
    try {
        delete_settled(settled);
    } catch (const store_full&) {
        if (!remove_if_settled(*file_, settled)) return;
        start_over();
        reopen_file();
    }
}

// It also runs if the writer has dropped these messages, because they then count as delivered.
void queue_consumer::delete_settled(std::uint64_t settled) {
    const std::uint64_t first = file_->first_number();
    for (std::uint64_t next = first == 0 ? settled : std::min(first, settled); next <= settled;) {
        sizer_.remove(*file_, settled - next + 1, [&](std::uint64_t count) {
            queue_transaction transaction(*file_);
            file_->note_progress(settled, 0);
            remove_through(next + count - 1);
            transaction.commit();
            next += count;
        });
    }
    deleted_ = settled;
    if (file_->first_number_after_deleting(settled) == 0) shrink_if_empty(*file_);
}

void queue_consumer::remove_through(std::uint64_t number) {
    file_->query("DELETE FROM mqb_messages WHERE tree = ? AND number <= ?")(config_.tree, number);
}

std::optional<std::uint64_t> queue_consumer::lag() {
    std::uint64_t count = 0;
    despite_damage([&] { count = count_unread(); });
    return count;
}

std::uint64_t queue_consumer::count_unread() {
    return file_->query("SELECT count(*) FROM mqb_messages WHERE tree = ? AND number > ?")(config_.tree, read_).number(0);
}

}  // namespace mqb::sqlite
