// Offers the file that mqb_add_plugin embeds with SURFACE, for a plugin with many rules (docs/extend/plugin-surface.md).
// <mqb/sdk.hpp> does not include this header.
//
//   MQB_PLUGIN("name", "1.0.0", "MIT", offer, …, mqb::sdk::offer_surface);
#pragma once

#include <mqb/sdk/offer.hpp>

// Weak, so that a unit test can link a plugin's sources without the file.
extern "C" [[gnu::weak, gnu::visibility("hidden")]] const unsigned char mqb_surface_json[];  // NOLINT(modernize-avoid-c-arrays)

namespace mqb::sdk {

struct offer_surface {
    static constexpr std::string_view id = "mqb.surface";
    static constexpr const void* object = mqb_surface_json;
};

}  // namespace mqb::sdk
