// The local copy of a deployment's pauses, for a host that starts while the state server is down.
#pragma once

#include "host/config/secret_file.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/state/file_fault.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/url.hpp>

#include <filesystem>
#include <sstream>

namespace mqb::host {

// Each line is DEPLOYMENT/ROUTE, with both names percent-encoded. Threads: one at a time, which may block.
class pause_copy {
public:
    pause_copy(const std::filesystem::path& directory, const std::string& deployment)
        : path_(directory / "pauses"), prefix_(base::percent_encoded(deployment) + '/') {
        constexpr std::size_t max_bytes = std::size_t{1} << 20U;
        const auto content = config::read_small_file(path_.string(), max_bytes);
        if (content) saved_ = *content;
    }

    [[nodiscard]] pause_orders orders() const {
        pause_orders found;
        std::istringstream lines{saved_};
        for (std::string line; std::getline(lines, line);)
            if (line.starts_with(prefix_)) found[base::percent_decoded(line.substr(prefix_.size()))].text = "pause";
        return found;
    }

    // Writes only a change.
    [[nodiscard]] core::result<void> save(const pause_orders& current) {
        std::string content;
        for (const auto& [route, order] : current)
            if (order.is_pause()) content += prefix_ + base::percent_encoded(route) + '\n';
        if (content == saved_) return {};
        const int error = base::replace_file(path_, content, {.mode = 0600, .sync = base::durability::full});
        if (error != 0) return state::file_fault(path_, "cannot be written", error);
        saved_ = std::move(content);
        return {};
    }

private:
    std::filesystem::path path_;
    std::string prefix_;
    std::string saved_;
};

}  // namespace mqb::host
