#include "document_scanner.hpp"

#include "json/text.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::elasticsearch {

document_scanner::document_scanner(std::string id_path, std::string version_path, std::function<void(std::string_view)> on_fraction)
    : id_path_(std::move(id_path)), version_path_(std::move(version_path)), on_fraction_(std::move(on_fraction)) {}

scanned_document document_scanner::scan(std::string_view json) {
    const json::node root = document_.try_read(json);
    if (!root.exists()) {
        const std::string_view advice = document_.has_more_text() ? "; the `split` step separates lines" : "";
        throw sdk::rejected("the payload is not one JSON object: ", document_.fault(), advice);
    }
    if (!root.is_object()) throw sdk::rejected("the payload is not one JSON object: it is ", sdk::name_of(root.kind));
    result_ = {root.raw, {}, {}};
    path_.clear();
    visit(root, false);
    if (json.starts_with('{') && root.raw.find('\n') == json.npos && root.raw.find('\r') == json.npos) return result_;
    compacted_ = json::compact(root.raw);
    result_.line = compacted_;
    return result_;
}

// The recursion is bounded by base::max_json_depth.
void document_scanner::visit(const json::node& value, bool is_in_array) {
    if (value.is_number() && !base::scan_number(value.raw).value().digits().is_exact_at(0)) on_fraction_(path_);
    if (!is_in_array && !path_.empty()) {
        const bool has_text = !value.is_null() && !value.is_object() && !value.is_array();
        if (path_ == id_path_) result_.id = has_text ? value.text : "";
        if (path_ == version_path_) result_.version = has_text ? value.text : "";
    }
    const std::size_t parent_size = path_.size();
    for (const json::node& child : value) {
        if (value.is_object() && value.index != 0) path_ += '.';
        path_ += child.name;
        visit(child, is_in_array || value.is_array());
        path_.resize(parent_size);
    }
}

}  // namespace mqb::elasticsearch
