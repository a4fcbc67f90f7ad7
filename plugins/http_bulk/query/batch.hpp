// Looks up consecutive messages with one request, and replies to each.
#pragma once

#include "list_batch.hpp"

namespace mqb::http_bulk {

// What the batches of one output share.
struct query_context {
    query_context(sdk::host_ref renderer, const query_settings& query);

    sdk::host_ref host;
    list_request request;
    json::document parser;
    std::string rendered, item;
};

class query_batch final : public list_batch {
public:
    query_batch(const config& options, query_context& shared) : list_batch(options), query_(options.query.value()), shared_(shared) {}

private:
    http_sink::step encode() override;
    http_sink::step decode() override;

    // Returns false if the message belongs to the next batch.
    bool add_message(std::uint32_t index);
    void insert_number(std::string& text) const;

    const query_settings& query_;
    query_context& shared_;
};

}  // namespace mqb::http_bulk
