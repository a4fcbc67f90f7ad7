// Holds the endpoint behind a publisher or a consumer, and replaces it after a failure. Private.
#pragma once

#include "embedding/detail/direct_endpoint.hpp"

#include <functional>

namespace mqb::embedding {

// At most one endpoint of a slot is open: a failed one is replaced only after it has ended, only for a request, and never after close.
// Threads: any.
class endpoint_slot {
public:
    using factory = std::function<std::shared_ptr<direct_endpoint>(const std::shared_ptr<engine>&)>;

    [[nodiscard]] static core::result<std::shared_ptr<endpoint_slot>> open(const std::shared_ptr<engine>& owner, factory create);

    // Returns the endpoint that has taken the request.
    std::shared_ptr<direct_endpoint> submit(const std::shared_ptr<request>& work);
    [[nodiscard]] bool is_connected() const;
    // Waits until the endpoint has ended.
    void close();
    void let_go();

private:
    [[nodiscard]] core::result<void> replace_endpoint();
    [[nodiscard]] std::shared_ptr<direct_endpoint> current() const;

    std::weak_ptr<engine> engine_;
    factory create_;

    mutable std::mutex mutex_;  // guards what follows
    std::shared_ptr<direct_endpoint> endpoint_;
    occupant::clock::time_point next_attempt_;
    bool is_closed_ = false;
};

}  // namespace mqb::embedding
