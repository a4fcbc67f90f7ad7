// Reports the aggregated fields for which no event has had a value, which usually means a wrong name.
#pragma once

#include "window_table.hpp"

#include <mqb/sdk/host.hpp>

namespace mqb::windowing {

// Threads: one.
class absent_fields {
public:
    absent_fields(const sdk::host_ref& host, const layout& shape);

    void observe(const event& counted);
    // At the end of the route. Adds to the counter that `--strict` reads.
    void finish();

private:
    void warn() const;

    const sdk::host_ref host_;
    const layout& layout_;
    std::vector<std::size_t> unseen_;  // indexes of the layout's fields
    std::uint64_t event_count_ = 0;
};

}  // namespace mqb::windowing
