#include "core/structural/sequence_consumer.hpp"

#include <doctest/doctest.h>

#include <deque>
#include <map>
#include <string>
#include <vector>

using namespace mqb::core;

namespace {

using lines = std::vector<std::string>;

// Gives batches of one message, then says END each time that it is asked; what is given back comes again.
struct scripted_input final : consumer {
    scripted_input(lines& l, std::string n, std::deque<std::string> b) : log(l), name(std::move(n)), batches(std::move(b)) {}
    status connect(call&) override { return log.push_back(name + " connect"), connects; }
    status receive(receive_call& c) override {
        log.push_back(name + (c.drain ? " drain" : " receive"));
        if (waits) return asked = &c, status::pending;
        return give(c);
    }
    status give(receive_call& c) {
        if (batches.empty()) return status::end;
        held = batches.front();
        batches.pop_front();
        one.payload = {reinterpret_cast<const std::uint8_t*>(held.data()), held.size(), nullptr};
        c.messages = message_list{std::span<const message>{&one, 1}};
        c.batch = this;
        return status::ok;
    }
    void answer() {
        receive_call& c = *std::exchange(asked, nullptr);
        c.done(c, give(c));
    }
    status settle(settle_call& c) override {
        for (std::uint32_t i = 0; i < c.entries.count; ++i) {
            const bool back = c.entries[i].what == disposition::nack;
            if (back) batches.push_front(held);
            log.push_back(name + (back ? " nack" : " ack"));
            c.outcomes[i].set(settle_result::ok);
        }
        return status::ok;
    }
    void free_batch(void* batch) override {
        CHECK(batch == this);
        log.push_back(name + " free");
    }
    void cancel(call& c) override {
        if (&c != asked) return;
        log.push_back(name + " cancel");
    }
    status close(call&) override { return log.push_back(name + " close"), status::ok; }
    void listen(event_sink*) override {}

    lines& log;
    std::string name, held;
    std::deque<std::string> batches;
    status connects = status::ok;
    bool waits = false;
    receive_call* asked = nullptr;
    message one;
};

struct marks_in_memory final : phase_marks {
    std::string fault_of(const std::string&) const override { return {}; }
    result<std::optional<std::string>> load(const std::string&, const std::string& key) override {
        const auto at = all.find(key);
        return at == all.end() ? std::optional<std::string>{} : std::optional{at->second};
    }
    result<void> save(const std::string&, const std::string& key, const std::string& value) override {
        if (fails) return failure{status::retry, "the disk is full"};
        all[key] = value;
        return {};
    }
    std::map<std::string, std::string> all;
    bool fails = false;
};

struct asking : receive_call {
    asking() {
        done = [](call& c, status s) noexcept { static_cast<asking&>(c).answers.push_back(s); };
    }
    std::vector<status> answers;
};

struct setting {
    explicit setting(std::vector<std::deque<std::string>> batches, std::size_t first = 0) {
        std::vector<std::unique_ptr<consumer>> made;
        for (auto& b : batches) {
            auto input = std::make_unique<scripted_input>(log, std::string(1, static_cast<char>('a' + at.size())), std::move(b));
            at.push_back(input.get());
            made.push_back(std::move(input));
        }
        all = std::make_unique<sequence_consumer>(std::move(made), first, phase_cursor{marks, "file:///m", "s", "x,y"}, box);
    }
    status receive(bool drain = false) {
        ask.drain = drain;
        ask.batch = nullptr;
        ask.texts.clear();
        return all->receive(ask);
    }
    [[nodiscard]] std::string text() const { return std::string{ask.messages[0].payload.text()}; }
    void settle(disposition what) const {
        settle_entry e{0, what, 0, nullptr, {}};
        outcome o;
        settle_call c;
        c.batch = ask.batch;
        c.entries = list<const settle_entry>{std::span<const settle_entry>{&e, 1}};
        c.outcomes = list<outcome>{std::span<outcome>{&o, 1}};
        CHECK(all->settle(c) == status::ok);
        all->free_batch(ask.batch);
    }

    mailbox box;
    lines log;
    std::shared_ptr<marks_in_memory> marks = std::make_shared<marks_in_memory>();
    std::vector<scripted_input*> at;
    std::unique_ptr<sequence_consumer> all;
    asking ask;
};

}  // namespace

