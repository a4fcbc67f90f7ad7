// Converts one element from UTF-8 text to JSON, for the middleware and for the format.
#pragma once

#include "mapping_config.hpp"
#include "parser.hpp"

#include "xml/json_mapper.hpp"

#include <functional>

namespace mqb::xml {

// The functions throw sdk::rejected. Threads: one at a time.
class element_decoder {
public:
    // `warn` gets the first case of each kind.
    element_decoder(const mapping_config& options, std::function<void(const std::string&)> warn);

    pugi::xml_node parse(std::string_view text, std::optional<text_place> origin = {}) { return parser_.parse(text, origin); }
    std::string_view key_of(std::string_view name) const noexcept { return mapper_.key_of(name); }
    // As json_mapper::append_root.
    void append(std::string& json, pugi::xml_node element, std::string_view parent_path = {});
    void release_memory();

private:
    void report_missing_prefix(std::string_view option, const std::vector<std::string>& paths, pugi::xml_node root) const;
    void check_order(pugi::xml_node element) const;

    const std::vector<std::string> arrays_;
    const std::vector<std::string> objects_;
    const std::function<void(const std::string&)> warn_;
    const mixed_content_rule mixed_content_;
    bool is_first_ = true;
    parser parser_;
    json_mapper mapper_;
};

}  // namespace mqb::xml
