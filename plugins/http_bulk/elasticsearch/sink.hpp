// The output `elasticsearch`: the requests for a batch of messages, and their outcomes.
#pragma once

#include "alias_check.hpp"
#include "bulk_request.hpp"
#include "failure_store.hpp"
#include "mapping_check.hpp"

#include "http_sink/publisher.hpp"

namespace mqb::elasticsearch {

class sink {
public:
    sink(const sdk::context& context, http_sink::session_for<config>& session);

    static http_sink::policy policy(const config& settings);
    std::unique_ptr<http_sink::batch> make_batch();

private:
    class index_batch;

    void report_lost_cells(std::int64_t documents);
    void report_refused_journal(std::string_view reason);
    void report_conflicts(std::int64_t items);
    void report_merges(std::int64_t messages);

    sdk::host_ref host_;
    const config& config_;
    std::string index_path_;     // empty for a template
    std::string bulk_path_;      // ends with the list of filter_path
    std::string working_index_;  // has stored the latest document, and has not failed since
    alias_check aliases_;
    http_bulk::failure_store_watch failure_store_;
    mapping_check mappings_;
    write_mapper mapper_;
    moved_documents moved_;
    http_client::clock::time_point next_journal_upkeep_;
    bool has_reported_lost_cells_ = false, has_reported_conflicts_ = false, has_reported_journal_ = false, has_reported_merges_ = false;
};

using publisher = http_sink::publisher<config, sink>;

}  // namespace mqb::elasticsearch
