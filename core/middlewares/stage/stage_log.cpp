#include "core/middlewares/stage/stage_log.hpp"

#include "core/released_texts.hpp"

namespace mqb::core {

bool stage_log::is_from(const place& one, const std::string& text) {
    const std::size_t suffix = released::step_place_start(text);
    return text.starts_with(one.name) && (suffix == std::string::npos || text.find("at " + one.path, suffix) != std::string::npos);
}

}  // namespace mqb::core
