#include "host/config/edition_key.hpp"

namespace mqb::config {

bool take_edition_key(node_ptr& root, findings& to) {
    const entry* const given = root->find("edition");
    if (!given || given->value->what == shape::map) return false;  // a route of mq-bridge may have this name
    if (given->value->text != "2") {
        to.error(given->at, "edition",
                 given->value->text == "1"
                     ? "1 is no longer supported; convert the file with `mqbridge upgrade --write` of version 0.5.0, which writes "
                       "\"edition: 2\""
                     : "must be 2, written as a number, or be left out");
        root = nullptr;
        return true;
    }
    auto rest = std::make_shared<node>(*root);
    std::erase_if(rest->entries, [](const entry& member) { return member.key == "edition"; });
    root = std::move(rest);
    return true;
}

}  // namespace mqb::config
