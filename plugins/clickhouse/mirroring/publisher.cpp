#include "publisher.hpp"

#include "catalog_check.hpp"

namespace mqb::clickhouse::mirroring {

publisher::publisher(const sdk::context& context, const config& settings)
    : ordered_publisher(context, {}), database_(context, settings), state_(context, database_), item_(context.host(), database_.settings()),
      follower_(repair_policy_of(settings), state_,
                {[this](const std::string& text) { host().warning(text); }, [this](const std::string& text) { host().info(text); }}),
      verifier_(database_, state_, item_), is_ordered_(context.requires_order()) {
    if (context.concurrency() > 1) throw sdk::bad_config("mirror: needs a concurrency of 1");
    if (context.path().starts_with("replay."))
        throw sdk::bad_config("mirror: a replayed change could undo later ones; instead, run ", mirror::repair_command);
    if (settings.comparison) comparison_.emplace(verifier_);
}

publisher::~publisher() { stop(); }

void publisher::open() {
    begin_connection();
    database_.open();
    state_.open();
}

void publisher::close() noexcept {
    if (comparison_) comparison_->abandon();
    writer_.reset();
    taken_.clear();
}

// It can write when it starts, which `check --connect` must not.
writer& publisher::current_writer() {
    if (!writer_) writer_.emplace(database_, state_, follower_, item_, is_ordered_);
    return *writer_;
}

void publisher::try_permissions() {
    const config& settings = database_.settings();
    if (settings.table_template.has_tokens()) return;
    const auto [qualifier, name] = settings.table_parts();
    if (!describe_table(database_, {qualifier, name}) && !settings.allows_change("create"))
        throw sdk::rejected("the table ", name, " does not exist; create it, or set create: true");
}

bool publisher::publish(sdk::broker::ticket number, sdk::message_view message) {
    require_no_gap();
    if (comparison_) {
        item_.read(message);
        comparison_->take(message);
        confirmed(number);
        return true;
    }
    if (current_writer().is_full()) {
        hurry();
        return false;
    }
    taken_.emplace_back(number, writer_->take(message));
    return true;
}

void publisher::flush() {
    if (taken_.empty()) return;
    writer_->commit();
    for (const auto& [number, has_effect] : taken_) confirmed(number, has_effect ? MQB_DELIVERED : MQB_DISCARDED);
    taken_.clear();
}

sdk::status publisher::control(sdk::control_call& call) {
    if (call.name() != mirror::tables_control) return ordered_publisher::control(call);
    return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
        if (why_closed() == nullptr)
            guarded([&] { taken->answer(mirror::encode_report(respond(mirror::decode_report(taken->request())))); });
        if (why_closed() != nullptr) return taken.complete(*why_closed());
        taken.complete(sdk::status::done);
    });
}

mirror::report publisher::respond(const mirror::report& request) {
    if (comparison_) return comparison_->status();
    if (request.action != mirror::report_action::status) {
        mirror::report response{.findings = check_catalog(database_, request)};
        if (request.action == mirror::report_action::cut_over) follower_.cut_over(response.findings);
        return response;
    }
    current_writer();
    if (sdk::broker::clock::now() >= next_verdict_time_) {
        follower_.read_verdicts();
        next_verdict_time_ = sdk::broker::clock::now() + std::chrono::seconds(1);
    }
    return follower_.status(request);
}

}  // namespace mqb::clickhouse::mirroring
