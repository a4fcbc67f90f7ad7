#include "publisher.hpp"

#include "changes/markers.hpp"
#include "collection_limits.hpp"
#include "upsert.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::mongodb {

namespace {

// Each bulk waits for the server's journal. It stays just under 4 MiB, because the library doubles its buffers.
constexpr std::size_t bulk_bytes = 3900 << 10;
constexpr std::size_t max_bulks = 256;
constexpr std::chrono::seconds life_of_replies{3600};  // who has asked may be gone

parsed_json rendered(sdk::host_ref host, std::string_view field, const sdk::json_value& number, sdk::message_view message) try {
    std::string text;
    const sdk::template_field source{number.as_integer<std::uint32_t>()};
    if (!host.render(source, message.raw(), text)) {
        const std::string why = host.why_not_rendered(source, message.raw());
        throw sdk::rejected("the message lacks a value that the template needs", why.empty() ? "" : ": ", why);
    }
    return parsed_json(text);
} catch (const sdk::failure& why) { throw sdk::rejected(field, ": ", why.what()); }

}  // namespace

sdk::promises publisher::promise(const config& with) {
    sdk::promises all = broker::publisher::promise(with);
    if (with.has_connector_format() && (!with.id_from || with.time_series))
        return all.ordered_retry();  // new ids and partial updates are not idempotent
    if (with.applies_changes()) return all.idempotent().ordered_retry();
    if (config::is_set(with.key) && with.ignores_duplicates() && !with.looks_up()) all.idempotent();
    if (config::is_set(with.find) && !config::is_set(with.update)) all.idempotent();  // a pipeline may write
    if (with.version_field) all.idempotent();
    if (!with.request_reply && (!with.looks_up() || config::is_set(with.update))) all.orders_on_request();
    return with.looks_up() || with.report_outcome ? all.responds() : all;
}

void publisher::open() {
    begin_connection();
    broker::reread_secrets(config_);
    pool_ = pool::of(config_.url, config_, config_.shared);
    server().reach();
    try {
        if (!collections_.is_templated()) prepare_collection(config_.collection);
    } catch (const server_error& failed) {
        if (failed.answer != sdk::status::rejected) throw;
        throw sdk::bad_config(config_.name(), ": ", failed.what());
    }
    end_turn();
}

void publisher::prepare_collection(const std::string& name) {
    if (reports_limits_) report_collection_limits(host(), server(), config_, name);
    if (config_.time_series) {
        if (series_.prepare(server(), name)) report_created(sdk::join("the time-series collection '", config_.database, '.', name, '\''));
        return;
    }
    try {
        if (config_.capped_size_bytes) server().write({{"create", name}, {"capped", true}, {"size", *config_.capped_size_bytes}});
    } catch (const server_error& failed) {
        if (failed.code != codes::namespace_exists) throw;
        check_existing_cap(name);
    }
    if (only_checks_) return;  // the server would start to delete old documents
    if (config_.ttl) server().create_index(name, {{"created_at", 1}}, config_.ttl->count());
    if (!config_.request_reply) return;
    server().create_index(replies_, {{"metadata.correlation_id", 1}});
    server().create_index(replies_, {{"created_at", 1}}, config_.ttl.value_or(life_of_replies).count());
}

void publisher::check_existing_cap(const std::string& name) try {
    if (has_warned_of_cap_ || config_.looks_up()) return;
    const document listed = server().list_collection(name);
    const value collection = listed["cursor.firstBatch.0"];
    if (!collection.exists()) return;
    const std::int64_t size = collection["options.size"].number();
    const bool is_capped = collection["options.capped"].exists();
    if (is_capped && size >= *config_.capped_size_bytes) return;  // a larger cap loses nothing, and servers round sizes up
    has_warned_of_cap_ = true;
    const std::string cap = is_capped ? sdk::join("with a cap of only ", size, " bytes") : "without a cap";
    host().warning("capped_size_bytes has no effect, because the collection ", broker::quoted(name), " exists ", cap,
                   "; remove the option, or write to a collection that does not exist yet");
} catch (const server_error&) {
    // Writing needs no right to list collections, and the next write reports an outage.
}

