#include "format.hpp"

#include "../encoding.hpp"
#include "xml/syntax.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::xml {

record_path::record_path(std::string_view text) : starts_at_root(text.starts_with('/') && !text.starts_with("//")) {
    for (std::size_t start = std::min(text.find_first_not_of('/'), text.size()); start <= text.size();) {
        const std::string_view name = text.substr(start, text.find('/', start) - start);
        if (name != "*" && !is_name(name))
            throw sdk::bad_config("record: ", sdk::broker::quoted(text), " is not an element name or a path such as orders/order");
        names.emplace_back(name);
        start += name.size() + 1;
    }
}

bool record_path::matches(const std::vector<std::string>& elements) const noexcept {
    if (elements.size() < names.size() || (starts_at_root && elements.size() != names.size())) return false;
    return std::equal(names.rbegin(), names.rend(), elements.rbegin(), [](std::string_view name, std::string_view element) {
        return name == "*" || name == element || name == element.substr(element.find(':') + 1);
    });
}

record_format::record_format(format_config options, sdk::format_settings settings)
    : options_(std::move(options)), settings_(std::move(settings)),
      path_(options_.record.value_or(settings_.side == MQB_SIDE_CONSUMER ? "/*/*" : "record")) {
    options_.check_paths();
    (void)transcoder(options_.encoding);
    if (settings_.side != MQB_SIDE_CONSUMER) check_writing();
}

void record_format::check_writing() const {
    if (std::ranges::count(path_.names, "*") != 0 || (path_.starts_at_root && path_.names.size() == 1))
        throw sdk::bad_config("record: an output needs the names of the root and the record, such as orders/order");
    for (const auto& [name, value] : options_.root_attributes) {
        if (!is_name(name) || find_invalid_character(value) != std::string_view::npos)
            throw sdk::bad_config("root_attributes: XML does not allow the name or the value of ", sdk::broker::quoted(name));
    }
}

void record_format::warn(const std::string& text) {
    constexpr std::size_t max_remembered = 100;
    const std::lock_guard lock(mutex_);
    if (warnings_.size() == max_remembered) warnings_.clear();
    if (warnings_.insert(text).second) settings_.warn(text + " (logged once)");
}

}  // namespace mqb::xml
