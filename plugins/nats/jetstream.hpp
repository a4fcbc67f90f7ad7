// jetstream: what is asked of the server about streams and consumers, and what the subject for an acknowledgement tells.
#pragma once

#include "connection.hpp"
#include "jetstream_info.hpp"

#include <map>

namespace mqb::nats {

// Uses the JSON API directly: nats.c 3.4 does not know the fields that NATS 2.10 added.
// Threads: one. Each call blocks for a round trip or two. Errors: bad_config for what the server refuses, else disconnected.
class jetstream {
public:
    jetstream(connection& on, const config& with) : on_(on), config_(with) {}

    // Why the last request was refused: the server's "Permissions Violation", or that the account does not import its subject.
    const std::string& refusal() const noexcept { return refusal_; }
    // That as an error.
    sdk::failure refused() const;
    // Whether the server has denied this operation on the endpoint's stream, such as STREAM.INFO.
    bool has_denied(std::string_view operation) const { return denials_.contains(sdk::join(operation, '.', *config_.stream)); }

    struct stream_search {
        bool is_refused = false;
        std::optional<stream_info> stream;  // empty if it is missing or the request is refused
    };
    stream_search find_stream();
    // Throws bad_config, with the reason alone, if it cannot be created.
    stream_info create_stream(const std::vector<std::string>& subjects);
    // The name of a stream whose subjects overlap with this one. Empty if there is none, or the user may not ask.
    std::string stream_of(const std::string& subject);
    bool has_messages_of(const std::string& subject);
    // If the permission was revoked, this throws disconnected, so that the next connection does without it.
    stream_info stream();
    // Whether the stream has messages, and all have one of the input's subjects.
    bool holds_only_selected_subjects(const stream_info& known);
    // Returns false only if the server reports that no stream takes the subject.
    bool may_store(const std::string& subject);
    // An existing consumer is checked and never changed. `from_start` overrides where a new one starts.
    consumer_info require_consumer(bool from_start);
    // Empty if it is missing or unavailable, or the user may not ask.
    std::optional<consumer_info> find_consumer(const std::string& stream_name, const std::string& name);
    // Returns false if the request is refused.
    bool delete_consumer(const std::string& name);
    // The identity that the consumer's description records for its stream. If it has none, it gets that of another consumer,
    // or else `current`.
    std::string pin_identity(const std::string& consumer_name, const std::string& current);
    // Keeps the text in the consumer's description, if it fits. Returns false if this user may not update the consumer.
    bool store_marks(const std::string& consumer_name, std::string_view text);
    // Replaces the consumer with an equal one that delivers the messages after this sequence, and the unacknowledged ones before it.
    // Throws rejected if this user may not.
    void rewind(const std::string& consumer_name, std::int64_t after);
    // Sends `word` for each sequence from `first` to the last delivered one, and waits until the server has processed them.
    void acknowledge_from(const consumer_info& reader, std::int64_t first, const std::string& word);
    consumer_info consumer(const std::string& name);
    // Returns when the server has registered every pull that was sent to this consumer before.
    void await_pulls(const std::string& consumer_name);
    // Throws bad_config if the user may not pull or acknowledge. It moves no message.
    void try_reading(const std::string& consumer_name);
    // Whether the user may publish to the long form of the acknowledgement subjects, for any account.
    bool may_use_long_ack_subjects(const std::string& consumer_name);

private:
    // Empty if it is refused.
    std::optional<sdk::json_value> try_request(const std::string& operation, const std::string& body = {});
    sdk::json_value request(const std::string& operation, const std::string& body = {});
    sdk::failure unanswered(natsStatus status) const;
    void require(const sdk::json_value& response, std::string_view what) const;
    bool may_request(const std::string& operation);
    sdk::json_value describe_consumer(const std::string& name);
    std::vector<std::string> creating_operations(const std::string& name, const sdk::json_value& settings) const;
    std::optional<sdk::json_value> put_consumer(const std::string& name, const sdk::json_value& settings);
    sdk::json_value create_consumer(const std::string& name, bool from_start);
    std::string identity_of_other_consumers();
    std::string consumer_config(const std::string& durable, bool from_start) const;

    connection& on_;
    const config& config_;
    std::map<std::string, std::string> denials_;  // by operation; the server logs each denial, so none is repeated
    std::string refusal_;
};

// With quotes and commas.
std::string listed(const std::vector<std::string>& names);
std::string durable_of(const config& with);
// Whether the input's subjects cover those of the stream.
bool selects_all(const config& options, const stream_info& stream);

struct delivery {
    std::uint64_t sequence = 0;  // in the stream
    std::uint32_t count = 0;
    std::int64_t stored_ns = 0;
    std::int64_t number = 0;  // among the deliveries of the consumer
};
bool is_long_ack_subject(std::string_view ack_subject) noexcept;
// $JS.ACK[.domain.account].stream.consumer.count.sequence.consumer-sequence.time.…; zeros for another subject.
delivery delivery_of(std::string_view ack_subject) noexcept;

}  // namespace mqb::nats
