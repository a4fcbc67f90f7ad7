#include "host/tools/describe/examples.hpp"

#include "core/registry.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/surface.hpp"

#include <mqb/base/text.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::size_t max_flow_length = 60;

std::string example_string(std::string_view text) {
    const auto is_plain = [](char character) {
        return base::is_alphanumeric(character) || std::string_view{"_-./"}.find(character) != std::string_view::npos;
    };
    const bool is_other_type = config::read_bool(text).has_value() || config::is_json_number(text) || base::lower_case(text) == "null";
    if (!text.empty() && !text.starts_with('-') && !is_other_type && std::ranges::all_of(text, is_plain)) return std::string{text};
    const bool has_control = std::ranges::any_of(text, [](unsigned char character) { return character < ' '; });
    const bool saves_escapes = text.find('"') != std::string_view::npos && text.find('\'') == std::string_view::npos;
    return saves_escapes && !has_control ? fmt::format("'{}'", text) : config::json_string(text);
}

std::string example_flow(const boost::json::value& value) {
    if (value.is_string()) return example_string(value.get_string());
    if (value.is_double()) return fmt::to_string(value.get_double());
    if (value.is_primitive()) return boost::json::serialize(value);
    std::vector<std::string> parts;
    if (value.is_array()) {
        for (const boost::json::value& item : value.get_array()) parts.push_back(example_flow(item));
        return fmt::format("[{}]", fmt::join(parts, ", "));
    }
    for (const auto& member : value.get_object()) parts.push_back(example_string(member.key()) + ": " + example_flow(member.value()));
    return fmt::format("{{{}}}", fmt::join(parts, ", "));
}

std::string example_block(std::string prefix, const boost::json::value& value) {
    if (value.is_primitive() || example_flow(value).size() == 2) return prefix + example_flow(value) + '\n';
    const std::string indentation(prefix.size(), ' ');
    std::string lines;
    if (value.is_array()) {
        for (const boost::json::value& item : value.get_array()) lines += example_block(std::exchange(prefix, indentation) + "- ", item);
        return lines;
    }
    for (const auto& member : value.get_object()) {
        const std::string flow = example_flow(member.value());
        if (flow.size() <= max_flow_length)
            lines += fmt::format("{}{}: {}\n", prefix, example_string(member.key()), flow);
        else
            lines += example_yaml(prefix, member.key(), member.value());
        prefix = indentation;
    }
    return lines;
}

}  // namespace

std::uint32_t standard_stream_side(std::string_view type) noexcept {
    if (type == "stdin") return core::consumer_side;
    if (type == "stdout") return core::publisher_side;
    return 0;
}

std::string standard_stream_summary(std::uint32_t side) {
    return side == core::consumer_side ? "Reads the lines of standard input." : "Writes each message as a line to standard output.";
}

const boost::json::value* find_example(const config::schema& options, const std::string& type, std::uint32_t side) {
    if (!options.appearance) return nullptr;
    for (const config::surface_example& example : options.appearance->examples)
        if ((example.sides & side) != 0 && (example.types.empty() || std::ranges::count(example.types, type) != 0)) return &example.options;
    return nullptr;
}

std::string example_yaml(const std::string& prefix, std::string_view key, const boost::json::value& value) {
    const std::string start = prefix + example_string(key) + ':';
    const std::string flow = example_flow(value);
    if (value.is_primitive() || flow == "{}" || flow == "[]") return start + ' ' + flow + '\n';
    return start + '\n' + example_block(std::string(prefix.size() + 2, ' '), value);
}

}  // namespace mqb::host
