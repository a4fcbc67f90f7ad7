// @NAME@: a step that numbers the messages of each key.
#include <step/step.hpp>

namespace sdk = mqb::sdk;

struct config {
    sdk::template_field key;
    sdk::child_field store;

    static constexpr auto about = sdk::about("Numbers the messages of each key, in the metadata `count`.");
    static constexpr auto options() {
        return sdk::options(sdk::option("key", &config::key).required().example("${payload:user}").doc("A template for the key."),
                            sdk::option("store", &config::store).required().child_store().example("counts").doc("A directory or a URL."));
    }
};

struct counter : sdk::simple_step<config> {
    using simple_step::simple_step;

    void apply(message& current) override {
        const std::string key = current.render(settings().key);
        const std::int64_t count = std::stoll(store().get(key).value_or("0")) + 1;
        store().put(key, std::to_string(count));
        current.set_metadata("count", count);
    }
};

MQB_PLUGIN("@NAME@", "0.1.0", "MIT", sdk::offer_step<"@NAME@", counter>, sdk::offer_reloadable);
