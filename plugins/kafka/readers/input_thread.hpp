// What the parts of an input may ask of the consumer whose thread runs them.
#pragma once

#include <chrono>

namespace mqb::kafka {

// Each function but is_closed() is the one of the same name in sdk::broker::consumer. Threads: that of the input.
class input_thread {
public:
    [[nodiscard]] virtual bool is_asked() const noexcept = 0;
    [[nodiscard]] virtual bool is_stopping() const noexcept = 0;
    // The connection has failed, or is not open yet.
    [[nodiscard]] virtual bool is_closed() const noexcept = 0;
    virtual void hurry(std::chrono::milliseconds within) noexcept = 0;

protected:
    ~input_thread() = default;
};

}  // namespace mqb::kafka
