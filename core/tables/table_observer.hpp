// A route's observer that also learns what the endpoints report about their tables.
#pragma once

#include "core/route_observer.hpp"

#include <string>

namespace mqb::core {

// What a route's instance is for. The last two need `connect_only`.
enum class table_task : std::uint8_t { follow, compare, check, cut_over };

class table_observer : public route_observer {
public:
    [[nodiscard]] virtual table_task task() const noexcept { return table_task::follow; }
    // The route has steps that may change rows, which this instance leaves out.
    [[nodiscard]] virtual bool omits_steps() const noexcept { return false; }
    // The merged report of the input and the outputs, whenever it changes.
    virtual void on_tables(std::string report) noexcept = 0;
};

}  // namespace mqb::core
