// Sends the valid messages of a batch to the output, and rejects or discards the others.
#pragma once

#include "config.hpp"

#include "payload/publisher.hpp"

namespace mqb::json_schema {

class publisher final : public payload::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : payload::publisher(made), validator_(with.make_validator()), policy_(with.policy) {}
    // Only a part of a batch may reach the output.
    static void promise(const config&, sdk::promises& inner) noexcept { inner.clear(MQB_TRANSACTIONAL); }

private:
    struct partial_send;
    [[nodiscard]] std::unique_ptr<one_send> make() const override;
    void change(one_send& s) override;
    void report(one_send& s) const override;

    validator validator_;
    const payload::on_error policy_;
    bool has_warned_ = false;
};

}  // namespace mqb::json_schema
