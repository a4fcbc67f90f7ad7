#include "consumer.hpp"

#include "capture/change_source.hpp"
#include "cursor_source.hpp"
#include "queue_source.hpp"

namespace mqb::sqlx {

consumer::consumer(const sdk::context& made, const config& with) : broker::consumer<receipt>(made) {
    with.warn_of_server_risks(host());
    if (with.publication)
        source_ = std::make_unique<change_source>(made, with.as_capture());
    else if (with.cursor_column)
        source_ = std::make_unique<cursor_source>(made, with);
    else
        source_ = std::make_unique<queue_source>(made, with);
}

consumer::consumer(const sdk::context& made, const capture_config& with)
    : broker::consumer<receipt>(made), source_(std::make_unique<change_source>(made, with)) {
    with.warn_of_server_risks(host());
}

sdk::promises consumer::promise(const config& with) {
    if (with.publication) return promise(with.as_capture());
    sdk::promises all;
    if (!with.cursor_column) {
        all.acknowledges(sdk::settles::message).keeps_position().stable_identity().redelivers_late();
        return queue_source::can_keep_order(with) ? all.orders_on_request() : all;
    }
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.cursor_id) all.keeps_position();
    return dialect_of(with.url) == dialect::mariadb && !with.single_writer ? all.clear(MQB_ACKNOWLEDGES) : all;
}

sdk::promises consumer::promise(const capture_config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.consume == capture_mode::snapshot) return all.finite();
    return with.temporary_slot ? all.clear(MQB_ACKNOWLEDGES) : all.keeps_position();
}

void consumer::open() { source_->open(); }

// A query that the server rejects will be rejected again.
void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    try {
        hurry(source_->take(to, receipts, call));
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::rejected) throw;
        throw sdk::bad_config("cannot read rows: ", error.what());
    }
}

void consumer::try_permissions() {
    for (const std::string& name : source_->created_tables()) report_created(sdk::join("the table '", name, '\''));
    source_->try_permissions();
}

// The base class can report a lag only in messages.
sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name)
        return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) { return source_->handle_checkpoint(request); });
    if (call.name() != "lag") return broker::consumer<receipt>::control(call);
    return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
        std::optional<std::string> response;
        if (why_closed() == nullptr) guarded([&] { response = source_->lag(); });
        if (why_closed() != nullptr) return taken.complete(*why_closed());
        if (response) taken->answer(*response);
        taken.complete(response ? sdk::status::done : sdk::status::unsupported);
    });
}

}  // namespace mqb::sqlx
