// A parallel stage gives the results of a single instance, whoever does the work.
#include "core/middlewares/stage/parallel_stage.hpp"

#include <doctest/doctest.h>
#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include <atomic>
#include <cstring>
#include <random>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

namespace {

using namespace mqb::core;

// The first letter of a payload says what happens to it.
class by_letter final : public message_stage {
public:
    explicit by_letter(std::atomic<int>& calls) : calls_(calls) {}

    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override {
        ++calls_;
        const std::string text{m.payload.text()};
        if (text[0] == 'x') throw std::runtime_error("thrown");
        if (text[0] == 'r') why = "refused " + text;
        if (text[0] != 'c') return text[0] == 'p' ? staged::passes : text[0] == 'f' ? staged::filtered : staged::refused;
        const std::string doubled = text + text;
        const counted_block& block = made.emplace_back(doubled.size());
        std::memcpy(block.bytes(), doubled.data(), doubled.size());
        m.payload = block.get();
        return staged::changed;
    }

private:
    std::atomic<int>& calls_;
};

std::vector<std::string> results_of(message_stage& stage, const std::vector<std::string>& payloads) {
    std::vector<message> messages(payloads.size());
    for (std::size_t i = 0; i < payloads.size(); ++i)
        messages[i].payload = {reinterpret_cast<const std::uint8_t*>(payloads[i].data()), payloads[i].size(), nullptr};
    staged_messages after;
    after.apply(stage, "test", message_list{std::span<const message>{messages}});
    std::vector<std::string> out;
    out.reserve(payloads.size());
    for (std::uint32_t k = 0; k < after.messages().count; ++k)
        out.push_back(std::to_string(after.index_of(k)) + ' ' + std::string{after.messages()[k].payload.text()});
    for (const auto& removed : after.removed()) out.push_back(std::to_string(removed.index) + " removed " + removed.why);
    return out;
}

std::unique_ptr<parallel_stage> always_sharing(boost::asio::any_io_executor pool, std::atomic<int>& own, std::atomic<int>& helped) {
    const auto make_instance = [&helped] { return std::make_unique<by_letter>(helped); };
    return std::make_unique<parallel_stage>(std::make_unique<by_letter>(own), make_instance, work_sharing{std::move(pool), 3, {}});
}

}  // namespace

TEST_CASE("shared batches have the order and the results of one instance") {
    std::atomic<int> alone{0}, own{0}, helped{0};
    boost::asio::thread_pool pool(2);
    by_letter single(alone);
    const auto shared = always_sharing(pool.get_executor(), own, helped);
    std::minstd_rand chance(26);  // NOLINT(cert-msc32-c,cert-msc51-cpp): reproducible
    for (int round = 0; round < 200 || helped == 0; ++round) {
        std::vector<std::string> payloads(chance() % 700);
        for (std::size_t i = 0; i < payloads.size(); ++i) payloads[i] = "pcfr"[chance() % 4] + std::to_string(i);
        REQUIRE(results_of(*shared, payloads) == results_of(single, payloads));
    }
    CHECK(own + helped == alone);
}

TEST_CASE("a pool that has no free thread does not block the route, and its helpers may start after the stage is gone") {
    std::atomic<int> own{0}, helped{0};
    boost::asio::io_context busy;
    auto shared = always_sharing(busy.get_executor(), own, helped);
    for (int round = 0; round < 3; ++round) CHECK(results_of(*shared, {"p", "c", "p"}) == std::vector<std::string>{"0 p", "1 cc", "2 p"});
    CHECK_THROWS_WITH(results_of(*shared, {"p", "x"}), "thrown");
    shared.reset();
    CHECK(busy.run() == 2);
    CHECK(helped == 0);
}

TEST_CASE("instances are created only for shared batches, up to one for each core or until that fails") {
    for (const int available : {0, 5, 100}) {
        std::atomic<int> calls{0};
        int created = 0;
        const auto make_instance = [&]() -> std::unique_ptr<message_stage> {
            if (created == available) return nullptr;
            ++created;
            return std::make_unique<by_letter>(calls);
        };
        boost::asio::io_context pool;
        parallel_stage stage(std::make_unique<by_letter>(calls), make_instance, work_sharing{pool.get_executor(), 64, {}});
        CHECK(results_of(stage, {"p"}).size() == 1);
        CHECK(created == 0);
        for (int round = 0; round < 8; ++round) CHECK(results_of(stage, std::vector<std::string>(100, "c")).size() == 100);
        CHECK(created == std::min(available, 63));
    }
}

TEST_CASE("the workers of a batch follow its expected cost") {
    boost::asio::io_context pool;
    work_sharing sharing(pool.get_executor(), 64);
    CHECK(sharing.useful_workers(1000) == 1);
    sharing.record_cost(1, std::chrono::microseconds(15));
    CHECK(sharing.useful_workers(19) == 1);
    CHECK(sharing.useful_workers(100) == 10);
    CHECK(sharing.useful_workers(1000) == 64);
}
