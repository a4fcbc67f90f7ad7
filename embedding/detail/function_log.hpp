// function_log: the log of an application: a function that it gives, or nothing. Takes secrets out. Private.
#pragma once

#include "core/logger.hpp"
#include "host/runtime/scrubber.hpp"

#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::embedding {

using log_function = std::function<void(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text)>;

// Any thread.
class function_log final : public core::logger {
public:
    function_log(log_function tell, core::log_level lowest) : tell_(std::move(tell)), lowest_(lowest) {}

    [[nodiscard]] core::log_level lowest() const noexcept override { return tell_ ? lowest_ : core::log_level::host_misbehaves; }
    void write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override;
    [[nodiscard]] std::string without_secrets(std::string_view text) const override { return clean()->clean(text); }

    void add_secrets(const std::vector<std::string>& more);
    // Nothing is told any more: whoever was told may be gone.
    void close();

private:
    [[nodiscard]] std::shared_ptr<const host::scrubber> clean() const;

    const log_function tell_;
    const core::log_level lowest_;
    std::recursive_mutex telling_;  // one line at a time; a function may do what is logged again
    bool is_closed_ = false;
    mutable std::mutex mutex_;
    std::set<std::string> secrets_;
    std::shared_ptr<const host::scrubber> clean_ = std::make_shared<const host::scrubber>();
};

}  // namespace mqb::embedding
