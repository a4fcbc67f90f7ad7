// mortal: a store that passes every apply to the store that it is lent, and fails at one step: before an apply, or behind it.
#include <mqb/sdk/outgoing.hpp>
#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/store.hpp>

#include <csignal>
#include <list>

namespace {

namespace sdk = mqb::sdk;

struct config {
    sdk::child_field real;
    int step = 0;
    bool kills = false;
    static constexpr auto options() {
        return sdk::options(sdk::option("real", &config::real).child_store().required().doc("Does the work."),
                            sdk::option("step", &config::step).by_default(0).doc("2n - 1: before the n-th apply; 2n: behind it."),
                            sdk::option("kills", &config::kills).by_default(false).doc("The process; else its connection is lost."));
    }
};

class mortal : public sdk::store {
public:
    mortal(const sdk::context& made, const config& with) : store(made), config_(with), real_(made.store_child(with.real.path)) {}

    sdk::status apply(sdk::apply_call& call) {
        if (fails_at((steps_ += 2) - 1)) return sdk::status::disconnected;
        passed& one = all_.emplace_back();
        one.self = this, one.given = call, one.step = steps_;
        one.below.raw() = call.raw();
        one.below.raw().found = [](mqb_apply* below, std::uint32_t i, mqb_text key, const mqb_buffer* value, std::uint64_t version,
                                   std::uint64_t left) {
            sdk::outgoing<mqb_apply>::from(*below).owner<passed>().given[i].found(sdk::view(key), *value, version, left);
        };
        const sdk::status answer = one.below.run([this](mqb_apply* raw) { return real_->table->apply(real_, raw); }, ended, one);
        if (answer != sdk::status::pending) return told(one, answer);
        one.above = call.later();
        return answer;
    }
    void cancel(std::uint64_t) {}

private:
    struct passed {
        mortal* self = nullptr;
        int step = 0;
        sdk::apply_call given;
        sdk::outgoing<mqb_apply> below;
        sdk::operation<sdk::apply_call> above;
    };
    static void ended(passed& one, sdk::status answer) { one.above.complete(one.self->told(one, answer)); }

    sdk::status told(const passed& one, sdk::status answer) const {
        if (!fails_at(one.step)) return answer;
        for (const sdk::store_entry entry : one.given) entry.not_done();
        return sdk::status::disconnected;
    }
    bool fails_at(int step) const {
        if (step == config_.step) config_.kills ? void(std::raise(SIGKILL)) : host().count("failures", 1);
        return step == config_.step;
    }

    const config config_;
    mqb_store* const real_;
    int steps_ = 0;
    std::list<passed> all_;
};

}  // namespace

MQB_PLUGIN("mortal", "0.1", "Apache-2.0", sdk::offer_store<"mortal", config, mortal>);
