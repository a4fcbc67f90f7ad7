#include "record.hpp"

#include <mqb/metadata.h>
#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>

namespace mqb::container_logs {

namespace {

stream_kind stream_named(std::string_view name) {
    for (const stream_kind stream : {stream_kind::standard_output, stream_kind::standard_error})
        if (name == name_of(stream)) return stream;
    throw sdk::rejected("the record's stream is neither stdout nor stderr");
}

std::string_view take_field(std::string_view& rest) noexcept {
    const std::string_view field = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(field.size() + 1, rest.size()));
    return field;
}

// TIME STREAM TAGS TEXT. Colons separate the tags, of which only the first is defined.
record read_cri(std::string_view rest) {
    record result;
    result.time = take_field(rest);
    if (!base::scan_time(result.time))
        throw sdk::rejected("the payload is neither Docker's JSON record nor a CRI record, which is `TIME STREAM P|F TEXT`; ",
                            "exclude other files from the input");
    result.stream = stream_named(take_field(rest));
    const std::string_view tags = take_field(rest);
    const std::string_view tag = tags.substr(0, tags.find(':'));
    if (tag != "P" && tag != "F") throw sdk::rejected("the record's tag, which follows its stream, is neither P nor F");
    result.ends_line = tag == "F";
    result.text = rest;
    return result;
}

}  // namespace

record record_reader::read(std::string_view payload) { return payload.starts_with('{') ? read_docker(payload) : read_cri(payload); }

// Only the last part of a line has its line feed.
record record_reader::read_docker(std::string_view payload) {
    constexpr std::size_t max_time_bytes = 64;
    const json::node root = document_.read(payload);
    const json::node log = root["log"];
    if (!log.is_string())
        throw sdk::rejected("the payload lacks the string \"log\" of Docker's JSON record; exclude other files from the input");
    record result;
    result.stream = stream_named(root["stream"].string());
    result.time = root["time"].string();
    if (result.time.size() > max_time_bytes) throw sdk::rejected("the record's time is not a timestamp");
    if (const json::node attributes = root["attrs"]; attributes.is_object()) result.attributes = attributes.raw;
    if (result.attributes.size() > MQB_META_MAX_SIZE) throw sdk::rejected("the record's attrs are too large for metadata");
    result.text = log.text;
    result.ends_line = result.text.ends_with('\n');
    if (result.ends_line) result.text.remove_suffix(1);
    return result;
}

}  // namespace mqb::container_logs
