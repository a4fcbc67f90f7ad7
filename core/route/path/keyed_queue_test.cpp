#include "core/route/path/keyed_queue.hpp"

#include <doctest/doctest.h>

namespace {

using mqb::core::keyed_queue;
using mqb::core::message;
using index_list = std::vector<std::uint32_t>;

// The lane of a message serves as its key too.
struct keyed_fixture {
    explicit keyed_fixture(bool by_key, std::size_t slots = 1)
        : queue(by_key ? keyed_queue::key_function{&message::lane} : keyed_queue::key_function{}, slots) {}

    void add(std::initializer_list<std::uint64_t> lanes) {
        std::vector<message>& messages = batches.emplace_back();
        for (const std::uint64_t lane : lanes) messages.emplace_back().lane = lane;
        queue.add({&messages, std::span<const message>{messages}, batches.size() - 1, 0});
    }
    index_list take(std::size_t slot = 0) {
        index_list indexes;
        if (queue.ready(slot) != 0) queue.take(slot, SIZE_MAX, indexes);
        return indexes;
    }

    keyed_queue queue;
    std::deque<std::vector<message>> batches;
};

}  // namespace

TEST_CASE("a key waits for its own earlier message, also across batches, and for no other") {
    keyed_fixture test{true};
    test.add({7, 8, 7});
    test.add({7, 8, 9});
    CHECK(test.take() == index_list{0, 1});
    CHECK(test.take() == index_list{2});
    CHECK(test.take().empty());
    test.queue.finish(0, 1);
    CHECK(test.take() == index_list{1});
    test.queue.finish(0, 0);
    CHECK_FALSE(test.queue.release(0));
    CHECK(test.take() == index_list{2});
    test.queue.finish(0, 2);
    CHECK(test.queue.release(0));
    CHECK(test.take() == index_list{0});
}

TEST_CASE("a new lane waits for all earlier messages, and known lanes run in parallel") {
    keyed_fixture test{false};
    test.add({1, 1, 2, 1, 2});
    CHECK(test.take() == index_list{0});
    test.queue.finish(0, 0);
    CHECK(test.take() == index_list{1});
    test.queue.finish(0, 1);
    CHECK(test.take() == index_list{2, 3});
}

TEST_CASE("a key keeps its slot") {
    keyed_fixture test{true, 2};
    test.add({1, 2, 3, 1});
    CHECK(test.take(0) == index_list{1});
    CHECK(test.take(1) == index_list{0, 2});
    test.queue.finish(0, 0);
    CHECK(test.take(0).empty());
    CHECK(test.take(1) == index_list{3});
}

TEST_CASE("dropping frees each batch once, and not before its parts have ended") {
    keyed_fixture test{false};
    test.add({1, 1});
    CHECK(test.queue.wants_more(2, 8));
    test.add({1, 2});
    CHECK_FALSE(test.queue.wants_more(2, 8));
    CHECK(test.take() == index_list{0});
    CHECK(test.queue.drop_waiting() == std::vector<void*>{&test.batches[1]});
    test.queue.finish(0, 0);
    CHECK(test.take().empty());
    CHECK(test.queue.release(0));
}