const std::string& publisher::collection_of(sdk::message_view message) try {
    const std::string& name = collections_.of(message);
    if (!collections_.is_templated()) return name;
    if (!is_collection_name(name) || name.starts_with("mqb_")) collections_.reject("is not a valid collection name, or is reserved");
    if (!config_.looks_up()) prepared_.get(name, [&] { return prepare_collection(name), true; });
    return name;
} catch (const server_error& failed) {
    if (failed.answer == sdk::status::disconnected) throw;
    collections_.reject(sdk::join("cannot be prepared: ", failed.what()));
}

void publisher::try_permissions() {
    if (collections_.is_templated()) return;
    if (config_.applies_changes() && !config_.time_series) server().require_actions(config_.collection, {"find", "update", "remove"});
    if (config::is_set(config_.update)) server().require_actions(config_.collection, {"insert", "update"});
    if (config_.ttl && !config_.time_series) server().require_actions(config_.collection, {"createIndex"});
    if (config_.request_reply) server().require_actions(replies_, {"find", "remove", "createIndex"});
    server().require_actions(config_.collection, {config_.looks_up() ? "find" : "insert"});
}

void publisher::end_turn() noexcept {
    bulks_.clear();
    changes_.clear();
    bytes_ = 0;
    questions_ = {};
    client_.reset();
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    if (keeps_order_) require_no_gap();
    if (changes::is_marker(message)) {
        confirmed(number, MQB_FILTERED);
        return true;
    }
    const bool overwrites_fields = config_.format == form::connect || config::is_set(config_.update);
    if (overwrites_fields && placeholders_.is_first_in(message.text())) host().warn(changes::placeholder_watch::warning);
    if (config_.applies_changes()) {
        if (bytes_ >= bulk_bytes || turn_.is_due(tick)) {
            hurry();
            return false;
        }
        add_change(number, message);
        return true;
    }
    if (config_.looks_up() ? turn_.is_due(tick) || questions_.is_full() : bytes_ >= bulk_bytes || bulks_.size() >= max_bulks)
        return hurry(), false;
    if (config_.looks_up()) return look_up(number, message), true;
    std::optional<broker::addressing> address;
    if (config_.request_reply) address = {replies_, correlation_of(number)};
    const value stored = document_of(message, address ? &*address : nullptr);
    const std::string& collection = collection_of(message);
    if (keeps_order_ && !bulks_.empty() && !bulks_.contains(collection)) {
        hurry();
        return false;
    }
    add_to(bulks_[collection], collection, number, stored);
    bytes_ += stored.bytes().size();
    if (!address) writer_.count_left_out(message);
    return true;
}

// Valid until the next call.
value publisher::document_of(sdk::message_view message, const broker::addressing* address) {
    const value stored = writer_.of(message, address);
    if (!config_.time_series) return stored;
    measurement_ = series_.measurement(stored);
    return measurement_;
}

void publisher::add_to(bulk& documents, const std::string& collection, broker::ticket number, value stored) {
    if (!documents.operation) {
        const document options{{"ordered", keeps_order_}};
        documents.operation.reset(mongoc_collection_create_bulk_operation_with_opts(server().collection(collection).get(), options.get()));
    }
    const sdk::byte_view bytes = sdk::bytes_of(stored.bytes());
    bson_t raw;
    bson_init_static(&raw, bytes.data(), bytes.size());
    static const document as_it_is{{"validate", false}};  // the server knows better what it takes
    if (bson_error_t error; !mongoc_bulk_operation_insert_with_opts(documents.operation.get(), &raw, as_it_is.get(), &error)) fail(error);
    documents.tickets.push_back(number);
}

