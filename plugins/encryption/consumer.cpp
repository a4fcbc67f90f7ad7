#include "consumer.hpp"

#include "bound_metadata.hpp"

#include "codec/broken.hpp"

namespace mqb::encrypting {

namespace {

class decryption_step final : public payload::stateless_step {
public:
    explicit decryption_step(const config& with) : opener_(with.opener()), bound_(with.authenticate_metadata) {}

    void apply(const mqb_message& message, payload::step_result& result) override try {
        const std::string_view sealed = sdk::view(message.payload);
        payload::byte_block out;
        out.reserve(sealed.size());
        out.use(opener_.open(sealed, out.room().data(), bound_.of(message)));
        result.payload = std::move(out);
    } catch (const codec::broken& damage) { result.error = damage.what(); }

private:
    codec::opener opener_;
    bound_metadata bound_;
};

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : stateless_consumer(made, "encryption", with.policy,
                         [with](const payload::step_context&) { return std::make_unique<decryption_step>(with); }) {}

}  // namespace mqb::encrypting
