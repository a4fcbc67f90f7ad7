// client_id: the name of a session, which no two endpoints of this process share: they would throw each other out for ever (C037).
#pragma once

#include "config.hpp"

namespace mqb::mqtt {

// Threads: one at a time; those of other instances beside it.
class client_id {
public:
    client_id(const sdk::context& made, const config& with);
    client_id(const client_id&) = delete;
    ~client_id();

    // Takes it at the first call. Throws bad_config, which names both endpoints.
    const std::string& claim();
    const std::string& text() const noexcept { return text_; }

private:
    const std::string server_, owner_;
    const bool may_change_;  // nobody has named it, and no session has to be found again by it
    std::string text_;
    bool is_claimed_ = false;
};

}  // namespace mqb::mqtt
