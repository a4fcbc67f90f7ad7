#include "publisher.hpp"

#include "bound_metadata.hpp"

namespace mqb::encrypting {

namespace {

// Each instance creates its own sealer, which starts at a random nonce. A shared or copied sealer would repeat nonces.
class encryption_step final : public payload::stateless_step {
public:
    explicit encryption_step(const config& with) : sealer_(with.sealer()), bound_(with.authenticate_metadata) {}

    void apply(const mqb_message& message, payload::step_result& result) override {
        const std::string_view text = sdk::view(message.payload);
        payload::byte_block& sealed = result.payload.emplace();
        sealed.reserve(sealer_.overhead() + text.size());
        const auto room = sealed.room();
        text.copy(room.data() + sealer_.head_size(), text.size());
        sealer_.seal(room, bound_.of(message));
        sealed.use(room.size());
    }

private:
    codec::sealer sealer_;
    bound_metadata bound_;
};

}  // namespace

publisher::publisher(const sdk::context& made, const config& with)
    : stateless_publisher(made, "encryption", payload::on_error::fail,
                          [with](const payload::step_context&) { return std::make_unique<encryption_step>(with); }) {}

}  // namespace mqb::encrypting
