#include "host/config/route_set.hpp"

#include "host/config/document.hpp"
#include "host/config/edition_key.hpp"
#include "host/config/endpoint_planner.hpp"
#include "host/config/overrides.hpp"
#include "host/config/replicas.hpp"
#include "host/config/route_sources.hpp"
#include "host/config/tracing.hpp"
#include "host/config/variables.hpp"

#include <map>

namespace mqb::config {

namespace {

void refuse_repeated_names(const std::vector<route_file>& files, findings& to) {
    std::map<std::string, position> seen;
    for (const route_file& file : files) {
        for (const route_shape& r : file.routes) {
            const auto [at, is_new] = seen.emplace(r.definition.name, r.at);
            if (!is_new) to.error(r.at, r.path, "a route with this name is already defined at " + to.place_text(at->second));
        }
    }
}

// They are for `mqbridge test`. A map of that name is a route.
node_ptr without_tests(const node_ptr& root) {
    node out = *root;
    std::erase_if(out.entries, [](const entry& e) { return e.key == "tests" && e.value->what == shape::list; });
    return std::make_shared<const node>(std::move(out));
}

// `roots`: null where a file could not be read.
route_set read(const std::vector<std::string>& names, const std::vector<node_ptr>& roots, const environment& from, findings& to,
               std::vector<std::string>& secrets) {
    std::vector<bool> states_edition;
    std::vector<node_ptr> trees;
    for (std::size_t i = 0; i < names.size(); ++i) {
        to.in_file(names[i]);
        node_ptr root = roots[i] ? without_tests(roots[i]) : nullptr;
        states_edition.push_back(root && take_edition_key(root, to));
        trees.push_back(root ? expand_variables(root, "", from, to, secrets) : nullptr);
    }
    apply_overrides(trees, from, to);
    route_set out;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (!trees[i]) continue;
        to.in_file(names[i]);
        out.files.push_back(read_route_tree(names[i], *trees[i], "", out.names, to, secrets));
        for (route_shape& route : out.files.back().routes) route.states_edition = states_edition[i];
    }
    refuse_repeated_names(out.files, to);
    declare_replicas(out, to);
    return out;
}

}  // namespace

settings route_set::all_settings() const {
    settings out;
    for (const route_file& file : files) {
        const settings& s = file.set;
        out.plugins.insert(out.plugins.end(), s.plugins.begin(), s.plugins.end());
        if (!s.state_dir.empty()) out.state_dir = s.state_dir;
        if (!s.log_level.empty()) out.log_level = s.log_level;
        if (!s.log_format.empty()) out.log_format = s.log_format;
        if (s.replicas.value) out.replicas = s.replicas;
        if (s.state.value) out.state = s.state;
        if (s.memory_limit.value) out.memory_limit = s.memory_limit;
        for (const auto service : {&settings::admin, &settings::metrics_addr, &settings::coordinator, &settings::journal, &settings::otel})
            if ((s.*service).value) out.*service = s.*service;
    }
    return out;
}

type_names route_set::unknown_names(const known_types& known) const {
    type_names out;
    findings ignored;
    std::vector<std::string> no_secrets;
    endpoint_planner each{known, names, ignored, no_secrets};
    each.only_collect(out);
    for (const route_file& file : files)
        for (const route_shape& r : file.routes)
            for (const route_shape& forwarder : forwarders_of(r, each.plan_ends(r), ignored)) (void)each.plan_ends(forwarder);
    each.plan_unused();
    (void)plan_tracing(all_settings(), each, ignored);
    return out;
}

route_set read_route_set(const std::vector<std::string>& names, const environment& from, findings& to, std::vector<std::string>& secrets,
                         dialect /*spoken*/) {
    if (names.empty()) return read_route_texts({{"environment", "routes: {}\n"}}, from, to, secrets);
    const std::vector<std::string> files = list_route_files(names, to);
    std::vector<node_ptr> roots;
    for (const std::string& file : files) roots.push_back(read_document_file(file, to));
    return read(files, roots, from, to, secrets);
}

route_set read_route_texts(const std::vector<std::pair<std::string, std::string>>& texts, const environment& from, findings& to,
                           std::vector<std::string>& secrets, dialect /*spoken*/) {
    std::vector<std::string> names;
    std::vector<node_ptr> roots;
    for (const auto& [name, text] : texts) {
        names.push_back(name);
        roots.push_back(read_document(name, text, to));
    }
    return read(names, roots, from, to, secrets);
}

}  // namespace mqb::config
