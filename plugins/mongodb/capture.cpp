#include "capture.hpp"

#include "change_event_format.hpp"
#include "content_id.hpp"
#include "oplog_mark.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::mongodb {

namespace {

constexpr std::chrono::milliseconds await_time{20};  // of the server for a change; settles wait as long

void require_working(mongoc_change_stream_t* stream) {
    if (bson_error_t error; mongoc_change_stream_error_document(stream, &error, nullptr)) fail(error);
}

// DocumentDB reports an expired token as CappedPositionLost, and uses that code also for a collection without change streams.
bool is_lost_history(const server_error& error, bool is_of_stream) {
    if (error.code == codes::capped_position_lost)
        return is_of_stream && std::string_view(error.what()).find("modifyChangeStreams") == std::string_view::npos;
    return error.code == codes::history_lost || error.code == codes::change_stream_fatal || error.code == codes::invalid_resume_token;
}

// The cluster time that the tokens of MongoDB begin with. None: it is of another make.
std::optional<std::int64_t> time_in(value token) {
    const std::string_view hex = token["_data"].bytes();
    const auto time = hex.starts_with("82") ? broker::number_in<std::uint64_t>(hex.substr(2, 16), 16) : std::nullopt;
    return time ? std::optional(static_cast<std::int64_t>(*time)) : std::nullopt;
}

// Debezium's events keep updateDescription while there is room for it.
document description_stage(form format) {
    if (format != form::debezium) return {{"$project", document{{"updateDescription", 0}}}};
    const parsed_json stage(R"({"$set": {"updateDescription": {"$cond": [
        {"$gt": [{"$add": [{"$bsonSize": "$fullDocument"}, {"$bsonSize": "$updateDescription"}]}, 16000000]},
        "$$REMOVE", "$updateDescription"]}}})");
    return document::copy_of(stage.object());
}

// Connect's REST API shows a token as a string that contains it. Invalid text is left for the checkpoint to report.
std::string with_unquoted_token(const std::string& text) try {
    const document position = decode_position(text);
    if (!position["token"].is(BSON_TYPE_UTF8) || position["index"].exists()) return text;
    return encode_position(document{{"token", decode_position(position["token"].bytes())}});
} catch (const sdk::failure&) { return text; }

}  // namespace

document filter_of_changes(value filter) {
    document out;
    filter.each([&](std::string_view key, value condition) {
        if (!key.starts_with('$')) return (void)out.add(sdk::join("fullDocument.", key), condition);
        if (key != "$and" && key != "$or" && key != "$nor") throw sdk::bad_config("receive_query: changes cannot be filtered by ", key);
        document all = document::array();
        condition.each([&](std::string_view, value one) { all.push(filter_of_changes(one)); });
        out.add(key, all);
    });
    return out;
}

// Without updateDescription, by which an event would hold its document twice, and might be more than BSON takes (C045).
capture::stream capture::open_stream(value token) const {
    document alternatives = document::array({filter_of_changes(filter_), document{{"fullDocument", nullptr}}});
    if (config_.deletes_unmatched) alternatives.push(query_changes_.further_events());
    const document wanted{{"$or", alternatives}};
    const bool keeps_events = config_.format == form::change_event;
    const bool looks_up = !keeps_events || config_.full_document;
    const document pipeline =
        keeps_events ? change_event_pipeline(config_) : document::array({description_stage(config_.format), document{{"$match", wanted}}});
    const document options{{"fullDocument", looks_up ? value("updateLookup") : value()},
                           {"maxAwaitTimeMS", std::int64_t{await_time.count()}},
                           {has_start_after_ ? "startAfter" : "resumeAfter", token},
                           {"collation", collation_["collation"]}};
    stream made(mongoc_collection_watch(client_->collection(config_.collection).get(), pipeline.get(), options.get()));
    require_working(made.get());
    return made;
}

// The two options differ only in that resumeAfter cannot continue after a drop, which then counts as lost history.
capture::stream capture::watch(value token) try { return open_stream(token); } catch (const server_error& error) {
    const bool names_option = std::string_view(error.what()).find("startAfter") != std::string_view::npos;
    if (!has_start_after_ || !names_option || error.answer != sdk::status::rejected || is_lost_history(error, true)) throw;
    has_start_after_ = false;
    return open_stream(token);
}

