// The options of the msgpack middleware.
#pragma once

#include "converters.hpp"

#include "conversion/middleware.hpp"

namespace mqb::message_pack {

struct config : conversion::common_config {
    static constexpr std::string_view name = "msgpack";
    static constexpr std::string_view content_type = "application/vnd.msgpack";

    bool source_types = false;

    static constexpr auto options() {
        const auto own_options = sdk::options(
            sdk::option("source_types", &config::source_types)
                .by_default(false)
                .warns(R"([{"with":{"to":"msgpack"},"text":"has no effect with `to: msgpack`"}])")
                .doc("Passes on the types of the values that become strings in JSON, such as binary data, timestamps and integer keys, in "
                     "the metadata `mqb.types`."));
        return direction_option(name) + own_options + limit_options();
    }

    std::unique_ptr<conversion::converter> make_converter() const {
        return to == conversion::direction::to_json ? make_decoder(source_types) : make_encoder();
    }
};

}  // namespace mqb::message_pack
