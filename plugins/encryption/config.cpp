#include "config.hpp"

namespace mqb::encrypting {

void config::check(std::uint32_t) const {
    if (const std::string wrong = mistake(); !wrong.empty()) throw sdk::bad_config(wrong);
    for (const std::string& name : authenticate_metadata) {
        if (name.empty()) throw sdk::bad_config("authenticate_metadata: a key is empty");
        if (name.starts_with("mqb.src."))
            throw sdk::bad_config("authenticate_metadata: \"", name,
                                  "\" is source metadata, which is never sent and cannot be authenticated");
    }
}

}  // namespace mqb::encrypting
