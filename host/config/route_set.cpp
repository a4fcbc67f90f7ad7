#include "host/config/route_set.hpp"

#include "host/config/document.hpp"
#include "host/config/edition_key.hpp"
#include "host/config/endpoint_planner.hpp"
#include "host/config/mq_bridge/marks.hpp"
#include "host/config/mq_bridge/translator.hpp"
#include "host/config/overrides.hpp"
#include "host/config/repeated_routes.hpp"
#include "host/config/replicas.hpp"
#include "host/config/route_sources.hpp"
#include "host/config/step_lists.hpp"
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

// They are free for anchors.
node_ptr without_extension_keys(const node_ptr& root) {
    node out = *root;
    std::erase_if(out.entries, [](const entry& e) { return e.key.starts_with("x-"); });
    return std::make_shared<const node>(std::move(out));
}

// One file on its way from a document to routes.
struct source_file {
    node_ptr root;     // null if the file could not be read
    std::string path;  // of the root
    bool states_edition = false;
    std::string dialect_reason = {};  // empty for a file in our language
};

source_file classify(const node_ptr& document, dialect spoken, findings& to) {
    if (!document) return {};
    source_file file{without_tests(document), ""};
    file.states_edition = take_edition_key(file.root, to);
    if (file.states_edition) return file;
    file.dialect_reason = mq_bridge::find_mark(*file.root);
    if (file.dialect_reason.empty() && spoken == dialect::mq_bridge) file.dialect_reason = "that dialect was requested";
    if (const node_ptr content = mq_bridge::wrapped_content(*file.root)) {
        file.root = content;
        file.path = "config";
    }
    return file;
}

// Translates after variables and overrides, which address the file as it is written.
route_file read_file(const std::string& name, const source_file& source, const node_ptr& tree, mq_bridge::translation_options how,
                     references& names, findings& to, std::vector<std::string>& secrets) {
    const bool is_translated = !source.dialect_reason.empty();
    how.path = source.path;
    const node_ptr ours = is_translated ? mq_bridge::translate(tree, how, to) : tree;
    route_file file = read_route_tree(name, *ours, source.path, names, to, secrets);
    file.is_translated = is_translated;
    file.dialect_reason = source.dialect_reason;
    if (!is_translated && !source.states_edition) file.unmarked_tree = tree;
    for (route_shape& route : file.routes) route.states_edition = source.states_edition;
    return file;
}

// `roots`: null where a file could not be read.
route_set read(const std::vector<std::string>& names, const std::vector<node_ptr>& roots, const environment& from, findings& to,
               std::vector<std::string>& secrets, dialect spoken, const mq_bridge::translation_options& how, const route_namer& rename) {
    std::vector<source_file> sources;
    std::vector<node_ptr> trees;
    route_repeater repeater{from, to, secrets};
    for (std::size_t i = 0; i < names.size(); ++i) {
        to.in_file(names[i]);
        source_file& source = sources.emplace_back(classify(roots[i], spoken, to));
        if (source.root && source.dialect_reason.empty()) source.root = repeater.repeat_routes(without_extension_keys(source.root));
    }
    for (std::size_t i = 0; i < names.size(); ++i) {
        to.in_file(names[i]);
        source_file& source = sources[i];
        if (source.root && source.root->what == shape::list && repeater.is_row_file(names[i])) source.root = nullptr;
        const severity of_foreign_syntax = source.dialect_reason.empty() ? severity::error : severity::warning;
        trees.push_back(source.root ? expand_variables(source.root, source.path, from, to, secrets, of_foreign_syntax) : nullptr);
    }
    apply_overrides(trees, from, to);
    std::vector<node_ptr*> own_trees;
    for (std::size_t i = 0; i < names.size(); ++i)
        if (trees[i] && sources[i].dialect_reason.empty()) own_trees.push_back(&trees[i]);
    substitute_step_lists(own_trees, to);
    route_set out;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (!trees[i]) continue;
        to.in_file(names[i]);
        out.files.push_back(read_file(names[i], sources[i], trees[i], how, out.names, to, secrets));
    }
    if (rename) rename(out);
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
        if (s.is_state_dir_permanent) out.is_state_dir_permanent = s.is_state_dir_permanent;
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
                         dialect spoken, const route_namer& rename) {
    if (names.empty()) return read_route_texts({{"environment", "routes: {}\n"}}, from, to, secrets, spoken);
    const std::vector<std::string> files = list_route_files(names, to);
    std::vector<node_ptr> roots;
    for (const std::string& file : files) roots.push_back(read_document_file(file, to));
    return read(files, roots, from, to, secrets, spoken, {.form = mq_bridge_form::program}, rename);
}

route_set read_route_trees(const std::vector<std::string>& names, const std::vector<node_ptr>& roots, const environment& from, findings& to,
                           std::vector<std::string>& secrets, dialect spoken) {
    return read(names, roots, from, to, secrets, spoken, {.form = mq_bridge_form::program}, {});
}

route_set read_route_texts(const std::vector<std::pair<std::string, std::string>>& texts, const environment& from, findings& to,
                           std::vector<std::string>& secrets, dialect spoken, mq_bridge_form form, const std::string& lone_route,
                           const route_namer& rename) {
    std::vector<std::string> names;
    std::vector<node_ptr> roots;
    for (const auto& [name, text] : texts) {
        names.push_back(name);
        roots.push_back(read_document(name, text, to));
    }
    return read(names, roots, from, to, secrets, spoken, {.form = form, .lone_route = lone_route}, rename);
}

}  // namespace mqb::config
