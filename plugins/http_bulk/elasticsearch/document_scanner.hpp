// Validates a JSON document, puts it on one line, and finds the fields that its bulk action needs.
#pragma once

#include "json/document.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace mqb::elasticsearch {

// A field's text is a string's content, or a number or boolean as written. It is empty for other values.
struct scanned_document {
    std::string_view line;
    std::optional<std::string_view> id, version;
};

// A path is a field's name, with dots between the levels. Threads: one.
class document_scanner {
public:
    // `on_fraction` gets the path of each number that is not whole. An empty path selects no field.
    document_scanner(std::string id_path, std::string version_path, std::function<void(std::string_view path)> on_fraction);

    // Valid until the next call, and while `json` is. Throws rejected unless it is exactly one object.
    scanned_document scan(std::string_view json);

private:
    void visit(const json::node& value, bool is_in_array);

    std::string id_path_, version_path_;
    std::function<void(std::string_view)> on_fraction_;
    json::document document_;
    std::string compacted_, path_;
    scanned_document result_;
};

}  // namespace mqb::elasticsearch
