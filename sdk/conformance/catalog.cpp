#include "catalog.hpp"

namespace mqb::conformance {
namespace {
constexpr unsigned any_factory = about_factory;
constexpr unsigned consumers = about_consumer, publishers = about_publisher;

#define MQB_CASE(name, about, what) \
    { case_id::name, #name, what, about, cases::name }
const test_case all[] = {
    MQB_CASE(load, about_library, "The library loads, exports its entry point and has no side effects when loaded."),
    MQB_CASE(exported_symbols, about_library, "Only mqb_plugin_v1 is exported."),
    MQB_CASE(search_path, about_library, "The library has no empty or relative search path, which would mean the working directory."),
    MQB_CASE(descriptor, about_library, "The ABI version, struct sizes, names, licence and factories are valid."),
    MQB_CASE(schema, any_factory, "The schema is a consistent JSON Schema for an object."),
    MQB_CASE(promises_pure, any_factory,
             "The declared capabilities are consistent and the same on every call. Reports the claimed guarantee."),
    MQB_CASE(create, any_factory, "create accepts a valid configuration, starts no thread and fills the required function slots."),
    MQB_CASE(create_garbage, any_factory, "create does not crash on invalid configurations."),
    MQB_CASE(create_free_leaks, any_factory, "200 cycles of create and free leak no thread, no descriptor and little memory."),
    MQB_CASE(connect, consumers | publishers, "connect returns OK, and the instance can be freed immediately."),
    MQB_CASE(control_unknown, consumers | publishers, "An unknown control id returns UNSUPPORTED."),
    MQB_CASE(cancel_unknown, consumers | publishers, "Cancelling an unknown operation has no effect."),
    MQB_CASE(receive, consumers, "Messages arrive and are well formed."),
    MQB_CASE(receive_limits, consumers, "receive respects max_messages and max_bytes."),
    MQB_CASE(receive_cancel, consumers, "A receive cancelled at a random moment completes once and neither loses nor duplicates messages."),
    MQB_CASE(receive_then_free, consumers, "After a cancelled receive and free, no thread is left and the host is not called."),
    MQB_CASE(drain_end, consumers, "During a drain, receive returns END when the source is empty."),
    MQB_CASE(finite_end, consumers, "A FINITE consumer returns END without a drain."),
    MQB_CASE(payload_outlives, consumers, "A retained payload outlives its batch and its consumer."),
    MQB_CASE(settle_dispositions, consumers, "Every declared disposition is accepted and recorded."),
    MQB_CASE(settle_parts, consumers, "Only the unsettled part of a batch is redelivered."),
    MQB_CASE(settle_beside_receive, consumers, "settle works while a receive is pending."),
    MQB_CASE(nack_delay, consumers, "NACK redelivers a message, but not before its delay."),
    MQB_CASE(reply_more, consumers, "REPLY_MORE is accepted alongside final dispositions."),
    MQB_CASE(free_unsettled, consumers, "A batch that is freed unsettled is redelivered."),
    MQB_CASE(free_lanes, consumers, "A batch of two lanes that is freed unsettled is redelivered completely."),
    MQB_CASE(stable_identity, consumers, "A redelivered message has the same id."),
    MQB_CASE(max_unsettled, consumers, "The consumer delivers messages up to its max_unsettled limit."),
    MQB_CASE(settle_prefix, consumers, "PREFIX: a batch can be settled in several calls, and freeing it unsettled invalidates its lanes."),
    MQB_CASE(settle_batch, consumers, "BATCH: a batch is settled in one call with one outcome, or redelivered completely."),
    MQB_CASE(reply, consumers, "A REPLY arrives at the publisher that sent the request."),
    MQB_CASE(lanes_ending, consumers, "Revoked lanes deliver no more messages, still accept settles, and end after lanes_done."),
    MQB_CASE(lanes_deadline, consumers,
             "At the revocation deadline, lanes end, later settles are GONE and the rest is redelivered on new lanes."),
    MQB_CASE(send, publishers, "Every message of a send gets an outcome."),
    MQB_CASE(send_borrowed, publishers, "Borrowed payloads are not read after the send completes."),
    MQB_CASE(send_empty, publishers, "An empty send flushes buffered messages."),
    MQB_CASE(send_cancel, publishers, "Cancelled sends complete promptly with accurate outcomes."),
    MQB_CASE(send_concurrent, publishers, "A CONCURRENT publisher accepts several sends in flight."),
    MQB_CASE(send_then_free, publishers, "After cancelled sends and free, the host is not called."),
    MQB_CASE(send_unusual, publishers, "An empty or binary payload that makes no round trip is delivered or refused."),
    MQB_CASE(owners_balanced, publishers, "Every retain of a payload's owner is matched by a release."),
    MQB_CASE(round_trip, consumers, "Published text, binary payloads and ids are received unchanged."),
    MQB_CASE(round_trip_null, consumers, "Null and empty payloads are received unchanged."),
    MQB_CASE(round_trip_large, consumers, "A payload of 1 MiB is received unchanged."),
    MQB_CASE(round_trip_metadata, consumers, "Typed, binary and repeated metadata is received unchanged."),
    MQB_CASE(ordered, consumers, "Messages arrive in the order in which their sends were started."),
    MQB_CASE(idempotent, consumers, "Resending messages through an IDEMPOTENT publisher creates no duplicates."),
    MQB_CASE(responds, publishers, "A publisher that declares RESPONDS passes its response to answer."),
    MQB_CASE(reconnect, consumers | publishers,
             "The same handle delivers again after its connection breaks, and earlier batches stay valid."),
    MQB_CASE(kill_consumer, consumers, "After the process is killed, every message that it had not acknowledged is redelivered."),
    MQB_CASE(kill_publisher, publishers, "After the process is killed, every message that it had reported as DONE arrives."),
    MQB_CASE(ordered_retry, publishers, "ORDERED_RETRY: after a retryable failure, later messages of the lane are UNSENT."),
    MQB_CASE(transactional, publishers, "TRANSACTIONAL: if one message fails, no message of the send is delivered."),
    MQB_CASE(stamps_given, consumers, "GIVES_STAMPS: stamps are distinct, above the floor while unsettled, and the same when redelivered."),
    MQB_CASE(stamps_positions, publishers, "COMMITS_STAMPS: each position and part is written once, in any order and across a restart."),
    MQB_CASE(stamps_ids, publishers, "COMMITS_STAMPS: each id is written once, and refused with another digest."),
    MQB_CASE(unprovable_promises, consumers | publishers, "Lists the declared capabilities that the suite cannot verify."),
    MQB_CASE(middleware_consumer, about_middleware,
             "A consumer middleware forwards messages and settles, over a synchronous or asynchronous inner side."),
    MQB_CASE(middleware_publisher, about_middleware,
             "A publisher middleware forwards sends, over a synchronous or asynchronous inner side."),
    MQB_CASE(middleware_cancel, about_middleware, "Cancelling a receive through a middleware neither loses nor duplicates messages."),
    MQB_CASE(middleware_free, about_middleware, "A middleware frees all inner batches by the time it is freed."),
    MQB_CASE(middleware_stateless, about_middleware,
             "A stateless middleware gives the same results on several threads and in reverse order."),
    MQB_CASE(handler, about_handler, "A handler gives every message an outcome."),
    MQB_CASE(handler_borrowed, about_handler, "A handler does not read borrowed payloads after the call completes."),
    MQB_CASE(store_values, about_store, "A store supports PUT, GET and DELETE."),
    MQB_CASE(store_conditions, about_store, "A store enforces IF_ABSENT and IF_VERSION."),
    MQB_CASE(store_expiry, about_store, "Keys expire and can be renewed."),
    MQB_CASE(store_scan, about_store, "A prefix scan is ordered, respects its limit and can be continued."),
    MQB_CASE(nested_children, any_factory, "Messages pass through nested endpoints, and all their batches are freed."),
    MQB_CASE(format_table, about_format, "A format's name, extensions, schema and functions are valid, and create starts no thread."),
    MQB_CASE(format_round_trip, about_format, "Files of 0, 1 and 3,000 records are read as they were written."),
    MQB_CASE(format_limits, about_format, "A format's read respects max_records and max_bytes."),
    MQB_CASE(format_resume, about_format, "A new reader continues behind the position of each record."),
    MQB_CASE(format_refusal, about_format, "An unusual record is kept unchanged or refused alone, with a reason."),
    MQB_CASE(format_damage, about_format, "Truncated and changed files cause no crash, and are rejected with a reason if at all."),
    MQB_CASE(format_io_failure, about_format,
             "Failures of the source and the sink are returned, and an abandoned writer writes nothing more."),
    MQB_CASE(format_appendable, about_format, "APPENDABLE: two concatenated files are read as one."),
    MQB_CASE(format_state, about_format, "A new instance continues from a saved state and from an existing file."),
};
#undef MQB_CASE
}  // namespace

std::span<const test_case> catalog() { return all; }

const test_case* find_case(std::string_view name) {
    for (const test_case& c : all)
        if (name == c.name) return &c;
    return nullptr;
}

bool applies(const test_case& c, const subject& s) {
    if (s.kind == format_kind) return (c.about & about_format) != 0;
    if (c.about & about_factory) return true;
    switch (s.kind) {
        case MQB_ENDPOINT:
            return ((c.about & about_consumer) && (s.sides & MQB_SIDE_CONSUMER)) ||
                   ((c.about & about_publisher) && (s.sides & MQB_SIDE_PUBLISHER));
        case MQB_MIDDLEWARE: return (c.about & about_middleware) != 0;
        case MQB_HANDLER: return (c.about & about_handler) != 0;
        case MQB_STORE: return (c.about & about_store) != 0;
        default: return false;
    }
}

std::string catalog_as_table() {
    std::string out = "| Case | What it checks |\n|---|---|\n";
    for (const test_case& c : all) out += std::string("| `") + c.name + "` | " + c.what + " |\n";
    return out;
}

}  // namespace mqb::conformance
