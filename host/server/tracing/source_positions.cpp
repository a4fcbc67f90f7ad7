#include "host/server/tracing/source_positions.hpp"

#include "core/broken_record.hpp"
#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"
#include "host/state/metadata_entry.hpp"

#include <mqb/sdk/source_metadata.hpp>

#include <algorithm>

namespace mqb::host {

source_positions::source_positions(core::route_definition& route, const core::CustomEndpointFactory& types) {
    add_keys(route.input, types);
    const bool has_branches = std::ranges::any_of(route.input.nested, [](const core::nested_definition& part) { return !part.store; });
    if (prefixes_.empty() || has_branches || route.trace.input_gives_source || sdk::environment_asks_for_source()) return;
    std::string& config = route.input.config;
    const boost::json::value options = core::lenient::parse(config);
    const boost::json::value& present = core::lenient::member(options, "source_metadata");
    if (present == true) return;
    // The text is edited in place, because a JSON parser would round the numbers of other options.
    constexpr std::string_view off = R"("source_metadata":false)";
    const std::size_t place = config.find(off);
    if (present != false || place == std::string::npos || place != config.rfind(off)) return;
    config.replace(place, off.size(), R"("source_metadata":true)");
    is_hidden_ = true;
}

void source_positions::add_keys(const core::endpoint_definition& input, const core::CustomEndpointFactory& types) {
    for (const core::nested_definition& nested : input.nested)
        if (!nested.store) add_keys(nested.endpoint, types);
    for (const std::string& prefix : core::description_of(types.find(input.type)).source_keys) prefixes_.push_back("mqb.src." + prefix);
}

bool source_positions::is_position(std::string_view key) const noexcept {
    for (const std::string& prefix : prefixes_)
        if (key.starts_with(prefix)) return true;
    return false;
}

core::message_list source_positions::hide(const core::message_list& messages, batch_copy& storage) const {
    if (!is_hidden_) return messages;
    std::size_t total = 1;
    for (std::uint32_t i = 0; i < messages.count; ++i) total += messages[i].metadata.size;
    storage.metadata = core::counted_block{total};
    storage.messages.clear();
    char* end = reinterpret_cast<char*>(storage.metadata.bytes());
    for (std::uint32_t i = 0; i < messages.count; ++i) {
        core::message& message = storage.messages.emplace_back(messages.copy(i));
        if (core::is_broken_record(message)) continue;  // inputs locate those without being asked
        const char* const begin = end;
        state::metadata_walk walk{message.metadata.text()};
        for (const char* start = walk.left().data(); const auto entry = walk.next(); start = walk.left().data())
            if (!is_position(entry->key)) end = std::copy(start, walk.left().data(), end);
        end = std::ranges::copy(walk.left(), end).out;
        message.metadata = {};
        if (end != begin)
            message.metadata = {reinterpret_cast<const std::uint8_t*>(begin), static_cast<std::size_t>(end - begin),
                                storage.metadata.get().owner};
    }
    return core::message_list{std::span<const core::message>{storage.messages}};
}

}  // namespace mqb::host
