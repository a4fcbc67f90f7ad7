// Splits any bytes into gRPC messages. The messages do not depend on where the input is cut, and keep to the limit.
#include "transport/framing.hpp"

#include <cstdint>
#include <cstdlib>
#include <vector>

namespace {

constexpr std::size_t message_limit = 2000;

std::vector<std::string> messages_of(std::string_view body, std::size_t piece) {
    mqb::grpc::frame_reader reader(message_limit);
    reader.set_encoding("gzip");
    std::vector<std::string> messages;
    try {
        for (std::size_t position = 0; position < body.size(); position += piece) {
            reader.append(body.substr(position, piece));
            while (const auto message = reader.next()) {
                if (message->size() > message_limit) std::abort();
                messages.emplace_back(*message);
            }
            reader.trim();
        }
    } catch (const mqb::grpc::framing_error& error) { messages.emplace_back(error.what()); }
    return messages;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view body{reinterpret_cast<const char*>(data), size};
    if (messages_of(body, 1 + size % 7) != messages_of(body, size + 1)) std::abort();
    if (mqb::grpc::parse_status(body.substr(0, 2), body).text().find('\n') != std::string::npos) std::abort();
    return 0;
}
