// Edits any document that the loader accepts. The editor may refuse it; otherwise each entry can be moved, and the result printed.
#include "host/config/document.hpp"
#include "host/config/text_decoding.hpp"
#include "host/tools/upgrade/aliases.hpp"
#include "host/tools/upgrade/document_printer.hpp"
#include "host/tools/upgrade/document_reader.hpp"
#include "tests/fuzz/check.hpp"

#include <algorithm>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::host::upgrade;
    const std::string text = mqb::config::normalize_lines({reinterpret_cast<const char*>(data), size});
    mqb::config::findings found;
    const mqb::config::node_ptr values = mqb::config::read_document("input.yaml", text, found);
    if (!values || values->entries.empty() || found.has_errors()) return 0;
    try {
        document editable = read_editable(text, *values);
        check(std::ranges::count(print_document(editable), '#') == std::ranges::count(text, '#'));

        const std::vector<element*> entries = editable.root.members();
        element& section = editable.root.add("section");
        section.start_map_in(editable.root);
        for (element* const entry : entries) section.adopt(*entry, editable.root);
        section.children.reverse();
        reconcile_aliases(editable.root);
        check(print_document(editable).find("section") != std::string::npos);
    } catch (const refusal&) {}
    return 0;
}
