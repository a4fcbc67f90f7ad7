#include "host/server/services/state_flags.hpp"

namespace mqb::host {

namespace {

void override_state_option(config::service_setting& setting, const std::string& key, const std::string& text, config::findings& found) {
    if (text.empty()) return;
    config::node value;
    value.what = config::shape::scalar;
    value.at.source = found.source("--state-" + key);
    value.text = text;
    value.is_quoted = true;
    if (!setting.value) setting.where = {.at = value.at, .path = "state"};
    config::node options = setting.value ? *setting.value : config::node{};
    options.what = config::shape::map;
    std::erase_if(options.entries, [&](const config::entry& one) { return one.key == key; });
    options.entries.push_back({key, value.at, std::make_shared<const config::node>(value)});
    setting.value = std::make_shared<const config::node>(std::move(options));
}

}  // namespace

state_flags& state_flags::of_process() {
    static state_flags flags;
    return flags;
}

config::service_setting state_flags::applied_to(config::service_setting setting, config::findings& found) const {
    override_state_option(setting, "url", url, found);
    override_state_option(setting, "deployment", deployment, found);
    return setting;
}

}  // namespace mqb::host
