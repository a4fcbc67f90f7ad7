// The configured method of an endpoint: where its descriptors come from, and the limits of its messages.
#pragma once

#include "dynamic/method.hpp"
#include "dynamic/reflection.hpp"

namespace mqb::grpc::dynamic {

// Threads: the channel's loop, except for construction and destruction.
class remote_method {
public:
    // The channel and the settings must outlive it. Throws bad_config.
    remote_method(sdk::host_ref host, channel& link, const config& settings);

    // Runs `work` once the method is known, which may be at once. `on_failure` gets what prevents that, or what `work` throws.
    // A later call replaces one that is waiting.
    void resolve(std::function<void()> work, std::function<void(const sdk::failure&)> on_failure);
    // Cancels resolve(), and makes the next one ask the server again, which may have been upgraded.
    void forget();
    bool is_known() const noexcept { return method_ != nullptr; }

    // These need a known method, and throw rejected. A result is valid until the next conversion in the same direction.
    const method* operator->() const noexcept { return method_.get(); }
    std::string_view encode(const auto&... request) { return within_limit(method_->encode(request...)); }
    const std::string& decode(std::string_view response);

    // Turns an OK into an error if a method without a response stream did not send exactly one response.
    call_status checked(const call_status& status, std::uint64_t responses) const;

private:
    void load(const std::string& descriptor_set);
    std::string_view within_limit(std::string_view request) const;

    const sdk::host_ref host_;
    channel& channel_;
    const config& settings_;
    std::unique_ptr<method> method_;
    std::unique_ptr<reflection> reflection_;
    bool has_warned_of_omission_ = false;
};

}  // namespace mqb::grpc::dynamic