// Opens the stream that the input will read, and closes it again.
void capture::try_stream() try { watch(read_["token"]); } catch (const server_error& error) {
    if (is_lost_history(error, true)) {
        if (config_.on_gap == lost_history::fail) lose_history(error);
        host_.warning("the changes of ", config_.name(), " since the stored position are lost, so a run continues from the current time");
        return;
    }
    if (error.answer != sdk::status::rejected) throw;
    throw sdk::bad_config("cannot capture the changes of ", config_.name(), ": ", error.what());
}

void capture::try_permissions() {
    if (config_.reading() != mode::snapshot) try_stream();
    if (store_) require_writable_checkpoint(host_, config_, *client_);
}

// A query uses the collation of its collection, and a change stream does not.
void capture::read_collation() try {
    const document listed = client_->list_collection(config_.collection);
    collation_ = document{{"collation", listed["cursor.firstBatch.0.options.collation"]}};
} catch (const server_error& failed) {
    if (failed.code != codes::unauthorized) throw;
    host_.warn("without the privilege listCollections, receive_query compares changes without the collection's collation");
}

// A stream that is asked for no event tells where it begins. The cursor times out where it cannot be killed.
document capture::position_now(const client& server) const try {
    const document opened = server.read({{"aggregate", config_.collection},
                                         {"pipeline", document::array({document{{"$changeStream", document()}}})},
                                         {"cursor", document{{"batchSize", 0}}}});
    try {
        server.read({{"killCursors", config_.collection}, {"cursors", document::array({opened["cursor.id"]})}});
    } catch (const server_error&) {}
    if (!opened["cursor.postBatchResumeToken"].exists())
        throw sdk::bad_config("capturing changes needs MongoDB 4.2, or a service whose change streams return a postBatchResumeToken");
    return {{"token", opened["cursor.postBatchResumeToken"]}};
} catch (const server_error& error) {
    if (error.answer != sdk::status::rejected) throw;
    throw sdk::bad_config("cannot capture the changes of ", config_.name(), ": ", error.what());
}

// A checkpoint in the source database vanishes or goes back with that database, which only the state directory can reveal.
void capture::load_position() {
    const auto expected = static_cast<std::uint64_t>(saved_time_.load() ? saved_time_.number("time") : 0);
    settled_ = decode_position(store_->load().value_or("{}"));
    if (static_cast<std::uint64_t>(time_in(settled_["token"]).value_or(0)) < expected)
        broker::report_gap(host_, sdk::join("the checkpoint of ", config_.name(), settled_.is_empty() ? " is gone" : " has gone back",
                                            "; if the database was dropped, replaced or restored, changes may be missing"));
    else if (expected != 0)
        oplog_mark_ = saved_time_.number("oplog_mark");
    remember_saved(settled_["token"]);
    if (!settled_["no_snapshot"].exists()) return;
    settled_ = document{{"token", settled_["token"]}};
    lacks_snapshot_ = config_.reading() == mode::capture_new;
    if (!lacks_snapshot_) settled_.add("index", 0);
}

void capture::log_start() const {
    const std::string_view reason = store_ ? "because no position is saved yet" : "because it saves no position";
    if (!settled_.is_empty())
        host_.info("continues from the saved position \"", config_.group.value_or(""), "\", with ",
                   settled_["index"].exists() ? "the remaining existing documents" : "the changes since then");
    else if (config_.reading() == mode::capture_new)
        host_.info("starts with the changes from now on, ", reason, "; set start: earliest to read the existing documents too");
    else
        host_.info("starts with the existing documents, ", reason);
}

void capture::check_history() try {
    if (oplog_mark_ == 0 || !has_lost_oplog_mark(*client_, oplog_mark_)) return;
    oplog_mark_ = 0;
    has_reported_restore_ = true;
    broker::report_gap(host_, sdk::join("the server of ", config_.name(), " has gone back to an earlier state, as after a restore; ",
                                        "delivered changes may be undone, and unread changes may be missing"));
} catch (const server_error& error) {
    can_read_oplog_ = false;
    if (!std::exchange(has_reported_unread_oplog_, true))
        host_.info("a restore of the server can go unnoticed, because local.oplog.rs cannot be read: ", error.what());
}

// The driver reconnects by itself, so the previous mark is checked each time.
void capture::mark_history() {
    if (config_.reading() == mode::snapshot || !can_read_oplog_) return;
    const std::int64_t mark = current_oplog_mark(*client_);
    if (mark == oplog_mark_) return;
    check_history();
    if (mark != 0) oplog_mark_ = mark;
    if (store_ && is_saved_ && !settled_["index"].exists()) remember_saved(settled_["token"]);
}

