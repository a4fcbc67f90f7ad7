// Reads three lines as a column type, a key and a payload. A type in braces is metadata.
// Decoding an event gives JSON objects, or rejects the message.
#include "changes/reader.hpp"
#include "json/document.hpp"

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb;
    std::string_view rest(reinterpret_cast<const char*>(data), size);
    const auto take_line = [&] {
        const std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(std::min(rest.size(), line.size() + 1));
        return line;
    };
    const std::string_view type = take_line();
    sdk::metadata_block metadata;
    metadata.raw_bytes("key", take_line());
    if (type.starts_with('{')) metadata.raw_bytes(type.starts_with(R"({"after")") ? "mqb.types" : "cdc.encodings", type);
    mqb_message message{};
    message.metadata = metadata.view().raw();
    if (!rest.empty()) message.payload = sdk::borrowed(rest);

    changes::reader reader(changes::format::debezium);
    json::document_pool json;
    try {
        reader.read(sdk::message_view(&message));
        for (const changes::origin server : {changes::origin::postgres, changes::origin::mysql}) {
            const changes::row_values& values = reader.values({[type](std::string_view) { return type; }, "id", server});
            for (const std::string_view object : {values.row, values.before, values.key})
                if (!object.empty() && !json.try_read(object).is_object()) std::abort();
        }
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::rejected) std::abort();
    }
    return 0;
}
