#include "document_scanner.hpp"

#include "changes/json_nodes.hpp"

#include <mqb/sdk/status.hpp>

#include <simdjson.h>

#include <cmath>

namespace mqb::elasticsearch {

// This uses the on-demand parser, because the DOM parser refuses integers beyond 64 bits.
struct document_scanner::state {
    using json_type = simdjson::ondemand::json_type;
    static constexpr int max_depth = 200;

    std::string id_path, version_path;
    std::function<void(std::string_view)> on_fraction;
    simdjson::ondemand::parser parser;
    std::string padded, compacted, path;
    scanned_document result;

    static std::string_view without_trailing_space(std::string_view text) {
        while (text.ends_with(' ') || text.ends_with('\n') || text.ends_with('\r') || text.ends_with('\t')) text.remove_suffix(1);
        return text;
    }

    std::string_view visit_literal(simdjson::ondemand::value value) const {
        const std::string_view token = without_trailing_space(value.raw_json_token());
        if (token == "null") return {};
        if (token == "true" || token == "false") return token;
        double number = 0;
        const bool fits_double = value.get_double().get(number) == simdjson::SUCCESS;
        if (!fits_double && !changes::is_number_text(token)) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
        if (number != std::trunc(number)) on_fraction(path);
        return token;
    }

    void visit_object(simdjson::ondemand::object object, int depth, bool is_in_array) {
        const std::size_t parent_size = path.size();
        for (simdjson::ondemand::field field : object) {
            if (depth > 0) path += '.';
            path += field.unescaped_key().value();
            const std::string_view text = visit(field.value(), depth + 1, is_in_array);
            if (!is_in_array && !path.empty()) {
                if (path == id_path) result.id = text;
                if (path == version_path) result.version = text;
            }
            path.resize(parent_size);
        }
    }

    std::string_view visit(simdjson::ondemand::value value, int depth, bool is_in_array) {
        if (depth > max_depth) throw sdk::rejected("the document has more than ", max_depth, " levels");
        const json_type type = value.type();
        if (type == json_type::string) return value.get_string();
        if (type == json_type::object) {
            visit_object(value.get_object(), depth, is_in_array);
            return {};
        }
        if (type != json_type::array) return visit_literal(value);
        for (const simdjson::ondemand::value element : value.get_array()) visit(element, depth + 1, true);
        return {};
    }

    std::string_view on_one_line(std::string_view json) {
        if (json.starts_with('{') && json.find('\n') == std::string_view::npos && json.find('\r') == std::string_view::npos) return json;
        compacted.resize(padded.size());
        std::size_t size = 0;
        if (const auto error = simdjson::minify(padded.data(), json.size(), compacted.data(), size)) throw simdjson::simdjson_error(error);
        return {compacted.data(), size};
    }

    scanned_document scan(std::string_view json) {
        json = without_trailing_space(json);
        if (!json.ends_with('}')) throw sdk::rejected("the payload is not one JSON object");
        result = {};
        path.clear();
        padded.assign(json).append(simdjson::SIMDJSON_PADDING, ' ');
        simdjson::ondemand::document document = parser.iterate(padded.data(), json.size(), padded.size());
        visit_object(document.get_object(), 0, false);
        if (document.current_location().error() == simdjson::SUCCESS)
            throw sdk::rejected("the payload is not one JSON object: more text follows the first; the `split` middleware separates lines");
        result.line = on_one_line(json);
        return result;
    }
};

document_scanner::document_scanner(std::string id_path, std::string version_path, std::function<void(std::string_view)> on_fraction)
    : state_(std::make_unique<state>()) {
    state_->id_path = std::move(id_path);
    state_->version_path = std::move(version_path);
    state_->on_fraction = std::move(on_fraction);
}

document_scanner::~document_scanner() = default;

scanned_document document_scanner::scan(std::string_view json) try {
    return state_->scan(json);
} catch (const simdjson::simdjson_error& error) { throw sdk::rejected("the payload is not one JSON object: ", error.what()); }

}  // namespace mqb::elasticsearch
