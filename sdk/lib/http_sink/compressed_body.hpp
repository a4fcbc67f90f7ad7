// Compresses the body of a request.
#pragma once

#include "codec/compressor.hpp"

#include <stdexcept>
#include <string>

namespace mqb::http_sink {

inline std::string compressed(codec::compressor& compressor, std::string_view text) {
    struct collector final : codec::sink {  // NOLINT(cppcoreguidelines-virtual-class-destructor): the class is final
        int take(std::string_view piece) override {
            bytes += piece;
            return 0;
        }
        std::string bytes;
    } result;
    compressor.begin();
    if (compressor.add(text, true, result) != 0) throw std::runtime_error("the body cannot be compressed");
    return std::move(result.bytes);
}

}  // namespace mqb::http_sink
