#include "xml/writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <pugixml.hpp>

namespace mqb::xml {

namespace {

using sdk::json_kind;

// pugixml reports a failed allocation only through its results.
void require_memory(bool is_allocated) {
    if (!is_allocated) throw std::bad_alloc();
}

class tree_builder {
public:
    explicit tree_builder(const write_options& options) : options_(options) {}

    void add_element(pugi::xml_node parent, const std::string& name, const sdk::json_value& value, int depth) {
        if (depth > options_.max_depth) throw error(name, sdk::join("is nested deeper than max_depth (", options_.max_depth, ")"));
        name_bytes_ += name.size();
        if (name_bytes_ > options_.max_name_bytes) throw error(name, "is repeated until the element names alone exceed max_bytes");
        pugi::xml_node element = parent.append_child(pugi::node_element);
        require_memory(element.set_name(checked_name(name, 0)));
        if (!value.is(json_kind::object)) return add_text(element, name, value);
        for (const auto& [key, member] : value.members) {
            if (key.starts_with('@'))
                add_attribute(element, key, member);
            else if (key == "#text")
                add_text(element, key, member);
            else if (key == "#content" && options_.accepts_content_list)
                add_content_list(element, key, member, depth + 1);
            else
                add_elements(element, key, member, depth + 1);
        }
    }

private:
    void add_elements(pugi::xml_node parent, const std::string& name, const sdk::json_value& value, int depth) {
        if (!value.is(json_kind::array)) return add_element(parent, name, value, depth);
        for (const sdk::json_value& item : value.items) add_element(parent, name, item, depth);
    }

    void add_content_list(pugi::xml_node parent, const std::string& key, const sdk::json_value& list, int depth) {
        if (!list.is(json_kind::array)) throw error(key, "must be an array of strings and objects");
        for (const sdk::json_value& item : list.items) {
            if (!item.is(json_kind::object)) add_text(parent, key, item);
            for (const auto& [name, value] : item.members) add_elements(parent, name, value, depth);
        }
    }

    void add_attribute(pugi::xml_node element, const std::string& key, const sdk::json_value& value) const {
        pugi::xml_attribute attribute = element.append_attribute("");
        require_memory(attribute.set_name(checked_name(key, 1)));
        require_memory(attribute.set_value(checked_text(key, value)));
    }

    void add_text(pugi::xml_node element, const std::string& key, const sdk::json_value& value) const {
        require_memory(element.append_child(pugi::node_pcdata).set_value(checked_text(key, value)));
    }

    const char* checked_name(const std::string& key, std::size_t start) const {
        if (!options_.accepts_name(std::string_view(key).substr(start))) throw error(key, "is not an XML name");
        return key.c_str() + start;
    }

    const char* checked_text(const std::string& key, const sdk::json_value& value) const {
        if (value.is(json_kind::array) || value.is(json_kind::object))
            throw error(key, sdk::join("cannot be ", sdk::name_of(value.kind), " in this place"));
        if (value.is(json_kind::boolean)) return value.boolean ? "true" : "false";
        if (find_invalid_character(value.text) != std::string_view::npos) throw error(key, "has a character that XML 1.0 does not allow");
        return value.text.c_str();
    }

    sdk::failure error(std::string_view key, std::string_view problem) const {
        return sdk::rejected("the ", options_.key_noun, ' ', sdk::broker::quoted(key), ' ', problem);
    }

    const write_options& options_;
    std::uint64_t name_bytes_ = 0;
};

// pugixml leaves a carriage return in text unescaped, and a parser would read it as a line feed.
class line_end_escaper final : public pugi::xml_writer {
public:
    line_end_escaper(std::string& output, bool escapes_line_feeds) : output_(output), escapes_line_feeds_(escapes_line_feeds) {}

    void write(const void* data, std::size_t size) override {
        for (const char byte : std::string_view(static_cast<const char*>(data), size)) {
            if (byte == '\r')
                output_ += "&#13;";
            else if (byte == '\n' && escapes_line_feeds_)
                output_ += "&#10;";
            else
                output_ += byte;
        }
    }

private:
    std::string& output_;
    bool escapes_line_feeds_;
};

}  // namespace

std::string declaration_for(std::string_view charset) { return sdk::join(R"(<?xml version="1.0" encoding=")", charset, R"("?>)"); }

void append_document(std::string& output, const std::string& root, const sdk::json_value& content, const write_options& options) {
    pugi::xml_document document;
    tree_builder(options).add_element(document.root(), root, content, 1);
    line_end_escaper escaper(output, options.escapes_line_feeds);
    document.save(escaper, "", pugi::format_raw | pugi::format_no_declaration, pugi::encoding_utf8);
}

}  // namespace mqb::xml