TEST_CASE("each input is read to its end with drain, the last one as the route asks; the mark is kept before the next one is read") {
    setting s{{{"1", "2"}, {"3"}}};
    call c;
    CHECK(s.all->connect(c) == status::ok);
    for (const char* text : {"1", "2"}) {
        CHECK(s.receive() == status::ok);
        CHECK(s.text() == text);
        s.settle(disposition::ack);
    }
    CHECK(s.marks->all.empty());
    CHECK(s.receive() == status::ok);
    CHECK(s.text() == "3");
    CHECK(s.marks->all == std::map<std::string, std::string>{{"sequence:s", "1 x,y"}});
    s.settle(disposition::ack);
    CHECK(s.receive(true) == status::end);
    CHECK(s.all->close(c) == status::ok);
    CHECK(s.log == lines{"a connect", "b connect", "a drain", "a ack", "a free", "a drain", "a ack", "a free", "a drain", "b receive",
                         "b ack", "b free", "b drain", "b close", "a close"});
}

TEST_CASE("an input is not left while something that it gave is unsettled: what is given back comes again") {
    setting s{{{"1"}, {"2"}}};
    CHECK(s.receive() == status::ok);
    CHECK(s.receive() == status::pending);  // END, with "1" under way
    void* const first = s.at[0];
    s.ask.batch = first;
    s.settle(disposition::nack);
    CHECK(s.ask.answers.empty());
    s.box.deliver_all();
    CHECK(s.ask.answers == std::vector{status::ok});
    CHECK(s.text() == "1");
    CHECK(s.marks->all.empty());
    s.settle(disposition::ack);
    CHECK(s.receive() == status::ok);
    CHECK(s.text() == "2");
}

TEST_CASE("what is settled while the input says END is asked about once more") {
    setting s{{{"1"}, {"2"}}};
    CHECK(s.receive() == status::ok);
    void* const batch = s.ask.batch;
    s.at[0]->waits = true;
    CHECK(s.receive() == status::pending);
    s.ask.batch = batch;
    s.settle(disposition::nack);  // while the input is asked
    s.at[0]->batches.clear();
    s.at[0]->answer();  // END: perhaps from before the nack
    s.at[0]->batches = {"1"};
    s.at[0]->waits = false;
    CHECK(s.ask.answers.empty());
    s.box.deliver_all();
    CHECK(s.ask.answers == std::vector{status::ok});
    CHECK(s.text() == "1");
}

TEST_CASE("a mark that cannot be kept holds the sequence where it is") {
    setting s{{{}, {"2"}}};
    s.marks->fails = true;
    CHECK(s.receive() == status::retry);
    CHECK(s.ask.texts.of(whole_call) == "cannot save the checkpoint before switching to the next endpoint: the disk is full");
    s.marks->fails = false;
    CHECK(s.receive() == status::ok);
    CHECK(s.text() == "2");
    CHECK(s.log == lines{"a drain", "a drain", "b receive"});
}

TEST_CASE("a sequence that had reached a later input begins there, and does not connect to those before") {
    setting s{{{"1"}, {"2"}}, 1};
    call c;
    CHECK(s.all->connect(c) == status::ok);
    CHECK(s.receive() == status::ok);
    CHECK(s.text() == "2");
    CHECK(s.log == lines{"b connect", "b receive"});
}

TEST_CASE("a receive may be cancelled while an input is asked, and while all is to be settled") {
    setting s{{{"1"}, {"2"}}};
    CHECK(s.receive() == status::ok);
    void* const batch = s.ask.batch;
    CHECK(s.receive() == status::pending);
    s.all->cancel(s.ask);
    CHECK(s.ask.answers.empty());
    s.box.deliver_all();
    CHECK(s.ask.answers == std::vector{status::cancelled});
    s.ask.batch = batch;
    s.settle(disposition::ack);
    s.at[0]->waits = true;
    CHECK(s.receive() == status::pending);
    s.all->cancel(s.ask);
    CHECK(s.log.back() == "a cancel");
    s.at[0]->answer();  // END: nobody wants the next input now
    CHECK(s.ask.answers == std::vector{status::cancelled, status::cancelled});
    CHECK(s.marks->all.empty());
}

TEST_CASE("a mark is of one list of endpoints") {
    auto marks = std::make_shared<marks_in_memory>();
    const phase_cursor mine{marks, "file:///m", "s", "x,y"};
    CHECK(*mine.load(2) == 0);
    marks->all["sequence:s"] = "1 x,y";
    CHECK(*mine.load(2) == 1);
    for (const char* other : {"1 y,x", "2 x,y", "1 x,y,z"}) {
        marks->all["sequence:s"] = other;
        const auto found = mine.load(2);
        REQUIRE_FALSE(found.has_value());
        CHECK(found.error().what == status::bad_config);
        CHECK(found.error().text.find("use a different group, or run `mqbridge checkpoint reset") != std::string::npos);
    }
    marks->all["sequence:s"] = "x";
    CHECK(mine.load(2).error().text ==
          "\"sequence:s\" in file:///m is not a valid sequence checkpoint: \"x\"; run `mqbridge checkpoint reset ROUTE ROUTE_FILE` to "
          "start over, which delivers the finished inputs again");
    CHECK(*phase_cursor{}.load(2) == 0);
}
