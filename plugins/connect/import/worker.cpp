// Applies a worker's settings to a connector.
#include "worker.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::connect_import {
namespace {

bool is_inherited(std::string_view key) {
    const names patterns = {"bootstrap.servers",           "security.protocol",   "sasl.*", "ssl.*", "consumer.*", "producer.*",
                            "exactly.once.source.support", "offset.storage.topic"};
    return std::ranges::any_of(patterns, [&](std::string_view pattern) { return matches(key, pattern); });
}

// Connect takes a converter and all of its properties from one place.
void inherit_converter(const definition& worker, const std::string& converter, definition& target) {
    for (auto entry = target.entries.lower_bound(converter); entry != target.entries.end() && entry->first.starts_with(converter);) {
        if (target.value(entry->first) != worker.value(entry->first))
            target.notes.push_back(entry->first + " has no effect, as in Connect, because the connector does not set " + converter + ".");
        entry = target.entries.erase(entry);
    }
    for (const auto& entry : worker.entries)
        if (entry.first.starts_with(converter)) target.set_from(entry.first, entry);
}

std::string assume_converter(const std::string& converter, const std::string& fallback, definition& target) {
    target.set(converter, fallback);
    auto assumption = converter + "=" + simple_name(fallback);
    if (fallback != json_converter) return assumption;
    return assumption + (base::lower_case(target.value(converter + ".schemas.enable")) == "false" ? " without schemas" : " with schemas");
}

}  // namespace

void inherit_worker(const definition* worker, const char* fallback_converter, definition& target) {
    std::vector<std::string> assumptions;
    for (const std::string converter : {"key.converter", "value.converter", "header.converter"}) {
        if (target.entries.contains(converter)) continue;
        if (worker != nullptr && worker->entries.contains(converter))
            inherit_converter(*worker, converter, target);
        else if (converter != "header.converter")
            assumptions.push_back(assume_converter(converter, fallback_converter, target));
    }
    if (!assumptions.empty())
        target.notes.push_back("Assumed " + join(assumptions, " and ") + "; --worker supplies the actual converters.");
    if (worker == nullptr) return;
    for (const auto& entry : worker->entries)
        if (is_inherited(entry.first)) target.set_from("worker." + entry.first, entry);
}

std::vector<std::string> ignored_worker_keys(const definition& worker) {
    std::vector<std::string> keys;
    for (const auto& [key, entry] : worker.entries) {
        const bool is_converter =
            key.starts_with("key.converter") || key.starts_with("value.converter") || key.starts_with("header.converter");
        if (!is_converter && !is_inherited(key)) keys.push_back(key);
    }
    return keys;
}

}  // namespace mqb::connect_import
