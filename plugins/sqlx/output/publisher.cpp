#include "publisher.hpp"

#include "init_statements.hpp"
#include "target_rules.hpp"

#include "changes/markers.hpp"
#include "drivers/drivers.hpp"
#include "sql/query_kind.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::sqlx {

namespace {

// Empty without the source metadata of a Kafka input.
std::string kafka_place_of(sdk::message_view message) {
    std::string place;
    for (const std::string_view part : {"topic", "partition", "offset"})
        if (const auto entry = message.metadata().get(sdk::join("mqb.src.kafka_", part)))
            place += sdk::join(place.empty() ? " in " : ", ", part, ' ', sdk::text_form(entry.value()));
    return place;
}

void warn_of_money(sdk::host_ref host, connection& database, const std::string& table_name) {
    if (!database.money.has_comma || table_name.empty()) return;
    const std::optional<table_description> table = database.describe(table_name);
    if (!table) return;
    for (const column& target : table->columns)
        if (target.base_type.starts_with("money"))
            host.warning("the column ", broker::quoted(target.name),
                         " can store 12.34 as 1234, because the server's lc_monetary has a "
                         "decimal comma; set portable_values: true, or use the type numeric");
}

// A marker writes no row, but is not lost.
auto unwritten_outcome(const std::optional<sdk::message_view>& message) {
    return message && changes::is_marker(*message) ? MQB_DELIVERED : MQB_DISCARDED;
}

}  // namespace

publisher::publisher(const sdk::context& made, const config& with)
    : ordered_publisher(made, with), config_(with.for_side(MQB_SIDE_PUBLISHER)), distance_(made), limit_(made.byte_budget()),
      probe_(host(), config_, made.requires_order()),
      reader_(
          with.format, [this](const std::string& text) { host().warn(text); }, event_settings_of(with)),
      retries_refused_(made.input_promises(MQB_REDELIVERS_REFUSED)), is_connect_check_(support::is_connect_check(made)) {
    if (config_.comparison) {
        comparison_ = std::make_unique<comparison_output>(made, config_, reader_);
        return;
    }
    if (config_.mirror) positions_ = std::make_unique<mirror_positions>(made, config_.trust_topic_order);
    if (positions_ && !positions_->is_replay()) {
        tables_ = std::make_unique<mirror_tables>(made, config_, mappers_);
        positions_->doubt = std::bind_front(&mirror_tables::doubt, tables_.get());
    }
    if (sdk::must_commit_stamps(made))
        scope_ = config_.exactly_once_scope.value_or(std::string(made.route()));
    else if (config_.exactly_once_scope || config_.stall_timeout_ms != config::default_stall_timeout_ms)
        host().warning("exactly_once_scope and stall_timeout have no effect without `require: [exactly_once]`");
    if (scope_) witness_.emplace(made, sdk::join(*scope_, '/', std::string_view(config_.table)), config_.accept_loss_until.value_or(""));
    if (positions_ && positions_->can_follow_logs() && config_.columns) {
        witness_.emplace(made, sdk::join("mirror ", made.route()), config_.accept_loss_until.value_or(""));
        mirror_logs_ = std::make_unique<mirror_logs>(made, *witness_);
        positions_->follow(*mirror_logs_);
    }
    if (witness_) witness_->read_again_until(config_.read_again_until.value_or(""));
    if (config_.load_mode != load_policy::append) load_ = std::make_unique<atomic_load>(made, config_);
    keeps_order_ = config_.keep_order || made.requires_ordered_retry();
    config_.warn_of_server_risks(host());
    // A route's own SQL can leave anything in its session. Mirrors and stamps check each new session for a restored database.
    const bool has_query = !config_.insert_query.text.empty() || !config_.lookup_query.text.empty();
    const dialect& language = dialect_of(config_.url);
    const bool needs_own_session = has_query || config_.mirror || scope_ || load_ || !language.traits.is_server;
    if (config_.pool_size > 0 && !needs_own_session) pooled_ = std::make_unique<pooled_connection>(host(), language, config_.pool_size);
    if (!has_query) return;
    query_shape_ = std::make_shared<const row_shape>(row_shape{row_shape::form::single, query_.emplace(config_.query()).sql()});
}

publisher::~publisher() {
    if (pooled_) pooled_->interrupt();  // open() may be waiting for a session
    stop();
}

