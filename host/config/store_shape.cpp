#include "host/config/store_shape.hpp"

#include "host/config/uri_text.hpp"

#include <mqb/base/url.hpp>

#include <algorithm>
#include <utility>

namespace mqb::config {

namespace {

void put_field(node& into, const std::string& name, std::string text, std::vector<file_span> files = {}) {
    node value;
    value.what = shape::scalar;
    value.at = into.at;
    value.is_secret = into.is_secret;
    value.text = std::move(text);
    value.files = std::move(files);
    into.entries.push_back({name, into.at, std::make_shared<const node>(std::move(value))});
}

core::result<void> put_url(node& into, const std::string& url, const schema& against) {
    const auto field_for = [&](std::string_view role) {
        const auto at = std::ranges::find_if(against.properties, [&](const property& p) { return p.what.uri == role; });
        return at == against.properties.end() ? std::string{} : at->name;
    };
    const std::string whole = field_for("driver"), path = field_for("path");
    if (!whole.empty()) {
        put_field(into, whole, url, std::exchange(into.files, {}));
        return {};
    }
    const auto parts = host::split_uri(base::has_scheme(url) ? url : "path://" + url);
    if (!parts) return parts.error();
    if (!parts->middlewares.empty()) return core::failure{core::status::bad_config, "write \"|\" as %7C in a store URL"};
    host::uri_parameters all = parts->endpoint.parameters;
    if (const std::string where = parts->endpoint.authority + parts->endpoint.path; !where.empty())
        all.emplace_back(path.empty() ? "path" : path, where);
    for (const auto& [name, written] : all) {
        const auto text = host::percent_decoded(written);
        if (!text) return text.error();
        put_field(into, name, *text);
    }
    return {};
}

}  // namespace

typed_config read_store(const nested_value& given, findings& to) {
    const node& value = *given.value;
    if (value.what == shape::map && value.entries.size() == 1 && value.entries.front().value->what != shape::list) {
        const entry& only = value.entries.front();
        return {only.key, only.at, only.value, joined(given.path, only.key)};
    }
    const base::url_parts url = base::split_url(value.text);
    const std::string type{url.has_scheme ? url.scheme.substr(0, url.scheme.find('+')) : "embedded"};
    const bool is_mistyped = !url.has_scheme && (value.text.find(':') < value.text.find('/') || value.text.starts_with('~'));
    if (value.what == shape::scalar && !value.text.empty() && !type.empty() && !is_mistyped)
        return {type, given.at, given.value, given.path};
    to.error(
        given.at, given.path,
        "a store must be a URL such as memory://, a directory path without \"~\" or \":\" at its start, or a map such as \"SCHEME: {…}\"");
    return {};
}

node_ptr fields_of_store(const typed_config& what, const schema& against, const std::string& table, findings& to) {
    node out = *what.config;
    out.what = shape::map;
    if (what.config->what == shape::scalar)
        if (const auto read = put_url(out, what.config->text, against); !read) to.error(out.at, what.path, read.error().text);
    if (against.find("table") && !out.find("table")) put_field(out, "table", table);
    return std::make_shared<const node>(std::move(out));
}

}  // namespace mqb::config
