// The case middleware_stateless on a step that has one behaviour at a time, which also tests the SDK's step_runner on four threads.
#include "payload/stateless_middleware.hpp"

#include <mqb/conformance/run.hpp>

#include <doctest/doctest.h>

#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <utility>

namespace {
namespace stateless_sample {

namespace payload = mqb::payload;
namespace sdk = mqb::sdk;

enum class behaviour : std::uint8_t {
    plain,
    warns_once,
    helpers_throw,
    no_helpers,
    expands,
    numbers,
    drops_repeats,
    marks_first,
    needs_json
};
behaviour selected = behaviour::plain;

class step final : public payload::stateless_step {
public:
    explicit step(const payload::step_context& context) : context_(context), is_helper_(context.max_result_bytes != UINT64_MAX) {
        if (selected == behaviour::no_helpers && is_helper_) throw std::bad_alloc();
    }

    void apply(const mqb_message& message, payload::step_result& result) override {
        std::string text{sdk::view(message.payload)};
        const bool is_repeat = std::exchange(previous_, text) == text;
        ++count_;
        if (selected == behaviour::needs_json) {
            if (!text.starts_with(R"({"k":1)")) result.error = "the payload is not JSON";
            return;
        }
        if (text.ends_with('7') || (selected == behaviour::drops_repeats && is_repeat)) {
            result.error = "invalid " + text;
            return;
        }
        if (selected == behaviour::warns_once && text.ends_with('5') && !std::exchange(has_warned_, true)) context_.warn(text);
        if (selected == behaviour::helpers_throw && is_helper_ && text.ends_with('3')) throw std::length_error(text);
        if (selected == behaviour::expands && text.ends_with('3')) text.resize(2 << 20);  // together they overflow a window
        if (selected == behaviour::numbers) text += std::to_string(count_);
        if (selected == behaviour::marks_first && count_ == 1 && !is_helper_) text += '!';
        result.payload.emplace().append(text);
    }

private:
    const payload::step_context context_;
    const bool is_helper_;
    std::string previous_;
    int count_ = 0;
    bool has_warned_ = false;
};

template <class Base>
struct side final : Base {
    side(const sdk::context& context, const sdk::no_config&)
        : Base(context, "sample", payload::on_error::fail, [](const payload::step_context& own) { return std::make_unique<step>(own); }) {}
};

void expect(behaviour kind, const std::string& text) {
    selected = kind;
    using input = sdk::offer_middleware<"sample", sdk::no_config, side<payload::stateless_consumer>>;
    using output = sdk::offer_middleware<"sample", sdk::no_config, sdk::none, side<payload::stateless_publisher>>;
    for (const mqb_factory* factory : {&input::factory, &output::factory}) {
        const mqb_plugin plugin{sizeof(mqb_plugin), MQB_ABI_DRAFT, {"sample", 6}, {"1", 1}, {"MIT", 3}, &factory, 1, 0, nullptr};
        std::ostringstream report;
        mqb::conformance::options settings;
        settings.plugin = "linked in";
        settings.only = "middleware_stateless";
        settings.to = &report;
        settings.limit = std::chrono::minutes(2);  // large payloads take seconds of CPU time under ThreadSanitizer
        mqb::conformance::run_linked(&plugin, settings);
        CHECK_MESSAGE(report.str().find(text) != std::string::npos, report.str());
    }
}

TEST_CASE("a stateless step passes, also if it warns once, expands payloads or has helpers that fail") {
    for (const behaviour kind :
         {behaviour::plain, behaviour::warns_once, behaviour::helpers_throw, behaviour::no_helpers, behaviour::expands})
        expect(kind, "pass    sample/middleware_stateless");
}

TEST_CASE("a step that declares itself stateless and is not fails") {
    expect(behaviour::numbers, "other messages on several threads");
    expect(behaviour::drops_repeats, "other messages on several threads");
    expect(behaviour::marks_first, "in reverse order");
}

std::string report_on_json_step(const std::string& quirks) {
    selected = behaviour::needs_json;
    const mqb_factory* const factory = &sdk::offer_middleware<"sample", sdk::no_config, side<payload::stateless_consumer>>::factory;
    const mqb_plugin plugin{sizeof(mqb_plugin), MQB_ABI_DRAFT, {"sample", 6}, {"1", 1}, {"MIT", 3}, &factory, 1, 0, nullptr};
    std::ostringstream report;
    mqb::conformance::options settings;
    settings.config = (std::filesystem::temp_directory_path() / ("mqb-step-" + std::to_string(::getpid()) + ".json")).string();
    std::ofstream(settings.config) << R"({"quirks": {)" << quirks << "}}";
    settings.only = "middleware_consumer";
    settings.to = &report;
    mqb::conformance::run_linked(&plugin, settings);
    std::filesystem::remove(settings.config);
    return report.str();
}

TEST_CASE("a step that rejects the samples has its reason shown, and passes only with samples that it takes") {
    const std::string report = report_on_json_step("");
    for (const char* const part : {"0 of 30 messages were forwarded, and 30 were rejected", "the payload is not JSON", "json_payload"})
        CHECK_MESSAGE(report.contains(part), report);
    CHECK_FALSE(report.contains("\"passes\""));
    CHECK(report_on_json_step(R"("passes": false)").starts_with("skip "));
    CHECK(report_on_json_step(R"("payload": "{\"k\":${N}}")").starts_with("pass "));
}

}  // namespace stateless_sample
}  // namespace