// interrupt() would come too late for a route whose shutdown timeout has expired.
void publisher::cancel(std::uint64_t id) {
    ordered_publisher::cancel(id);
    if (pooled_) pooled_->cancel_wait();
}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    const bool is_always_ordered = with.keep_order || with.mirror || with.stop_at_refusal;
    all.set(is_always_ordered ? MQB_ORDERED_RETRY : MQB_ORDERS_ON_REQUEST);
    if (!with.lookup_query.text.empty()) return all.responds();
    if (with.load_mode == load_policy::append) all.set(MQB_COMMITS_STAMPS);
    const std::string query = lower_case(with.insert_query.text);
    const bool ignores_duplicates = query.find("do nothing", query.find("on conflict")) != std::string::npos;
    return with.key || with.mirror || ignores_duplicates ? all.idempotent() : all;
}

void publisher::open() {
    connect_and_prepare();
    if (database_ == nullptr) return;
    for (const std::string& name : database_->created_tables) report_created(sdk::join("the table '", name, '\''));
}

void publisher::connect_and_prepare() {
    begin_connection();
    broker::reread_secrets(config_);
    if (comparison_) return comparison_->open(cancellation_);
    if (load_ && load_->has_failed()) return;  // an error here would be retried, whereas the next send fails the route
    if (!is_initialized_) is_initialized_ = run_init_statements(config_, is_connect_check_, cancellation_);
    const bool looks_up = !config_.lookup_query.text.empty();
    open_connection();
    distance_.measure([this] { database_->execute(database_->language == mariadb_dialect() ? "DO 1" : "SELECT 1"); });
    batch_writer::outcomes report;
    report.written = [this](const bulk::row& row) {
        if (mirror_logs_) mirror_logs_->confirm();
        if (tables_) tables_->confirm();
        confirmed(row.ticket, row.shape->kind == row_shape::form::skip ? unwritten_outcome(message_of(row.ticket)) : MQB_DELIVERED);
    };
    report.submitting = [this](broker::ticket last, std::vector<statement>& statements) {
        if (tables_) tables_->stage(statements);
        if (mirror_logs_) mirror_logs_->stage(last, statements);
    };
    report.refused = [this](broker::ticket number, const batch_writer::refusal& refusal) {
        const std::optional<sdk::message_view> message = message_of(number);
        if (tables_ && message && tables_->absorb_refusal(message.value(), refusal.reason))
            throw sdk::disconnected("a table has refused a change, so the changes of the others are sent again");
        const std::optional<sdk::message_view> refused_message = message_of(number);
        const std::string note = refused_message ? types_.field_note(refusal.column, refused_message->metadata()) : "";
        refuse(number, refusal.reason + note);
    };
    report.duplicate = [this](broker::ticket number) { skip_duplicate(number); };
    report.failed = [this](broker::ticket number, const std::string& reason) {
        put_off(number, reason);
        if (keeps_order_) throw sdk::disconnected(reason);  // returns the later messages unsent
    };
    row_probe* const probe = scope_ || load_ || config_.mirror || config_.stop_at_refusal ? nullptr : &probe_;
    if (scope_) {
        const auto finder = [this](broker::ticket number) { return stamp_of(number); };
        stamps_ = std::make_unique<stamped_transaction>(host(), config_, *database_, scope_.value(), finder, retries_refused_, *witness_);
    }
    writer_ = std::make_unique<batch_writer>(host(), config_, *database_, limit_, std::move(report), stamps_.get(), probe);
    if (stamps_) witness_->reconnect(std::bind_front(&publisher::check_marks, this));
    if (!pooled_ && !config_.mirror && !config_.portable_values) database_->language.use_server_interval_style(*database_);
    if (query_) {
        if (config_.create) database_->create_queue_table(config_.table);
        database_->use_server_sql_mode();
        if (looks_up) return;
        warn_of_money(host(), *database_, config_.table);
        numbered_column_ = database_->language.column_that_replaces_zero(*database_, table_id::parse(config_.table));
        if (!names_column(query_->sql(), numbered_column_)) numbered_column_.clear();
        return;
    }
    if (config_.mirror) database_->language.prepare_mirror_session(*database_, config_.create);
    if (positions_) positions_->open(*database_);
    if (tables_) tables_->open({host(), config_, *database_, *writer_, positions_.get()});
    if (mirror_logs_) witness_->reconnect(std::bind_front(&publisher::check_marks, this));
    if (!config_.table.has_tokens() && is_initialized_) mappers_.get(config_.table);
}

