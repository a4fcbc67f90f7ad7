#include "mirror/marker.hpp"

#include "mirror/pass_forms.hpp"

namespace mqb::mirror {

template <>
struct json_form<marker_kind> {
    static constexpr std::array names{"define", "begin", "end", "drop", "set_aside", "doubt", "digest", "finish"};
};

template <>
struct json_form<pass_cause> {
    static constexpr std::array names{"request",           "schedule",     "changed_rows",   "replaced_table",
                                      "removed_partition", "lost_changes", "rewound_source", "missed_changes"};
};

template <>
struct json_form<column_edit::kind> {
    static constexpr std::array names{"add", "rename", "drop"};
};

template <>
struct json_form<column_edit> {
    static void members(auto& value, const auto& visit) {
        visit("action", value.action);
        visit("column", value.column);
        visit("former_name", value.former_name);
        visit("value", value.value);
    }
};

template <>
struct json_form<key_span> {
    static void members(auto& value, const auto& visit) {
        visit("after", value.after);
        visit("last", value.last);
    }
};

template <>
struct json_form<marker> {
    static void members(auto& value, const auto& visit) {
        visit("kind", value.kind);
        visit("pass", value.pass);
        visit("purpose", value.purpose);
        visit("causes", value.causes);
        visit("reason", value.reason);
        visit("origin", value.origin);
        visit("edits", value.edits);
        visit("spans", value.spans);
        visit("digest", value.digest);
        visit("rows", value.rows);
        json_form<repair_consent>::members(value.consent, visit);
        json_form<table_identity>::members(value.identity, visit);
        visit("row_filter", value.row_filter);
    }
};

marker gap_notice(pass_cause cause) {
    const bool is_rewound = cause == pass_cause::rewound_source;
    return {.kind = marker_kind::doubt,
            .causes = {cause},
            .reason = is_rewound ? "the source may have gone back in time" : "changes are missing from the log"};
}

std::string encode_marker(const marker& content) { return to_json_form(content); }

marker decode_marker(std::string_view json) { return from_json_form<marker>(json, marker_key, {.values = 1U << 16}); }

std::optional<marker> marker_of(sdk::message_view message) {
    if (!message.is_null()) return std::nullopt;
    const std::optional<sdk::metadata_entry> entry = message.metadata().get(marker_key);
    if (!entry) return std::nullopt;
    return decode_marker(entry->value());
}

}  // namespace mqb::mirror
