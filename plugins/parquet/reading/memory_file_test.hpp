// Reads a Parquet file from memory, for the unit test and the fuzz function.
#pragma once

#include "file_reader.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::parquet_format::reading {

struct read_outcome {
    std::vector<std::string> rows;
    std::vector<std::uint64_t> positions;
    sdk::status status = sdk::status::done;
    std::string error;
    std::string notation;
};

struct memory_file {
    std::string bytes;
    std::uint64_t max_row_group_bytes = 1 << 30;
    std::size_t max_rows = SIZE_MAX;
    std::size_t failing_request = 0;  // counted from 1
    std::size_t requests = 0;

    read_outcome read(std::uint64_t position = 0) {
        requests = 0;
        read_outcome outcome;
        const mqb_byte_source source{sizeof(mqb_byte_source), 0, this, bytes.size(), read_at};
        const mqb_format_batch target{sizeof(mqb_format_batch), 1, 0, &outcome, put, set_types, nullptr};
        try {
            file_reader reader(sdk::byte_source(source), position, max_row_group_bytes);
            while (outcome.rows.size() < max_rows) {
                sdk::format_batch batch(target);
                reader.read(batch);
                if (batch.empty()) break;
            }
        } catch (const sdk::failure& failure) {
            outcome.status = failure.answer;
            outcome.error = failure.what();
        }
        return outcome;
    }

    static mqb_status read_at(void* self, std::uint64_t offset, void* out, std::size_t size) {
        auto& file = *static_cast<memory_file*>(self);
        ++file.requests;
        if (file.requests == file.failing_request) return MQB_DISCONNECTED;
        file.bytes.copy(static_cast<char*>(out), size, offset);
        return MQB_OK;
    }

    static mqb_status set_types(void* self, mqb_text notation) {
        static_cast<read_outcome*>(self)->notation = sdk::view(notation);
        return MQB_OK;
    }

    static mqb_status put(void* self, const mqb_format_record* record) {
        auto& outcome = *static_cast<read_outcome*>(self);
        outcome.rows.emplace_back(sdk::view(record->payload));
        outcome.positions.push_back(record->position);
        return MQB_OK;
    }
};

}  // namespace mqb::parquet_format::reading