sdk::status publisher::control(sdk::control_call& call) {
    if (load_ && call.name() == "input.ended")
        return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
            taken->answer(load_->conclude(taken->request()));
            taken.complete(sdk::status::done);
        });
    const bool is_of_tables = call.name() == mirror::tables_control && (tables_ || comparison_);
    if (!is_of_tables && (call.name() != sdk::positions_control || !witness_)) return ordered_publisher::control(call);
    const auto responder = is_of_tables ? &publisher::report_tables : &publisher::compare_positions;
    return hand_over(call, [this, responder](sdk::operation<sdk::control_call>& taken) {
        if (why_closed() == nullptr) guarded([&] { taken->answer((this->*responder)(taken->request())); });
        if (why_closed() != nullptr) return taken.complete(*why_closed());
        taken.complete(sdk::status::done);
    });
}

std::string publisher::report_tables(std::string_view request) {
    if (comparison_) return mirror::encode_report(comparison_->status());
    const mirror::report input = mirror::decode_report(request);
    if (input.action == mirror::report_action::check || input.action == mirror::report_action::cut_over)
        return mirror::encode_report({.findings = tables_->serve_catalog(input)});
    return mirror::encode_report(tables_->status(input, mirror_logs_ && mirror_logs_->has_old_loss()));
}

std::string publisher::compare_positions(std::string_view request) {
    is_dry_run_ = tables_ && sdk::decode_report(request).value_or(sdk::position_report()).is_dry_run;
    const std::string response = witness_->serve(request, [this](std::span<const sdk::commit_mark> marks) {
        writer_->finish(true);
        return check_marks(marks);
    });
    return mirror_logs_ ? mirror_logs_->explain(response) : response;
}

std::vector<std::optional<sdk::mark_loss>> publisher::check_marks(std::span<const sdk::commit_mark> marks) {
    if (!mirror_logs_) return stamps_->check(marks);
    std::vector<std::optional<sdk::mark_loss>> losses = mirror_logs_->check(marks, config_);
    if (!repairs_losses(marks, losses)) return losses;
    witness_->forget_if([](const sdk::commit_mark&) { return true; });
    return std::vector<std::optional<sdk::mark_loss>>(marks.size());
}

// Reading a log again is cheaper than a repair. Only the marks of the route's own capture have an incarnation.
bool publisher::repairs_losses(std::span<const sdk::commit_mark> marks, std::span<const std::optional<sdk::mark_loss>> losses) {
    const std::uint64_t accepted_ms = sdk::accepted_loss_ms(config_.accept_loss_until.value_or(""));
    bool is_accepted = false;
    bool needs_capture = false;
    for (std::size_t i = 0; i < marks.size(); ++i) {
        if (!losses[i]) continue;
        if (marks[i].time_ms <= accepted_ms) is_accepted = true;
        if (!marks[i].incarnation.empty() && !mirror_logs_->can_read_again(marks[i])) needs_capture = true;
    }
    return (is_accepted || needs_capture) && tables_->note_loss(is_accepted, needs_capture, is_dry_run_);
}

void publisher::open_connection() {
    if (pooled_) {
        database_ = pooled_.get();
        return warn_of_durability(pooled_->open(config_));
    }
    const bool looks_up = !config_.lookup_query.text.empty();
    own_session_ = connect_to(config_, looks_up ? access::read : config_.create ? access::create : access::write, cancellation_);
    database_ = own_session_.get();
    if (!looks_up) warn_of_durability(database_->language.request_durable_commits(*database_, scope_.has_value()));
    if (!load_) return;
    load_->open(std::move(own_session_));
    database_ = load_.get();
}

// Also between the transactions of a busy output, so that the others get their turn.
void publisher::release_idle_session() noexcept {
    if (pooled_ && !writer_->is_running()) pooled_->release();
}

void publisher::serve() {
    if (!writer_) return;
    writer_->finish(false);
    release_idle_session();
}

// The transaction of a cancelled send still needs its timeout.
broker::clock::time_point publisher::next_idle_turn() noexcept {
    return writer_ && writer_->is_running() ? broker::clock::time_point() : broker::clock::time_point::max();
}

