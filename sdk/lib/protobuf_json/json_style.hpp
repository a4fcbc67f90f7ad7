// The choices that Protobuf's JSON mapping leaves to a writer.
#pragma once

namespace mqb::protobuf_json {

struct json_style {
    bool default_values = false;  // of the fields without presence
    bool proto_names = false;
    bool int64_numbers = false;

    static const json_style standard, complete;
    // This part of a configuration that derives from it.
    const json_style& style() const noexcept { return *this; }
    bool operator==(const json_style&) const = default;
};

inline constexpr json_style json_style::standard{};
inline constexpr json_style json_style::complete{.default_values = true, .proto_names = true};

}  // namespace mqb::protobuf_json
