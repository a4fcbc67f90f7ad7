// What the author of a step works with: the message, the store and the function that gets them.
#pragma once

#include <mqb/sdk/context.hpp>
#include <mqb/sdk/message.hpp>
#include <mqb/sdk/metadata_writer.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::step {

// What a step has done to a message.
struct changes {
    bool is_dropped = false;
    std::optional<std::string> payload;
    std::optional<sdk::metadata_block> metadata;
    std::vector<std::string> parts;
};

// A message that nothing is done to passes unchanged. A view is valid until the next change.
class message {
public:
    message(const mqb_message& original, changes& target, sdk::host_ref host) noexcept
        : original_(&original), changes_(&target), host_(host) {}

    [[nodiscard]] std::string_view text() const noexcept;
    [[nodiscard]] sdk::metadata_view metadata() const noexcept;
    // The message as it arrived, with its id and its delivery count.
    [[nodiscard]] sdk::message_view original() const noexcept { return sdk::message_view(original_); }
    // The value of a template option for the original message. Throws `rejected` if it has none.
    [[nodiscard]] std::string render(sdk::template_field field) const;

    void set_text(std::string payload) { changes_->payload = std::move(payload); }
    // Both replace the entries with this key.
    void set_metadata(std::string_view key, std::string_view value);
    void set_metadata(std::string_view key, std::int64_t value);
    void drop() noexcept { changes_->is_dropped = true; }
    // The parts take the place of the message. Each has its metadata and an id that is derived from its id.
    void add_part(std::string payload) { changes_->parts.push_back(std::move(payload)); }

private:
    [[nodiscard]] sdk::metadata_block metadata_without(std::string_view key) const;

    const mqb_message* original_;
    changes* changes_;
    sdk::host_ref host_;
};

// Keys have 1 to 1024 bytes and values at most 1 MiB; others fail the message. A get() sees every earlier put().
// A put() is stored after its message has been delivered and before it is acknowledged, and is undone if the message fails.
class key_values {
public:
    virtual ~key_values() = default;

    [[nodiscard]] virtual std::optional<std::string> get(std::string_view key) = 0;
    // With a `ttl`, the key expires that long after it was stored.
    void put(std::string_view key, std::string value, std::chrono::milliseconds ttl = {}) { write(key, std::move(value), ttl); }
    void erase(std::string_view key) { write(key, std::nullopt, {}); }

private:
    virtual void write(std::string_view key, std::optional<std::string> value, std::chrono::milliseconds ttl) = 0;
};

class processor {
public:
    explicit processor(const sdk::context& context) noexcept : host_(context.host()) {}
    virtual ~processor() = default;

    // To fail the message, throw sdk::rejected. If it uses the store, it also runs in trials that only find the keys to load, where
    // get() returns nothing. It must then change nothing but the message and the store.
    virtual void apply(message& current) = 0;

    [[nodiscard]] key_values& store() const;
    [[nodiscard]] const sdk::host_ref& host() const noexcept { return host_; }

private:
    friend class runner;

    sdk::host_ref host_;
    key_values* store_ = nullptr;
};

}  // namespace mqb::step
