#include "consumer.hpp"

#include "codec/broken.hpp"

namespace mqb::encrypting {

consumer::consumer(const sdk::context& made, const config& with)
    : payload::consumer(made, {.name = "encryption", .policy = with.policy}), opener_(with.opener()), bound_(with.authenticate_metadata) {}

std::optional<payload::byte_block> consumer::rewrite(const mqb_message& of, std::string& why) {
    const std::string_view sealed = sdk::view(of.payload);
    payload::byte_block out;
    out.reserve(sealed.size());
    try {
        out.use(opener_.open(sealed, out.room().data(), bound_.of(of)));
    } catch (const codec::broken& damage) {
        why = damage.what();
        return std::nullopt;
    }
    return out;
}

}  // namespace mqb::encrypting
