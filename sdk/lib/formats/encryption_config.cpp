#include "encryption_config.hpp"

namespace mqb::formats {

void encryption_config::check() const {
    if (const std::string wrong = mistake(); !wrong.empty()) throw sdk::bad_config("encryption.", wrong);
}

}  // namespace mqb::formats
