// Translates the bytes as a route file of mq-bridge or, after a leading "!", as a URI of its `copy`. The translator accepts or refuses
// any input without a crash, and what `import` would print reads back as the same tree.
#include "host/config/document.hpp"
#include "host/config/mq_bridge/marks.hpp"
#include "host/config/mq_bridge/translator.hpp"
#include "host/config/mq_bridge/uri.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/yaml_writer.hpp"
#include "tests/fuzz/check.hpp"

#include <mqb/base/url.hpp>

#include <algorithm>
#include <cstdint>
#include <string>

using namespace mqb::config;

namespace {

bool is_same_tree(const node& first, const node& second) {
    const auto is_same_item = [](const node_ptr& one, const node_ptr& other) { return is_same_tree(*one, *other); };
    const auto is_same_entry = [](const entry& one, const entry& other) {
        return one.key == other.key && is_same_tree(*one.value, *other.value);
    };
    return first.what == second.what && (first.what != shape::scalar || first.text == second.text) &&
           std::ranges::equal(first.items, second.items, is_same_item) && std::ranges::equal(first.entries, second.entries, is_same_entry);
}

void translate_file(const std::string& text) {
    findings found;
    const node_ptr root = read_document(text.starts_with('{') ? "f.json" : "f.yaml", text, found);
    if (!root || root->what != shape::map) return;
    (void)mq_bridge::find_mark(*root);
    (void)mq_bridge::translate(root, {.form = mq_bridge_form::library}, found);
    const node_ptr imported =
        mq_bridge::translate(root, {.expand = [](const node_ptr& value, const std::string&) { return value; }}, found);
    // The translation adds a few levels and values.
    if (found.has_errors() || root->depth > deepest - 4 || root->weight > most_values / 16) return;
    const node_ptr read_back = read_document("imported.yaml", yaml_text(*imported), found);
    check(read_back && is_same_tree(*imported, *read_back));
}

// Nothing of this machine may be read. A nested URI is decoded once for each level.
bool may_name_a_file(std::string text) {
    for (std::string before; before != text; text = mqb::base::percent_decoded(text)) before = text;
    return text.contains("_file") || text.contains("!include");
}

void translate_uri(const std::string& text, mqb::core::side side) {
    if (may_name_a_file(text)) return;
    findings found;
    const auto refuse = [&](std::string_view, mqb::core::side) {
        found.error({}, "", "no plugin");
        return node_ptr{};
    };
    const node_ptr endpoint = mq_bridge::read_uri(*scalar_node(mq_bridge::with_braced_variables(text), {}), side, refuse, found);
    check((endpoint == nullptr) == found.has_errors());
    if (!endpoint) return;
    mq_bridge::require_position(*endpoint, found);
    check(mq_bridge::translate_endpoint(mq_bridge::without_cursor(endpoint), side, {}, found) != nullptr);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(reinterpret_cast<const char*>(data), size);
    if (text.contains("!include")) return 0;
    if (!text.starts_with('!')) {
        translate_file(text);
        return 0;
    }
    for (const auto side : {mqb::core::consumer_side, mqb::core::publisher_side}) translate_uri(text.substr(1), side);
    return 0;
}
