#include "host/config/expression_file.hpp"

#include "core/expressions/program.hpp"
#include "host/config/secret_file.hpp"
#include "host/config/text_decoding.hpp"

#include <sys/stat.h>

#include <map>
#include <mutex>

namespace mqb::config {

namespace {

struct included_files {
    std::mutex mutex;
    std::map<std::string, std::string> first_stamps;  // by path

    static included_files& of_process() {
        static included_files files;
        return files;
    }
};

// After an error, the result is a valid expression, which causes no further errors.
node read_expression_file(const entry& option, const std::string& option_path, findings& to) {
    node expression;
    expression.what = shape::scalar;
    expression.at = option.value->at;
    expression.text = "true";
    expression.is_quoted = true;
    const std::string& path = option.value->text;
    if (path.empty()) {
        to.error(option.at, option_path, "must be the path of a file");
        return expression;
    }
    remember_included_file(path);
    auto bytes = read_small_file(path, core::expressions::longest_expression);
    if (!bytes) {
        to.error(option.at, option_path, bytes.error().text);
        return expression;
    }
    const std::string route_file = to.file();
    expression.text_start = {1, 1, to.in_file(path)};
    if (auto text = decode_text(*bytes, to)) expression.text = std::move(*text);
    to.in_file(route_file);
    return expression;
}

}  // namespace

void inline_expression_file(typed_config& step, findings& to) {
    if (!step.config || (step.type != "transform" && step.type != "filter")) return;
    const entry* const option = step.config->find("expression_file");
    if (option == nullptr || option->value->what == shape::null) return;
    const std::string path = joined(step.path, option->key);
    if (const entry* const other = step.config->find("expression"); other != nullptr && other->value->what != shape::null)
        to.error(option->at, path, "set either expression or expression_file, not both");
    auto options = std::make_shared<node>(*step.config);
    std::erase_if(options->entries, [](const entry& member) { return member.key == "expression" || member.key == "expression_file"; });
    options->entries.push_back({"expression", option->at, std::make_shared<node>(read_expression_file(*option, path, to)), option->key});
    step.config = std::move(options);
}

void remember_included_file(const std::string& path) {
    included_files& files = included_files::of_process();
    const std::lock_guard lock{files.mutex};
    files.first_stamps.try_emplace(path, file_stamp(path));
}

std::vector<std::string> changed_included_files() {
    included_files& files = included_files::of_process();
    const std::lock_guard lock{files.mutex};
    std::vector<std::string> paths;
    for (const auto& [path, stamp] : files.first_stamps)
        if (file_stamp(path) != stamp) paths.push_back(path);
    return paths;
}

std::string file_stamp(const std::string& path) {
    struct stat facts {};
    if (::stat(path.c_str(), &facts) != 0 || !S_ISREG(facts.st_mode)) return path + '\n';
    const std::string time = std::to_string(facts.st_ctim.tv_sec) + '.' + std::to_string(facts.st_ctim.tv_nsec);
    return path + ' ' + std::to_string(facts.st_ino) + ' ' + std::to_string(facts.st_size) + ' ' + time + '\n';
}

}  // namespace mqb::config
