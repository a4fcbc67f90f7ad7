// The middleware unique_id, which replaces each message's stamp with an id stamp. Its options are in config.hpp.
#include "config.hpp"

#include "payload/consumer.hpp"
#include "support/retention_record.hpp"

#include <mqb/support.h>
#include <mqb/sdk.hpp>
#include <mqb/sdk/stamp_verdict.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

namespace mqb::unique_id {

namespace {

class consumer final : public payload::consumer {
public:
    consumer(const sdk::context& context, const config& settings)
        : payload::consumer(context, {.name = "unique_id", .passes_all = !sdk::must_give_stamps(context)}), template_{settings.id.number},
          retention_(settings.retention_time()) {
        if (sdk::must_give_stamps(context))
            support::warn_if_retention_raised(context, retention_);
        else
            context.host().warning("unique_id has no effect without `require: [exactly_once]`");
    }

    static void promise(const config& /*settings*/, sdk::promises& inner) noexcept {
        if (inner.has(MQB_ACKNOWLEDGES)) inner.set(MQB_GIVES_STAMPS);
    }

private:
    [[nodiscard]] bool takes_null() const override { return true; }
    [[nodiscard]] std::string_view rewritten_metadata() const override { return sdk::view(metadata_.buffer()); }

    std::optional<payload::byte_block> rewrite(const mqb_message& message, std::string& why) override {
        if (!host().render(template_, message, id_)) {
            why = "the message has no id: " + host().why_not_rendered(template_, message);
            return std::nullopt;
        }
        if (id_.empty()) {
            why = "the id is empty";
            return std::nullopt;
        }
        if (!is_template_checked_) check_template(message);
        const sdk::stamp earlier = sdk::stamp_of(sdk::metadata_view(message.metadata)).value_or(sdk::stamp());
        // The output cannot tell that such an id has siblings, which can be older than the dead letter.
        if (!earlier.parts.empty() && !earlier.is_forced() && earlier.age > retention_ / 2) {
            why = std::string_view(sdk::refusal_text(sdk::stamp_verdict::parts_expired));  // GCC 12 warns wrongly about a move
            return std::nullopt;
        }
        sdk::stamp declared = sdk::id_stamp(id_, sdk::view(message.payload), retention_);
        declared.flags = earlier.flags;
        declared.age = earlier.age;
        metadata_.clear();
        metadata_.append_without(sdk::metadata_view(message.metadata), [](std::string_view key) { return key == MQB_STAMP_KEY; });
        stamps_.write(metadata_, declared);
        payload::byte_block unchanged;
        unchanged.append(sdk::view(message.payload));
        return unchanged;
    }

    void check_template(const mqb_message& message) {
        std::string second_id;
        host().render(template_, message, second_id);
        if (second_id != id_) throw sdk::bad_config("unique_id: `id` gives two values for one message; use only what the sender sets");
        is_template_checked_ = true;
    }

    const sdk::template_field template_;
    const std::chrono::milliseconds retention_;
    bool is_template_checked_ = false;
    std::string id_;
    sdk::metadata_block metadata_;
    sdk::stamp_writer stamps_;
};

// Without MQB_EXACTLY_ONCE: a transaction that is shared with the input would ignore the ids.
constexpr mqb_support support{sizeof(mqb_support), MQB_GIVES_STAMPS, 0, 0};

}  // namespace

}  // namespace mqb::unique_id

MQB_PLUGIN("unique_id", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::with_traits<mqb::sdk::offer_middleware<"unique_id", mqb::unique_id::config, mqb::unique_id::consumer, mqb::sdk::none>,
                                 R"({"id_option":"id","in_comparison":"omit"})">,
           mqb::sdk::offer_table<"mqb.support.unique_id", mqb::unique_id::support>, mqb::sdk::offer_reloadable);
