#include "publisher.hpp"

#include "payload/markers.hpp"

namespace mqb::compressing {

namespace {
struct into_block final : codec::sink {
    explicit into_block(payload::byte_block& block) : to(block) {}
    int take(std::string_view bytes) override { return to.append(bytes), 0; }
    payload::byte_block& to;
};
}  // namespace

publisher::publisher(const sdk::context& made, const config& with) : payload::publisher(made) {
    if (with.algorithm != codec::compression::none) compressor_ = codec::make_compressor(with.algorithm);
}

void publisher::change(one_send& s) {
    copy_given(s);
    if (!compressor_) return;
    s.payloads.resize(s.messages.size());
    for (std::uint32_t i = 0; i < s.messages.size(); ++i) {
        mqb_message& m = s.messages[i];
        if (!m.payload.data || payload::is_marker(m)) continue;
        into_block into{s.payloads[i]};
        compressor_->begin();
        (void)compressor_->add(sdk::view(m.payload), true, into);
        m.payload = sdk::borrowed(s.payloads[i].text());
    }
}

}  // namespace mqb::compressing
