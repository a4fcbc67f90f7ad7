// How closely the state server follows a route's part of the state directory (docs/operate/state.md).
#pragma once

#include <cstdint>

namespace mqb::config {

enum class file_sharing : std::uint8_t {
    none,
    optional,     // the files only reveal gaps, so the route never waits for the server
    required,     // the route waits for the server, but an older copy only repeats messages
    synchronous,  // the source keeps the position, so the files must be on the server before it advances
    write_ahead,  // the files also determine the stamps, so they must be on the server before a batch is sent
};

}  // namespace mqb::config
