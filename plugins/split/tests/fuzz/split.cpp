// Splits any bytes as a JSON array and as lines. Every element lies inside the payload, after the one before it.
#include "plugins/split/elements.hpp"

#include <cstdint>
#include <cstdlib>

namespace {

void check_order(const std::vector<std::string_view>& elements, std::string_view whole) {
    const char* next = whole.data();
    for (const std::string_view one : elements) {
        if (one.data() < next || one.data() + one.size() > whole.data() + whole.size()) std::abort();
        next = one.data() + one.size();
    }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    static mqb::splitting::array_reader top(""), nested("a.0.b");
    const std::string_view whole{reinterpret_cast<const char*>(data), size};
    check_order(mqb::splitting::lines_of(whole), whole);
    for (auto* reader : {&top, &nested}) {
        std::vector<std::string_view> elements;
        if (!reader->read(whole, elements).empty() && !elements.empty()) std::abort();
        check_order(elements, whole);
    }
    return 0;
}
