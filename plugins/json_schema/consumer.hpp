// Passes the valid messages of an input, and settles the others as `on_error` says.
#pragma once

#include "config.hpp"

#include "payload/consumer.hpp"

#include <utility>

namespace mqb::json_schema {

class consumer final : public payload::consumer {
public:
    consumer(const sdk::context& made, const config& with)
        : payload::consumer(made, {"json_schema", with.policy}), validator_(with.make_validator()) {}

private:
    std::optional<payload::byte_block> rewrite(const mqb_message& of, std::string& why) override {
        const std::string_view text = sdk::view(of.payload);
        if (auto error = validator_.find_error(text)) {
            why = std::move(*error);
            return std::nullopt;
        }
        payload::byte_block unchanged;
        unchanged.append(text);
        return unchanged;
    }

    validator validator_;
};

}  // namespace mqb::json_schema
