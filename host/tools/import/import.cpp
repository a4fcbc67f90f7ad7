#include "host/tools/import/import.hpp"

#include "host/config/document.hpp"
#include "host/config/dotenv.hpp"
#include "host/config/mq_bridge/marks.hpp"
#include "host/config/mq_bridge/translator.hpp"
#include "host/config/variables.hpp"
#include "host/config/yaml_writer.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/exit_code.hpp"

#include <algorithm>
#include <iostream>

namespace mqb::host {

namespace {

using config::node_ptr;

class importer {
public:
    // Null after an error.
    node_ptr translated(const std::string& file) {
        config::read_dotenv_file(".env", variables_, found_);
        root_ = config::read_document_file(file, found_);
        if (!root_) return nullptr;
        found_.in_file(file);
        if (const std::string problem = why_not_importable(); !problem.empty()) {
            found_.error({}, "", problem);
            return nullptr;
        }
        if (const node_ptr content = config::mq_bridge::wrapped_content(*root_)) {
            root_ = content;
            root_path_ = "config";
        }
        warn_of_overrides();
        const auto expand = [this](const node_ptr& scalar, const std::string& path) { return expanded(scalar, path); };
        const node_ptr result =
            config::mq_bridge::translate(root_, {.path = root_path_, .expand = expand, .warns_of_open_proxies = true}, found_);
        return found_.has_errors() ? nullptr : result;
    }

    void print_findings() const {
        const scrubber clean{secrets_};
        for (const config::finding& finding : found_.sorted()) std::cerr << clean.clean(finding.line()) << '\n';
    }

private:
    [[nodiscard]] std::string why_not_importable() const {
        if (root_->what != config::shape::map || root_->entries.empty()) return "a route file must be a map of routes";
        const config::entry* const key = root_->find("edition");
        return key && key->value->what != config::shape::map ? "has the key \"edition\", so it is not a file of mq-bridge" : "";
    }

    void warn_of_overrides() {
        for (const auto& [name, value] : variables_)
            if (name.starts_with("MQB__") && !value.empty())
                found_.warning({0, 0, found_.source(name)}, "", "is not imported; with the new file, it must name the option of mqbridge");
    }

    // For a value that decides which options the result has, so that it cannot stay a variable.
    node_ptr expanded(const node_ptr& scalar, const std::string& path) {
        const auto scope = std::make_shared<config::node>(*root_);
        std::erase_if(scope->entries, [](const config::entry& member) { return member.key != "env_vars" && member.key != "envVars"; });
        scope->entries.push_back({"value", scalar->at, scalar});
        config::findings of_expansion;
        node_ptr value = config::expand_variables(scope, root_path_, variables_, of_expansion, secrets_)->entries.back().value;
        if (value == scalar && of_expansion.has_errors()) {
            found_.error(scalar->at, path, "the translation depends on this value; set its variables for the import, or write the value");
            return nullptr;
        }
        if (value->is_secret) {
            found_.error(scalar->at, path, "the translation depends on this value, which comes from a file of secrets; write the value");
            return nullptr;
        }
        if (value->is_external)
            found_.warning(scalar->at, path, "the translation depends on this value, so the result holds only for its current variables");
        return value;
    }

    config::environment variables_ = config::process_environment();
    config::findings found_;
    std::vector<std::string> secrets_;
    node_ptr root_;
    std::string root_path_;
};

}  // namespace

int import_file(const import_options& options) {
    importer reader;
    const node_ptr routes = reader.translated(options.file);
    reader.print_findings();
    if (!routes) return exit_bad_input;
    std::cout << config::yaml_text(*routes);
    return std::cout.flush() ? exit_done : exit_failed;
}

}  // namespace mqb::host
