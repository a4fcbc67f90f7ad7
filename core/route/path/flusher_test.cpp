#include "core/route/path/flusher.hpp"

#include "core/route/route_parts_test.hpp"

using namespace mqb::core;

namespace {

struct flush_rig : parts_rig {
    flush_rig() { flushes.add_target(output); }

    scripted_publisher output{clock};
    flusher flushes{context, "output"};
};

}  // namespace

TEST_CASE_FIXTURE(flush_rig, "a target is flushed only after a new send, and once at a time") {
    flushes.flush_new(0);
    CHECK(output.log.empty());
    flushes.note_send_started(0);
    flushes.flush_new(0);
    flushes.note_send_started(0);
    flushes.flush_new(0);
    CHECK(output.log.size() == 1);
    CHECK(flushes.is_pending());
    output.answer("");
    CHECK_FALSE(flushes.is_pending());
    flushes.flush_new(0);
    CHECK(output.log.size() == 2);
}

TEST_CASE_FIXTURE(flush_rig, "the last flush is repeated until it works") {
    flushes.note_send_ended(0);
    output.script = {"", ""};
    output.script_status = status::retry;
    spawn(flushes.finish(nullptr));
    CHECK_FALSE(has_ended);
    output.script_status = status::ok;
    wait_ms(100);
    CHECK(has_ended);
    CHECK(output.log.size() == 2);
    CHECK_FALSE(context.shutdown.has_failed());
}

TEST_CASE_FIXTURE(flush_rig, "a last flush that can never work fails the route") {
    flushes.note_send_ended(0);
    output.script = {""};
    output.script_status = status::rejected;
    spawn(flushes.finish(nullptr));
    CHECK(has_ended);
    CHECK(snapshot().cause == "output: could not flush its buffered messages: " + std::string{to_text(status::rejected)});
}
