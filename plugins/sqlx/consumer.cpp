#include "consumer.hpp"

#include "capture/change_source.hpp"
#include "comparison_input/sources.hpp"
#include "input/cursor_source.hpp"
#include "input/queue_source.hpp"
#include "mysql/capture_source.hpp"
#include "snapshot/engine.hpp"
#include "support/state_upload.hpp"

namespace mqb::sqlx {

namespace {

// A snapshot that is interrupted reads other rows when it resumes, so they have no stable position.
bool reads_only_changes(const auto& settings) {
    if (settings.verify_interval_ms) return false;
    return settings.mode() == capture_mode::capture_new && settings.schema_change_policy() != schema_change_action::snapshot;
}

std::unique_ptr<carried_marks> marks_of(const sdk::context& context, const capture_config& settings) {
    const std::string key = "postgres_cdc_marks:" + settings.cursor_id.value_or(settings.slot_name);
    return std::make_unique<carried_marks>(context, settings.checkpoint_store, key);
}

std::unique_ptr<carried_marks> marks_of(const sdk::context& context, const mysql::capture_settings& settings) {
    const std::string key = "mysql_cdc_marks:" + settings.group.value_or(std::string(context.route()));
    return std::make_unique<carried_marks>(context, settings.checkpoint_store, key);
}

}  // namespace

consumer::consumer(const sdk::context& made, const endpoint_config& with)
    : broker::consumer<receipt>(made), instance_directory_(made.directory()) {
    with.warn_of_server_risks(host());
    if (with.publication)
        source_ = std::make_unique<change_source>(made, with.as_capture());
    else if (with.cursor_column)
        source_ = std::make_unique<cursor_source>(made, with.for_side(MQB_SIDE_CONSUMER));
    else
        source_ = std::make_unique<queue_source>(made, with.for_side(MQB_SIDE_CONSUMER));
    if (with.publication) marks_ = marks_of(made, with.as_capture());
}

consumer::consumer(const sdk::context& made, const capture_config& with)
    : broker::consumer<receipt>(made), instance_directory_(made.directory()), is_comparison_(with.comparison.has_value()) {
    if (is_comparison_) {
        source_ = comparing::make_source(made, with);
        return;
    }
    source_ = std::make_unique<change_source>(made, with);
    marks_ = marks_of(made, with);
    with.warn_of_server_risks(host());
}

consumer::consumer(const sdk::context& context, const mysql::capture_settings& settings)
    : broker::consumer<receipt>(context), instance_directory_(context.directory()), is_comparison_(settings.comparison.has_value()) {
    if (is_comparison_) {
        source_ = comparing::make_source(context, settings);
        return;
    }
    source_ = mysql::make_capture_source(context, settings);
    marks_ = marks_of(context, settings);
    settings.warn_of_server_risks(host());
}

sdk::promises consumer::promise(const endpoint_config& with) {
    if (with.publication) return promise(with.as_capture());
    sdk::promises all;
    if (with.reread_interval_ms) return all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.read_once) return all.acknowledges(sdk::settles::prefix).stable_identity().finite();
    if (!with.cursor_column) {
        all.acknowledges(sdk::settles::message).keeps_position().stable_identity().redelivers_late();
        return queue_source::can_keep_order(with) ? all.orders_on_request() : all;
    }
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.group) all.keeps_position();
    const bool skips_late_commits =
        dialect_of(with.url).traits.writers == writer_detection::locking_read && !with.single_writer && !with.connect_record;
    return skips_late_commits ? all.clear(MQB_ACKNOWLEDGES) : all;
}

sdk::promises consumer::promise(const capture_config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (with.mode() == capture_mode::snapshot || with.comparison) return all.finite();
    if (with.resume && !with.snapshot_at_start && reads_only_changes(with)) all.set(MQB_GIVES_STAMPS);
    return with.resume ? all.keeps_position() : all.clear(MQB_ACKNOWLEDGES);
}

sdk::promises consumer::promise(const mysql::capture_settings& settings) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity();
    if (settings.comparison) return all.finite();
    // By default, the position belongs to one host and one route name. Another host or name would start at the end of the log.
    if (reads_only_changes(settings) && settings.group && settings.checkpoint_store) all.set(MQB_GIVES_STAMPS);
    return settings.mode() == capture_mode::snapshot ? all.finite() : all.keeps_position();
}

void consumer::open() {
    source_->open();
    for (const std::string& name : source_->created_tables()) report_created(sdk::join("the table '", name, '\''));
}

// A query that the server rejects will be rejected again.
void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    snapshots::engine* const engine = call.drains() ? source_->snapshot_engine() : nullptr;
    if (engine != nullptr) engine->end_schedule();
    try {
        hurry(source_->take(to, receipts, call));
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::rejected) throw;
        throw sdk::bad_config("cannot read rows: ", error.what());
    }
}

