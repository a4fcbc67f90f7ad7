#include "core/route/path/dispatch_queue.hpp"

#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

namespace {

// Each letter is a message, and its own lane and key.
struct dispatch_rig {
    dispatch_rig(dispatch_mode mode, std::uint32_t slots, std::uint32_t window)
        : queue(route, {.mode = mode, .slots = slots, .window = window}, source, std::vector<publisher*>(slots)) {
        route.order_by = [](const message& keyed) { return keyed.lane; };
    }
    void add(const std::string& letters) {
        receive_call received;
        source.give(received, letters, false);
        queue.add(received.batch, received.messages, 0);
    }
    // The letters of the flight that this slot takes next.
    std::string take(std::size_t slot = 0) {
        flight* const next = queue.take(queue.slots()[slot]);
        if (next == nullptr) return "";
        taken.push_back(next);
        std::string letters;
        for (std::uint32_t position = 0; position < next->unsettled; ++position)
            letters += next->messages[next->batch_index(position)].payload.text();
        return letters;
    }

    route_definition route = plain_route();
    hand_source source;
    dispatch_queue queue;
    std::vector<flight*> taken;
};

}  // namespace

TEST_CASE("whole batches are taken in order within the window, and one more is read ahead") {
    dispatch_rig rig{dispatch_mode::whole, 1, 2};
    const route_slot& slot = rig.queue.slots().front();
    rig.add("ab");
    rig.add("c");
    CHECK(rig.queue.wants_more());
    rig.add("d");
    CHECK_FALSE(rig.queue.wants_more());
    CHECK(rig.take() == "ab");
    CHECK(rig.queue.has_room(slot, 1, 0));
    CHECK_FALSE(rig.queue.has_room(slot, 1, /*settling=*/1));
    CHECK(rig.take() == "c");
    CHECK_FALSE(rig.queue.has_room(slot, 2, 0));
    rig.queue.release(*rig.taken[1]);
    CHECK(rig.source.freed == lines{"c"});
    CHECK(rig.queue.has_room(slot, 0, 0));
}

TEST_CASE("a batch that is divided by slot is freed with its last flight") {
    dispatch_rig rig{dispatch_mode::by_slot, 2, 1};
    rig.add("abcd");
    CHECK(rig.take(0) == "bd");
    CHECK(rig.take(0).empty());
    CHECK(rig.take(1) == "ac");
    rig.queue.release(*rig.taken[0]);
    CHECK(rig.source.freed.empty());
    rig.queue.release(*rig.taken[1]);
    CHECK(rig.source.freed == lines{"abcd"});
    CHECK(rig.queue.is_empty());
}

TEST_CASE("a message waits for the previous one of its lane") {
    dispatch_rig rig{dispatch_mode::one_by_one, 1, 4};
    rig.add("aa");
    CHECK(rig.take() == "a");
    CHECK(rig.take().empty());
    rig.queue.release(*rig.taken[0]);
    CHECK(rig.take() == "a");
    CHECK(rig.taken[1]->index == std::vector<std::uint32_t>{1});
}

TEST_CASE("dropping what waits keeps the batch of a flight that was taken") {
    dispatch_rig rig{dispatch_mode::singly, 1, 8};
    rig.add("ab");
    rig.add("c");
    CHECK(rig.take() == "a");
    CHECK(rig.queue.drop_waiting());
    CHECK(rig.source.freed == lines{"c"});
    rig.queue.release(*rig.taken[0]);
    CHECK(rig.source.freed == lines{"c", "ab"});
    CHECK_FALSE(rig.queue.drop_waiting());
}
