// Keeps a librdkafka client supplied with a current OAUTHBEARER token.
#pragma once

#include "support/background_task.hpp"
#include "token_provider.hpp"

#include <librdkafka/rdkafka.h>

#include <condition_variable>
#include <mutex>

namespace mqb::kafka {

// It polls the provider on its own thread instead of serving librdkafka's refresh event: a slow source must not stall the endpoint, and an
// endpoint that waits for a broker reads no events. After a failure, the previous token stays in use and the renewer retries with backoff.
class token_renewer {
public:
    // `handle` must outlive it. Throws bad_config.
    token_renewer(sdk::host_ref host, const config& settings, rd_kafka_t* handle);
    token_renewer(const token_renewer&) = delete;

    // Waits until an attempt has ended, and throws the failure of the latest one.
    void require_token();

private:
    void run();
    std::optional<sdk::failure> renew();
    void install(const std::string& token) const;

    const sdk::host_ref host_;
    rd_kafka_t* const handle_;
    const std::map<std::string, std::string> extensions_;
    const std::unique_ptr<token_provider> provider_;
    std::string installed_;

    std::mutex mutex_;  // guards the failure and the flag
    std::condition_variable changed_;
    std::optional<sdk::failure> failure_;
    bool has_tried_ = false;
    support::background_task task_;  // its destructor waits for a token request that is in progress
};

}  // namespace mqb::kafka
