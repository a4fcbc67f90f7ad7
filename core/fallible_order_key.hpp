// An `order_by` function whose expression can fail for a message.
#pragma once

#include "core/message.hpp"
#include "core/text/quotations.hpp"

#include <functional>
#include <string>

namespace mqb::core {

// Each running route has its own copy, and sets `warn` in it. Only the first failure is reported.
struct fallible_order_key {
    std::function<std::uint64_t(const message&, std::string& error)> compute;
    std::function<void(const std::string&)> warn = {};

    std::uint64_t operator()(const message& subject) {
        std::string error;
        const std::uint64_t key = compute(subject, error);
        if (!error.empty() && warn) {
            warn(mark_quotations(error, subject.payload.text()) +
                 "; such messages share one ordering key, and further cases are not logged");
            warn = nullptr;
        }
        return key;
    }
};

}  // namespace mqb::core
