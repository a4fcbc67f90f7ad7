// exporter: posts spans to one collector, from a thread of its own, for all instances that name it. It never holds a route up: what
// finds no room is dropped, and counted.
#pragma once

#include "config.hpp"
#include "http_client/client.hpp"
#include "net/secret_watch.hpp"

#include <protozero/pbf_writer.hpp>

#include <condition_variable>
#include <deque>

namespace mqb::otel {

// A KeyValue of common.proto.
void add_attribute(protozero::pbf_writer& to, protozero::pbf_tag_type field, std::string_view key, std::string_view text);

// One request is in flight at most, and `posting_` holds its spans. The next starts at `next_post_`, or earlier if the collector is
// healthy and a full parcel or a flush is waiting.
//
// Threads: the public functions from any; the private ones on the client's.
class exporter final : private http_client::transfer {
public:
    static std::shared_ptr<exporter> of(const destination& where, const config& settings);
    exporter(destination where, config settings);
    ~exporter() override;

    // spans: so many fields `spans` of a ScopeSpans.
    void add(const std::string& spans, std::int64_t count);
    // Until all is posted or a try has failed; 2 s at most.
    void flush();

    struct trouble {
        std::int64_t dropped = 0;
        std::string why;  // once for each outage
    };
    // Since the last call.
    trouble take_trouble();

private:
    struct parcel {
        std::string spans;
        std::int64_t count = 0;
    };
    http_client::client_options client_options();
    void post_if_due();
    void prepare_request(const std::string& spans);
    void on_done() override;
    // These two need the lock.
    void note_success(std::int64_t span_count);
    void note_failure(parcel failed);

    destination where_;
    config settings_;
    net::secret_watch secrets_;
    std::string body_;
    std::mutex mutex_;  // guards the rest
    std::condition_variable changed_;
    std::deque<parcel> waiting_;
    std::optional<parcel> posting_;
    trouble trouble_;
    http_client::clock::time_point next_post_;
    std::chrono::milliseconds backoff_;
    bool is_failing_ = false, is_rejecting_ = false, hurries_ = false;
    http_client::client client_;
};

}  // namespace mqb::otel