// A waiting receive gets its rows first. Otherwise a fast route would often have none in flight, and save the cursor for each batch.
sdk::status consumer::settle(sdk::settle_call& call) {
    if (const auto* const cursor = dynamic_cast<const cursor_source*>(source_.get()))
        post([this, cursor] {
            if (is_asked() && cursor->can_defer_save_by_taking()) turn();
        });
    return broker::consumer<receipt>::settle(call);
}

void consumer::try_permissions() { source_->try_permissions(); }

void consumer::request_snapshot(sdk::operation<sdk::control_call>& call) {
    if (why_closed() != nullptr) return call.complete(*why_closed());
    snapshots::engine* const engine = source_->snapshot_engine();
    if (engine == nullptr || source_->is_finite()) return call.complete(sdk::status::unsupported);
    if (source_->gives_stamps())
        return call.complete(
            sdk::rejected("the route requires exactly_once, which a snapshot cannot keep; copy the rows with another route"));
    std::optional<sdk::failure> refusal;
    std::string scheduled;
    guarded([&] {
        const sdk::json_value request = sdk::parse_json(call->request());
        std::vector<std::string> names;
        if (const sdk::json_value* const tables = request.find("tables"))
            for (const sdk::json_value& name : tables->items) names.push_back(name.text);
        try {
            for (const std::string& name : engine->request(names)) append_json_string(scheduled.append(scheduled.empty() ? "" : ","), name);
        } catch (const sdk::failure& error) {
            if (error.answer != sdk::status::rejected) throw;
            refusal = error;
        }
    });
    if (why_closed() != nullptr) return call.complete(*why_closed());
    if (refusal) return call.complete(*refusal);
    try {
        support::await_state_upload(instance_directory_);
    } catch (const sdk::failure& error) {
        return call.complete(sdk::rejected(error.what(), "; the snapshot is scheduled, but request it again if the route restarts"));
    }
    call->answer(sdk::join("{\"tables\":[", scheduled, "]}"));
    call.complete(sdk::status::done);
}

void consumer::exchange_positions(sdk::operation<sdk::control_call>& call) {
    const sdk::position_report request = sdk::decode_report(call->request()).value_or(sdk::position_report());
    sdk::position_report response;
    std::string obstacle;
    if (why_closed() != nullptr) return call.complete(*why_closed());
    guarded([&] {
        response.is_full_copy = source_->begins_with_full_copy();
        response.marks = marks_->exchange(request.marks, response.is_full_copy);
        if (!request.gaps.empty()) obstacle = source_->go_back(request.gaps);
    });
    if (why_closed() != nullptr) return call.complete(*why_closed());
    if (!obstacle.empty()) return call.complete(sdk::rejected(obstacle));
    call->answer(sdk::encode_report(response));
    call.complete(sdk::status::done);
}

mirror::report consumer::report_tables(const mirror::report& request) {
    if (std::optional<mirror::report> response = source_->exchange_tables(request)) return std::move(*response);
    snapshots::engine* const engine = source_->snapshot_engine();
    if (request.action == mirror::report_action::repair) {
        if (engine == nullptr) throw sdk::rejected("a repair needs an input that reads changes; set start: earliest");
        if (source_->gives_stamps()) throw sdk::rejected("the route requires exactly_once, which a repair cannot keep");
    }
    return engine == nullptr ? mirror::report{} : engine->exchange(request);
}

void consumer::exchange_tables(sdk::operation<sdk::control_call>& call) {
    if (why_closed() != nullptr) return call.complete(*why_closed());
    std::optional<sdk::failure> refusal;
    std::string response;
    guarded([&] {
        try {
            response = mirror::encode_report(report_tables(mirror::decode_report(call->request())));
        } catch (const sdk::failure& error) {
            if (error.answer != sdk::status::rejected) throw;
            refusal = error;
        }
    });
    if (why_closed() != nullptr) return call.complete(*why_closed());
    if (refusal) return call.complete(*refusal);
    call->answer(response);
    call.complete(sdk::status::done);
}

// The base class can report a lag only in messages.
sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name)
        return checkpoints_.start(call, [this](const sdk::checkpoint_request& request) {
            if (marks_) marks_->handle(request);
            return source_->handle_checkpoint(request);
        });
    if (call.name() == sdk::positions_control && marks_)
        return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) { exchange_positions(taken); });
    if (call.name() == mirror::tables_control && (marks_ || is_comparison_))
        return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) { exchange_tables(taken); });
    if (call.name() == "snapshot") return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) { request_snapshot(taken); });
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
