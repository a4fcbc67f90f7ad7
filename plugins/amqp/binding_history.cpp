#include "binding_history.hpp"

#include <mqb/sdk/metadata_text.hpp>

#include <filesystem>
#include <fstream>

namespace mqb::amqp {

namespace {

// As a JSON string, which has no line break.
std::string in_quotes(std::string_view name) {
    std::string text;
    sdk::append_json_text(text, name);
    return text;
}

std::string describe_arguments(const arguments& all) {
    std::string text;
    for (const auto& [name, value] : all) {
        text += sdk::join(text.empty() ? " and the arguments " : ", ", in_quotes(name), ": ");
        if (value.is(sdk::json_kind::boolean))
            text += value.boolean ? "true" : "false";
        else if (const auto number = value.as_integer<std::int64_t>())
            text += std::to_string(*number);
        else
            text += in_quotes(value.text);
    }
    return text;
}

// Records store these texts, so a new wording would report every binding as removed. A temporary queue's bindings end with it.
std::vector<std::string> describe_bindings(const config& options) {
    if (options.broadcasts() || !options.binds()) return {};
    const std::vector<std::string> everything{options.exchange_type == "topic" ? "#" : ""};
    std::vector<std::string> descriptions;
    for (const std::string& key : options.bindings.empty() ? everything : options.bindings)
        descriptions.push_back(sdk::join("the queue ", in_quotes(options.queue), " to the exchange ", in_quotes(options.exchange),
                                         " with the key ", in_quotes(key), describe_arguments(options.binding_arguments)));
    return descriptions;
}

}  // namespace

binding_history::binding_history(const sdk::context& context, const config& options)
    : host_(context.host()), path_(context.directory().empty() ? "" : sdk::join(context.directory(), "/bindings")),
      bindings_(describe_bindings(options)) {}

void binding_history::report_changes() {
    if (std::exchange(has_reported_, true)) return;
    const std::vector<std::string> earlier = load();
    for (const std::string& binding : bindings_)
        if (std::ranges::find(earlier, binding) == earlier.end()) host_.info("bound ", binding);
    for (const std::string& binding : earlier)
        if (std::ranges::find(bindings_, binding) == bindings_.end())
            host_.warning("the binding of ", binding,
                          " has left the route file, but routes messages to that queue until you remove it on the broker");
    if (earlier != bindings_ && !path_.empty()) save();
}

std::vector<std::string> binding_history::load() const {
    std::vector<std::string> lines;
    std::ifstream file(path_);
    for (std::string line; std::getline(file, line);)
        if (line.starts_with("the queue ")) lines.push_back(line);
    return lines;
}

// Delivery does not depend on the record, so a failure is only logged.
void binding_history::save() const {
    const std::string draft = path_ + ".new";
    std::ofstream file(draft);
    for (const std::string& binding : bindings_) file << binding << '\n';
    file.close();
    std::error_code error;
    if (file) std::filesystem::rename(draft, path_, error);
    if (!file || error) host_.warning("cannot write '", path_, "'; a later run may not report a binding that has left the route file");
}

}  // namespace mqb::amqp
