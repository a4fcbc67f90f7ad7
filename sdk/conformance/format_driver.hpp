// Drives one instance of a format over files in memory, and checks the rules that hold for every call.
#pragma once
#include "stage.hpp"

#include <mqb/format.h>

#include <memory>

namespace mqb::conformance {

struct memory_file {
    std::string bytes;
    bool fails = false;  // every access returns DISCONNECTED
    bool is_sequential = false;
    std::uint64_t read_end = 0;

    mqb_byte_source source();
    mqb_byte_sink sink();
};

struct format_reading {
    std::vector<std::string> payloads;
    std::vector<std::uint64_t> positions;
    std::size_t rejections = 0;
    mqb_status status = MQB_OK;  // of the last call
};

class format_driver {
public:
    using owned_handle = std::unique_ptr<void, void (*)(void*)>;

    // Skips the case if the format lacks the side.
    format_driver(stage& test, std::uint32_t side);

    format_reading read(memory_file file, std::uint64_t position = 0, std::uint32_t max_records = 64, std::uint64_t max_bytes = 0);
    // Returns the first status that is not OK. `accepted` then holds the records that the file took.
    mqb_status write(memory_file& file, const std::vector<std::string>& records, bool finishes = true);

    void* instance() const { return instance_.get(); }
    static mqb_text_sink sink_into(std::string& text);

    const mqb_format table;
    std::string reason;  // the last explanation
    std::vector<std::string> accepted;

private:
    mqb_status append(void* writer, const std::string& record);

    owned_handle instance_;
};

// Fails the case if a required function is missing.
mqb_format checked_format_table(stage& test);

}  // namespace mqb::conformance
