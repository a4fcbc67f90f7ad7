#include "consumer.hpp"

#include "unpacker.hpp"

#include <algorithm>
#include <stdexcept>

namespace mqb::compressing {

namespace {

class decompression_step final : public payload::stateless_step {
public:
    decompression_step(const config& with, std::uint64_t max_result_bytes)
        : unpacker_(with.algorithm, std::min(with.max_decompressed_bytes, max_result_bytes)),
          has_lower_limit_(max_result_bytes < with.max_decompressed_bytes) {}

    void apply(const mqb_message& message, payload::step_result& result) override {
        std::string why;
        result.payload = unpacker_.unpack(sdk::view(message.payload), why);
        if (result.payload) return;
        if (has_lower_limit_) throw std::length_error(why);  // the primary decides
        result.error = std::move(why);
    }

private:
    unpacker unpacker_;
    const bool has_lower_limit_;
};

payload::step_factory decompression_factory(const config& with) {
    if (with.algorithm == codec::compression::none) return {};
    return [with](const payload::step_context& context) { return std::make_unique<decompression_step>(with, context.max_result_bytes); };
}

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : stateless_consumer(made, "compression", with.policy, decompression_factory(with), with.max_decompressed_bytes) {}

}  // namespace mqb::compressing
