#include "mirrored_table.hpp"

#include "saved_rows.hpp"
#include "table_diff.hpp"

namespace mqb::clickhouse::mirroring {

namespace {

constexpr std::string_view diff_suffix = "_diff";

bool is_refusal(const sdk::failure& error) { return error.answer == sdk::status::rejected; }

std::uint64_t row_count(server& database, const stored_table& table) {
    return count_in(database.scan("SELECT count() FROM " + table.current_rows()).at(0).at(0));
}

bool has_shape_of(const stored_table& target, const stored_table& work) {
    const auto has_type = [&](const stored_column& column) {
        const stored_column* const own = target.find(column.name);
        return own == nullptr || own->type.name == column.type.name;
    };
    return target.has_key(work.key) && std::ranges::all_of(work.columns, has_type);
}

std::vector<new_column> definitions_of(const stored_table& table) {
    std::vector<new_column> columns;
    columns.reserve(table.columns.size());
    for (const stored_column& column : table.columns) columns.push_back({column.name, column.declaration});
    return columns;
}

}  // namespace

mirrored_table::mirrored_table(const mirror_context& context, table_name name, table_progress& progress)
    : context_(context), database_(context.database), editor_{context.database, context.item},
      name_(std::move(name)), work_name_{name_.database, "mqb_work_" + mirror::key_of(progress.route, progress.target)},
      progress_(progress) {
    const bool is_stored = resolve_witness();
    subject_ = &context_.follower.enter(progress_.schema, progress_.table, progress_.target, *this);
    if (!is_stored && progress_.has_moved_values)
        context_.follower.doubt(*subject_, "an interrupted key change omits a large value, which its repetition may take from another row");
}

// An insert into several partitions is not atomic.
bool mirrored_table::resolve_witness() {
    bool is_stored = progress_.witness.empty();
    try {
        const auto table = is_stored ? std::nullopt : describe_table(database_, {name_.database, progress_.witness});
        if (table && !table->is_partitioned) {
            const std::string condition = sdk::join(quoted_name(table->version), " = ", progress_.witness_version);
            is_stored = !database_.scan(sdk::join("SELECT 1 FROM ", table->name.sql(), " WHERE ", condition, " LIMIT 1")).empty();
        }
    } catch (const sdk::failure& error) {
        if (!is_refusal(error)) throw;
    }
    if (!is_stored) progress_.positions = progress_.earlier_positions;
    progress_.earlier_positions = progress_.positions;
    return is_stored;
}

void mirrored_table::settle() {
    context_.commit();
    if (progress_.witness.empty()) return;
    progress_.witness.clear();
    context_.state.save_progress({&progress_});
}

const stored_table* mirrored_table::find_target() {
    if (!is_described_) {
        target_.reset();
        if (auto table = describe_table(database_, name_)) target_.emplace(database_, std::move(table).value());
        is_described_ = true;
    }
    return target_ ? &target_->table() : nullptr;
}

// If it is missing.
const stored_table* mirrored_table::create_target() {
    if (find_target() == nullptr) {
        if (progress_.has_table) context_.follower.doubt(*subject_, "its copy has been dropped");
        if (auto table = editor_.create(name_)) target_.emplace(database_, std::move(table).value());
    }
    progress_.has_table = target_.has_value();
    return find_target();
}

row_buffer& mirrored_table::work() {
    if (work_) return *work_;
    std::optional<stored_table> table = describe_table(database_, work_name_);
    if (!table) throw sdk::rejected("its work table is gone");
    return work_.emplace(database_, std::move(table).value());
}

void mirrored_table::follow(const mirror::marker& notice) {
    settle();
    is_described_ = false;
    work_.reset();
    context_.follower.follow(*subject_, notice, *this);
}

std::size_t mirrored_table::apply(const mirror::row_message& message) {
    for (;;) {
        const mirror::destinations places = context_.follower.route(*subject_, message);
        if (!places.table && !places.work_table) return 0;
        try {
            if (message.what == mirror::row_message::kind::truncate) {
                truncate(message, places);
                return 0;
            }
            const std::size_t bytes = write(places);
            if (places.table && saving_ms_ == 0) saving_ms_ = context_.follower.saving_time(*subject_, message);
            return bytes;
        } catch (const sdk::failure& error) {
            if (!is_refusal(error) || !context_.follower.refuse(*subject_, message, error.what())) throw;
        }
    }
}

std::size_t mirrored_table::write(mirror::destinations places) {
    incoming& item = context_.item;
    item.decode(find_target());
    if (places.table) editor_.require_key_of(*create_target());
    if (places.work_table) editor_.require_key_of(work().table());
    std::optional<encoded_row> row, work_row;
    const auto encode = [&] {
        if (places.table) row = target_->encode(item);
        if (places.work_table) work_row = work_->encode(item);
    };
    try {
        encode();
    } catch (const sdk::failure&) {
        context_.commit();
        if (target_) target_->refresh();
        if (places.table) editor_.fit(*target_, item.columns());
        if (places.work_table) editor_.fit_work_table(*work_, find_target());
        encode();
    }
    if (work_row) work_->require_repeatable(*work_row);
    if ((row && row->moves_unchanged_values()) || (work_row && work_row->moves_unchanged_values())) doubt_repeatable_move();
    std::size_t bytes = 0;
    if (row) bytes += target_->add(std::move(*row));
    if (work_row) bytes += work_->add(std::move(*work_row));
    return bytes;
}

void mirrored_table::doubt_repeatable_move() {
    if (context_.is_ordered && position_of(context_.item.message(), context_.item.change())) return;
    context_.follower.doubt(*subject_,
                            "a key change omits a large value, which a redelivery may take from another row; use an ordered route from a "
                            "capture or from Kafka with source_metadata, or REPLICA IDENTITY FULL on the source table");
}

void mirrored_table::truncate(const mirror::row_message& message, mirror::destinations places) {
    if (context_.item.change().is_partition_truncate)
        return context_.follower.miss_removal(*subject_, "a partition was truncated, and its rows cannot be told from the others");
    if (context_.item.metadata("mqb.src.cdc").empty() && !subject_->record.is_announced)
        context_.follower.doubt(*subject_, "it was truncated, which is not ordered with the changes in other partitions of its topic");
    settle();
    if (places.table && find_target() != nullptr) {
        if (const std::uint64_t time_ms = context_.follower.saving_time(*subject_, message)) save_for_changes("1", time_ms);
        context_.follower.save_truncated_rows(*subject_, message, *this);
        database_.alter("TRUNCATE TABLE " + name_.sql());
    }
    if (places.work_table) database_.execute("TRUNCATE TABLE " + work_name_.sql());
}

// The messages in a buffer cannot be routed again, so a refusal drops them together with their destination.
void mirrored_table::flush_step(bool is_work, const std::function<void(row_buffer&)>& step) {
    std::optional<row_buffer>& buffer = is_work ? work_ : target_;
    if (!buffer || buffer->is_empty()) return;
    try {
        step(*buffer);
    } catch (const sdk::failure& error) {
        if (!is_refusal(error)) throw;
        buffer->clear();
        const std::string pass = is_work ? subject_->record.pass : "";
        const mirror::row_message message{.pass = pass};
        const auto is_destination = [&] {
            return is_work ? subject_->record.has_work_table : mirror::follower::destinations_of(*subject_, message).table;
        };
        while (is_destination())
            if (!context_.follower.refuse(*subject_, message, error.what()))
                throw sdk::bad_config("the mirror stops at a change for the table ", name_.text(),
                                      ", and resumes there when the route is restarted: ", error.what());
    }
}

// A pass delivers such a row later.
void mirrored_table::report_missing_rows(std::size_t count) {
    if (count == 0 || !subject_->record.pass.empty()) return;
    database_.host().count("changes_without_row", static_cast<std::int64_t>(count));
    context_.follower.doubt(*subject_,
                            "an update that omits a large value has found no row; REPLICA IDENTITY FULL on the source table prevents that");
}

void mirrored_table::prepare_commit() {
    progress_.witness.clear();
    progress_.has_moved_values = false;
    for (const bool is_work : {true, false})
        flush_step(is_work, [this, is_work](row_buffer& buffer) {
            const completion result = buffer.complete();
            report_missing_rows(result.dropped_rows);
            if (result.has_moved_values) progress_.has_moved_values = true;
            if (buffer.is_empty()) return;
            if (!is_work && saving_ms_ != 0) save_for_changes(buffer.replaced_rows(), saving_ms_);
            progress_.witness_version = buffer.last_version();
            progress_.witness = buffer.table().name.name;
        });
}

void mirrored_table::finish_commit() {
    for (const bool is_work : {true, false}) flush_step(is_work, &row_buffer::insert);
    saving_ms_ = 0;
    progress_.earlier_positions = progress_.positions;
}

mirror::table_survey mirrored_table::survey() {
    mirror::table_survey found;
    try {
        found.has_rows = find_target() != nullptr && has_rows(database_, *find_target());
    } catch (const sdk::failure& error) {
        if (!is_refusal(error)) throw;
        found.has_rows = true;  // the first write reports the refusal
    }
    found.is_filtered = !context_.item.metadata(mirror::filtered_key).empty();
    found.was_mirrored = progress_.has_table;
    found.is_ahead = progress_.is_ahead_of(context_.item.change());
    if (const auto partition = context_.item.message().metadata().get("mqb.src.kafka_partition")) found.lane = sdk::text_form(*partition);
    if (found.has_rows) found.rival = context_.state.rival_of(progress_);
    if (progress_.positions.size() > 1)
        found.disorder =
            sdk::join("its changes have come through several partitions, which keep no order; send each table through one, then ",
                      repair_policy_of(database_.settings()).reset_advice);
    if (context_.item.metadata("mqb.src.cdc").empty() && found.lane.empty())
        found.disorder = "a repair needs as input a capture, or Kafka with source_metadata";
    return found;
}

mirror::definition_outcome mirrored_table::define(const mirror::marker& notice) {
    const incoming& item = context_.item;
    const bool is_new = find_target() == nullptr;
    if (create_target() == nullptr) return {.is_missing = true};
    if (is_new) return {};
    mirror::definition_outcome outcome;
    const bool is_repeated = progress_.is_past(item.change());  // an edit could then undo later changes
    bool needs_pass = false;
    for (const mirror::column_edit& edit : notice.edits)
        if (is_repeated || !editor_.apply(*target_, edit)) needs_pass = true;
    const stored_table& table = target_->table();
    if (!editor_.may_replace(table)) editor_.require_key_of(table);
    outcome.has_other_key = !item.key().empty() && !table.has_key(item.key());
    if (notice.edits.empty() && item.describes_rows()) needs_pass = editor_.fit(*target_, item.columns());
    if (needs_pass && has_rows(database_, table)) outcome.pass_reason = "its columns have changed";
    return outcome;
}

void mirrored_table::drop() {
    if (progress_.is_past(context_.item.change())) throw sdk::rejected("its source has dropped it and created it again");
    database_.alter("DROP TABLE IF EXISTS " + name_.sql());
    is_described_ = false;
    progress_.has_table = false;
}

void mirrored_table::create_work_table(const mirror::marker& /*begin*/) {
    work_.emplace(database_, editor_.create_work_table(work_name_, find_target()));
}

void mirrored_table::drop_work_table() {
    work_.reset();
    drop_table(database_, work_name_);
    drop_table(database_, work_name_.with_suffix(diff_suffix));
}

mirror::difference_counts mirrored_table::compare(const mirror::marker& /*end*/) {
    const table_diff diff(database_, work_name_.with_suffix(diff_suffix));
    diff.find(work().table(), find_target());
    counts_ = diff.counts();
    counts_.source_rows = row_count(database_, work().table());
    counts_.target_rows = counts_.source_rows - counts_.missing + counts_.extra;
    return counts_;
}

std::vector<std::string> mirrored_table::extra_keys(std::size_t max_keys) {
    return table_diff(database_, work_name_.with_suffix(diff_suffix)).extra_keys(max_keys);
}

void mirrored_table::repair(const mirror::marker& end, const mirror::repair_plan& plan, const mirror::saving_times& times) {
    const stored_table& source = work().table();
    const bool saves = plan.saves_extra || plan.saves_different;
    if (find_target() == nullptr && counts_.source_rows == 0) return;
    if (target_) editor_.fit(*target_, definitions_of(source));
    if (!target_ || !has_shape_of(target_->table(), source)) {
        const std::uint64_t kept = (plan.deletes ? 0 : counts_.extra) + (plan.overwrites ? 0 : counts_.different);
        if (kept != 0)
            throw sdk::rejected("its key or a type has changed, and a new table would lack ", kept, " rows that must be kept; rename ",
                                name_.text());
        return replace_target(end, saves);
    }
    if (counts_.missing + counts_.extra + counts_.different == 0) return;
    const table_diff diff(database_, work_name_.with_suffix(diff_suffix));
    if (saves) save_for_repair(diff.rows_to_save(source, plan), times.repair_ms);
    is_described_ = false;  // the buffer's next version becomes too low
    diff.repair(source, target_->table(), plan);
}

void mirrored_table::save_for_repair(std::string_view condition, std::uint64_t time_ms) try {
    const saved_rows saved(database_, target_->table(), time_ms);
    saved.save(condition);
    database_.host().warning(mirror::repair_saving_text(name_.text(), saved.report()));
} catch (const sdk::failure& error) { throw sdk::failure(error.answer, mirror::saving_failure_text(error.what())); }

void mirrored_table::save_for_changes(std::string_view condition, std::uint64_t time_ms) {
    const saved_rows saved(database_, target_->table(), time_ms);
    if (saved.save(condition)) database_.host().warning(mirror::change_saving_text(name_.text(), saved.report()));
}

// The earlier table keeps its rows, because ClickHouse would have to rewrite it to delete some.
void mirrored_table::save_all_rows(std::uint64_t time_ms, std::uint64_t /*earlier_ms*/) try {
    const saved_rows saved(database_, target_->table(), time_ms);
    if (saved.save("1")) database_.host().warning(mirror::truncate_saving_text(name_.text(), saved.report()));
} catch (const sdk::failure& error) {
    if (!is_refusal(error)) throw;
    throw sdk::rejected(mirror::change_saving_failure_text(name_.text(), error.what()));
}

// ClickHouse cannot change a sorting key. The work table loses its name first, so that a repeated `end` cannot exchange them back.
void mirrored_table::replace_target(const mirror::marker& end, bool saves) {
    const config& settings = database_.settings();
    if (target_ ? !editor_.may_replace(target_->table()) : !settings.allows_change("create"))
        throw sdk::rejected("the table ", name_.text(), " needs the key and the types of its source; create it again");
    is_described_ = false;
    progress_.has_table = true;
    const table_name former{name_.database, sdk::join("mqb_former_", name_.name, '_', end.pass)};
    database_.alter(sdk::join("RENAME TABLE ", work_name_.sql(), " TO ", (target_ ? former : name_).sql()));
    if (!target_) return;
    database_.alter(sdk::join("EXCHANGE TABLES ", former.sql(), " AND ", name_.sql()));
    if (settings.drop_tables && !saves) return drop_table(database_, former);
    database_.host().warning("the table ", name_.text(), " was replaced, because its key or a type has changed; the old one stays as ",
                             former.text(), " until you drop it");
}

}  // namespace mqb::clickhouse::mirroring
