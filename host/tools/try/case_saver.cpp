#include "host/tools/try/case_saver.hpp"

#include "host/config/document.hpp"
#include "host/config/secret_file.hpp"
#include "host/tools/test/differences.hpp"
#include "host/tools/test/trial.hpp"
#include "host/tools/try/case_printer.hpp"
#include "host/tools/try/message_forms.hpp"
#include "host/unique_fd.hpp"

#include <mqb/base/files.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <filesystem>

namespace mqb::host {

namespace {

constexpr std::size_t max_test_file_bytes = 4U << 20;
constexpr const char* cannot_append = "a test can be added only to UTF-8 YAML that ends with the list \"tests\", written with dashes";

struct test_file {
    bool exists = false;
    std::string text;
    std::string lead = "tests:\n";  // what a new item needs before it
    std::size_t indentation = 2;
};

test_file open_test_file(const std::string& path, const std::string& new_name) {
    test_file file;
    std::error_code unknown;
    file.exists = std::filesystem::exists(path, unknown);
    if (!file.exists) return file;
    const auto text = config::read_small_file(path, max_test_file_bytes);
    if (!text) throw std::invalid_argument(text.error().text);
    file.text = *text;
    config::findings found;
    const config::node_ptr root = config::read_document(path, file.text, found);
    if (!root) throw std::invalid_argument(found.sorted().back().line());
    if (path.ends_with(".json")) throw std::invalid_argument(cannot_append);
    if (const config::entry* const tests = root->find("tests")) {
        for (const config::node_ptr& test : tests->value->items)
            if (field_of(*test, "name").text == new_name) throw std::invalid_argument("it has a test of this name; choose another");
        const bool is_list = tests->value->what == config::shape::list;
        if (tests != &root->entries.back() || (is_list && tests->value->at.line == tests->at.line))
            throw std::invalid_argument(cannot_append);
        if (is_list) file.indentation = tests->value->at.column - 1;
        file.lead.clear();
    }
    if (!file.text.empty() && !file.text.ends_with('\n')) file.lead = '\n' + file.lead;
    return file;
}

void mask_inputs(test_case& test, const scrubber& secrets) {
    const auto mask = [&](written_message& message) {
        const std::string id = message.id;
        message = masked_form(to_message(message).get(), secrets);
        message.id = id;
    };
    for (test_input& input : test.input) mask(input.message);
    for (auto& mock : test.mocks) mask(*mock.second.front().reply);
}

void verify_last_test(const std::string& path, const std::string& text, const test_case& original, const loaded_routes& loaded,
                      const std::shared_ptr<core::store_factory>& memory) {
    if (text.size() > max_test_file_bytes) throw std::invalid_argument("it would be larger than 4 MiB; lower --limit");
    config::findings found;
    const config::node_ptr root = config::read_document(path, text, found);
    if (!root) throw std::invalid_argument("it could not be read again: " + found.sorted().back().text);
    const auto list = std::make_shared<config::node>(field_of(*root, "tests"));
    if (list->items.empty()) throw std::invalid_argument(cannot_append);
    list->items.erase(list->items.begin(), list->items.end() - 1);
    std::vector<test_case> tests = read_tests({"tests", {}, list}, loaded.routes, loaded.types, found);
    if (found.has_errors()) throw std::invalid_argument("it would be invalid: " + found.sorted().back().text);
    tests.front().templates = original.templates;
    if (!differences(tests.front(), run_trial(tests.front(), loaded.types, memory), found).empty())
        throw std::invalid_argument("the route gives another result each time; leave out the random step with --skip");
}

void append_to(const std::string& path, const test_file& file, const std::string& addition) {
    const unique_fd target{::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_APPEND | (file.exists ? 0 : O_CREAT | O_EXCL), 0666)};
    if (target.get() < 0) throw std::invalid_argument(std::generic_category().message(errno));
    const off_t size = ::lseek(target.get(), 0, SEEK_END);
    if (size != std::ssize(file.text)) throw std::invalid_argument("the file has changed meanwhile; try again");
    const int error = base::write_all(target.get(), addition);
    if (error == 0) return;
    const bool is_restored = (file.exists ? ::ftruncate(target.get(), size) : ::unlink(path.c_str())) == 0;
    throw std::invalid_argument(std::generic_category().message(error) + (is_restored ? "" : "; the file ends with a part of the test"));
}

}  // namespace

void save_case(test_case test, const std::string& path, const loaded_routes& loaded,
               const std::shared_ptr<core::store_factory>& memory) try {
    const test_file file = open_test_file(path, test.name);
    const scrubber secrets{loaded.secrets};
    const observations shown = run_trial(test, loaded.types, memory);
    mask_inputs(test, secrets);
    const observations first = run_trial(test, loaded.types, memory);
    if (first.settled != shown.settled)
        throw std::invalid_argument("an outcome depends on chance, or on a secret, which a test must not contain");
    const observations second = run_trial(test, loaded.types, memory);
    const std::string addition = file.lead + case_yaml(test, first, second, secrets, file.indentation);
    verify_last_test(path, file.text + addition, test, loaded, memory);
    append_to(path, file, addition);
} catch (const std::invalid_argument& error) { throw std::invalid_argument(path + ": the test was not saved: " + error.what()); }

}  // namespace mqb::host
