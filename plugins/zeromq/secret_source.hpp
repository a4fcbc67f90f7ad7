// Keeps the secrets of an endpoint current. libzmq reconnects and accepts peers by itself, so rereading them at connect is not enough.
#pragma once

#include "config.hpp"

namespace mqb::zeromq {

// Threads: one.
class secret_source {
public:
    explicit secret_source(config& options) : config_(options) {}

    // Keeps the old values while a file is unreadable or invalid, as it can be while it is being replaced.
    void reread() {
        if (config_.secret_files.members.empty()) return;
        config current = config_;
        try {
            broker::reread_secrets(current);
            current.check(current.is_output ? MQB_SIDE_PUBLISHER : MQB_SIDE_CONSUMER);
        } catch (const sdk::failure&) { return; }
        config_ = std::move(current);
    }

    // The secrets that a socket copies when it is created. A server compares passwords and client keys at each login instead.
    std::string held_by_socket() const {
        if (config_.curve) return config_.curve->secret_key + config_.curve->server_key.value_or("");
        if (!config_.username || config_.is_server()) return {};
        return *config_.username + '\n' + *config_.password;
    }

    // A login has succeeded, so a refusal may be part of a rotation and is retried.
    bool were_accepted = false;

private:
    config& config_;
};

}  // namespace mqb::zeromq