// A check that replaced this record would hide from the next run the gap that the record reveals.
void capture::remember_saved(value token) {
    if (only_checks_) return;
    saved_time_.save(sdk::join(R"({"time":)", time_in(token).value_or(0), R"(,"oplog_mark":)", oplog_mark_, '}'));
}

void capture::open(const client& with) {
    client_ = &with;
    const bool follows = config_.reading() != mode::snapshot;
    const document about = with.read({{"isMaster", 1}});
    is_through_mongos_ = about["msg"].bytes() == "isdbgrid";
    if (follows && !about["setName"].exists() && !is_through_mongos_)
        throw sdk::bad_config("capturing changes needs a replica set: set consume: snapshot or consume: delete");
    if (follows && !filter_.is_empty()) read_collation();
    if (config_.group) store_ = open_checkpoint(host_, context_, config_, with);
    if (settled_.is_empty()) {
        if (store_) load_position();
        log_start();
    }
    const bool is_new = settled_.is_empty();
    if (is_new) {
        const bool has_connector_format = config_.format == form::change_event || config_.format == form::debezium;
        if (store_ && has_connector_format && config_.reading() == mode::capture_new)
            host_.warning(
                config_.name(), " has no saved position, so its capture starts now. If it replaces a stopped connector, ",
                "the changes since then are missing: stop the route, and set the connector's token with `mqbridge checkpoint set`");
        if (follows) settled_ = position_now(with);
        lacks_snapshot_ = config_.reading() == mode::capture_new;
        if (!lacks_snapshot_) settled_.add("index", 0);
        is_saved_ = config_.reading() != mode::capture_new;  // a snapshot that has not begun may as well begin later
    }
    rewind();
    if (is_new && config_.reading() == mode::capture_all) try_stream();  // before the snapshot, which can take hours
    flush();
    can_read_oplog_ = true;
    mark_history();
}

sdk::checkpoint_reports capture::handle_checkpoint(sdk::checkpoint_request request) {
    if (!config_.group) return {};
    const client server(pool::of(config_.url, config_, false), config_.database);
    server.reach();
    if (request.action == sdk::checkpoint_action::set) request.position = with_unquoted_token(request.position);
    if (request.position == "now") request.position = encode_position(position_now(server));
    const sdk::checkpoint_report report = open_checkpoint(host_, context_, config_, server).handle(request);
    if (request.action != sdk::checkpoint_action::show) remember_saved(value());
    return {report};
}

void capture::rewind() noexcept {
    snapshot_.reset();
    changes_.reset();
    after_tombstone_.clear();
    has_next_ = is_at_end_ = false;
    first_unsettled_ += unsettled_.size();
    unsettled_.clear();
    read_ = document::copy_of(settled_);
    ++lane_;
}

std::chrono::milliseconds capture::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    std::vector<std::uint32_t> without_id;
    for (broker::pace spent; (has_next_ = has_next_ || read_next()) && to.takes(call, reader_.payload.size());) {
        if (!reader_.head.id) without_id.push_back(to.size());
        reader_.head.add_to(to, reader_.payload).lane(lane_);
        receipts.push_back(first_unsettled_ + unsettled_.size());
        unsettled_.push_back(document::copy_of(read_));
        has_next_ = false;
        if (!to.takes(call) || spent.is_due(await_time)) break;
    }
    set_content_ids(config_.name(), to, without_id);
    return call.drains() ? std::chrono::milliseconds() : 4 * await_time;
}

bool capture::read_next() try {
    if (!after_tombstone_.is_empty()) {
        read_ = std::exchange(after_tombstone_, document());
        make_tombstone();
        return true;
    }
    if (read_["index"].exists()) {
        if (!is_at_end_ && read_document()) return true;
        snapshot_.reset();
        if ((is_at_end_ = config_.reading() == mode::snapshot)) return false;
        read_ = document{{"token", read_["token"]}};
    }
    return read_change();
} catch (const server_error& failed) {
    if (!is_lost_history(failed, !read_["index"].exists())) throw;
    lose_history(failed);
    return false;
}

// By the bounds of the index: $gt would find only ids of one type. Without bounds, the ids of other types are read again.
cursor capture::find_documents(const document& last) const {
    const document by_id{{"_id", 1}};
    document options{{"sort", by_id}, {"hint", by_id}};
    if (last.is_empty()) return client_->find(config_.collection, filter_, options);
    if (has_index_bounds_) return client_->find(config_.collection, filter_, options.add("min", last));
    const document unread{{"_id", document{{"$not", document{{"$lte", last["_id"]}}}}}};
    return client_->find(config_.collection, {{"$and", document::array({filter_, unread})}}, options);
}

