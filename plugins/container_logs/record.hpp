// Reads one record of a container's log file, in the format of Docker's json-file driver or of the Container Runtime Interface (CRI).
#pragma once

#include "json/document.hpp"

#include <string_view>

namespace mqb::container_logs {

enum class stream_kind { standard_output, standard_error };

constexpr std::string_view name_of(stream_kind stream) noexcept { return stream == stream_kind::standard_output ? "stdout" : "stderr"; }

// It borrows from the payload and from the reader.
struct record {
    std::string_view text;  // without the line feed
    stream_kind stream = stream_kind::standard_output;
    std::string_view time;        // as written; empty if a Docker record has none
    std::string_view attributes;  // Docker's `attrs`, a JSON object, or empty
    bool ends_line = false;
};

// Threads: one at a time.
class record_reader {
public:
    // The result is valid until the next call. Throws sdk::rejected.
    record read(std::string_view payload);

private:
    record read_docker(std::string_view payload);

    json::document document_{{.levels = 1}};
};

}  // namespace mqb::container_logs
