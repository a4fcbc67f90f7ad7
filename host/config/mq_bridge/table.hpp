// table: the options of mq-bridge's components and what each becomes. README.md explains table.json, from which it is read.
#pragma once

#include "core/nested.hpp"

#include <boost/json/object.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::config::mq_bridge {

enum class conversion {
    rename,
    credential,
    milliseconds,
    seconds,
    negate,
    choose,
    drop,
    block,
    inputs,
    outputs,
    output_map,
    condition,
    expression,
    message_key
};

struct option {
    std::string name;
    conversion how = conversion::rename;
    std::string target;  // our name, with dots between levels
    std::uint32_t sides = 0;
    const boost::json::value* detail = nullptr;  // the choices, or the name of the block
    bool is_structured = false;                  // it holds a map or a list
};

struct rule {
    const boost::json::object* body = nullptr;
    std::uint32_t sides = 0;
};

struct component {
    std::vector<option> options;
    std::vector<rule> rules;
    std::uint32_t held_side = 0;  // of the endpoints that stand in place of its options; 0: it has options
    std::string shorthand;
    std::string position;
    std::string group_key;
    bool needs_store = false;  // it saves its position only in a `checkpoint_store`
    bool is_without_effect = false;

    [[nodiscard]] std::vector<std::string> names() const;
    [[nodiscard]] const option* find(std::string_view name) const noexcept;
};

// All results live as long as the process. Any thread.
[[nodiscard]] const component& file_settings();
[[nodiscard]] const component& route_keys();
[[nodiscard]] const component& block_named(std::string_view name);
// Null for a type that mq-bridge leaves to a plugin.
[[nodiscard]] const component* find_endpoint(std::string_view type);
[[nodiscard]] const component* find_middleware(std::string_view type);
[[nodiscard]] std::string with_replacements(std::string_view text, std::string_view name);

}  // namespace mqb::config::mq_bridge
