#include "embedding/detail/function_log.hpp"

#include "core/text/quotations.hpp"

namespace mqb::embedding {

// What the application's function throws is its own affair, and no reason to stop a route.
void function_log::write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept {
    if (!tell_ || level < lowest_) return;
    try {
        const std::string cleaned = without_secrets(core::hide_quotations(text));
        std::lock_guard lock{telling_};
        if (!is_closed_) tell_(level, route, endpoint, cleaned);
    } catch (...) {  // NOLINT(bugprone-empty-catch)
    }
}

void function_log::add_secrets(const std::vector<std::string>& more) {
    std::lock_guard lock{mutex_};
    const std::size_t before = secrets_.size();
    secrets_.insert(more.begin(), more.end());
    if (secrets_.size() == before) return;
    const std::vector<std::string> all{secrets_.begin(), secrets_.end()};
    clean_ = std::make_shared<const host::scrubber>(all);
}

void function_log::close() {
    std::lock_guard lock{telling_};
    is_closed_ = true;
}

std::shared_ptr<const host::scrubber> function_log::clean() const {
    std::lock_guard lock{mutex_};
    return clean_;
}

}  // namespace mqb::embedding
