// import: what `mqbridge import` does: prints a route file of mq-bridge in our language.
#pragma once

#include <string>

namespace mqb::host {

struct import_options {
    std::string file;
};
[[nodiscard]] int import_file(const import_options& options);

}  // namespace mqb::host
