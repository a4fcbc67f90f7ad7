// The JSON forms that a stored record shares with markers and reports.
#pragma once

#include "mirror/json_form.hpp"
#include "mirror/marker.hpp"
#include "mirror/report.hpp"

namespace mqb::mirror {

template <>
struct json_form<pass_purpose> {
    static constexpr std::array names{"copy", "compare", "repair"};
};

template <>
struct json_form<repair_consent> {
    static void members(auto& value, const auto& visit) {
        visit("allows_mass_delete", value.allows_mass_delete);
        visit("skips_saving", value.skips_saving);
    }
};

template <>
struct json_form<table_identity> {
    static void members(auto& value, const auto& visit) {
        visit("instance", value.instance);
        visit("server_run", value.server_run);
    }
};

template <>
struct json_form<verdict> {
    static constexpr std::array names{"equal", "repaired", "different", "unknown"};
};

// An absent outcome is unknown, not equal.
template <>
inline bool json_forms::is_default(const verdict& value) {
    return value == verdict::unknown;
}

template <>
struct json_form<row_difference::kind> {
    static constexpr std::array names{"missing", "extra", "different"};
};

template <>
struct json_form<row_difference> {
    static void members(auto& value, const auto& visit) {
        visit("what", value.what);
        visit("key", value.key);
        visit("columns", value.columns);
    }
};

template <>
struct json_form<saved_table> {
    static void members(auto& value, const auto& visit) {
        visit("table", value.table);
        visit("rows", value.rows);
        visit("restore", value.restore);
        visit("remove", value.remove);
    }
};

template <>
struct json_form<pass_result> {
    static void members(auto& value, const auto& visit) {
        visit("pass", value.pass);
        visit("outcome", value.outcome);
        visit("reason", value.reason);
        visit("rows", value.rows);
        visit("missing", value.missing);
        visit("extra", value.extra);
        visit("different", value.different);
        visit("in_flight", value.in_flight);
        visit("kept", value.kept);
        visit("time_ms", value.time_ms);
        visit("listed", value.listed);
        visit("saved", value.saved);
    }
};

}  // namespace mqb::mirror
