#include "publisher.hpp"

#include "codec/compressor.hpp"

namespace mqb::compressing {

namespace {
struct into_block final : codec::sink {
    explicit into_block(payload::byte_block& block) : to(block) {}
    int take(std::string_view bytes) override { return to.append(bytes), 0; }
    payload::byte_block& to;
};

class compression_step final : public payload::stateless_step {
public:
    explicit compression_step(codec::compression algorithm) : compressor_(codec::make_compressor(algorithm)) {}

    void apply(const mqb_message& message, payload::step_result& result) override {
        into_block into{result.payload.emplace()};
        compressor_->begin();
        (void)compressor_->add(sdk::view(message.payload), true, into);
    }

private:
    const std::unique_ptr<codec::compressor> compressor_;
};

payload::step_factory compression_factory(codec::compression algorithm) {
    if (algorithm == codec::compression::none) return {};
    return [algorithm](const payload::step_context&) { return std::make_unique<compression_step>(algorithm); };
}
}  // namespace

publisher::publisher(const sdk::context& made, const config& with)
    : stateless_publisher(made, "compression", payload::on_error::fail, compression_factory(with.algorithm)) {}

}  // namespace mqb::compressing
