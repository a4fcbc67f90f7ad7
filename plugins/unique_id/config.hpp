// The options of the unique_id middleware.
#pragma once

#include "stateful/duration.hpp"

#include <mqb/sdk/option.hpp>

#include <chrono>

namespace mqb::unique_id {

struct config {
    sdk::name_field id;
    std::string retention;

    static constexpr auto about = sdk::about("Declares the value that identifies a message in an exactly-once route.");

    static constexpr auto options() {
        return sdk::options(
            sdk::option("id", &config::id)
                .required()
                .example("${payload:order_id}")
                .warns(
                    R"([{"stamps":true,"refuses":true,"matches":"*${gen:*",)"
                    R"("text":"does not identify a message: a generated value changes at each delivery; use a value that )"
                    R"(the sender sets"},)"
                    R"({"stamps":true,"refuses":true,"matches":"*mqb.src.amqp_delivery_tag*",)"
                    R"("text":"does not identify a message: delivery tags start again at each connection; use a value that )"
                    R"(the sender sets"},)"
                    R"({"stamps":true,"refuses":true,"matches":"*mqb.src.amqp_redelivered*",)"
                    R"("text":"does not identify a message: that flag changes at a redelivery; use a value that the sender )"
                    R"(sets"},)"
                    R"({"matches":"*${gen:*","text":"a generated value changes at each delivery, so duplicates are not recognized"},)"
                    R"({"matches":"*${message:id*","text":"the host generates an id for a message that has none, and duplicates of that )"
                    R"(message are not recognized; use a field or a header that the sender sets"}])")
                .doc("A template for the id by which the output recognizes a duplicate, such as `${payload:order_id}`. It must differ "
                     "between messages, and be the same at each delivery of one message."),
            sdk::option("retention", &config::retention)
                .by_default("7d")
                .common()
                .warns(R"([{"limit":true,"stamps":true,"text":"ids are kept for {}; a message that is repeated later is written again"}])")
                .doc("How long the output remembers an id to recognize duplicates, such as `90m`, `12h` or `30d`."));
    }

    void check(std::uint32_t /*side*/) const {
        if (!id.has_tokens()) throw sdk::bad_config("id: is the same for every message; write a template such as ${payload:order_id}");
        static_cast<void>(retention_time());
    }

    [[nodiscard]] std::chrono::milliseconds retention_time() const {
        constexpr std::int64_t min_ms = 1000;
        return std::chrono::milliseconds(stateful::parse_duration("retention", retention, min_ms));
    }
};

}  // namespace mqb::unique_id
