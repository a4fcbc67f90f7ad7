#include "host/config/equivalents.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

struct equivalent {
    std::string_view names;  // separated by spaces
    std::string_view replacement;

    [[nodiscard]] bool covers(std::string_view name) const {
        const std::string padded = ' ' + std::string{names} + ' ';
        return padded.find(' ' + std::string{name} + ' ') != std::string::npos;
    }
};

constexpr equivalent endpoint_equivalents[] = {
    {"stdin stdout console", R"(file: {path: "-", format: lines})"},
    {"csv", "file: {path: FILE, format: csv}"},
    {"drop blackhole", "null: {}"},
    {"generate demo_logs cron schedule", R"("timer" or "static")"},
    {"broker fan_in fan_out", R"("fanout" for several outputs, and "fanin" for several inputs)"},
    {"fallback", R"(a "dlq" step on the output)"},
    {"inproc", R"("memory")"},
    {"resource", R"("ref")"},
    {"sync_response", R"("response")"},
    {"steps", R"("steps" beside the type of an endpoint, or on the route)"},
};

constexpr equivalent middleware_equivalents[] = {
    {"mapping mutation bloblang remap jq jmespath map", R"("transform")"},
    {"dedupe dedup", R"("deduplication")"},
    {"rate_limit throttle", R"("limiter")"},
    {"logger logging print debug", R"("log")"},
    {"log_to_metric counter gauge histogram prometheus", R"("metric")"},
    {"sleep", R"("delay")"},
    {"compress decompress", R"("compression")"},
    {"encrypt decrypt", R"("encryption")"},
    {"unarchive", R"("split")"},
    {"archive", R"("pack")"},
    {"batch batching", R"("buffer")"},
    {"branch enrich", R"("lookup")"},
    {"switch route", R"(the output "switch")"},
    {"schema_registry_decode schema_registry_encode", R"("schema_registry")"},
};

// The first row whose replacement is a known key applies.
constexpr equivalent key_equivalents[] = {
    {"middlewares middleware pipeline processors transforms filter transform", "steps"},
    {"source sources from inputs", "input"},
    {"sink sinks to destination outputs", "output"},
    {"threads workers", "concurrency"},
    {"consumer_group group group.id", "group_id"},
    {"consumer_group group_id group.id durable_name", "group"},
    {"consumer_group group group_id durable_name", "durable"},
    {"auto_offset_reset auto.offset.reset start_from_oldest read_from", "start"},
    {"topic topics", "subject"},
    {"paths include filename", "path"},
    {"codec scanner", "format"},
    {"user", "username"},
    {"verb", "method"},
};

}  // namespace

std::string unknown_type_text(std::string_view kind, std::string_view name, std::string fallback) {
    if (kind == "middleware" && (name == "name" || name == "when" || name == "on_error"))
        return "the step has no type; write one, such as transform, beside \"" + std::string{name} + "\" in the same list item";
    if (kind == "middleware" && (name == "metrics" || name == "parallel"))
        return "is a retired step that had no effect; remove it" +
               std::string{name == "metrics" ? R"(, or use the step "metric" to count by content)" : ""};
    std::span<const equivalent> table;
    if (kind == "endpoint") table = endpoint_equivalents;
    if (kind == "middleware") table = middleware_equivalents;
    for (const equivalent& row : table)
        if (row.covers(name))
            return "no plugin offers the " + std::string{kind} + " \"" + std::string{name} + "\"; use " + std::string{row.replacement};
    return fallback;
}

std::string equivalent_key_hint(std::string_view key, std::span<const std::string> known) {
    for (const equivalent& row : key_equivalents) {
        if (!row.covers(key) || std::ranges::find(known, row.replacement) == known.end()) continue;
        if (row.replacement == "steps") return R"( (list them under "steps", which runs from top to bottom))";
        return " (did you mean \"" + std::string{row.replacement} + "\"?)";
    }
    return {};
}

}  // namespace mqb::config
