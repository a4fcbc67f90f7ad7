// Pauses and resumes routes for an operator.
#pragma once

#include "host/server/supervisor/route_table.hpp"

#include <set>

namespace mqb::host {

// A pause outlasts restarts and reloads of its route, through `starts_paused`. A lasting pause belongs to the whole deployment,
// and also applies to a route of that name that is added later. While a replay has the output of a route to itself,
// a request only decides whether the route goes on afterwards.
class operator_pauses {
public:
    explicit operator_pauses(const route_table& routes) : routes_(routes) {}

    // Of a failed route, it cancels the restart.
    [[nodiscard]] core::result<void> pause(const std::string& name) const;
    [[nodiscard]] core::result<void> resume(const std::string& name) const { return set_paused(name, false); }
    // It only records the request; pause() or resume() then applies it to the run.
    void set_lasting(const std::string& name, bool is_paused);
    [[nodiscard]] bool is_lasting(const std::string& name) const { return lasting_.contains(name); }

private:
    [[nodiscard]] core::result<void> set_paused(const std::string& name, bool is_paused) const;

    const route_table& routes_;
    std::set<std::string> lasting_;
};

}  // namespace mqb::host
