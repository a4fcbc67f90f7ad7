// The jar by itself, as a stage on both sides, and shared between instances.
#include "core/middlewares/cookie_jar/cookie_jar.hpp"

#include "core/expressions/trial_test.hpp"
#include "core/middlewares/hand_source_test.hpp"
#include "core/middlewares/scripted_publisher_test.hpp"
#include "core/middlewares/stage/stage_consumer.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>

#include <thread>

using namespace mqb::core;
using expressions::metadata_list;
namespace asio = boost::asio;

namespace {

struct lines final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::debug; }
    void write(log_level, std::string_view route, std::string_view path, std::string_view text) noexcept override {
        all.push_back(std::string{route} + ' ' + std::string{path} + ' ' + std::string{text});
    }
    std::vector<std::string> all;
};

// All text entries of a block, as "key=value,…" in their order.
std::string shown(const buffer& block) {
    std::string out;
    std::string_view rest = block.text();
    while (rest.size() >= 8) {
        const auto byte = [&](std::size_t at) { return static_cast<std::size_t>(static_cast<std::uint8_t>(rest[at])); };
        const std::size_t key = byte(2) | byte(3) << 8, value = byte(4) | byte(5) << 8 | byte(6) << 16 | byte(7) << 24;
        const std::string_view text = rest.substr(8 + key, value);
        out += (out.empty() ? "" : ",") + std::string{rest.substr(8, key)} + '=' + (rest[0] == 2 ? std::string{text} : "?");
        rest.remove_prefix(8 + key + value);
    }
    return out;
}

std::string bytes_entry(std::string_view key, std::string_view value, char type = 1) {
    std::string out{type, '\0', static_cast<char>(key.size()), '\0', static_cast<char>(value.size()), '\0', '\0', '\0'};
    return out.append(key).append(value);
}

struct jar_stage {
    explicit jar_stage(std::string_view config) : stage(std::move(*cookie_jar_factory{}.make(config, publisher_side))) {}
    // The metadata afterwards.
    std::string operator()(const metadata_list& metadata, const std::string& more = {}) {
        const counted_block block = expressions::block_of(metadata);
        const std::string all = std::string{block.get().text()} + more;
        return raw(all);
    }
    std::string raw(std::string_view block) {
        made.clear();
        why.clear();
        message m;
        m.metadata = expressions::bytes_of(block);
        result = stage->apply(m, made, why);
        if (result == staged::passes) CHECK(m.metadata.data == expressions::bytes_of(block).data);
        return shown(m.metadata);
    }
    std::string answer(const metadata_list& metadata) {
        made.clear();
        why.clear();
        const counted_block block = expressions::block_of(metadata);
        message m;
        m.metadata = block.get();
        stage->apply_to_answer(m, made, why);
        return shown(m.metadata);
    }
    std::unique_ptr<message_stage> stage;
    std::vector<counted_block> made;
    std::string why;
    staged result = staged::passes;
};

failure mistake_of(std::string_view config) {
    const auto promised = cookie_jar_factory{}.promise(config, consumer_side, {});
    REQUIRE_FALSE(promised.has_value());
    return promised.error();
}

// Two outputs as a host makes them, of one factory, with routes of their own.
struct outputs {
    std::unique_ptr<publisher> make(const std::string& config, const std::string& route = "r", const std::string& path = "output") {
        asio::io_context run;
        std::unique_ptr<publisher> out;
        asio::co_spawn(run, factory.wrap(instance_context{box, clock, log, route, path, "o", ""}, config, inner),
                       [&out](std::exception_ptr, auto made) {
                           REQUIRE(made.has_value());
                           out = std::move(*made);
                       });
        run.run();
        return out;
    }
    mailbox box;
    manual_timers clock{box};
    lines log;
    scripted_publisher inner{clock};
    cookie_jar_factory factory;
};

struct asking : named_send {
    asking() : named_send("a") {}
    std::vector<std::string> answers_of;
};

// Sends a message and lets it be answered with this metadata; the metadata that went out.
std::string ask(outputs& all, publisher& by, const metadata_list& with, const metadata_list& answered, asking* caller = nullptr) {
    asking own;
    asking& call = caller ? *caller : own;
    const counted_block block = expressions::block_of(with);
    call.messages_[0].metadata = block.get();
    CHECK(by.send(call) == status::pending);
    REQUIRE(all.inner.pending.size() == 1);
    send_call& below = *all.inner.pending.front();
    std::string out = shown(below.messages.copy(0).metadata);
    const counted_block said = expressions::block_of(answered);
    message response;
    response.metadata = said.get();
    const bool is_asked = below.answer != nullptr;
    REQUIRE(is_asked);
    below.answer(below, 0, response);
    all.inner.answer("d");
    CHECK(call.results() == "d");
    return out;
}

}  // namespace