// Returns the first document.
value capture::start_snapshot(const document& last) try {
    snapshot_ = find_documents(last);
    return snapshot_->next();
} catch (const server_error& error) {
    if (last.is_empty() || !has_index_bounds_ || error.answer != sdk::status::rejected) throw;
    has_index_bounds_ = false;
    snapshot_ = find_documents(last);
    return snapshot_->next();
}

value capture::next_document() {
    if (snapshot_) return snapshot_->next();
    const document last{{"_id", read_["after"]}};
    const value first = start_snapshot(last);
    const bool is_repeated = first.exists() && document{{"_id", first["_id"]}} == last;
    return is_repeated ? snapshot_->next() : first;
}

// By default, a response has 16 MiB. libmongoc copies it into new memory, and the page faults of that cost more than further requests.
void capture::limit_response_size(value read) {
    constexpr std::size_t response_bytes = 2 << 20, max_sample_count = 100;
    sample_bytes_ += read.bytes().size();
    ++sample_count_;
    if (sample_count_ < max_sample_count && sample_bytes_ < response_bytes) return;
    snapshot_->set_batch_size(static_cast<std::uint32_t>(response_bytes * sample_count_ / sample_bytes_ + 1));
    sample_bytes_ = sample_count_ = 0;
}

bool capture::read_document() {
    const value one = next_document();
    if (!one.exists()) return false;
    limit_response_size(one);
    reader_.read(one);
    apply_format(one, value());
    describe("insert", one["_id"]);
    if (config_.source_metadata) reader_.head.number("mqb.src.mongodb_snapshot_index", read_["index"].number());
    read_ = document{{"token", read_["token"]}, {"index", read_["index"].number() + 1}, {"after", one["_id"]}};
    return true;
}

// Moves read_ behind the event, which is valid until the next call. None if the stream has nothing for now.
value capture::next_event() {
    if (!changes_) {
        query_changes_.restart(is_through_mongos_);
        changes_ = watch(read_["token"]);
    }
    if (query_changes_.is_needed()) {
        auto [event, token] = query_changes_.next(changes_.get(), *client_);
        if (!token.is_empty()) read_ = document{{"token", token}};
        judged_event_ = std::move(event);
        return judged_event_.is_empty() ? value() : value(judged_event_);
    }
    const bson_t* raw = nullptr;
    const bool has_event = mongoc_change_stream_next(changes_.get(), &raw);
    if (!has_event) require_working(changes_.get());
    if (const bson_t* token = mongoc_change_stream_get_resume_token(changes_.get())) read_ = document{{"token", value(token)}};
    return has_event ? value(raw) : value();
}

bool capture::read_change() {
    for (;;) {
        document previous = config_.has_tombstones() ? document::copy_of(read_) : document();
        const value event = next_event();
        if (!event.exists()) return false;
        has_reported_restore_ = false;
        const std::string_view operation = event["operationType"].bytes();
        if (operation == "invalidate") {
            broker::report_gap(host_, sdk::join(config_.name(), " was dropped, renamed or replaced: no deletes are delivered for its ",
                                                "documents, and those of a collection that took its name are not read; later writes to ",
                                                "that name are captured"));
            changes_.reset();
            continue;
        }
        const value body = event[operation == "delete" ? "documentKey" : "fullDocument"];
        if (body.is(BSON_TYPE_NULL)) host_.count("updates_of_vanished_documents", 1);
        const bool is_delivered = config_.format == form::change_event ? has_record(config_, event) : body.has_members();
        if (!is_delivered) continue;
        reader_.read(body.has_members() ? body : event);
        if (!reader_.head.id || operation != "insert") reader_.head.id = sdk::id_from_text(event["_id"].bytes());
        apply_format(body, event);
        describe(operation, event["documentKey._id"]);
        const std::int64_t time = event["clusterTime"].number();
        ordinal_ = std::exchange(last_time_, time) == time ? ordinal_ + 1 : 0;
        if (!reader_.head.metadata().get(broker::keys::timestamp)) reader_.head.time(broker::keys::timestamp, {time >> 32, 0});
        if (config_.source_metadata)
            reader_.head.number("mqb.src.mongodb_cluster_time", time)
                .number("mqb.src.mongodb_ordinal", ordinal_)
                .text("mqb.src.mongodb_resume_token", json_of(event["_id"]));
        if (operation == "delete" && config_.has_tombstones()) apply_deletes(std::move(previous));
        return true;
    }
}

