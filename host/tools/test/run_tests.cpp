#include "core/text/controls.hpp"
#include "host/config/document.hpp"
#include "host/config/route_sources.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/placeholders.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/common/xml_text.hpp"
#include "host/tools/test/clock_inputs.hpp"
#include "host/tools/test/commands.hpp"
#include "host/tools/test/credential_variables.hpp"
#include "host/tools/test/differences.hpp"
#include "host/tools/test/trial.hpp"

#include <unistd.h>

#include <iostream>

namespace mqb::host {

namespace {

struct test_run {
    std::string junit;
    std::size_t passed = 0, failed = 0;
    bool has_bad_input = false;
};

// The routes of one file or folder, with their tests.
class test_suite {
public:
    test_suite(std::string name, const plugin_options& plugins) : name_(std::move(name)) {
        if (std::filesystem::path{name_}.stem().extension() == ".test" && !file_beside(name_).empty()) name_ = file_beside(name_);
        config::findings told_by_loading;
        for (const std::string& file : config::list_route_files({name_}, told_by_loading)) {
            if (config::read_document_file(file, told_by_loading)) read(file, false);
            if (const std::string other = file_beside(file); !other.empty()) read(other, true);
        }
        loaded_ = load_without_mocked_secrets([&] { return load_routes({name_}, plugins, {variables_, add_stand_ins}); });
        if (!loaded_.found.has_errors() && has_test_without_input()) {
            const config::known_types real = find_clock_inputs(loaded_.routes, loaded_.types, plugins);
            loaded_ = load_without_mocked_secrets([&] {
                return load_routes_with({name_}, plugins, {{}, &real}, {variables_, add_stand_ins});
            });
        }
        for (const config::planned_route& one : loaded_.routes)
            if (!one.broken.empty()) loaded_.found.error({}, one.definition.name, one.broken);
        add_credential_variables(loaded_);
        if (!tell_findings(loaded_)) return;
        for (const config::entry& list : lists_)
            for (test_case& one : read_tests(list, loaded_.routes, loaded_.types, found_)) tests_.push_back(std::move(one));
        add_templates();
        found_.in_file(name_);
        if (tests_.empty() && !found_.has_errors())
            found_.error({}, "", "has no tests; add a \"tests\" list to the route file NAME.yaml, or to NAME.test.yaml next to it");
    }

    void run(const std::string& only, const std::shared_ptr<core::store_factory>& memory, test_run& into) const {
        const scrubber clean{loaded_.secrets};
        for (const config::finding& one : found_.sorted()) std::cerr << clean.clean(one.line()) << '\n';
        const bool is_bad = found_.has_errors() || loaded_.found.has_errors();
        into.has_bad_input |= is_bad;
        std::string cases =
            is_bad ? "    <testcase name=\"load\"><error message=\"the routes or their tests have errors\"/></testcase>\n" : "";
        std::size_t count = 0, failed = 0;
        for (const test_case& one : tests_) {
            if (is_bad || one.name.find(only) == std::string::npos) continue;
            const auto began = std::chrono::steady_clock::now();
            const std::vector<std::string> lines = differences(one, run_trial(one, loaded_.types, memory), found_);
            const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
            ++count, failed += !lines.empty();
            std::cout << coloured(lines.empty() ? "pass" : "FAIL", lines.empty() ? colour::green : colour::red, STDOUT_FILENO) << "  "
                      << one.route->definition.name << ": " << core::readable(one.name) << std::endl;
            cases += "    <testcase classname=\"" + xml_text(one.route->definition.name) + "\" name=\"" + xml_text(one.name) +
                     "\" time=\"" + std::to_string(took.count()) +
                     (lines.empty() ? "\"/>\n" : "\"><failure message=\"" + xml_text(clean.clean(lines.front())) + "\">");
            for (const std::string& line : lines) {
                std::cout << "      " << core::escaped_controls(core::readable(clean.clean(line)), core::escape_style::lines) << '\n';
                cases += xml_text(clean.clean(line)) + (&line == &lines.back() ? "</failure></testcase>\n" : "\n");
            }
        }
        into.passed += count - failed, into.failed += failed;
        into.junit += "  <testsuite name=\"" + xml_text(name_) + "\" tests=\"" + std::to_string(count + is_bad) + "\" failures=\"" +
                      std::to_string(failed) + "\" errors=\"" + std::to_string(is_bad) + "\">\n" + cases + "  </testsuite>\n";
    }

private:
    void add_templates() {
        std::map<const config::planned_route*, std::shared_ptr<const output_templates>> of_route;
        for (test_case& one : tests_) {
            if (one.route == nullptr) continue;
            std::shared_ptr<const output_templates>& templates = of_route[one.route];
            if (!templates)
                templates = std::make_shared<const output_templates>(
                    find_output_templates(one.route->definition, loaded_.types, loaded_.plugin_search));
            one.templates = templates;
        }
    }

    [[nodiscard]] bool has_test_without_input() const {
        for (const config::entry& list : lists_)
            for (const config::node_ptr& test : list.value->items)
                if (!test->find("input")) return true;
        return false;
    }

    void read(const std::string& file, bool has_only_tests) {
        const config::node_ptr root = config::read_document_file(file, found_);
        if (!root) return;
        if (has_only_tests && !root->find("tests")) found_.error(root->at, "tests", "missing");
        for (const config::entry& one : root->entries) {
            if (one.key == "tests" && one.value->what == config::shape::list)
                lists_.push_back(one);
            else if (has_only_tests && one.key == "env_vars" && one.value->what == config::shape::map)
                for (const config::entry& variable : one.value->entries) variables_[variable.key] = variable.value->text;
            else if (has_only_tests)
                found_.error(one.at, one.key, "a test file may contain only the list \"tests\" and the map \"env_vars\"");
        }
    }

    std::string name_;
    config::findings found_;
    config::environment variables_;
    std::vector<config::entry> lists_;
    loaded_routes loaded_;
    std::vector<test_case> tests_;
};

}  // namespace

int run_tests(const test_options& options) {
    const auto memory = prepare_trials(options.plugins);
    test_run all;
    for (const std::string& name : options.files) test_suite{name, options.plugins}.run(options.only, memory, all);
    if (all.passed + all.failed != 0)
        std::cout << all.passed << " passed, " << all.failed << " failed" << std::endl;
    else if (!std::exchange(all.has_bad_input, true))
        std::cerr << "--only: no test name contains this text\n";
    const bool is_written =
        options.junit.empty() ||
        write_text(options.junit, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n" + all.junit + "</testsuites>\n");
    return all.has_bad_input ? exit_bad_input : all.failed != 0 || !is_written ? exit_failed : exit_done;
}

}  // namespace mqb::host