TEST_CASE("what is set is given to later messages, in the order of the names, and a deletion takes it out") {
    jar_stage jar{"null"};
    CHECK(jar({{"a", "b"}}) == "a=b");
    CHECK(jar.result == staged::passes);
    CHECK(jar({{"set-cookie", "sid=1; Path=/\nb=2; HttpOnly\r\n\nc=3"}}) ==
          "set-cookie=sid=1; Path=/\nb=2; HttpOnly\r\n\nc=3,cookie=b=2; c=3; sid=1");
    CHECK(jar({{"x", "y"}}) == "x=y,cookie=b=2; c=3; sid=1");
    CHECK(jar.result == staged::changed);
    CHECK(jar({{"set-cookie", "b=; Max-Age=0"}, {"set-cookie", "d=4"}}) ==
          "set-cookie=b=; Max-Age=0,set-cookie=d=4,cookie=c=3; d=4; sid=1");
    CHECK(jar({{"set-cookie", "c=x; Max-Age=-1\nd=x;max-age=0\nsid=x;Max-Age=0\nnone=x; Max-Age=0"}}).find("cookie=c=3") ==
          std::string::npos);
    CHECK(jar({}) == "");
    CHECK(jar.why.empty());
}

TEST_CASE("the cookies that a message brings are kept, and it keeps its own") {
    jar_stage jar{"{}"};
    CHECK(jar({{"cookie", "a=1; b=2;"}}) == "cookie=a=1; b=2;");
    CHECK(jar({{"cookie", "b=3"}, {"cookie", "c=4"}}) == "cookie=b=3,cookie=c=4");
    CHECK(jar({}) == "cookie=a=1; b=3; c=4");
    CHECK(jar({{"cookie", ""}}) == "cookie=");
}

TEST_CASE("metadata that is no text says nothing of cookies, and stays as it is") {
    jar_stage jar{R"({"capture_metadata_keys":["n","raw","none"],"export_metadata_prefix":"s."})"};
    const std::string number{"\x07\0\0\0\0\0\0\0", 8};
    CHECK(jar.raw(bytes_entry("set-cookie", "a=1") + bytes_entry("raw", "xy") + bytes_entry("none", "", 0) + bytes_entry("n", number, 4)) ==
          "set-cookie=?,raw=?,none=?,n=?,s.value.n=7");
    CHECK(jar({{"set-cookie", "a=1"}}) == "set-cookie=a=1,cookie=a=1,s.cookie.a=1,s.value.n=7");
    // A key that is there gets nothing, whatever its type.
    CHECK(jar.raw(bytes_entry("cookie", "zz")) == "cookie=?,s.cookie.a=1,s.value.n=7");
}

TEST_CASE("captured values are exported and injected, where a message has not one of its own") {
    jar_stage jar{R"({"cookie_metadata_key":"Cookie","set_cookie_metadata_key":"Set-Cookie","capture_metadata_keys":["x-token"],
        "export_metadata_prefix":"s.","inject_metadata":{"authorization":"x-token","by-cookie":"sid","by-name":"s.cookie.sid",
        "of-value":"value.x-token","nothing":"cookie.x-token","Cookie":"x-token"}})"};
    CHECK(jar({{"x-token", "t1"}, {"authorization", "mine"}}) == "x-token=t1,authorization=mine,of-value=t1,Cookie=t1,s.value.x-token=t1");
    CHECK(jar({{"Set-Cookie", "sid=9"}, {"s.value.x-token", "old"}}) ==
          "Set-Cookie=sid=9,Cookie=sid=9,authorization=t1,by-cookie=9,by-name=9,of-value=t1,s.cookie.sid=9,s.value.x-token=t1");
    // What is exported wins over what is injected under the same key.
    jar_stage both{R"({"capture_metadata_keys":["t"],"export_metadata_prefix":"","inject_metadata":{"value.t":"cookie.a"}})"};
    CHECK(both({{"t", "1"}, {"set-cookie", "a=2"}}) == "t=1,set-cookie=a=2,cookie=a=2,cookie.a=2,value.t=1");
    // A name that is a value and a cookie is the value.
    jar_stage name{R"({"capture_metadata_keys":["a"],"inject_metadata":{"k":"a"}})"};
    CHECK(name({{"a", "v"}, {"set-cookie", "a=c"}}) == "a=v,set-cookie=a=c,cookie=a=c,k=v");
}

