// Checks a route file, in YAML or, where its first byte is a brace, in JSON, as `check` does with types of its own: every mistake has a place in
// the file and a text on its line; the same file gives the same findings.
#include "host/config/fake_types.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/plan.hpp"
#include "host/config/repair/assignments.hpp"
#include "host/config/repair/repair.hpp"

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

using namespace mqb::config;

namespace {

std::vector<std::string> findings_of(const std::string& text) {
    static const known_types types = fakes::make_types();
    findings found;
    std::vector<std::string> secrets, lines;
    const route_set set = read_route_texts({{text.starts_with('{') ? "f.json" : "f.yaml", text}}, {}, found, secrets);
    const auto routes = plan_routes(set, types, found, secrets);
    for (const finding& f : found.sorted()) lines.push_back(f.line());
    if (!found.has_errors())
        for (const planned_route& r : routes)
            if (r.is_enabled && r.broken.empty() && (r.definition.name.empty() || r.definition.input.type.empty())) std::abort();
    return lines;
}

// The search for fixes never makes an invalid file pass.
void search_for_fixes(const std::string& text) {
    static const known_types types = fakes::make_types();
    const auto check = [](const route_set& set, findings& found, std::vector<std::string>& secrets) {
        (void)plan_routes(set, types, found, secrets);
    };
    findings found;
    std::vector<std::string> secrets;
    check(read_route_texts({{"f.yaml", text}}, {}, found, secrets), found, secrets);
    if (!found.has_errors()) return;
    repair::explain_errors({{"f.yaml", text}}, {{}, dialect::automatic, check, &types}, found, secrets);
    if (!found.has_errors()) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(reinterpret_cast<const char*>(data), size);
    if (text.find("${file:") != std::string::npos || text.find("!include") != std::string::npos) return 0;  // nothing of this machine
    const auto lines = findings_of(text);
    for (const std::string& line : lines)
        if (!line.starts_with("f.")) std::abort();
    if (lines != findings_of(text)) std::abort();
    (void)repair::assignments_as_expression(text, size % 2 == 0);
    (void)with_hidden_url_secrets(text);
    if (size % 32 == 0 && size < 1024) search_for_fixes(text);  // it checks many versions of the file
    return 0;
}
