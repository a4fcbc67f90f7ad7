// Steps for step_test.py. A payload is a command with its arguments, such as "count ann".
#include <step/step.hpp>

#include <fstream>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

namespace sdk = mqb::sdk;

namespace {

struct obey_config {
    sdk::child_field store;

    static constexpr auto options() { return sdk::options(sdk::option("store", &obey_config::store).child_store().doc("The store.")); }
};

std::string tags_of(sdk::metadata_view metadata) {
    std::string tags;
    for (const sdk::metadata_entry& entry : metadata)
        if (entry.key() == "tag") tags += sdk::join("tag=", entry.value(), ';');
    return tags;
}

struct obey : sdk::simple_step<obey_config> {
    using simple_step::simple_step;

    void apply(message& current) override {
        const std::string text(current.text());
        std::string command;
        std::string key;
        std::string value;
        std::istringstream(text) >> command >> key >> value;
        if (command == "drop") current.drop();
        if (command == "reject") throw sdk::rejected("as asked");
        if (command == "change") current.set_text(key);
        if (command == "tag") {
            current.set_metadata("tag", key);
            current.set_metadata("tag", value);
            current.set_text("tags");
        }
        if (command == "tags") current.set_text(tags_of(current.metadata()));
        if (command == "split") {
            current.add_part(key);
            current.add_part(value);
        }
        if (command == "put") store().put(key, value);
        if (command == "erase") store().erase(key);
        if (command == "get") current.set_text(store().get(key).value_or("none"));
        if (command == "follow") current.set_text(store().get(store().get(key).value_or("none")).value_or("none"));
        if (command == "count" || command == "spoil") {
            const std::string count = std::to_string(std::stoi(store().get(key).value_or("0")) + 1);
            store().put(key, count);
            current.set_text(text + '=' + count);
            if (command == "spoil") throw sdk::rejected("after a put");
        }
        if (command == "first") {
            if (store().get(key)) current.drop();
            store().put(key, "seen");
        }
    }
};

struct obey_and_split : obey {
    using obey::obey;
    static constexpr bool splits = true;
};

// Acts on a word that a payload contains, ignoring a count behind `=`.
struct hinder : sdk::simple_step<sdk::no_config> {
    using simple_step::simple_step;

    void apply(message& current) override {
        const std::string text(current.text().substr(0, current.text().find('=')));
        if (text.contains("gate")) std::ifstream("gate").get();  // a FIFO, which holds the message until the test closes it
        if (text.contains("refuse")) throw sdk::rejected("refused");
        if (text.contains("always")) throw std::runtime_error("always");
        if (text.contains("never")) throw sdk::retry_later("never");
        if (text.contains("once") && failed.insert(text).second) throw std::runtime_error("once");
        if (text.contains("busy") && failed.insert(text).second) throw sdk::retry_later("busy");
    }

    std::set<std::string> failed;
};

// A middleware of an input that completes each settle later, in a timer.
class linger : public sdk::consumer_middleware {
public:
    linger(const sdk::context& context, const sdk::no_config& /*settings*/) : consumer_middleware(context) {}

    sdk::status settle(sdk::settle_call& call) {
        const auto on_timer = [](void* self, bool /*on_time*/) { static_cast<linger*>(self)->complete_settles(); };
        if (waiting_.empty() && !timer_.start(host(), host().now(), on_timer, this)) throw sdk::bad_config("the host has no timer");
        waiting_.push_back(call.later());
        return sdk::status::pending;
    }

private:
    void complete_settles() {
        for (sdk::operation<sdk::settle_call>& call : std::exchange(waiting_, {})) {
            settle_inner(call->batch(), call->raw().entries, call->raw().outcomes);
            call.complete(sdk::status::done);
        }
    }

    sdk::timer timer_;
    std::vector<sdk::operation<sdk::settle_call>> waiting_;
};

}  // namespace

MQB_PLUGIN("steps", "1.0.0", "Apache-2.0", sdk::offer_step<"obey", obey_and_split>, sdk::offer_step<"undeclared", obey>,
           sdk::offer_step<"hinder", hinder>, sdk::offer_middleware<"linger", sdk::no_config, linger>);
