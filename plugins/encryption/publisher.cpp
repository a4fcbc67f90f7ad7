#include "publisher.hpp"

#include "payload/markers.hpp"

namespace mqb::encrypting {

publisher::publisher(const sdk::context& made, const config& with)
    : payload::publisher(made), sealer_(with.sealer()), bound_(with.authenticate_metadata) {}

void publisher::change(one_send& s) {
    copy_given(s);
    s.payloads.resize(s.messages.size());
    for (std::uint32_t i = 0; i < s.messages.size(); ++i) {
        mqb_message& m = s.messages[i];
        if (!m.payload.data || payload::is_marker(m)) continue;
        const std::string_view text = sdk::view(m.payload);
        payload::byte_block& sealed = s.payloads[i];
        sealed.reserve(sealer_.overhead() + text.size());
        const auto room = sealed.room();
        text.copy(room.data() + sealer_.head_size(), text.size());
        sealer_.seal(room, bound_.of(m));
        sealed.use(room.size());
        m.payload = sdk::borrowed(sealed.text());
    }
}

}  // namespace mqb::encrypting
