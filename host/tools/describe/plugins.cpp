#include "host/config/scalar.hpp"
#include "host/loading/plugin_checksum.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/describe/commands.hpp"
#include "host/tools/describe/component_list.hpp"

#include <fmt/format.h>

#include <iostream>

namespace mqb::host {

namespace {

std::vector<std::string> sides_of(std::uint32_t bits) {
    std::vector<std::string> out;
    if ((bits & core::consumer_side) != 0) out.emplace_back("consumer");
    if ((bits & core::publisher_side) != 0) out.emplace_back("publisher");
    return out;
}

std::string offers_json(const std::vector<loading::offer>& offers) {
    using config::json_string;
    std::string out;
    for (const loading::offer& o : offers) {
        std::string sides;
        for (const std::string& side : sides_of(o.sides)) sides += (sides.empty() ? "" : ",") + json_string(side);
        out += (out.empty() ? "" : ",") + std::string{"{\"kind\":"} + json_string(loading::to_text(o.kind)) +
               ",\"name\":" + json_string(o.name) + ",\"sides\":[" + sides + ']';
        if (o.kind == loading::offer_kind::format) out += ",\"extensions\":" + json_string(o.extensions);
        out += '}';
    }
    return '[' + out + ']';
}

// Empty if a file cannot be read.
std::string checksum_of(const loading::catalogue_entry& e) {
    const core::result<std::string> checksum = loading::plugin_checksum(e.file);
    return checksum ? *checksum : std::string{};
}

std::string json(const std::vector<loading::catalogue_entry>& all) {
    using config::json_string;
    std::string out;
    for (const loading::catalogue_entry& e : all) {
        out += (out.empty() ? "\n" : ",\n") + std::string{"{\"file\":"} + json_string(e.file.string()) +
               ",\"state\":" + json_string(loading::to_text(e.state)) + ",\"why\":" + json_string(e.why) +
               ",\"name\":" + json_string(e.name) + ",\"version\":" + json_string(e.version) + ",\"abi\":" + std::to_string(e.abi) +
               ",\"sha256\":" + json_string(e.sha256) + ",\"checksum\":" + json_string(checksum_of(e)) +
               ",\"oldest_host\":" + json_string(e.oldest_host) + ",\"tested\":" + json_string(e.tested) +
               ",\"offers\":" + offers_json(e.offers) + '}';
    }
    return '[' + out + (out.empty() ? "]\n" : "\n]\n");
}

void print(const loading::catalogue_entry& e) {
    std::cout << e.file.string() << "\n    " << loading::to_text(e.state);
    if (!e.why.empty()) std::cout << ": " << e.why;
    if (!e.name.empty()) std::cout << fmt::format("\n    {} {}, plugin ABI {}, {}", e.name, e.version, e.abi, e.licence);
    if (!e.name.empty()) std::cout << "\n    " << plugin_statements(e);
    for (const loading::offer& o : e.offers) {
        std::cout << "\n    " << loading::to_text(o.kind) << ' ' << o.name;
        const std::vector<std::string> sides = sides_of(o.sides);
        for (std::size_t i = 0; i < sides.size(); ++i)
            std::cout << (i == 0 ? " (" : ", ") << sides[i] << (i + 1 == sides.size() ? ")" : "");
        if (!o.extensions.empty()) std::cout << ": " << o.extensions;
    }
    if (!e.sha256.empty()) std::cout << "\n    sha256 " << e.sha256;
    if (const std::string checksum = checksum_of(e); !checksum.empty()) std::cout << "\n    checksum " << checksum;
    std::cout << '\n';
}

}  // namespace

int list_plugins(const plugins_options& options) {
    loading::plugin_catalogue catalogue = open_catalogue(options.plugins);
    const bool lists_components = !options.json && !options.all;
    const std::vector<loading::catalogue_entry> all = catalogue.list(options.verify || lists_components);
    for (const std::string& text : catalogue.warnings()) std::cerr << "warning: " << text << '\n';
    const std::vector<std::string> clashes = name_clashes(catalogue);
    for (const std::string& text : clashes) std::cerr << "warning: " << text << '\n';
    bool is_good = clashes.empty();
    for (const loading::catalogue_entry& e : all) is_good = is_good && e.state != loading::file_state::unusable;
    if (options.json) {
        std::cout << json(all);
    } else if (lists_components) {
        std::cout << component_list(all, catalogue);
    } else {
        for (const loading::catalogue_entry& e : all) print(e);
    }
    if (all.empty() && !options.json)
        std::cout << "no plugins were found; use --plugin-dir or MQB_PLUGIN_PATH to add a directory to the search\n";
    return options.verify && !is_good ? exit_failed : exit_done;
}

}  // namespace mqb::host