TEST_CASE("above its bound the jar drops the cookie that was set longest ago") {
    jar_stage jar{R"({"max_cookies":2})"};
    jar({{"set-cookie", "a=1\nb=2"}});
    jar({{"set-cookie", "a=1"}});  // set again
    CHECK(jar({{"set-cookie", "c=3"}}) == "set-cookie=c=3,cookie=a=1; c=3");
    std::string many;
    for (int i = 0; i < 1000; ++i) many += "n" + std::to_string(i) + "=x\n";
    jar({{"set-cookie", many}});
    CHECK(jar({}) == "cookie=n998=x; n999=x");
    jar_stage one{R"({"max_cookies":0})"};
    one({{"set-cookie", "a=1\nb=2"}});
    CHECK(one({}) == "cookie=b=2");
}

TEST_CASE("what is no cookie is passed over, and told once without what it says") {
    jar_stage jar{R"({"capture_metadata_keys":["t"]})"};
    CHECK(jar({{"set-cookie", "secret\na=1\n=x"}}) == "set-cookie=secret\na=1\n=x,cookie=a=1");
    CHECK(jar.why ==
          "a set-cookie value is ignored: it does not begin with a name=value pair of at most 4096 bytes; further cases are not logged");
    jar({{"set-cookie", "secret"}, {"cookie", "x"}, {"t", std::string(65537, 'x')}});
    CHECK(jar.why.empty());
    jar_stage cookies{"{}"};
    CHECK(cookies({{"cookie", "a=1; secret; b=2"}}) == "cookie=a=1; secret; b=2");
    CHECK(cookies.why == "a cookie is ignored: it is not a name=value pair of at most 4096 bytes; further cases are not logged");
    CHECK(cookies({}) == "cookie=a=1; b=2");
    jar_stage values{R"({"capture_metadata_keys":["t"],"inject_metadata":{"k":"t"}})"};
    values({{"t", std::string(65537, 'x')}});
    CHECK(values.why == "a metadata value is not captured: it is longer than 64 KiB; further cases are not logged");
    CHECK(values({}) == "");
    values({{"t", std::string(65536, 'x')}});
    CHECK(values({}).size() == 65538);
}

TEST_CASE("a message whose metadata has no room for the jar goes on as it came") {
    jar_stage jar{"{}"};
    jar({{"set-cookie", "a=1"}});
    const std::string large(16u << 20, 'x');
    std::string block{"\x02\0\x01\0\0\0\0\x01k", 9};
    block += large;
    CHECK(jar.raw(block).size() == large.size() + 2);
    CHECK(jar.result == staged::passes);
    CHECK(jar.why == "no cookies or values are added to a message: its metadata would exceed the size limit; further cases are not logged");
}

TEST_CASE("an answer sets cookies, and gets what is exported but no cookies to send") {
    jar_stage jar{R"({"export_metadata_prefix":"s.","inject_metadata":{"k":"a"}})"};
    CHECK(jar.answer({{"set-cookie", "a=1"}}) == "set-cookie=a=1,s.cookie.a=1");
    CHECK(jar({}) == "cookie=a=1,k=1,s.cookie.a=1");
    jar_stage plain{"{}"};
    CHECK(plain.answer({{"set-cookie", "a=1"}}) == "set-cookie=a=1");
    CHECK(plain.made.empty());
}

TEST_CASE("at an output an answer sets the cookies of later requests, whether the caller wants answers or not") {
    outputs all;
    const auto by = all.make("{}");
    CHECK(ask(all, *by, {{"n", "1"}}, {{"set-cookie", "sid=7"}}) == "n=1");
    asking caller;
    caller.answer = [](send_call& self, std::uint32_t index, const message& response) {
        static_cast<asking&>(self).answers_of.push_back(std::to_string(index) + shown(response.metadata));
    };
    CHECK(ask(all, *by, {{"n", "2"}}, {{"set-cookie", "bad"}, {"x", "y"}}, &caller) == "n=2,cookie=sid=7");
    CHECK(caller.answers_of == std::vector<std::string>{"0set-cookie=bad,x=y"});
    CHECK(all.log.all ==
          std::vector<std::string>{"r output cookie_jar: a set-cookie value is ignored: it does not begin with a name=value pair of "
                                   "at most 4096 bytes; further cases are not logged"});
    CHECK(ask(all, *by, {}, {{"set-cookie", "sid=8; Max-Age=0"}}) == "cookie=sid=7");
    CHECK(ask(all, *by, {{"n", "3"}}, {}) == "n=3");
}

