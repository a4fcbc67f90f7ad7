#include "sink.hpp"

#include "aws/signature.hpp"

namespace mqb::elasticsearch {

using http_sink::step;

// A batch takes one of two paths, and `stage_` names the request in flight:
//   writes:        [lookup] -> bulk -> [mapping ...]
//   one truncate:  refresh -> deletion, because a query finds only refreshed documents
// A failure repeats the path from its start, except in `mapping`, where the outcomes are already known.
class sink::index_batch final : public http_sink::batch {
public:
    explicit index_batch(sink& owner) : owner_(owner), bulk_(owner.config_) {}

private:
    enum class stage : std::uint8_t { lookup, bulk, mapping, refresh, deletion };

    static step stop_mirror(std::string_view reason) {
        return step::stop(sdk::join("the mirror stops at a change that cannot be applied, and keeps its position: ", reason));
    }

    step encode() override {
        bulk_.body().swap(body);  // reuses the memory of the previous request
        std::uint32_t count = 0;
        for (; count < size(); ++count) {
            try {
                const document_write& write = owner_.mapper_.map(message(count));
                if (write.kind == document_write::effect::truncate && count == 0) return send_refresh(write.index);
                if (!bulk_.add(write, count)) break;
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
        if (stage_ != stage::mapping) return batch::evaluate();
        owner_.mappings_.report(index_, response.body);
        return check_mappings();
    }

    step decode() override {
        switch (stage_) {
            case stage::lookup: owner_.report_lost_cells(bulk_.fill_gaps(response.body, owner_.moved_)); return send_bulk();
            case stage::refresh: require_refreshed(response.body); return send_deletion();
            case stage::deletion: require_all_deleted(response.body); return step::confirm();
            default: return decode_items();
        }
    }

    step decode_error() override {
        const bool lacks_index = response.status == 404 && response.body.find("index_not_found_exception") != std::string::npos;
        if (stage_ == stage::refresh && lacks_index) return step::confirm();
        const std::string reason = http_sink::describe_failure(*this);
        if (response.status == 429) return step::throttle(reason);
        const bool blames_content = stage_ == stage::bulk && blames_request_body(response.status, response.body);
        if (!blames_content || owner_.config_.is_retryable(response.status)) return step::hold(reason);
        return owner_.config_.mirror && size() == 1 ? stop_mirror(reason) : step::split(reason);
    }

    // One result for each message. A skipped message has no item, and a key change has two.
    std::vector<item_result> message_results() {
        std::vector<item_result> items = read_items(response.body, bulk_.actions());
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
        std::string_view retry_reason;
        for (std::uint32_t at = 0; at < size(); ++at) {
            if (has_outcome(at)) continue;
            const item_result& result = results[at];
            if (result.outcome == verdict::needs_create) return step::stop("the index is a data stream; set mode: create");
            if (result.outcome == verdict::rejected) {
                if (owner_.config_.mirror) return stop_mirror(result.reason);
                reject(at, result.reason);
            } else if (result.outcome == verdict::retryable) {
                retry_reason = result.reason;
                if (!owner_.config_.generate_ids) break;  // the later messages are repeated too
            } else {
                confirm(at);
            }
        }
        return retry_reason.empty() ? check_mappings() : step::throttle(std::string(retry_reason));
    }

    step send_lookup() {
        stage_ = stage::lookup;
        body = bulk_.lookup_body();
        return send("POST", owner_.index_path_ + "/_mget");
    }

    step send_bulk() {
        stage_ = stage::bulk;
        body.swap(bulk_.body());
        return send("POST", owner_.bulk_path_, "application/x-ndjson");
    }

    step check_mappings() {
        if (!owner_.mappings_.has_query() || is_cancelled()) return step::confirm();
        const mapping_check::query query = owner_.mappings_.take_query();
        stage_ = stage::mapping;
        index_ = query.index;
        body.clear();
        return send("GET", sdk::join('/', aws::uri_encode(index_), "/_mapping/field/", aws::uri_encode(query.paths)));
    }

    step send_refresh(std::string_view index) {
        take(1);
        stage_ = stage::refresh;
        index_ = index;
        return send("POST", sdk::join('/', aws::uri_encode(index_), "/_refresh"));
    }

    step send_deletion() {
        stage_ = stage::deletion;
        body = R"({"query":{"match_all":{}}})";
        return send("POST", sdk::join('/', aws::uri_encode(index_), "/_delete_by_query"));
    }

    sink& owner_;
    bulk_request bulk_;
    std::string index_;  // of the truncate or the mapping
    stage stage_ = stage::bulk;
};

sink::sink(const sdk::context& context, http_sink::session_for<config>& session)
    : host_(context.host()), config_(session.settings()),
      index_path_(config_.index.has_tokens() ? "" : '/' + aws::uri_encode(config_.index)),
      bulk_path_(sdk::join(index_path_, "/_bulk?filter_path=", aws::uri_encode(item_filter))), mappings_(host_),
      mapper_(host_, config_, [this](std::string_view index, std::string_view path) { mappings_.note_fraction(index, path); }) {
    if (config_.pipeline) bulk_path_ += "&pipeline=" + aws::uri_encode(config_.pipeline.value());
}

http_sink::policy sink::policy(const config& settings) {
    if (settings.generate_ids) return {.concurrency = 4};
    return {.keeps_order = true, .is_idempotent = true};
}

std::unique_ptr<http_sink::batch> sink::make_batch() { return std::make_unique<index_batch>(*this); }

void sink::report_lost_cells(std::int64_t documents) {
    if (documents == 0) return;
    host_.count("rows_with_lost_cells", documents);
    if (std::exchange(has_reported_lost_cells_, true)) return;
    host_.warn(
        "an update omits unchanged values that the index lacks, so its document is stored without them; set REPLICA IDENTITY FULL on the "
        "source table. Further ones are counted as rows_with_lost_cells");
}

void sink::report_conflicts(std::int64_t items) {
    if (items == 0) return;
    host_.count("version_conflicts", items);
    if (std::exchange(has_reported_conflicts_, true)) return;
    host_.warn(
        "a message had no effect, because the index already has its id or its version, as after a redelivery. Such messages are counted as "
        "version_conflicts");
}

}  // namespace mqb::elasticsearch
