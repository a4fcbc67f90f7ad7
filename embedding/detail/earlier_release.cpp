#include "embedding/detail/earlier_release.hpp"

#include "host/config/plan.hpp"
#include "host/state/route_origins.hpp"

namespace mqb::embedding {

namespace {

std::string origin_refusal(std::string_view spelling) {
    return "an earlier release has run it with this state directory, and its defaults may have been different. If it ran in edition 2, "
           "use " +
           std::string{spelling} +
           ". Otherwise first make it run that way under release 0.5.0, whose `mqbridge upgrade --write` converts route files";
}

}  // namespace

std::string edition_refusal(int number, std::string_view spelling) {
    if (number != 1) return "edition: must be 2 or be left out";
    return "edition: 1 is no longer supported; first make the application run under release 0.5.0 with " + std::string{spelling} +
           ". That release's `mqbridge upgrade --write` converts route files";
}

core::result<std::vector<std::string>> routes_to_adopt(const std::vector<config::planned_route>& starting,
                                                       const state::state_directory& directory, std::string_view spelling) {
    const state::route_origins origins{directory};
    std::vector<std::string> adopted;
    for (const config::planned_route& planned : starting) {
        const bool is_replay = !planned.definition.replayed_route.empty();
        const std::string& name = is_replay ? planned.definition.replayed_route : planned.definition.name;
        if (!origins.is_earlier(name)) continue;
        if (!planned.states_edition) return core::failure{core::status::bad_config, name + ": " + origin_refusal(spelling)};
        if (!is_replay) adopted.push_back(name);
    }
    return adopted;
}

}  // namespace mqb::embedding
