// Converts any bytes in both directions. What one direction accepts, the other must accept, and a second round must change nothing.
#include "plugins/msgpack/converters.hpp"

#include <cstdint>
#include <cstdlib>
#include <optional>

namespace {

std::optional<std::string> try_convert(mqb::conversion::converter& converter, std::string_view payload, std::string_view types = {}) try {
    std::string result;
    converter.set_source_types(types);
    converter.convert(payload, result);
    return result;
} catch (const mqb::sdk::failure&) { return std::nullopt; }

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static const auto encoder = mqb::message_pack::make_encoder();
    static const auto untyped_decoder = mqb::message_pack::make_decoder(false);
    static const auto typed_decoder = mqb::message_pack::make_decoder(true);
    const std::string_view payload(reinterpret_cast<const char*>(data), size);

    for (auto* const decoder : {untyped_decoder.get(), typed_decoder.get()}) {
        const auto json = try_convert(*decoder, payload);
        if (!json) continue;
        const std::string types(decoder->result_types());
        const auto packed = try_convert(*encoder, *json, types);
        if (!packed || try_convert(*decoder, *packed) != json || decoder->result_types() != types) std::abort();
    }
    if (const auto packed = try_convert(*encoder, payload); packed && !try_convert(*untyped_decoder, *packed)) std::abort();
    return 0;
}
