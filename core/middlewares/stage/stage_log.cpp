#include "core/middlewares/stage/stage_log.hpp"

#include "core/steps/step_place.hpp"

namespace mqb::core {

bool stage_log::is_from(const place& one, const std::string& text) {
    const std::size_t suffix = step_place_start(text);
    return text.starts_with(one.name) && (suffix == std::string::npos || text.find("at " + one.path, suffix) != std::string::npos);
}

}  // namespace mqb::core
