// What `copy` assumes of a file plugin from before x-mqb-formats. The table is frozen: a current plugin declares its own.
#pragma once

#include "host/config/schema.hpp"

#include <memory>

namespace mqb::host {

inline std::shared_ptr<const config::format_rules> legacy_file_formats() {
    auto rules = std::make_shared<config::format_rules>();
    rules->extensions = {{".csv", "csv"}, {".tsv", "tsv"}, {".jsonl", "jsonl"}, {".ndjson", "jsonl"}, {".json", "json_array"}};
    rules->other_format = "raw";
    rules->stream_format = "jsonl";
    for (const char* table : {"csv", "tsv"}) rules->target_defaults[table]["csv.escape_formulas"] = "true";
    return rules;
}

}  // namespace mqb::host
