// A line that a container has written, with the messages that it was read from.
#pragma once

#include "record.hpp"

#include <memory>
#include <string>
#include <vector>

namespace mqb::container_logs {

struct source_batch;

// A message of the inner input. It keeps its batch from being freed.
struct part {
    std::shared_ptr<source_batch> batch;
    std::uint32_t index = 0;
    std::uint64_t lane = 0;
};

struct line {
    std::string text;
    stream_kind stream = stream_kind::standard_output;
    std::string time;        // of the first part
    std::string attributes;  // of the first part
    std::vector<part> parts;
    bool is_partial = false;  // its beginning or its end is not in `text`
    bool overlaps = false;    // it was open at the same time as another line
    std::uint32_t failures = 0;
};

}  // namespace mqb::container_logs
