// traits: tells the host what an offered component does (docs/extend/plugin-abi.md#traits). <mqb/sdk.hpp> does not include this header.
//
//   using offer = with_traits<offer_middleware<"chunks", config, my_consumer>, R"({"splits": true})">;
#pragma once

#include <mqb/sdk/offer.hpp>

#include <array>
#include <cstddef>
#include <string_view>

namespace mqb::sdk {

namespace detail {

constexpr std::size_t write_schema_with_traits(char* target, mqb_text schema, std::string_view traits) {
    schema_writer writer{target};
    writer.put(std::string_view{schema.data, schema.size - 1});  // without the closing brace
    writer.put(R"(,"x-mqb-traits":)");
    writer.put(traits);
    writer.put('}');
    return writer.size;
}

template <class Offer, fixed_text Traits>
inline constexpr auto schema_with_traits = [] {
    constexpr std::string_view traits{Traits.data, sizeof(Traits.data) - 1};
    std::array<char, write_schema_with_traits(nullptr, Offer::factory.schema, traits)> text{};
    write_schema_with_traits(text.data(), Offer::factory.schema, traits);
    return text;
}();

constexpr mqb_factory with_schema(mqb_factory factory, mqb_text schema) {
    factory.schema = schema;
    return factory;
}

}  // namespace detail

// An argument of MQB_PLUGIN in place of `Offer`. `Traits` is a JSON object.
template <class Offer, fixed_text Traits>
struct with_traits {
    static constexpr mqb_factory factory = detail::with_schema(
        Offer::factory, {detail::schema_with_traits<Offer, Traits>.data(), detail::schema_with_traits<Offer, Traits>.size()});
    static constexpr auto find_mistake() { return detail::check_offer<Offer>(); }
};

}  // namespace mqb::sdk
