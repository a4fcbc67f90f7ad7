#include "profile.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/text.hpp>

#include <algorithm>
#include <fstream>

namespace mqb::aws {

namespace {

// A comment after a value needs a space before it.
std::string_view without_comment(std::string_view line) noexcept {
    for (std::size_t at = 0; (at = line.find_first_of("#;", at)) != std::string_view::npos; ++at)
        if (at == 0 || line[at - 1] == ' ' || line[at - 1] == '\t') return line.substr(0, at);
    return line;
}

std::string section_name(std::string_view line) {
    const std::string_view name = base::trim(line.substr(1, line.find(']') - 1));
    for (const std::string_view kind : {"profile ", "services "})
        if (name.starts_with(kind)) return std::string(kind).append(base::trim(name.substr(kind.size())));
    return std::string(name);
}

std::string read_shared_file(const char* variable, const char* name) {
    const std::string default_path = environment({"HOME"}).value_or("") + "/.aws/" + name;
    return read_small_file(environment({variable}).value_or(default_path)).value_or("");
}

}  // namespace

std::optional<std::string> environment(std::initializer_list<const char*> names) {
    for (const char* const name : names)
        if (const char* const value = std::getenv(name); value != nullptr && *value != '\0') return value;
    return {};
}

std::optional<std::string> read_small_file(const std::string& path) {
    std::ifstream file(path);
    if (!file) return {};
    std::string text(1 << 20, '\0');
    file.read(text.data(), std::ssize(text));
    text.resize(static_cast<std::size_t>(file.gcount()));
    return text.erase(text.find_last_not_of("\r\n") + 1);
}

std::optional<parameters> read_section(std::string_view text, std::string_view section) {
    constexpr std::size_t max_parent_size = 100;  // it is copied into each nested name
    std::optional<parameters> found;
    std::string parent;
    bool is_inside = false;
    std::size_t indent = std::string_view::npos;  // of the last setting; a line with more belongs to that setting
    text = base::without_byte_order_mark(text);
    while (!text.empty()) {
        const std::string_view whole = text.substr(0, text.find('\n')), line = base::trim(without_comment(whole));
        text.remove_prefix(std::min(whole.size() + 1, text.size()));
        const std::size_t equals = line.find('=');
        if (line.starts_with('[')) {
            is_inside = section_name(line) == section;
            indent = std::string_view::npos;
            if (is_inside && !found) found.emplace();
        } else if (found && is_inside && equals != std::string_view::npos) {
            std::string name = base::lower_case(base::trim(line.substr(0, equals)));
            if (const std::size_t depth = whole.find_first_not_of(" \t"); depth <= indent) {
                indent = depth;
                parent = name.substr(0, max_parent_size) + '.';
            } else {
                name.insert(0, parent);
            }
            (*found)[name] = base::trim(line.substr(equals + 1));
        }
    }
    return found;
}

std::optional<parameters> read_profile(const std::string& name) {
    const std::string secrets = read_shared_file("AWS_SHARED_CREDENTIALS_FILE", "credentials");
    const std::string config = read_shared_file("AWS_CONFIG_FILE", "config");
    std::optional<parameters> all;
    for (auto part : {read_section(secrets, name), read_section(config, "profile " + name),
                      name == "default" ? read_section(config, name) : std::nullopt})
        if (part) all ? all->merge(*part) : void(all = std::move(part));
    return all;
}

std::optional<parameters> read_services(const std::string& name) {
    return read_section(read_shared_file("AWS_CONFIG_FILE", "config"), "services " + name);
}

}  // namespace mqb::aws
