#include "sink.hpp"

#include "journal.hpp"
#include "late_writes.hpp"

#include <mqb/base/url.hpp>

namespace mqb::elasticsearch {

using http_sink::step;

// A batch takes one of two paths, and `stage_` names the request in flight:
//   writes:        [lookup -> [journal]] -> bulk -> [alias ...] -> [mapping ...]
//   one truncate:  refresh -> deletion, because a query finds only refreshed documents
// The part `journal` is journal_read -> [[journal_creation] -> journal_write -> [journal_expiry]]. Creation and expiry are hourly upkeep.
// Expiry follows a new entry, because the changes that are repeated after a long stop have then been applied.
// A failure repeats the path from its start, except behind `bulk`, where the outcomes are already known, and in `journal_expiry`.
class sink::index_batch final : public http_sink::batch {
public:
    explicit index_batch(sink& owner) : owner_(owner), bulk_(owner.config_) {}

private:
    enum class stage : std::uint8_t {
        lookup,
        journal_read,
        journal_creation,
        journal_write,
        journal_expiry,
        bulk,
        alias,
        mapping,
        refresh,
        deletion
    };

    static step stop_mirror(std::string_view reason) {
        return step::stop(sdk::join("the mirror stops at a change that cannot be applied, and keeps its position: ", reason));
    }

    // Its repeat restores the document, whatever the messages in between have done.
    bool may_go_ahead(const document_write& write) const noexcept {
        const bool is_plain = write.kind == document_write::effect::store && !write.is_change;
        return is_plain && (!write.has_key || owner_.config_.mode == action::index);
    }

    std::optional<std::string> target_of(std::uint32_t index) const override { return bulk_.target_of(index, body); }

    // The id alone is the key, because two names can lead to one index. The messages of a key change depend on each other.
    void note_document(const document_write& write) {
        if (write.kind == document_write::effect::none) return;
        const bool changes_key = write.kind == document_write::effect::store && !write.old_id.empty();
        if (write.id.empty() || changes_key || bulk_.needs_lookup()) return run_alone();
        note_key(write.id);
    }

    step encode() override {
        bulk_.body().swap(body);  // reuses the memory of the previous request
        std::uint32_t count = 0;
        for (; count < size(); ++count) {
            try {
                const document_write& write = owner_.mapper_.map(message(count));
                if (is_probe() && !may_go_ahead(write)) return step::confirm();
                if (write.kind == document_write::effect::truncate && count == 0) return send_refresh(write.index);
                if (!bulk_.add(write, count)) break;
                note_document(write);
            } catch (const sdk::failure& error) {
                if (owner_.config_.mirror && count == 0) return stop_mirror(error.what());
                if (owner_.config_.mirror) break;
                reject(count, error.what());
            }
        }
        take(count);
        if (bulk_.actions().empty()) return step::confirm();
        return bulk_.needs_lookup() ? send_lookup() : send_bulk();
    }

    step evaluate() override {
        switch (stage_) {
            case stage::alias: owner_.aliases_.report(index_, response); return check_aliases();
            case stage::mapping: owner_.mappings_.report(index_, response.body); return check_mappings();
            case stage::journal_expiry: return send_filled_bulk();
            case stage::journal_creation:
                if (journal::is_refused(response.status, response.body)) return write_journal();  // the index may exist
                break;
            case stage::journal_read:
            case stage::journal_write:
                if (journal::is_refused(response.status, response.body)) return skip_journal();
                break;
            case stage::bulk:
            case stage::deletion: report_if_abandoned(); break;
            default: break;
        }
        return batch::evaluate();
    }

    void report_if_abandoned() const {
        if ((owner_.config_.can_overwrite_newer() || stage_ == stage::deletion) && http_bulk::is_abandoned(response))
            http_bulk::report_abandoned_write(owner_.host_, http_sink::describe_failure(*this));
    }

    step decode() override {
        switch (stage_) {
            case stage::lookup: bulk_.read_lookups(response.body); return read_journal();
            case stage::journal_read: return decode_journal_read();
            case stage::journal_creation: return write_journal();
            case stage::journal_write: return decode_journal_write();
            case stage::refresh: require_refreshed(response.body); return send_deletion();
            case stage::deletion: require_all_deleted(response.body); return step::confirm();
            default: return decode_items();
        }
    }

    bool lacks_index() const noexcept { return response.body.find("index_not_found_exception") != std::string::npos; }

    step decode_error() override {
        if (stage_ == stage::refresh && response.status == 404 && lacks_index()) return step::confirm();
        const std::string reason = http_sink::describe_failure(*this);
        if (response.status == 429) return step::throttle(reason);
        const bool blames_content = stage_ == stage::bulk && blames_request_body(response.status, response.body);
        if (!blames_content || owner_.config_.is_retryable(response.status))
            return stage_ == stage::bulk && !owner_.config_.mirror ? step::suspect(reason) : step::hold(reason);
        return owner_.config_.mirror && size() == 1 ? stop_mirror(reason) : step::split(reason);
    }