void publisher::warn_of_durability(std::span<const std::string_view> remedies) {
    for (const std::string_view remedy : remedies)
        if (durability_remedies_.insert(remedy).second)
            host().warn(sdk::join("a crash of the database's machine can lose acknowledged messages; ", remedy));
}

void publisher::close() noexcept {
    if (comparison_) comparison_->close();
    if (tables_) tables_->close();
    mappers_.clear();
    writer_.reset();
    stamps_.reset();
    database_ = nullptr;
    own_session_.reset();
    if (load_) load_->close();
    if (pooled_) pooled_->close();
}

std::unique_ptr<table_mapper> publisher::make_mapper(const std::string& table_name) {
    if (!config_.mirror) warn_of_money(host(), *database_, table_name);
    return std::make_unique<table_mapper>(output_context{host(), config_, *database_, *writer_, positions_.get()}, table_name);
}

void publisher::try_permissions() {
    if (comparison_) return;
    if (!is_initialized_) return host().info("the table is not checked, because only a run executes init_statements that can change data");
    if (stamps_) try_state_permissions(*database_);
    if (query_) {
        database_->check_statement(query_->sql());
    } else if (!config_.table.has_tokens()) {
        mappers_.get(config_.table).try_permissions();
    } else if (config_.mirror) {
        warn_of_triggers(host(), *database_, {});
        warn_of_missing_privileges(host(), *database_, {});
    }
}

void publisher::warn_of_zero(values bound) {
    if (numbered_column_.empty() || std::ranges::none_of(bound, [](value cell) { return cell.data == "0"; })) return;
    host().warning("insert_query: a message has the value 0, which the AUTO_INCREMENT column ", broker::quoted(numbered_column_),
                   " would replace with a new number; to store 0 there, use columns: auto or the sql_mode NO_AUTO_VALUE_ON_ZERO");
    numbered_column_.clear();
}

values publisher::bind(sdk::message_view message) {
    const values bound = query_.value().bind(host(), message);
    std::size_t bytes = 0;
    for (const value one : bound) bytes += one.data.size();
    if (bytes > database_->max_statement_bytes())
        throw sdk::rejected("the values have ", bytes, " bytes, and the server accepts ", database_->max_statement_bytes());
    warn_of_zero(bound);
    return bound;
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (load_) load_->require_intact();
    require_no_gap();
    if (comparison_) {
        comparison_->take(message);
        confirmed(number);
        return true;
    }
    if (!tables_ && changes::is_marker(message)) {
        confirmed(number);
        return true;
    }
    if (!config_.lookup_query.text.empty()) return turn_.is_due(tick) ? (hurry(), false) : (look_up(number, message), true);
    if (writer_->is_full()) return false;
    write(number, message);
    return true;
}

// False: the message is ignored. A mirror leaves out the tables in which a bridge keeps its state.
bool publisher::map(broker::ticket number, sdk::message_view message) {
    static constexpr changes::change plain_record;
    if (query_) {
        if (placeholders_.is_first_in(message.text())) host().warn(changes::placeholder_watch::warning);
        writer_->pending().add(number, query_shape_, bind(message));
        return true;
    }
    const changes::change& change = config_.columns ? reader_.read(message) : plain_record;
    const bool follows_keys =
        config_.mirror && config_.create && config_.format != changes::format::debezium && change.server == changes::origin::mysql;
    const bool is_marker = changes::is_marker(message) && !change.table.empty();
    if ((change.action == changes::operation::none && !follows_keys && !is_marker) || (config_.mirror && change.table.starts_with("mqb_")))
        return false;
    if (stamps_ && (change.table == log_table_name || change.table == id_table_name)) return false;
    if (change.action == changes::operation::remove) expects_tombstones_ = true;
    // Such a tombstone follows a delete event, and may lack what the template of `table` needs.
    if (change.action == changes::operation::tombstone && config_.format == changes::format::debezium && deletes_ != delete_policy::apply) {
        if (deletes_ == delete_policy::by_default && !std::exchange(expects_tombstones_, true))
            host().warn("a tombstone without a delete event was skipped; set on_delete: delete to delete its row");
        return false;
    }
    outgoing item{number, turns_, message, change, reader_, {}, is_marker};
    if (config_.mirror && change.table.empty() && item.metadata("postgres.operation") == "message") return false;
    if (config_.columns && config_.format == changes::format::row) item.row_type = types_.read(message.metadata());
    const bool has_state = tables_ && !item.source_table().empty();
    if (has_state ? tables_->map(item) : mappers_.get(mappers_.name_of(item)).map(item)) return true;
    if (!stamps_) return false;
    // The stamp is committed, because a redelivery could find a row to change.
    add_skipped_row(writer_->pending(), number);
    return true;
}

