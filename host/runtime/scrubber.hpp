// scrubber: takes secret values out of texts that plugins and libraries wrote.
#pragma once

#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::host {

// Any thread. Copies share their secrets.
class scrubber {
public:
    scrubber() = default;
    scrubber(const scrubber&) = default;  // no move, which would leave an unusable object
    scrubber& operator=(const scrubber&) = default;
    // Secrets of fewer than 6 bytes stay, as they would be found in any text; but what stands before the @ of scheme://user:password@host
    // is always taken out.
    explicit scrubber(std::span<const std::string> secrets);
    void add(std::span<const std::string> secrets);
    [[nodiscard]] std::string clean(std::string_view text) const;

private:
    struct shared_forms {
        std::mutex mutex;
        std::shared_ptr<const std::vector<std::string>> all =
            std::make_shared<std::vector<std::string>>();  // raw, URL-decoded and base64; the longest first
    };
    std::shared_ptr<shared_forms> forms_ = std::make_shared<shared_forms>();
};

}  // namespace mqb::host
