// Marks what the errors of a send quote from its messages: see text/quotations.hpp.
#pragma once

#include "core/call.hpp"
#include "core/text/quotations.hpp"

#include <mqb/base/quotations.hpp>

namespace mqb::core {

// For a send that has ended. An error of the whole call may be about any message that has failed, unless the connection was lost.
inline void mark_quotations(send_call& sent, status answer) {
    const explanations written = sent.texts;
    written.each([&](std::uint32_t index, std::string_view error) {
        if (index < sent.messages.count) return sent.texts.set(index, mark_quotations(error, sent.messages[index].payload.text()));
        if (answer == status::disconnected) return;
        std::string marked{error};
        base::quotation_budget budget;
        for (std::uint32_t i = 0; i < sent.messages.count; ++i) {
            const std::string_view payload = sent.messages[i].payload.text();
            if (sent.outcomes[i].sent() == send_result::done || payload.empty()) continue;
            const bool is_last_pass = budget.is_spent();  // it marks every value, whichever message has it
            marked = base::mark_quotations(marked, payload, budget);
            if (is_last_pass) break;
        }
        sent.texts.set(index, marked);
    });
}

}  // namespace mqb::core
