// Declares, binds and inspects exchanges and queues.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::amqp {

// A queue is unavailable while its node is down. It is hidden if the broker refuses this user a passive declaration, as RabbitMQ 4.2.6
// and 4.3.0 do without the configure permission, and later versions without any permission on the queue.
enum class queue_state { present, absent, unavailable, hidden };

enum class binding_mode { create, test_only };

// Threads: one. Each call waits for the broker. Errors: bad_config for what the broker refuses, else disconnected.
class topology {
public:
    topology(connection& on, const config& with, const sdk::context& made)
        : host_(made.host()), on_(on), config_(with), guarantee_(made), is_input_(made.side() == MQB_SIDE_CONSUMER),
          requires_at_least_once_(made.requires_at_least_once()) {}

    // Creates a missing exchange if the configuration gives it a type. An existing one must have that type and exchange_arguments.
    void prepare_exchange(std::string_view name);
    // Creates a missing queue, unless the configuration has create: false. An existing one must match queue_type and queue_arguments
    // if one of them is set. Returns whether the broker has confirmed that the queue has exactly the configured arguments.
    bool prepare_queue(std::string_view name);
    // Throws unless the queue exists or is hidden.
    void require_queue(std::string_view name);
    queue_state state_of(std::string_view queue);
    std::string declare_temporary_queue();
    // With test_only, the queue must have no bindings, because the test would remove them.
    void bind(std::string_view queue, binding_mode mode);
    // Fails as publishing would, without closing the channel for messages.
    void require_writable(std::string_view exchange, std::string_view key);
    // For a queue that prepare_queue() has not confirmed. Reports what can lose its messages, and returns whether it is a stream.
    bool inspect(std::string_view queue);
    // Whether it is known to be a classic queue that outlasts its consumers. Those requeue in place and have no delivery limit.
    bool is_lasting_classic(std::string_view queue);

    // What has been created, such as "the queue 'orders'". After the first call, a creation is only logged.
    std::vector<std::string> take_created() {
        notes_creations_ = false;
        return std::exchange(created_, {});
    }

    broker::guarantee& guarantee() noexcept { return guarantee_; }

private:
    std::optional<refusal> try_declaring(std::string_view queue, bool is_durable, const arguments& with);
    std::optional<refusal> look_for_queue(std::string_view queue);
    std::optional<refusal> try_declaring_exchange(std::string_view name, std::string_view type);
    void declare_exchange(std::string_view name, bool is_missing);
    void require_exchange(std::string_view name, const std::optional<refusal>& refused) const;
    void require_existing(std::string_view queue, const std::optional<refusal>& refused) const;
    void warn_of_literal_wildcards();
    void note_created(std::string_view kind, std::string_view name);
    void report_limits(std::string_view queue);
    bool accepts_stream_offset(std::string_view queue);
    void require(const std::optional<refusal>& refused, std::string_view hint = {}) const;

    const sdk::host_ref host_;
    connection& on_;
    const config& config_;
    broker::guarantee guarantee_;
    const bool is_input_, requires_at_least_once_;
    bool denies_transient_ = false, notes_creations_ = true, has_named_limits_ = false;
    bool has_unknown_exchange_type_ = false, has_checked_wildcards_ = false;
    std::vector<std::string> created_;
};

}  // namespace mqb::amqp
