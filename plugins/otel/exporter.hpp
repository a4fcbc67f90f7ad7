// exporter: posts spans to one collector, from a thread of its own, for all instances that name it. It never holds a route up: what
// finds no room is dropped, and counted.
#pragma once

#include "config.hpp"
#include "net/secret_watch.hpp"

#include <curl/curl.h>
#include <protozero/pbf_writer.hpp>

#include <atomic>
#include <condition_variable>
#include <deque>
#include <thread>

namespace mqb::otel {

// A KeyValue of common.proto.
void add_attribute(protozero::pbf_writer& to, protozero::pbf_tag_type field, std::string_view key, std::string_view text);

// Threads: [any].
class exporter {
public:
    static std::shared_ptr<exporter> of(const destination& where, const config& settings);
    exporter(destination where, config settings);
    ~exporter();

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
    struct refusal {
        std::string why;  // empty: it was taken
        bool may_pass = false;
    };
    void run();
    void set_target();
    void refresh_secrets();
    refusal post(const std::string& spans);

    destination where_;
    config settings_;
    net::secret_watch secrets_;
    std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers_{nullptr, curl_slist_free_all};
    std::unique_ptr<CURL, void (*)(CURL*)> client_{nullptr, curl_easy_cleanup};
    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<parcel> waiting_;
    trouble trouble_;
    bool is_posting_ = false, is_failing_ = false, hurries_ = false;
    std::atomic<bool> stops_ = false;
    std::thread thread_;
};

}  // namespace mqb::otel
