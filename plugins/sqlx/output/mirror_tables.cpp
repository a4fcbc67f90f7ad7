#include "mirror_tables.hpp"

#include "catalog_actions.hpp"

#include "mirror/pass_rows.hpp"

namespace mqb::sqlx {

namespace {

constexpr std::string_view lost_commits = "the target has lost commits, as after a restore or a failover";

mirror::repair_policy repair_policy_of(const sdk::context& context, const config& options, const mirror_records& records) {
    mirror::repair_policy policy = records.policy_for(options);
    if (sdk::must_commit_stamps(context)) policy.repairs = false;
    return policy;
}

mirror::follower::environment environment_of(sdk::host_ref host) {
    return {.warn = [host](const std::string& text) { host.warning(text); },
            .inform = [host](const std::string& text) { host.log(MQB_LOG_INFO, text); }};
}

mirror::row_message row_message_of(const outgoing& item) {
    using kind = mirror::row_message::kind;
    if (item.change.is_snapshot) return {kind::snapshot_row, item.metadata(mirror::pass_key)};
    mirror::row_message message{.precedes_rows = !item.metadata(mirror::unread_key).empty()};
    if (item.change.action == changes::operation::remove) message.what = kind::removal;
    if (item.change.action == changes::operation::truncate) message.what = kind::truncate;
    return message;
}

std::optional<table_description> describe_if_allowed(connection& database, const std::string& name) {
    if (name.empty()) return {};
    try {
        return database.describe(name);
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        return {};
    }
}

std::vector<table_id> children_of(connection& database, const table_id& parent) {
    constexpr std::string_view sqlite_references =
        R"(SELECT '', m.name, '', '', k."table" FROM sqlite_master m, pragma_foreign_key_list(m.name) k WHERE m.type = 'table')";
    const std::string_view references = database.language.text.references_query;
    std::vector<table_id> children;
    for (const auto& row : database.rows(database.sql(references.empty() ? sqlite_references : references)))
        if (table_id{row.at(3), row.at(4)} == parent) children.push_back({row.at(0), row.at(1)});
    return children;
}

}  // namespace

mirror_tables::mirror_tables(const sdk::context& context, const config& options, table_mappers& mappers)
    : config_(options), mappers_(mappers), owner_(sdk::join(context.route(), '\n', context.path())),
      is_sequential_(context.concurrency() <= 1), records_(context, options),
      follower_(repair_policy_of(context, options, records_), records_, environment_of(context.host())) {}

void mirror_tables::open(const output_context& output) {
    context_.emplace(mirror_context{output, records_, mappers_, cancellation_, owner_, is_sequential_});
    records_.open(output.database, &output.writer);
    follower_.open();
    topics_.open(records_);
}

void mirror_tables::close() noexcept {
    work_mappers_.clear();
    skipped_tables_.clear();
    checked_directions_.clear();
    context_.reset();
    subject_ = nullptr;
}

bool mirror_tables::map(const outgoing& item) {
    follower_.require_no_cut_over();
    require_direction(item);
    if (item.is_marker) return follow(item);
    batch_writer& writer = context_->output.writer;
    const std::string& name = mappers_.name_of(item);
    const mirror::row_message message = row_message_of(item);
    for (;;) {
        try {
            const bool has_rows = write(item, name, message);
            subject_ = nullptr;
            return has_rows;
        } catch (const sdk::failure& failure) {
            mirror::follower::table* const subject = follower_.find(item.source_schema(), item.source_table());
            const bool is_refusal = failure.answer == sdk::status::rejected || failure.answer == sdk::status::bad_config;
            if (!is_refusal || writer.has_failed() || subject == nullptr || culprit_ == culprit::route) throw;
            writer.pending().withdraw(item.ticket);
            writer.drain();
            const mirror::row_message pass_row{.pass = subject->record.pass};
            if (!follower_.refuse(*subject, culprit_ == culprit::work_table ? pass_row : message, failure.what())) throw;
        }
    }
}

void mirror_tables::require_direction(const outgoing& item) {
    const std::string_view mirror_of = item.metadata(mirror_of_key);
    if (mirror_of.empty()) return;
    const std::string name = item.is_marker ? name_of_marker(item) : mappers_.name_of(item);
    if (checked_directions_.contains(name)) return;
    const std::string refusal = records_.direction_refusal(name, mirror_of);
    if (!refusal.empty()) throw sdk::bad_config(refusal);
    checked_directions_.insert(name);
}

// Empty if the template needs more than a marker has. The survey reports that.
std::string mirror_tables::name_of_marker(const outgoing& item) {
    try {
        return mappers_.name_of(item);
    } catch (const sdk::failure& failure) {
        if (failure.answer != sdk::status::rejected) throw;
        return {};
    }
}

bool mirror_tables::write(const outgoing& item, const std::string& name, const mirror::row_message& message) {
    const output_context& output = context_->output;
    culprit_ = culprit::table;
    mirrored_table target(context_.value(), item, name);
    subject_ = &follower_.enter(item.source_schema(), item.source_table(), name, target);
    if (!message.pass.empty()) follower_.count_row(*subject_, item.message);
    if (message.what == mirror::row_message::kind::truncate && config_.policy().truncates == truncate_policy::ignore)
        follower_.keep_truncated_rows(*subject_);
    const mirror::destinations places = mirror::follower::destinations_of(*subject_, message);
    const bool is_pending = !item.change.is_snapshot && subject_->record.is_announced && !item.metadata("cdc.snapshot_pending").empty();
    if (is_pending || (!places.table && !places.work_table)) return skip(item, name, message);
    work_mapper* const work = places.work_table ? &work_mapper_of(target, name) : nullptr;
    culprit_ = culprit::table;
    table_mapper& mapper = mappers_.get(name);
    if (!mapper.prepare(item)) return mapper.pass(item);
    if (places.table) mapper.save_replaced_rows(follower_.saving_time(*subject_, message));
    if (!admit(item, *mapper.table())) return true;
    const topic_guard::finding order = topics_.check_change(item, !mapper.table()->key.empty());
    if (!order.doubt.empty()) follower_.doubt(*subject_, order.doubt);
    if (order.stops_route) throw sdk::bad_config(order.doubt);
    if (work != nullptr) {
        follower_.route(*subject_, message);
        culprit_ = culprit::work_table;
        work->plan(item, mapper);
    }
    culprit_ = culprit::table;
    if (places.table) {
        const bool is_restart = item.change.is_snapshot && mapper.table()->key.empty() && !item.metadata("cdc.snapshot_restart").empty();
        if (is_restart && item.is_direct()) follower_.note_reload(*subject_);  // Kafka may have delivered other rows first
        if (message.what == mirror::row_message::kind::truncate && mapper.empties_table(item))
            follower_.save_truncated_rows(*subject_, message, target);
        mapper.write(item);
    }
    if (work != nullptr) work->add_rows(item.ticket);
    record(item, output.writer.pending());
    return true;
}

// False: the message is a repeat, and has got its row.
bool mirror_tables::admit(const outgoing& item, const table_description& table) {
    const output_context& output = context_->output;
    culprit_ = culprit::route;
    if (output.positions->admit(item, table, output.writer)) return true;
    add_skipped_row(output.writer.pending(), item.ticket);
    return false;
}

void mirror_tables::record(const outgoing& item, bulk& batch) {
    if (batch.rows().empty() || batch.rows().back().ticket != item.ticket) add_skipped_row(batch, item.ticket);
    context_->output.positions->record(item, batch);
}

// It needs no mapper, which may be what has failed.
bool mirror_tables::skip(const outgoing& item, const std::string& name, const mirror::row_message& message) {
    const output_context& output = context_->output;
    culprit_ = culprit::route;
    if (!skipped_tables_.contains(name)) skipped_tables_.emplace(name, describe_if_allowed(output.writer.drain(), name));
    const std::optional<table_description>& table = skipped_tables_.at(name);
    if (table && !admit(item, table.value())) return true;
    if (!subject_->record.obstacle.empty()) output.host.count("changes_set_aside", 1);
    follower_.route(*subject_, message);
    if (table) {
        record(item, output.writer.pending());
    } else {
        output.positions->pass(item, output.writer);
        add_skipped_row(output.writer.pending(), item.ticket);
    }
    return true;
}

work_mapper& mirror_tables::work_mapper_of(const mirrored_table& target, const std::string& name) {
    culprit_ = culprit::work_table;
    std::unique_ptr<work_mapper>& work = work_mappers_[name];
    if (!work) work = std::make_unique<work_mapper>(context_->output, target.open_work_table(), name);
    return *work;
}

// A marker takes effect before its position is stored, so a crash repeats it.
bool mirror_tables::follow(const outgoing& item) {
    const output_context& output = context_->output;
    topics_.check_marker(item);
    const mirror::marker notice = mirror::decode_marker(item.metadata(mirror::marker_key));
    may_have_orphans_ = true;
    const std::string name = name_of_marker(item);
    connection& database = output.writer.drain();
    work_mappers_.erase(name);
    skipped_tables_.erase(name);
    mirrored_table target(context_.value(), item, name);
    try {
        subject_ = &follower_.enter(item.source_schema(), item.source_table(), name, target);
    } catch (const sql_error& error) {
        if (error.answer != sdk::status::bad_config) throw;
        subject_ = follower_.find(item.source_schema(), item.source_table());  // the marker meets the same error
    }
    std::optional<table_description> table = describe_if_allowed(database, name);
    if (!table || admit(item, table.value())) {
        const bool was_set_aside = !subject_->record.obstacle.empty();
        follower_.follow(*subject_, notice, target);
        if (subject_->record.is_dropped && subject_->record.refusal.empty() && !config_.drop_tables) target.drop();  // only its cascades
        doubt_children(target.affected_children(), false);
        const bool is_back = was_set_aside && subject_->record.obstacle.empty();
        if (is_back && table && !item.change.source.starts_with("postgres/")) doubt_children(children_of(database, table->location), true);
        if (!table || notice.kind == mirror::marker_kind::drop) {
            table = describe_if_allowed(database, name);
            if (table) output.positions->admit(item, table.value(), output.writer);
        }
        add_skipped_row(output.writer.pending(), item.ticket);
        if (table && subject_->record.refusal.empty()) output.positions->record(item, output.writer.pending());
    }
    subject_ = nullptr;
    return true;
}

void mirror_tables::stage(std::vector<statement>& statements) {
    records_.bypass_writer([this] { follower_.save_row_counts(); });
    if (!statements.empty()) topics_.stage(records_, statements);
}

// A work table remains if its pass was abandoned, or its table was dropped or renamed.
void mirror_tables::drop_orphans() {
    bool has_open_pass = false;
    follower_.for_each([&](const mirror::follower::table& other) { has_open_pass = has_open_pass || other.record.has_work_table; });
    if (has_open_pass) return;
    connection& database = context_->output.writer.drain();
    try {
        repair::drop_work_tables(database, owner_);
    } catch (const sql_error& error) {
        if (error.answer == sdk::status::disconnected) throw;
        context_->output.host.warning("cannot drop a work table that is no longer needed: ", error.what());
    }
    may_have_orphans_ = false;
}

void mirror_tables::doubt_children(const std::vector<table_id>& children, bool has_missed_cascades) {
    if (children.empty()) return;
    follower_.for_each([&](mirror::follower::table& other) {
        const table_id named = table_id::parse(other.record.target);
        const auto is_named = [&](const table_id& child) {
            return lower_case(child.name) == lower_case(named.name) &&
                   (named.schema.empty() || lower_case(child.schema) == lower_case(named.schema));
        };
        if (&other == subject_ || std::ranges::none_of(children, is_named)) return;
        if (has_missed_cascades)
            follower_.miss_removal(other, "it has missed the cascades of a table that was set aside");
        else
            follower_.doubt(other, "a repair has deleted rows to which its rows refer");
    });
}

// While a table is copied for the first time, a change can precede its row.
bool mirror_tables::doubt(std::string_view reason, doubt_kind kind) {
    if (subject_ == nullptr) return false;
    const mirror::table_record& stored = subject_->record;
    const bool is_covered = kind == doubt_kind::row && stored.state() == mirror::table_state::copying;
    if (is_covered)
        follower_.miss_change(*subject_);
    else
        follower_.doubt(*subject_, reason);
    return true;
}

bool mirror_tables::absorb_refusal(sdk::message_view message, const std::string& reason) {
    changes::reader reader(config_.format, {}, event_settings_of(config_));
    const outgoing item{0, 0, message, reader.read(message), reader};
    mirror::follower::table* const subject = follower_.find(item.source_schema(), item.source_table());
    if (subject == nullptr || item.source_table().empty()) return false;
    records_.open(context_->output.database);  // the pending rows must not overtake the refused ones
    return follower_.refuse(*subject, row_message_of(item), reason);
}

bool mirror_tables::note_loss(bool is_accepted, bool can_ask_capture, bool is_dry_run) {
    records_.open(context_->output.database);  // a write would stop at the loss
    follower_.open();
    const bool is_repaired = can_ask_capture && follower_.expects_passes();
    if ((is_repaired || is_accepted) && !is_dry_run) follower_.doubt_all(lost_commits);
    records_.open(context_->output.database, &context_->output.writer);
    return is_repaired;
}

std::vector<mirror::finding> mirror_tables::serve_catalog(const mirror::report& request) {
    const output_context& output = context_->output;
    std::vector<mirror::finding> findings = serve_catalog_action(output.host, config_, output.writer.drain(), records_, request);
    if (request.action == mirror::report_action::cut_over) follower_.cut_over(findings);
    return findings;
}

// Reading the verdicts waits for the running transaction, so a busy mirror does it rarely.
mirror::report mirror_tables::status(const mirror::report& input, bool has_old_loss) {
    if (has_old_loss && !std::exchange(has_noted_old_loss_, true)) follower_.doubt_all(lost_commits);
    const std::chrono::milliseconds period(context_->output.writer.is_running() ? 3000 : 500);
    if (verdicts_read_.is_due(period) || !std::exchange(has_read_verdicts_, true)) follower_.read_verdicts();
    if (may_have_orphans_) drop_orphans();
    return follower_.status(input);
}

}  // namespace mqb::sqlx
