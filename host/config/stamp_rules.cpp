#include "host/config/stamp_rules.hpp"

#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/option_text.hpp"

#include <fnmatch.h>

namespace mqb::config {

namespace {

bool stamp_rule_applies(const boost::json::value& rule, std::string_view kind, core::side which, const std::string& value) {
    if (member_text(rule, "stamps") != "true" || member_text(rule, kind) != "true") return false;
    const std::string sides = member_text(rule, "sides");
    const std::string_view side = which == core::consumer_side ? "consumer" : "publisher";
    if (!sides.empty() && sides.find(side) == std::string::npos) return false;
    const std::string pattern = member_text(rule, "matches");
    return pattern.empty() || ::fnmatch(pattern.c_str(), value.c_str(), 0) == 0;
}

}  // namespace

std::vector<std::string> stamp_rules(std::string_view schema, std::string_view config, std::string_view kind, core::side which) {
    const boost::json::value options = core::lenient::parse(config);
    std::vector<std::string> texts;
    for (const auto& option : core::description_of(schema).options()) {
        std::string value = member_text(options, option.key());
        if (value.empty()) value = member_text(option.value(), "x-mqb-implied-default");
        for (const boost::json::value& rule : core::lenient::items(option.value(), "x-mqb-warnings")) {
            if (!stamp_rule_applies(rule, kind, which, value)) continue;
            std::string& text = texts.emplace_back(member_text(rule, "text"));
            if (const std::size_t at = text.find("{}"); at != std::string::npos) text.replace(at, 2, value);
        }
    }
    return texts;
}

}  // namespace mqb::config