    // An error that names its index blames the message only while another index works.
    void note_indexes(std::span<const item_result> items) {
        std::optional<std::size_t> last_stored;
        for (std::size_t at = 0; at < items.size(); ++at) {
            const item_result& item = items[at];
            if (item.outcome > verdict::conflict || item.concerns_index) continue;
            last_stored = at;
            if (bulk_.replaces_documents()) owner_.aliases_.note_write(bulk_.index_of(at, body), item.index);
        }
        has_stored_ = last_stored.has_value();
        if (last_stored) owner_.working_index_ = bulk_.index_of(*last_stored, body);
        for (std::size_t at = 0; at < items.size(); ++at)
            if (items[at].outcome == verdict::retryable && bulk_.index_of(at, body) == owner_.working_index_) owner_.working_index_.clear();
    }

    void fail_item(std::uint32_t index, const item_result& item) {
        if (std::ranges::count(owner_.config_.reject_statuses, item.status) != 0) return reject(index, item.reason);
        const int status = item.status == 409 ? 429 : item.status;  // a conflict of updates is contention
        defer({item.reason, index, status, item.concerns_index && !owner_.working_index_.empty()});
    }

    // One result for each message. A skipped message has no item, and a key change has two.
    std::vector<item_result> message_results() {
        std::vector<item_result> items = read_items(response.body, bulk_.actions());
        note_indexes(items);
        owner_.failure_store_.read(owner_.host_, response.body);
        owner_.report_merges(bulk_.merged_messages(items));
        owner_.report_conflicts(std::ranges::count(items, verdict::conflict, &item_result::outcome));
        std::vector<item_result> results(size());
        for (std::size_t at = 0; at < items.size(); ++at) {
            item_result& result = results[bulk_.messages()[at]];
            if (items[at].outcome > result.outcome) result = std::move(items[at]);
        }
        return results;
    }

    step decode_items() {
        const std::vector<item_result> results = message_results();
        for (std::uint32_t at = 0; at < size(); ++at) {
            if (has_outcome(at)) continue;
            const item_result& result = results[at];
            if (result.outcome == verdict::needs_create) return step::stop("the index is a data stream; set mode: create");
            if (result.outcome == verdict::rejected) {
                if (owner_.config_.mirror) return stop_mirror(result.reason);
                reject(at, result.reason);
            } else if (result.outcome == verdict::retryable) {
                if (owner_.config_.mirror) return step::throttle(result.reason);
                fail_item(at, result);
            } else {
                confirm(at);
            }
        }
        const step result = end_items(has_stored_);
        return result.next == step::action::confirm ? check_aliases() : result;
    }

    step send_lookup() {
        stage_ = stage::lookup;
        body = bulk_.lookup_body();
        return send("POST", owner_.index_path_ + "/_mget");
    }

    step read_journal() {
        body = journal::read_body(bulk_.lookups());
        if (body.empty()) return send_filled_bulk();
        stage_ = stage::journal_read;
        return send("POST", sdk::join(journal::index_path, "/_mget"));
    }

    bool is_upkeep_due() const noexcept { return http_client::clock::now() >= owner_.next_journal_upkeep_; }

    step decode_journal_read() {
        unsaved_ = journal::restore(response.body, bulk_.lookups());
        if (unsaved_.empty()) return send_filled_bulk();
        if (!is_upkeep_due()) return write_journal();
        stage_ = stage::journal_creation;
        body = journal::index_definition;
        return send("PUT", journal::index_path);
    }

    step write_journal() {
        stage_ = stage::journal_write;
        body = journal::write_body(unsaved_);
        return send("POST", sdk::join(journal::index_path, "/_bulk"), "application/x-ndjson");
    }

    step decode_journal_write() {
        if (lacks_index()) return skip_journal();
        for (const item_result& item : read_items(response.body, std::vector(unsaved_.size(), action::create))) {
            if (item.outcome == verdict::retryable) return step::throttle("cannot save a key change: " + item.reason);
            if (item.outcome == verdict::rejected) owner_.report_refused_journal(item.reason);
        }
        if (!is_upkeep_due()) return send_filled_bulk();
        owner_.next_journal_upkeep_ = http_client::clock::now() + std::chrono::hours(1);
        stage_ = stage::journal_expiry;
        body = journal::expiry_body();
        return send("POST", sdk::join(journal::index_path, "/_delete_by_query?conflicts=proceed"));
    }

    step skip_journal() {
        owner_.report_refused_journal(response.is_success() ? "it is missing or forbidden" : http_sink::describe_failure(*this));
        return send_filled_bulk();
    }

