// Carries texts and exceptions across the C boundary of a format plugin.
#pragma once

#include <exception>
#include <memory>
#include <utility>

#include <mqb/format.h>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>

#include "formats/reader.hpp"

namespace mqb::formats {

// An instance, reader or writer of the plugin, with the function that frees it.
using plugin_handle = std::unique_ptr<void, void (*)(void*)>;

// One call at a time. An exception of a callback takes precedence over the plugin's status, even if the plugin ignored the failure.
class plugin_call {
public:
    // Starts a call, and returns its argument `explain`.
    mqb_text_sink start() noexcept {
        text_.clear();
        return {this, keep_text};
    }
    const std::string& text() const noexcept { return text_; }
    std::string_view reason() const noexcept { return text_.empty() ? "the format plugin gave no reason" : std::string_view(text_); }

    // Runs the body of a callback.
    template <class Work>
    mqb_status guard(Work work) noexcept {
        if (thrown_) return MQB_RETRY;
        try {
            work();
            return MQB_OK;
        } catch (...) {
            thrown_ = std::current_exception();
            return MQB_RETRY;
        }
    }

    // No status becomes `rejected`, which an endpoint would take for the failure of one message.
    void check(mqb_status status) const {
        if (thrown_) std::rethrow_exception(thrown_);
        if (status == MQB_BAD_CONFIG) throw sdk::bad_config(reason());
        if (status != MQB_OK) throw sdk::retry_later(reason());
    }
    void check_read(mqb_status status) const {
        if (!thrown_ && status == MQB_REJECTED) throw undecodable(std::string(reason()));
        check(status);
    }

private:
    static void keep_text(void* self, mqb_text text) noexcept {
        auto& call = *static_cast<plugin_call*>(self);
        call.text_.clear();
        call.guard([&] { sdk::append_as_utf8(sdk::view(text), call.text_); });
    }

    std::string text_;
    std::exception_ptr thrown_;
};

}  // namespace mqb::formats