void capture::apply_format(value body, value event) try {
    const bool is_event = config_.format == form::debezium || config_.format == form::change_event;
    if (!is_event || !reader_.head.fault().empty()) return;
    const sdk::message_id id = reader_.head.id ? *reader_.head.id : content_id(config_.name(), reader_.payload);
    reader_.head.clear();
    reader_.head.id = id;
    if (config_.format == form::debezium) {
        reader_.payload = debezium_.write(reader_.head, body, event);
        return;
    }
    const document insert = event.exists() ? document() : snapshot_event(config_, body);
    event_text_ = write_change_event(config_, reader_.head, event.exists() ? event : value(insert));
    reader_.payload = event_text_;
} catch (const sdk::failure& error) { reader_.head.set_fault(sdk::join("a change of ", config_.name(), ": ", error.what())); }

void capture::apply_deletes(document previous_position) {
    if (!reader_.head.fault().empty()) return;
    if (config_.deletes == "tombstone")
        make_tombstone();
    else
        after_tombstone_ = std::exchange(read_, std::move(previous_position));
}

void capture::make_tombstone() {
    reader_.head.id = sdk::id_from_text(sdk::join("tombstone ", sdk::view(reader_.head.id.value())));
    reader_.head.is_tombstone = true;
    reader_.payload = {};
}

void capture::describe(std::string_view operation, value id) {
    if (config_.reading() == mode::snapshot && !config_.deletes && !config_.source_metadata) return;
    std::string text;
    try {
        if (id.exists()) text = json_of(id, config_.extended_json);
    } catch (const sdk::failure&) {}  // then the whole record is a broken one
    const bool is_row = config_.format != form::debezium && config_.format != form::change_event;
    if (is_row && config_.deletes) reader_.head.text(broker::keys::key, sdk::join(R"({"_id":)", text, '}'));
    if (is_row && config_.reading() != mode::snapshot) reader_.head.text("mongodb.operation", operation).text("mongodb.document_id", text);
    if (config_.source_metadata) reader_.head.text("mqb.src.mongodb_namespace", config_.name()).text("mqb.src.mongodb_document_id", text);
}

void capture::lose_history(const server_error& why) {
    if (config_.on_gap == lost_history::fail)
        throw sdk::bad_config("the changes of ", config_.name(), " since the stored position are lost: run `mqbridge checkpoint reset ",
                              context_.route,
                              " ROUTE_FILE` to start over, or set on_gap: start_from_now. Neither delivers the lost changes, ",
                              "and documents that are read again overwrite any newer copies in the output; ", why.what());
    changes_.reset();
    read_ = position_now(*client_);
    const std::string description =
        sdk::join("there is a gap in the changes of ", config_.name(), "; capturing continues from the current time: ", why.what());
    if (std::exchange(has_reported_restore_, false))
        host_.warning(description);
    else
        broker::report_gap(host_, description);
    oplog_mark_ = 0;
    settle_gap();
}

// What was read behind the last message needs nobody's word. Else a quiet collection would fall out of the oplog.
void capture::settle_gap() {
    if (has_next_ || read_ == settled_) return;
    (unsettled_.empty() ? settled_ : unsettled_.back()) = document::copy_of(read_);
    if (unsettled_.empty()) is_saved_ = false, flush();
}

void capture::serve() {
    if (!idle_.is_due(std::chrono::seconds(10))) return;
    settle_gap();
    mark_history();
}

// An answer without events may also mean that the server is still on its way through the oplog. mongos can still hold back another shard's
// events that have the time of the token, so there the stream must pass the end.
bool capture::is_drained() {
    if (config_.reading() == mode::snapshot) return is_at_end_;
    if (!end_time_) end_time_ = client_->read({{"isMaster", 1}})["operationTime"].number() + (is_through_mongos_ ? 1 : 0);
    if (time_in(read_["token"]).value_or(*end_time_) < *end_time_) return false;
    settle_gap();
    return true;
}

// They come in their order.
void capture::record(receipt) {
    settled_ = std::move(unsettled_.front());
    unsettled_.pop_front();
    ++first_unsettled_;
    is_saved_ = false;
}

void capture::give_back(receipt of) {
    if (has(of)) rewind();
}

void capture::flush() {
    if (store_ && !is_saved_) {
        document position = document::copy_of(settled_);
        if (lacks_snapshot_) position.add("no_snapshot", true);
        store_->save(encode_position(position));
        remember_saved(settled_["token"]);
    }
    is_saved_ = true;
}

}  // namespace mqb::mongodb
