// Runs the converters of format middlewares in fuzz functions.
#pragma once

#include "conversion/converter.hpp"

#include <mqb/sdk/option_parse.hpp>

#include <memory>

template <class Config>
class configured_converter {
public:
    explicit configured_converter(std::string_view options) : converter_(mqb::sdk::parse_config<Config>(options).make_converter()) {}

    // Returns nothing if the payload is rejected.
    std::optional<std::string> operator()(std::string_view payload) const {
        std::string result;
        try {
            converter_->convert(payload, result);
        } catch (const mqb::sdk::failure&) { return std::nullopt; }
        return result;
    }

private:
    std::unique_ptr<mqb::conversion::converter> converter_;
};
