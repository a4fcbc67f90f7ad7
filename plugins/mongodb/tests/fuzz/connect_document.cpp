// A record of Kafka Connect becomes well-formed BSON, or is rejected.
#include "mongodb/connect_document.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::json::document_pool json;
    mqb::mongodb::connect_schemas schemas;
    try {
        const auto result = mqb::mongodb::document_of_connect_data(json, schemas, {reinterpret_cast<const char*>(data), size});
        if (!bson_validate(result.get(), BSON_VALIDATE_NONE, nullptr)) std::abort();
    } catch (const mqb::sdk::failure& error) {
        if (error.answer != mqb::sdk::status::rejected) std::abort();
    }
    return 0;
}
