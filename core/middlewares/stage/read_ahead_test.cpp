// Reading ahead changes neither the order nor the results of a stage, and loses nothing at a stop.
#include "core/middlewares/stage/read_ahead.hpp"

#include "core/middlewares/hand_source_test.hpp"
#include "core/middlewares/stage/stage_consumer.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include <atomic>
#include <random>

namespace {

using namespace mqb::core;
using texts = std::vector<std::string>;

struct drops_x final : message_stage {
    explicit drops_x(std::atomic<int>& count) : calls(count) {}
    staged apply(message& m, std::vector<counted_block>&, std::string&) override {
        ++calls;
        return m.payload.text() == "x" ? staged::filtered : staged::passes;
    }
    std::atomic<int>& calls;
};

struct no_log final : logger {
    [[nodiscard]] log_level lowest() const noexcept override { return log_level::debug; }
    void write(log_level, std::string_view, std::string_view, std::string_view text) noexcept override { FAIL_CHECK(text); }
};

struct reading {
    explicit reading(const boost::asio::any_io_executor& pool) {
        links.reads = chain_links::reading::ahead;
        std::vector<std::unique_ptr<message_stage>> instances;
        for (std::atomic<int>* calls : {&own, &helped, &helped}) instances.push_back(std::make_unique<drops_x>(*calls));
        const read_ahead::limits limits{.batches = 3, .least_messages = 2, .warm_up = 1, .longest_interval = std::chrono::hours(1)};
        stage.emplace(source, std::make_unique<drops_x>(own), box, stage_log{log, "drop", "r", "input"},
                      std::make_unique<read_ahead>(source, links, std::move(instances), "drop", pool, limits));
    }
    std::string next() {
        const status answer = stage->receive(call);
        if (answer != status::ok) return std::string{to_text(answer)};
        std::string letters = call.letters();
        stage->free_batch(call.batch);
        return letters;
    }

    std::atomic<int> own{0}, helped{0};
    hand_source source;
    chain_links links;
    mailbox box;
    no_log log;
    named_receive call;
    std::optional<stage_consumer> stage;
};

struct busy_pool {
    boost::asio::io_context pool;
};
struct without_helpers : busy_pool, reading {
    without_helpers() : reading(pool.get_executor()) {}
};

}  // namespace

TEST_CASE("batches that helpers have done keep their order and their results") {
    boost::asio::thread_pool pool(2);
    reading from(pool.get_executor());
    std::minstd_rand chance(26);  // NOLINT(cert-msc32-c,cert-msc51-cpp): reproducible
    int messages = 0;
    for (int round = 0; round < 20 || from.helped == 0; ++round) {
        texts expected;
        for (int n = 0; n < 30; ++n) {
            std::string letters = "a";
            for (auto left = chance() % 300; left != 0; --left) letters += "xyz"[chance() % 3];
            messages += static_cast<int>(letters.size());
            from.source.script.push_back(letters);
            std::erase(letters, 'x');
            expected.push_back(letters);
        }
        from.source.script.emplace_back("a");  // too small to read ahead of
        expected.emplace_back("a");
        ++messages;
        for (const std::string& letters : expected) REQUIRE(from.next() == letters);
    }
    CHECK(from.own + from.helped == messages);
    from.stage.reset();
    pool.join();
}

TEST_CASE_FIXTURE(without_helpers, "a failure of the source is reported after the batches before it") {
    source.script = {"ab", "cx", "de", "!lost", "f"};
    CHECK(texts{next(), next(), next()} == texts{"ab", "c", "de"});
    CHECK(stage->receive(call) == status::disconnected);
    CHECK(call.texts.best(whole_call) == "gone");
    CHECK(next() == "f");
}

TEST_CASE_FIXTURE(without_helpers, "a filtered message is settled only when the route gets to its batch") {
    source.script = {"ab", "cd", "xe", "!end", "!end"};
    CHECK(texts{next(), next()} == texts{"ab", "cd"});
    CHECK(links.hold_messages());
    CHECK(source.settled.empty());
    CHECK(next() == "e");
    CHECK(source.settled == texts{"x(filtered)"});
    CHECK(stage->receive(call) == status::end);
}

TEST_CASE_FIXTURE(without_helpers, "a read ahead that would wait is cancelled, and what it still brings is kept") {
    source.script = {"ab", "cd"};
    CHECK(texts{next(), next()} == texts{"ab", "cd"});
    CHECK(source.cancelled.size() == 1);
    REQUIRE(stage->receive(call) == status::pending);
    SUBCASE("with messages") { source.come("ex"); }
    SUBCASE("without") {
        source.come("!cancelled");
        CHECK(call.answers.empty());
        source.come("ex");
    }
    CHECK(call.answers == std::vector{status::ok});
    CHECK(call.letters() == "e");
}

TEST_CASE_FIXTURE(without_helpers, "a stopping route gets every batch that was read, and the source is not read again") {
    source.script = {"ab", "cd", "ef", "xx", "gh"};
    CHECK(texts{next(), next()} == texts{"ab", "cd"});
    links.end_pauses();
    CHECK(next() == "ef");
    CHECK(links.would_lose());
    CHECK(stage->receive(call) == status::cancelled);
    CHECK_FALSE(links.would_lose());
    CHECK(source.receives == 4);
}

TEST_CASE_FIXTURE(without_helpers, "a failing route frees the batches unsettled, and waits for the cancelled read") {
    source.script = {"ab", "cd", "ex"};
    CHECK(texts{next(), next()} == texts{"ab", "cd"});
    links.give_back();
    CHECK(links.settling() == 1);
    source.come("gx");
    CHECK(links.settling() == 0);
    CHECK(source.freed == texts{"ab", "cd", "ex", "gx"});
    CHECK(source.settled.empty());
}

TEST_CASE_FIXTURE(without_helpers, "a paused route gets the batches that were read, and then nothing until it resumes") {
    source.script = {"ab", "cd", "ef", "xx", "g"};
    CHECK(texts{next(), next()} == texts{"ab", "cd"});
    links.reads = chain_links::reading::paused;
    CHECK(links.batches_read_ahead == 2);
    CHECK(next() == "ef");
    CHECK(stage->receive(call) == status::cancelled);
    CHECK(source.receives == 4);
    links.reads = chain_links::reading::ahead;
    CHECK(next() == "g");
}

TEST_CASE_FIXTURE(without_helpers, "a caller that is not a route gets no more than it asks for") {
    links.reads = chain_links::reading::on_demand;
    source.script = {"ab", "cd", "ef", "gh"};
    CHECK(texts{next(), next()} == texts{"ab", "cd"});
    CHECK(source.receives == 2);
}
