#include "consumer.hpp"

namespace mqb::compressing {

consumer::consumer(const sdk::context& made, const config& with)
    : payload::consumer(made, {.name = "compression",
                               .policy = with.policy,
                               .most_bytes = with.max_decompressed_bytes,
                               .passes_all = with.algorithm == codec::compression::none}) {
    if (with.algorithm != codec::compression::none) unpacker_.emplace(with.algorithm, with.max_decompressed_bytes);
}

std::optional<payload::byte_block> consumer::rewrite(const mqb_message& of, std::string& why) {
    return unpacker_->unpack(sdk::view(of.payload), why);
}

}  // namespace mqb::compressing
