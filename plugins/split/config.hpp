// The options of the split middleware.
#pragma once

#include "payload/part_consumer.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::splitting {

enum class unit { json, lines };

struct config {
    unit format;
    std::string path;
    payload::on_error policy;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("format", &config::format)
                                .by_default("json")
                                .value("json", unit::json)
                                .value("lines", unit::lines)
                                .doc("Whether the payload contains a JSON array or lines of text."),
                            option("path", &config::path)
                                .by_default("")
                                .doc("The location of the array in the payload, as member names and indexes separated by dots. By default "
                                     "the payload is the array."),
                            option("on_error", &config::policy)
                                .by_default("fail")
                                .value("fail", payload::on_error::fail)
                                .value("drop", payload::on_error::drop)
                                .doc("What happens to a message without an array at `path`. `fail` applies the route's error policy. "
                                     "`drop` discards and counts it."));
    }

    void check(std::uint32_t) const {
        if (format == unit::lines && !path.empty()) throw sdk::bad_config("path: cannot be combined with format: lines");
    }
};

}  // namespace mqb::splitting