    step send_filled_bulk() {
        owner_.report_lost_cells(bulk_.fill_gaps(owner_.moved_));
        return send_bulk();
    }

    step send_bulk() {
        stage_ = stage::bulk;
        body.swap(bulk_.body());
        return send("POST", owner_.bulk_path_ + (bulk_.replaces_documents() ? "%2Citems.%2A._index" : ""), "application/x-ndjson");
    }

    step check_aliases() {
        if (!owner_.aliases_.has_query() || is_cancelled()) return check_mappings();
        stage_ = stage::alias;
        index_ = owner_.aliases_.take_query();
        return send("GET", sdk::join('/', base::percent_encoded(index_), "/_alias"));
    }

    step check_mappings() {
        if (!owner_.mappings_.has_query() || is_cancelled()) return step::confirm();
        const mapping_check::query query = owner_.mappings_.take_query();
        stage_ = stage::mapping;
        index_ = query.index;
        return send("GET", sdk::join('/', base::percent_encoded(index_), "/_mapping/field/", base::percent_encoded(query.paths)));
    }

    step send_refresh(std::string_view index) {
        take(1);
        stage_ = stage::refresh;
        index_ = index;
        return send("POST", sdk::join('/', base::percent_encoded(index_), "/_refresh"));
    }

    step send_deletion() {
        stage_ = stage::deletion;
        body = R"({"query":{"match_all":{}}})";
        return send("POST", sdk::join('/', base::percent_encoded(index_), "/_delete_by_query"));
    }

    sink& owner_;
    bulk_request bulk_;
    std::vector<const document_lookup*> unsaved_;  // owned by `bulk_`
    std::string index_;                            // of the truncate, the alias or the mapping
    stage stage_ = stage::bulk;
    bool has_stored_ = false;
};

sink::sink(const sdk::context& context, http_sink::session_for<config>& session)
    : host_(context.host()), config_(session.settings()),
      index_path_(config_.index.has_tokens() ? "" : '/' + base::percent_encoded(config_.index)), bulk_path_(index_path_ + "/_bulk?"),
      aliases_(host_), mappings_(host_),
      mapper_(host_, config_, [this](std::string_view index, std::string_view path) { mappings_.note_fraction(index, path); }) {
    if (config_.pipeline) bulk_path_ += "pipeline=" + base::percent_encoded(config_.pipeline.value()) + '&';
    bulk_path_ += "filter_path=" + base::percent_encoded(item_filter);
    if (config_.can_overwrite_newer()) http_bulk::log_order_limit(host_, "set version_field to prevent that");
}

http_sink::policy sink::policy(const config& settings) {
    if (settings.generate_ids) return {.concurrency = settings.concurrency.value_or(4)};
    const std::uint32_t requests = settings.pipeline ? 1 : settings.concurrency.value_or(1);  // a pipeline can change the id
    return {.keeps_order = true, .combines_sends = true, .is_idempotent = true, .sends_probes = true, .keyed_concurrency = requests};
}

std::unique_ptr<http_sink::batch> sink::make_batch() { return std::make_unique<index_batch>(*this); }

void sink::report_lost_cells(std::int64_t documents) {
    if (documents == 0) return;
    host_.count("rows_with_lost_cells", documents);
    if (std::exchange(has_reported_lost_cells_, true)) return;
    host_.warn(
        "an update omits unchanged values that the index lacks, so its document is stored without them; set REPLICA IDENTITY FULL on the "
        "source table. This is harmless if the update was redelivered and its row has since been deleted or given another key. Further "
        "ones are counted as rows_with_lost_cells");
}

void sink::report_refused_journal(std::string_view reason) {
    if (std::exchange(has_reported_journal_, true)) return;
    host_.warn(sdk::join("cannot use the index ", journal::index_path.substr(1), " (", reason,
                         "), so a restart during a key change can lose unchanged values; grant create_index, read and write on it"));
}

void sink::report_merges(std::int64_t messages) {
    if (messages == 0) return;
    host_.count("messages_merged", messages);
    if (std::exchange(has_reported_merges_, true)) return;
    host_.warning("the field `id` merges messages: one ", config_.mode == action::create ? "was discarded for" : "has overwritten",
                  " a document with the same `id`. Set key: id if that is intended, or infer_id: false to keep each message. Such "
                  "messages, including redelivered ones, are counted as messages_merged");
}

void sink::report_conflicts(std::int64_t items) {
    if (items == 0) return;
    host_.count("version_conflicts", items);
    if (has_reported_merges_ || std::exchange(has_reported_conflicts_, true)) return;
    host_.warn(
        "a message had no effect, because the index already has its id or its version, as after a redelivery. Such messages are counted as "
        "version_conflicts");
}

}  // namespace mqb::elasticsearch
