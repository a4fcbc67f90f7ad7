// The interface of the places that can hold a checkpoint.
#pragma once

#include <mqb/sdk/status.hpp>

#include <optional>

namespace mqb::support {

// The text says what is wrong with the stored data, without advice.
class damaged_checkpoint : public sdk::failure {
public:
    explicit damaged_checkpoint(const std::string& reason) : failure(sdk::status::bad_config, reason) {}
};

// Holds the text of one checkpoint. Every function may block and throw sdk::failure.
class checkpoint_storage {
public:
    virtual ~checkpoint_storage() = default;

    // For messages, such as "the table mqb_cursors_orders". Contains no secret.
    virtual std::string location() const = 0;
    virtual std::optional<std::string> load() const = 0;
    // No text removes the checkpoint.
    virtual void save(const std::optional<std::string>& text) const = 0;
    // Makes save() possible after load() has thrown damaged_checkpoint.
    virtual void discard_damage() const {}
};

}  // namespace mqb::support
