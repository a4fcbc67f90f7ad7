#include "core/route/path/route_reader.hpp"

#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

namespace {

struct reader_rig : parts_rig {
    using parts_rig::parts_rig;

    hand_source& source = make_input();
    route_tasks tasks{context, health};
    dispatch_queue queue{context.definition, {}, source, {nullptr}};
    route_reader reader{context, health, tasks, queue, input, source};
};

}  // namespace

TEST_CASE_FIXTURE(reader_rig, "the reader makes one receive at a time, and stops when the queue is full") {
    CHECK_FALSE(reader.read());
    CHECK_FALSE(reader.read());
    CHECK(source.receives == 1);
    source.come("a");
    source.script = {"b", "c"};
    CHECK(reader.read());
    CHECK_FALSE(reader.read());
    CHECK(source.receives == 2);
}

TEST_CASE("a drain ends only when the input has ended again with nothing unsettled") {
    route_definition route = plain_route();
    route.drain = true;
    reader_rig rig{route};
    rig.source.script = {"a", "!end", "!end"};
    rig.reader.read();
    CHECK_FALSE(rig.reader.expects_no_batch());
    rig.reader.read();
    CHECK(rig.reader.expects_no_batch());
    CHECK_FALSE(rig.reader.has_ended());
    CHECK_FALSE(rig.reader.may_read());
    rig.queue.release(*rig.queue.take(rig.queue.slots().front()));
    CHECK(rig.reader.read());
    CHECK(rig.reader.has_ended());
    CHECK_FALSE(rig.reader.may_read());
}

TEST_CASE_FIXTURE(reader_rig, "failed receives back off, and only the first is logged") {
    source.script = {"!lost", "!lost"};
    reader.read();
    wait_ms(50);
    CHECK(reader.read());
    wait_ms(99);
    CHECK_FALSE(reader.may_read());
    wait_ms(1);
    CHECK(reader.may_read());
    CHECK(log.texts == lines{"gone"});
}

TEST_CASE_FIXTURE(reader_rig, "a pause cancels the receive without a warning, and a stop ends the reading") {
    reader.read();
    reader.interrupt();
    health.pause();
    CHECK(source.cancelled.size() == 1);
    source.come("!cancelled");
    CHECK_FALSE(reader.may_read());
    health.resume();
    CHECK(reader.may_read());
    context.shutdown.begin_hurrying();
    CHECK_FALSE(reader.may_read());
    CHECK(log.texts == lines{"paused", "resumed"});
}