TEST_CASE("the jars of a scope are one, those of the workers of one place too, and others are not") {
    outputs all;
    const std::string shared = R"({"shared_scope":"login"})";
    const auto login = all.make(shared, "a"), data = all.make(shared, "b", "output.fanout[1]");
    const auto other = all.make(R"({"shared_scope":"x"})", "b"), own = all.make("{}", "b"), worker = all.make("{}", "b"),
               elsewhere = all.make("{}", "b", "output.fanout[0]");
    ask(all, *login, {}, {{"set-cookie", "sid=1"}});
    CHECK(ask(all, *data, {}, {}) == "cookie=sid=1");
    CHECK(ask(all, *other, {}, {}) == "");
    ask(all, *own, {}, {{"set-cookie", "own=1"}});
    CHECK(ask(all, *worker, {}, {}) == "cookie=own=1");
    CHECK(ask(all, *elsewhere, {}, {}) == "");
    // The route that logged in has ended when the other one begins.
    outputs later;
    {
        const auto first = later.make(shared, "a");
        ask(later, *first, {}, {{"set-cookie", "sid=2"}});
    }
    CHECK(ask(later, *later.make(shared, "b"), {}, {}) == "cookie=sid=2");
}

TEST_CASE("at an input the messages of a batch get what those before them have set") {
    mailbox box;
    lines log;
    hand_source inner;
    stage_consumer side{inner, *cookie_jar_factory{}.make("{}", consumer_side), box, {log, "cookie_jar", "r", "input"}};
    const counted_block sets = expressions::block_of({{"set-cookie", "a=1"}});
    named_receive got;
    CHECK(side.receive(got) == status::pending);
    REQUIRE(inner.waiting);
    std::vector<message> batch(3);
    batch[1].metadata = sets.get();
    hand_source::batch& below = inner.batches.emplace_back();
    below.text = "abc";
    receive_call& c = *std::exchange(inner.waiting, nullptr);
    c.messages = message_list{std::span<const message>{batch}};
    c.batch = &below;
    c.done(c, status::ok);
    REQUIRE(got.answers == std::vector{status::ok});
    REQUIRE(got.messages.count == 3);
    CHECK(shown(got.messages.copy(0).metadata) == "");
    CHECK(shown(got.messages.copy(1).metadata) == "set-cookie=a=1,cookie=a=1");
    CHECK(shown(got.messages.copy(2).metadata) == "cookie=a=1");
    CHECK(settle(side, got.batch, {0, 1, 2}) == "ooo");
    CHECK(inner.settled == std::vector<std::string>{"a b c"});
    side.free_batch(got.batch);
    CHECK(inner.freed == std::vector<std::string>{"abc"});
}

TEST_CASE("a jar may be used by several workers at once") {
    cookie_store jar;
    std::vector<std::thread> all;
    for (int t = 0; t < 4; ++t)
        all.emplace_back([&jar, t] {
            for (int i = 0; i < 2000; ++i) {
                jar.set_cookie("t" + std::to_string(t) + '.' + std::to_string(i % 50), std::to_string(i), 100);
                if (i % 7 == 0) jar.remove_cookie("t" + std::to_string((t + 1) % 4) + ".3");
                jar.set_value("v" + std::to_string(t), std::to_string(i));
                const auto now = jar.now();
                CHECK(now->cookies.size() <= 100);
                CHECK(*now->value("v" + std::to_string(t)) == std::to_string(i));
            }
        });
    for (auto& one : all) one.join();
    CHECK(jar.now() == jar.now());
}

TEST_CASE("what is wrong with the settings of a jar") {
    CHECK(mistake_of(R"({"cookie_metadata_key":""})").text == "cookie_metadata_key: must be 1 to 1024 bytes long");
    CHECK(mistake_of(R"({"set_cookie_metadata_key":"cookie"})").text == "cookie_metadata_key: must differ from set_cookie_metadata_key");
    CHECK(mistake_of(R"({"capture_metadata_keys":["a",""]})").text == "capture_metadata_keys: must be 1 to 1024 bytes long");
    CHECK(mistake_of(R"({"inject_metadata":{"":"a"}})").text == "inject_metadata: must be 1 to 1024 bytes long");
    CHECK(mistake_of(R"({"inject_metadata":{"a":""}})").text == "inject_metadata: must be 1 to 1024 bytes long");
    const std::string large(1025, 'x');
    CHECK(mistake_of(R"({"export_metadata_prefix":")" + large + "\"}").text == "export_metadata_prefix: must be at most 1024 bytes long");
    CHECK(mistake_of(R"({"set_cookie_metadata_key":")" + large + "\"}").what == status::bad_config);
    promises inner;
    inner.flags = promises::all_flags;
    CHECK(cookie_jar_factory{}.promise("{}", publisher_side, inner)->flags == promises::all_flags);
    CHECK_FALSE(cookie_jar_factory{}.needs_ledger());
}