void publisher::add_change(broker::ticket number, sdk::message_view message) try {
    std::vector<change_write> writes;
    if (config_.has_connector_format()) writes = connect_mapper_.writes(message);
    const bool has_effect = config_.has_connector_format() ? !writes.empty() : mapper_.read(message);
    if (!has_effect) return confirmed(number, MQB_FILTERED);
    const std::string& collection = collection_of(message);
    mapper_.check_collection(collection);
    if (collection != changed_collection_) write_changes();
    changed_collection_ = collection;
    const auto find = [&](const document& filter) {
        write_changes();
        return document::copy_of(server().find(collection, filter, {{"limit", 1}}).next());
    };
    if (!config_.has_connector_format()) writes = mapper_.writes(message, collection, find);
    for (change_write& write : writes) {
        write.ticket = number;
        write.is_insert = config_.time_series.has_value();
        if (write.is_insert) write.replacement = series_.measurement(write.replacement.value());
        bytes_ += write.replacement ? write.replacement->get()->len : write.filter.get()->len;
        changes_.push_back(std::move(write));
    }
    writer_.count_left_out(message);
} catch (const sdk::failure& error) {
    if (error.answer != sdk::status::rejected) throw;
    write_changes();
    refuse_change(number, error.what());
}

// The writes of a message are adjacent. It is confirmed with the last of them, and the rest is skipped if one is refused.
// Errors come in runs, so the bulks behind one grow from a small size.
void publisher::write_changes() {
    constexpr std::size_t growth = 8;
    const std::vector<change_write> writes = std::exchange(changes_, {});
    std::size_t limit = writes.size();
    for (std::span<const change_write> rest = writes; !rest.empty();) {
        require_no_gap();
        const std::size_t count = std::min(limit, rest.size());
        const write_outcome outcome = write_in_order(server(), changed_collection_, rest.first(count));
        if (outcome.unmatched_updates > 0) report_unmatched_updates(outcome.unmatched_updates);
        for (std::size_t i = 0; i < outcome.applied; ++i)
            if (i + 1 == rest.size() || rest[i + 1].ticket != rest[i].ticket) confirmed(rest[i].ticket);
        rest = rest.subspan(outcome.applied);
        limit = growth * (outcome.applied + 1);
        if (!outcome.error) continue;
        if (outcome.error->answer != sdk::status::rejected) throw *outcome.error;
        if (outcome.error->code == codes::invalid_options && count > 1) {
            limit = 1;  // mongos moves a document to another shard only if the write is alone in its command
            continue;
        }
        const broker::ticket number = rest.front().ticket;
        refuse_change(number, outcome.error->what());
        while (!rest.empty() && rest.front().ticket == number) rest = rest.subspan(1);
    }
}

void publisher::report_unmatched_updates(std::int64_t count) {
    host().count("changes_not_applied", count);
    host().count("messages_lost", count);
    if (!std::exchange(has_warned_of_changes_, true))
        host().warn(
            "an update was not applied, because its document does not exist; set full_document: lookup on the capture. Further ones are "
            "counted as changes_not_applied");
}

void publisher::refuse_change(broker::ticket number, std::string_view reason) {
    if (config_.mirror) throw sdk::bad_config("the mirror stops at a change that cannot be applied, and keeps its position: ", reason);
    refused(number, reason);
}

void publisher::flush() {
    write_changes();
    for (const auto& [collection, documents] : bulks_) {
        if (documents.tickets.empty()) continue;
        const std::size_t decided = write_bulk(collection, documents);
        write_remainder(collection, std::span(documents.tickets).subspan(decided));
    }
    if (!questions_.is_empty()) ask_jointly();
    end_turn();
}

