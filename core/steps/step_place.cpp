#include "core/steps/step_place.hpp"

#include "core/route.hpp"

namespace mqb::core {

namespace {

constexpr std::string_view place_opening = " (step ";
constexpr std::string_view path_label = "at ";

}  // namespace

// An error can reach the sender of the message, so it omits the file's directory.
std::string step_place_text(const middleware_definition& step) {
    if (step.name.empty() && step.line == 0) return {};
    std::string text{place_opening};
    if (!step.name.empty()) text += '"' + step.name + "\" ";
    text.append(path_label).append(step.path);
    if (step.line != 0) text += ", " + step.file.substr(step.file.rfind('/') + 1) + ':' + std::to_string(step.line);
    return text + ')';
}

std::size_t step_place_start(std::string_view error) noexcept { return error.rfind(place_opening); }

bool names_step(std::string_view error) noexcept {
    for (std::size_t start = error.find(place_opening); start != std::string_view::npos; start = error.find(place_opening)) {
        error.remove_prefix(start + place_opening.size());
        if (error.starts_with('"') || error.starts_with(path_label)) return true;
    }
    return false;
}

std::string_view step_path_in(std::string_view error) noexcept {
    constexpr std::string_view name_end = "\" ";
    const std::size_t start = step_place_start(error);
    if (start == std::string_view::npos) return {};
    error.remove_prefix(start + place_opening.size());
    if (error.starts_with('"') && error.contains(name_end)) error.remove_prefix(error.find(name_end) + name_end.size());
    if (!error.starts_with(path_label)) return {};
    error.remove_prefix(path_label.size());
    return error.substr(0, error.find_first_of(",)"));
}

}  // namespace mqb::core
