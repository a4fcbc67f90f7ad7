#include "time_series.hpp"

#include <mqb/base/time_scanner.hpp>

namespace mqb::mongodb {

document time_series::collection_options() const {
    const time_series_settings& wanted = config_.time_series.value();
    document options{{"timeField", wanted.time_field}};
    if (wanted.meta_field) options.add("metaField", wanted.meta_field.value());
    if (wanted.granularity) options.add("granularity", wanted.granularity.value());
    return options;
}

// Empty if none is known. Only a user who may list collections sees their options.
std::string time_series::difference(const client& server, const std::string& collection) const try {
    if (server.type_of(collection).value_or("timeseries") != "timeseries") return "is not a time-series collection";
    const document listed = server.list_collection(collection);
    const value existing = listed["cursor.firstBatch.0.options"];
    const document wanted = collection_options();
    for (const char* name : {"timeField", "metaField", "granularity"})
        if (wanted[name].exists() && wanted[name].bytes() != existing["timeseries"][name].bytes()) return sdk::join("has another ", name);
    if (config_.ttl && existing["expireAfterSeconds"].number() != config_.ttl->count()) return "has another expireAfterSeconds";
    return {};
} catch (const server_error& error) {
    if (error.answer == sdk::status::disconnected) throw;
    return {};
}

bool time_series::prepare(const client& server, const std::string& collection) {
    if (server.type_of(collection).value_or("").empty()) {
        document command{{"create", collection}, {"timeseries", collection_options()}};
        if (config_.ttl) command.add("expireAfterSeconds", config_.ttl->count());
        try {
            server.write(command);
            return true;
        } catch (const server_error& error) {
            if (error.code != codes::namespace_exists) throw;
        }
    }
    if (has_warned_of_collection_) return false;
    const std::string problem = difference(server, collection);
    has_warned_of_collection_ = !problem.empty();
    if (has_warned_of_collection_)
        host_.warning("time_series does not change the existing collection ", broker::quoted(collection), ", which ", problem,
                      "; change the options, or write to a collection that does not exist yet");
    return false;
}

std::int64_t time_series::milliseconds_of(value time) {
    const time_series_settings& settings = config_.time_series.value();
    const auto refuse = [&](std::string_view problem) {
        return sdk::rejected("the time field ", broker::quoted(settings.time_field), ' ', problem);
    };
    if (!time.exists()) throw refuse("is missing");
    if (time.is(BSON_TYPE_DATE_TIME)) return time.raw().value.v_datetime;
    if (time.is(BSON_TYPE_INT32) || time.is(BSON_TYPE_INT64)) {
        if (!settings.lenient_time) throw refuse("is a number; if it counts milliseconds since 1970, set time_series.lenient_time");
        return time.number();
    }
    if (!time.is(BSON_TYPE_UTF8)) throw refuse("is neither a date, a string nor an integer");
    const base::scanned_time scanned = base::scan_time(time.bytes());
    if (!scanned) throw refuse("is not an ISO 8601 time: " + scanned.fault());
    if (!scanned.offset && !settings.lenient_time) throw refuse("has no offset; if it is in UTC, set time_series.lenient_time");
    const auto milliseconds = scanned.utc_ticks(3);
    if (!milliseconds) throw refuse("is out of range");
    if (!scanned.is_exact_at(3) && !std::exchange(has_warned_of_precision_, true))
        host_.warn(sdk::join("a BSON date has whole milliseconds, so further digits of the time field ",
                             broker::quoted(settings.time_field), " are cut off; to keep them, copy the field first"));
    return milliseconds.value();
}

document time_series::measurement(value content) {
    const std::string& time_field = config_.time_series.value().time_field;
    const value time = value::date(milliseconds_of(content[time_field.c_str()]));
    document result;
    content.each([&](std::string_view name, value field) { result.add(name, name == time_field ? time : field); });
    return result;
}

}  // namespace mqb::mongodb
