// The output of http_bulk, which either writes or queries.
#pragma once

#include "http_sink/publisher.hpp"
#include "query/batch.hpp"
#include "write/batch.hpp"

namespace mqb::http_bulk {

class sink {
public:
    sink(const sdk::context& context, http_sink::session_for<config>& session) : config_(session.settings()) {
        if (config_.query)
            queries_.emplace(context.host(), config_.query.value());
        else
            writes_.emplace(context.host(), config_);
    }

    static http_sink::policy policy(const config& options) {
        if (!options.query)
            return {.keeps_order = true,
                    .combines_sends = may_split(options.upsert) && may_split(options.update),
                    .sends_probes = true,
                    .keyed_concurrency = options.concurrency.value_or(1)};
        const query_settings& query = options.query.value();
        return {.concurrency = query.concurrency.value_or(query.per_message ? 8 : 1), .responds = true, .is_idempotent = true};
    }

    std::unique_ptr<http_sink::batch> make_batch() {
        if (queries_) return std::make_unique<query_batch>(config_, queries_.value());
        return std::make_unique<write_batch>(config_, writes_.value());
    }

private:
    // Combined sends are repeated separately after a rejection. An API without a result for each document may have stored some by then.
    static bool may_split(const std::optional<upsert_settings>& write) {
        return !write || write->split_on_reject || write->result.items || write->result.lines;
    }

    const config& config_;
    std::optional<query_context> queries_;
    std::optional<write_context> writes_;
};

using publisher = http_sink::publisher<config, sink>;

}  // namespace mqb::http_bulk