// Continues an ordered bulk behind a refused or duplicate document. Duplicates come in runs, so the bulks grow from a small size.
void publisher::write_remainder(const std::string& collection, std::span<const broker::ticket> tickets) {
    for (std::size_t decided = 1; !tickets.empty(); tickets = tickets.subspan(decided)) {
        require_no_gap();
        bulk documents;
        for (const broker::ticket number : tickets.first(std::min(8 * decided, tickets.size())))
            add_to(documents, collection, number, document_of(*message_of(number), nullptr));
        decided = write_bulk(collection, documents);
    }
}

// Without the write concern not even a duplicate is sure to stay.
std::size_t publisher::write_bulk(const std::string& collection, const bulk& documents) {
    const std::vector<broker::ticket>& tickets = documents.tickets;
    reply_room room;
    bson_error_t error{};
    mongoc_bulk_operation_execute(documents.operation.get(), &room.raw, &error);
    const value answer(&room.raw);
    if (const value concern = answer["writeConcernErrors.0"]; concern.exists()) throw server_error(concern);
    std::map<std::size_t, value> errors;
    answer["writeErrors"].each([&](std::string_view, value one) { errors.emplace(one["index"].number(), one); });
    const std::size_t attempted = keeps_order_ && !errors.empty() ? std::min(errors.begin()->first + 1, tickets.size()) : tickets.size();
    if (std::cmp_not_equal(answer["nInserted"].number() + std::ssize(errors), attempted)) {
        const server_error refusal(static_cast<int>(error.code), error.message);
        const bool lacks_privilege =
            error.domain == MONGOC_ERROR_SERVER && refusal.code == codes::unauthorized && refusal.answer == sdk::status::bad_config;
        if (!collections_.is_templated() || !lacks_privilege) fail(error);
        for (const broker::ticket number : tickets) refused(number, refusal.what());
        return tickets.size();
    }
    for (std::size_t i = 0; i < attempted; ++i)
        if (!errors.contains(i)) written(tickets[i], true);
    for (const auto& [index, said] : errors) take_error(collection, tickets.at(index), said);
    return attempted;
}

// A server that throttles or is full reports that for single documents too. The whole output backs off then.
void publisher::take_error(const std::string& collection, broker::ticket number, value said) {
    const server_error error(said);
    if (error.answer == sdk::status::disconnected) {
        if (keeps_order_) throw error;
        return back_off(number, error.what());
    }
    if (error.answer == sdk::status::bad_config && !collections_.is_templated()) throw error;
    if (error.code == codes::duplicate_key && config_.ignores_duplicates() && exists(collection, number, said))
        return written(number, false);
    refused(number, error.what());
}

// The server names only one index that is violated. Where nobody has said what a duplicate is, another payload under that id is none.
bool publisher::exists(const std::string& collection, broker::ticket number, value error) {
    const bool compares = config_.on_duplicate == duplicates::automatic && !config::is_set(config_.key);
    if (!compares && error["keyPattern._id"].exists()) return true;
    const value ours = writer_.of(*message_of(number), nullptr);
    if (!ours["_id"].exists()) return false;
    try {
        cursor found = server().find(collection, {{"_id", document{{"$eq", ours["_id"]}}}}, {{"projection", document{{"payload", 1}}}});
        const value theirs = found.next();
        return theirs.exists() && (!compares || document{{"p", theirs["payload"]}} == document{{"p", ours["payload"]}});
    } catch (const server_error& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        return false;  // a user who may only insert
    }
}

// A captured update or delete has the key of the document that it changes, so it looks like a duplicate.
void publisher::report_unapplied_change(sdk::message_view duplicate) {
    if (config_.format != form::raw && !config::is_set(config_.key)) return;
    auto operation = duplicate.metadata().get("mongodb.operation");
    if (!operation) operation = duplicate.metadata().get("postgres.operation");
    if (!operation) operation = duplicate.metadata().get("mysql.operation");
    if (!operation || operation->value() == "insert") return;
    host().count("changes_not_applied", 1);
    if (config_.on_duplicate == duplicates::automatic) host().count("messages_lost", 1);
    if (!std::exchange(has_warned_of_changes_, true))
        host().warn(
            "a captured update or delete was discarded as a duplicate, because this output only inserts; set mirror: true to apply "
            "changes. Further ones are counted as changes_not_applied");
}

