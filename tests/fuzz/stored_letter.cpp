// Decodes any bytes as the head and as the body of a dead letter or a waiting message. A valid value has only one encoding.
#include "host/state/stored_letter.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::state;
    const std::string_view value{reinterpret_cast<const char*>(data), size};
    stored_letter whole;
    if (decode_letter(value, whole.head) && encode_letter(whole.head) != value) std::abort();
    if (decode_letter(value, whole.body) && encode_letter(whole.body) != value) std::abort();
    if (waiting_head head; decode_letter(value, head) && encode_letter(head) != value) std::abort();
    return 0;
}
