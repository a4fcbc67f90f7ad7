// The queue or subscription that an input reads: attaches to it, waits for earlier consumers, and notices when it has been deleted.
#pragma once

#include "client.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/source_record.hpp>

namespace mqb::amqp1 {

// Threads: that of the client, except control().
class source {
public:
    source(const sdk::context& context, const config& options, client& server);

    // Attaches without credit. Returns a description of what that has created, as far as the server tells.
    std::optional<std::string> open();
    // Instead of open(), for a check that has connected with a unique id. It takes no subscription from a running route.
    std::optional<std::string> try_attaching();
    void close() noexcept { link_.reset(); }
    receiver& input() { return *link_; }
    // Throws disconnected.
    void require_attached();

    // Whether no earlier connection can still hold messages. It may replace the connection, so no other link may exist.
    bool try_becoming_sole_consumer();
    // Records that the source exists, before its first message is read.
    void begin_reading();
    // Whether a released message is known to return to its place, without counting towards a delivery limit.
    bool is_releasing_harmless();
    std::optional<std::uint64_t> waiting_messages();
    sdk::status control(sdk::control_call& call) { return record_.control(call); }

private:
    link_settings prepare_on_rabbitmq(rabbitmq& rabbit);
    link_settings prepare_subscription();
    void inspect_subscription();
    std::optional<std::string> find_subscription(connection& transport, const std::string& name) const;
    void require_same_topic(connection& transport, const std::string& queue) const;
    void attach(const link_settings& settings);
    bool has_changed_definition();
    void note_missing();
    void warn_of_order(std::string_view reason);

    sdk::host_ref host_;
    const config& config_;
    client& client_;
    const std::string description_, exclusive_id_;
    const bool is_connect_check_;
    bool reports_limits_;  // of the queue, once
    broker::guarantee guarantee_;
    broker::source_record record_;
    authorizer::claim claim_;
    std::optional<receiver> link_;
    broker::clock::time_point opened_at_;
    bool was_read_ = false, was_missing_ = false, has_logged_wait_ = false, has_warned_of_order_ = false;
};

}  // namespace mqb::amqp1
