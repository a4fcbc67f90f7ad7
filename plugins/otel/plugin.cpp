// The middleware otel. On an input a span lasts from the receipt of a message to its settlement, on an output as long as its send.
#include "payload/publisher.hpp"
#include "tracer.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/traits.hpp>
#include <mqb/sdk/version.hpp>

namespace mqb::otel {

class consumer : public sdk::consumer_middleware {
public:
    consumer(const sdk::context& made, const config& with) : consumer_middleware(made), tracer_(made, with) {}

    sdk::status receive(sdk::receive_call& call) {
        given_ = call;
        below_.raw() = {};
        below_.raw().max_messages = call.max_messages();
        below_.raw().max_bytes = call.max_bytes();
        below_.raw().drain = call.drains();
        const sdk::status answer = below_.run([this](mqb_receive* raw) { return inner()->table->receive(inner(), raw); }, ended, *this);
        if (answer != sdk::status::pending) return took(answer);
        above_ = call.later();
        return answer;
    }
    void cancel(std::uint64_t operation) {
        if (above_ && above_.id() == operation) inner()->table->cancel(inner(), below_.id());
    }
    void settle(sdk::settle_call& call) {
        if (call.size() != 0 && !call[0].is_final() && call[0].reason() == "span_attributes") return take_attributes(call);
        if (const auto at = batches_.find(call.batch()); at != batches_.end())
            for (const sdk::settle_entry entry : call)
                if (entry.is_final() && entry.index() < at->second.spans.size()) end(at->second, entry.index(), outcome_of(entry));
        tracer_.report();
        settle_inner(call.batch(), call.raw().entries, call.raw().outcomes);
    }
    void free_batch(void* batch) {
        if (auto gone = batches_.extract(batch))
            for (std::uint32_t i = 0; i < gone.mapped().spans.size(); ++i) end(gone.mapped(), i, "returned");
        tracer_.report();
        free_inner(batch);
    }

private:
    struct traced {
        sdk::changed_messages messages;
        std::vector<span> spans;
    };

    // See the trait takes_span_attributes in docs/extend/plugin-abi.md.
    void take_attributes(sdk::settle_call& call) {
        call.all_ok();
        const auto batch = batches_.find(call.batch());
        if (batch == batches_.end()) return;
        std::vector<span>& spans = batch->second.spans;
        for (const sdk::settle_entry entry : call)
            if (entry.reply() && entry.index() < spans.size())
                spans[entry.index()].attributes.append(sdk::metadata_view(entry.reply()->metadata));
    }

    static std::string_view outcome_of(const sdk::settle_entry& entry) {
        if (entry.disposition() == MQB_NACK) return "again";
        if (entry.disposition() == MQB_REJECT) return "refused";
        return entry.disposition() == MQB_REPLY ? "replied" : entry.reason().empty() ? "delivered" : entry.reason();
    }
    void end(traced& of, std::uint32_t i, std::string_view outcome) { tracer_.end(of.spans[i], of.messages[i], outcome); }

    static void ended(consumer& self, sdk::status answer) { std::exchange(self.above_, {}).complete(self.took(answer)); }
    sdk::status took(sdk::status answer) {
        below_.explain_to(given_);
        const mqb_receive& got = below_.raw();
        if (answer != sdk::status::done) return answer;
        if (!got.batch) return given_.nothing_now();
        if (!tracer_.is_active()) return given_.give(got.messages, got.batch);
        traced& batch = batches_[got.batch];
        batch.messages.copy(got.messages);
        batch.spans.resize(got.messages.count);
        for (std::uint32_t i = 0; i < got.messages.count; ++i) tracer_.begin(batch.spans[i], batch.messages[i]);
        return given_.give(batch.messages.list(), got.batch);
    }

    tracer tracer_;
    sdk::receive_call given_;
    sdk::outgoing<mqb_receive> below_;
    sdk::operation<sdk::receive_call> above_;
    std::map<void*, traced> batches_;
};

class publisher : public payload::publisher {
public:
    publisher(const sdk::context& made, const config& with) : payload::publisher(made), tracer_(made, with) {}

private:
    struct traced : one_send {
        std::vector<span> spans;
    };

    static std::string_view outcome_of(const mqb_outcome& came) {
        constexpr std::string_view became[] = {"delivered", "filtered", "duplicate", "discarded", "dead_lettered"};
        if (came.result == MQB_DONE) return became[came.number < std::size(became) ? came.number : 0];
        return came.result == MQB_REFUSED ? "refused" : came.result == MQB_UNCERTAIN ? "uncertain" : "again";
    }
    std::unique_ptr<one_send> make() const override { return std::make_unique<traced>(); }
    void change(one_send& s) override {
        copy_given(s);
        std::vector<span>& spans = static_cast<traced&>(s).spans;
        spans.resize(tracer_.is_active() ? s.messages.size() : 0);
        for (std::uint32_t i = 0; i < spans.size(); ++i) tracer_.begin(spans[i], s.messages[i]);
    }
    void report(one_send& s) const override {
        payload::publisher::report(s);
        std::vector<span>& spans = static_cast<traced&>(s).spans;
        for (std::uint32_t i = 0; i < spans.size(); ++i) tracer_.end(spans[i], s.messages[i], outcome_of(s.given.outcome(i)));
        tracer_.report();
    }

    mutable tracer tracer_;
};

}  // namespace mqb::otel

using namespace mqb::otel;

MQB_PLUGIN("otel", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::with_traits<mqb::sdk::offer_middleware<"otel", config, consumer, publisher>,
                                 R"({"keeps_payload":true,"in_comparison":"omit","takes_span_attributes":true})">,
           mqb::sdk::offer_surface, mqb::sdk::offer_reloadable);