void publisher::written(broker::ticket number, bool is_new) {
    if (const auto duplicate = is_new ? std::nullopt : message_of(number)) report_unapplied_change(*duplicate);
    const std::uint64_t as = is_new ? MQB_DELIVERED : MQB_DUPLICATE;
    if (!config_.report_outcome) return confirmed(number, as);
    const sdk::message_view message = *message_of(number);
    respond(number, "mongodb.outcome", is_new ? "inserted" : "existed", message.is_null() ? std::nullopt : std::optional(message.text()),
            as);
}

void publisher::respond(broker::ticket number, std::string_view key, std::string_view text, std::optional<std::string_view> payload,
                        std::uint64_t as) {
    sdk::metadata_block metadata;
    const auto is_outdated = [&](std::string_view other) { return other == key || (key == "mongodb.found" && other == "mqb.types"); };
    metadata.append_without(message_of(number)->metadata(), is_outdated).text(key, text);
    responded(number, metadata.view(), payload, as);
}

void publisher::answer_with(broker::ticket number, value found, std::uint64_t as) try {
    respond(number, "mongodb.found", found.has_members() ? "true" : "false",
            found.has_members() ? json_of(found, config_.extended_json) : "", as);
} catch (const sdk::failure& why) { refused(number, why.what()); }

void publisher::ask_jointly() try {
    questions_.run(server(), config_.collection, [this](broker::ticket number, value found) { answer_with(number, found); });
} catch (const sdk::failure& why) {
    if (why.answer != sdk::status::rejected) throw;
    for (const broker::ticket number : questions_.numbers()) refused(number, why.what());
}

void publisher::look_up(broker::ticket number, sdk::message_view message) {
    const auto answer = [&](value found) { answer_with(number, found); };
    const std::string& collection = collection_of(message);
    if (config::is_set(config_.aggregate_query)) {
        const parsed_json stages = rendered(host(), "aggregate_query", config_.aggregate_query, message);
        if (!stages.get().is(BSON_TYPE_ARRAY)) throw sdk::rejected("aggregate_query: it is not an array of stages");
        return answer(cursor(mongoc_collection_aggregate(server().collection(collection).get(), MONGOC_QUERY_NONE,
                                                         document{{"pipeline", stages.get()}}.get(), nullptr, nullptr))
                          .next());
    }
    const document filter = document::copy_of(rendered(host(), "find", config_.find, message).object());
    if (!config::is_set(config_.update) && !collections_.is_templated() && questions_.add(number, filter)) return;
    if (!config::is_set(config_.update)) return answer(server().look_up(collection, filter, {{"limit", 1}}).next());
    const parsed_json change = rendered(host(), "update", config_.update, message);
    const upsert_result result = upsert(server(), collection, filter, change.get(), config_.version_field);
    answer_with(number, result.stored, result.is_applied ? MQB_DELIVERED : MQB_DUPLICATE);
}

void publisher::serve() {
    turn_.restart();
    if (!config_.request_reply) return;
    const std::chrono::milliseconds period(config_.reply_polling_ms);
    hurry(period);
    if (!polled_.is_due(period)) return;
    document ids = document::array();
    cursor ours =
        server().find(replies_, {{"metadata.correlation_id", document{{"$gt", name()}, {"$lt", name() + '~'}}}}, {{"limit", 10'000}});
    for (value one; (one = ours.next()).exists(); ids.push(one["_id"])) reader_.read(one), answered(reader_.head, reader_.payload);
    if (!ids.is_empty()) server().delete_all(replies_, {{"_id", document{{"$in", ids}}}});
}

}  // namespace mqb::mongodb
