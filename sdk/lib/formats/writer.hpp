// Writes the records of one new file, object or body, in any format.
#pragma once

#include <string>

#include <mqb/sdk/message.hpp>

namespace mqb::formats {

// What write() throws reaches the writer's caller unchanged.
class byte_sink {
public:
    virtual ~byte_sink() = default;
    // The pieces can be as small as one record.
    virtual void write(std::string_view bytes) = 0;
};

struct string_sink final : byte_sink {
    void write(std::string_view more) override { bytes += more; }

    std::string bytes;
};

enum class append_outcome {
    accepted,
    refused,
    needs_new_file,  // a writer that is opened afterwards can take the record; never for a file's first record
};

struct append_result {
    append_outcome outcome = append_outcome::accepted;
    std::string_view reason{};  // of a refusal; valid until the writer's next call
};

enum class write_mode {
    one_of_many,
    rewritable,  // the only file: after needs_new_file, the caller discards it and repeats all accepted records
};

// Any exception leaves the file unusable, so none of its records is stored. Destroying a writer writes nothing.
// Threads: one at a time.
class writer {
public:
    virtual ~writer() = default;

    virtual append_result append(const sdk::message_view& message) = 0;
    append_result append_payload(std::string_view payload) {
        mqb_message message{};
        message.payload = {reinterpret_cast<const std::uint8_t*>(payload.data()), payload.size(), nullptr};
        return append(sdk::message_view(&message));
    }
    // The second argument is the notation of the payload's types, or empty.
    virtual append_result append_typed(std::string_view payload, std::string_view) { return append_payload(payload); }
    // About how many bytes of accepted records have not reached the sink.
    virtual std::uint64_t buffered() const = 0;
    // Afterwards the sink has a complete file, even without a record.
    virtual void finish() = 0;
};

}  // namespace mqb::formats
