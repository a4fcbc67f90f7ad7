// Reads how many spans a collector has rejected in a successful export.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::otel {

struct partial_success {
    std::int64_t rejected_spans = 0;  // never negative
    std::string message;              // shortened, and in printable ASCII
};

// A body that is not an ExportTraceServiceResponse rejects nothing.
partial_success read_partial_success(std::string_view body);

}  // namespace mqb::otel