void publisher::write(broker::ticket number, sdk::message_view message) {
    try {
        if (stamps_ && !sdk::stamp_of(message.metadata()))
            throw sdk::rejected("the message has no stamp with its id or position, which exactly_once needs");
        if (!map(number, message)) confirmed(number, unwritten_outcome(message));
    } catch (const sdk::failure& failure) {
        const bool blames_table = failure.answer == sdk::status::bad_config && config_.table.has_tokens();
        if (writer_->has_failed() && failure.answer == sdk::status::rejected) throw sdk::disconnected(failure.what());
        if (writer_->has_failed() || (failure.answer != sdk::status::rejected && !blames_table)) throw;
        writer_->pending().withdraw(number);
        if (config_.mirror || config_.stop_at_refusal || stamps_) writer_->drain();
        refuse(number, failure.what());
    }
}

sdk::stamp publisher::stamp_of(broker::ticket number) {
    const std::optional<sdk::message_view> message = message_of(number);
    if (!message) throw sdk::disconnected("an earlier send was cancelled");
    return sdk::stamp_of(message->metadata()).value();
}

void publisher::skip_duplicate(broker::ticket number) {
    if (!message_of(number)) return;  // a further row of the same message
    confirmed(number, MQB_DISCARDED);
    host().count("duplicates_skipped", 1);
    if (std::exchange(has_reported_duplicate_, true)) return;
    host().warning("skipping messages that the scope ", broker::quoted(scope_.value()),
                   " has already committed. This is expected after a failure; to write them again, set another exactly_once_scope");
}

void publisher::refuse(broker::ticket number, const std::string& reason) {
    if (load_) load_->fail(reason);
    const std::optional<sdk::message_view> message = message_of(number);
    const bool is_stamped = stamps_ && message && sdk::stamp_of(message->metadata());
    const bool is_final = !config_.mirror && !config_.stop_at_refusal;
    if (is_stamped && !stamps_->admit_refusal(number, is_final)) return skip_duplicate(number);
    const auto captured = message ? message->metadata().get("cdc.table") : std::nullopt;
    if (config_.mirror)
        throw sdk::bad_config("the mirror stops at a change", captured ? " of " + broker::quoted(captured->value()) : "",
                              ", and resumes there when the route is restarted: ", reason);
    if (config_.stop_at_refusal)
        throw sdk::bad_config("the output stops at a message", message ? kafka_place_of(message.value()) : "",
                              ", and resumes there when the route is restarted: ", reason);
    const bool is_change = (captured && config_.key) || config_.format == changes::format::debezium;
    if (!is_change) return refused(number, reason);
    refused(number, reason + " (a replay of this change would undo later changes of its row; with mirror: true, the route stops instead)");
}

void publisher::look_up(broker::ticket number, sdk::message_view message) {
    statement lookup = database_->sql(query_shape_->head);
    const values bound = bind(message);
    const bool is_first = !std::exchange(has_looked_up_, true);
    if (is_first && !bound.empty() && std::ranges::all_of(bound, &value::is_null))
        host().warn("lookup_query: the first message has no value for any token, so the query runs with NULL; check the tokens' names");
    lookup.parameters.assign(bound.begin(), bound.end());
    lookup.has_message_values = true;
    std::string_view first;
    database_->query(lookup, [&](columns names, values row) {
        if (first.empty()) first = encoder_.encode(names, row);
    });
    sdk::metadata_block metadata;
    metadata.append_without(message.metadata(), [](std::string_view key) { return key == "sqlx.found" || key == types::metadata_key; });
    responded(number, metadata.text("sqlx.found", first.empty() ? "false" : "true").view(), first);
}

void publisher::flush() {
    if (!writer_) return;
    turn_.restart();
    ++turns_;
    if (const auto wait = writer_->gathering_time(); wait.count() > 0)
        hurry(wait);
    else if (writer_->start())
        hurry();
    release_idle_session();
}

}  // namespace mqb::sqlx
