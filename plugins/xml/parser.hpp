// Parses XML with pugixml, and rejects the malformed documents that pugixml would accept or shorten.
#pragma once

#include "text_place.hpp"

#include <mqb/sdk/status.hpp>

#include <pugixml.hpp>

#include <optional>

namespace mqb::xml {

// Threads: one at a time.
class parser {
public:
    parser(int max_depth, bool ignores_doctype) : max_depth_(max_depth), ignores_doctype_(ignores_doctype) {}

    // Takes UTF-8, and returns the root element, which is valid until the next call. Throws sdk::rejected.
    // `origin` is where the text starts, if it is a part of a file.
    pugi::xml_node parse(std::string_view text, std::optional<text_place> origin);
    // Frees the document, which can take many times the size of its text.
    void clear() { document_.reset(); }

private:
    pugi::xml_node find_root();
    void check_declaration(pugi::xml_node declaration) const;
    void check_node(pugi::xml_node node, int depth);
    void check_element(pugi::xml_node element, int depth);
    void check_name(const char* name) const;
    void resolve_references(std::string_view value);
    std::size_t offset_of(const char* position) const noexcept { return static_cast<std::size_t>(position - buffer_.data()); }
    sdk::failure error_at(std::size_t offset, std::string_view problem) const;

    const int max_depth_;
    const bool ignores_doctype_;
    std::string_view text_;
    text_place origin_;
    std::string buffer_;  // a copy of the text, in which the document's names and values lie
    std::string resolved_;
    pugi::xml_document document_;
};

}  // namespace mqb::xml
