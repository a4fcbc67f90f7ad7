// Reads and writes the messages of bridge.proto. What is read refers to the given bytes, so a payload is not copied.
#pragma once

#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::grpc::bridge {

inline constexpr std::string_view publish_path = "/mqbridge.Bridge/Publish";
inline constexpr std::string_view publish_batch_path = "/mqbridge.Bridge/PublishBatch";
inline constexpr std::string_view subscribe_path = "/mqbridge.Bridge/Subscribe";
inline constexpr std::string_view acknowledge_path = "/mqbridge.Bridge/Acknowledge";
inline constexpr std::string_view topic_key = "mq_bridge.topic";
inline constexpr std::string_view consumer_key = "mq_bridge.consumer_id";
// The message of the status UNAVAILABLE with which a server ends a subscription after its last message.
inline constexpr std::string_view topic_ended_text = "the topic has no more messages";

// Thrown by each parse function.
struct malformed_message : std::runtime_error {
    using std::runtime_error::runtime_error;
};

using string_map = std::vector<std::pair<std::string_view, std::string_view>>;

struct bridge_message {
    std::string_view payload = "", id, topic;

    // Appends the metadata to `entries` if that is not null.
    static bridge_message parse(std::string_view bytes, string_map* entries = nullptr);
    // A later field replaces an earlier one.
    static void append_payload(std::string& bytes, std::string_view payload);
    static void append_id(std::string& bytes, std::string_view id);
    static void append_metadata(std::string& bytes, std::string_view key, std::string_view value);
};

struct acknowledgement {
    std::string_view id = {}, reason = {}, consumer = {}, topic = {};
    bool is_positive = true;

    static acknowledgement parse(std::string_view bytes);
    std::string serialize() const;
};

// At most one member is set.
struct publish_response {
    std::optional<std::string_view> reply = {};  // a serialized BridgeMessage
    std::optional<acknowledgement> ack = {};
    std::optional<std::string_view> error = {};

    static publish_response parse(std::string_view bytes);
    std::string serialize() const;
};

struct subscribe_request {
    std::string_view topic, consumer;

    static subscribe_request parse(std::string_view bytes);
    std::string serialize() const;
};

struct ack_response {
    bool is_success = false;
    std::string_view error = {};
    bool is_durable = false, resumes = false, is_discarded = false;

    static ack_response parse(std::string_view bytes);
    std::string serialize() const;
};

// A short form of a peer's text, without control characters.
std::string printable(std::string_view text);

}  // namespace mqb::grpc::bridge
