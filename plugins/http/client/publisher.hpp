// The output: it sends messages as requests, several at a time, and reports each response as an outcome.
#pragma once

#include "client/request_builder.hpp"
#include "client/saved_schema.hpp"
#include "client/session.hpp"
#include "client/written_urls.hpp"
#include "header_reader.hpp"
#include "http_sink/publisher.hpp"

namespace mqb::http {

// Threads: that of the session.
class request_sink {
public:
    request_sink(const sdk::context& context, session& client);
    static http_sink::policy policy(const config& settings);
    std::unique_ptr<http_sink::batch> make_batch();

private:
    class delivery;

    void report_partial_response();

    const sdk::host_ref host_;
    session& session_;
    const std::unique_ptr<formats::format> format_;  // null without the option
    std::optional<saved_schema> schema_;             // of a plugin's format
    std::unique_ptr<request_builder> builder_;
    std::uint64_t builder_generation_ = 0;  // of the session's secrets
    header_reader headers_;
    written_urls written_urls_;
    std::string found_url_;  // the last that a message has chosen for a successful GET
    const bool has_callers_;
    mqb_publisher* stream_target_ = nullptr;
    bool has_reported_partial_response_ = false;
};

using publisher = http_sink::publisher<config, request_sink>;

}  // namespace mqb::http
