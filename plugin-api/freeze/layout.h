/* layout.h: where every field of the ABI lies on a 64-bit system, and the value of every constant. Written by layout.py
   (target abi_baseline_update); a change in here is a change of the ABI. Each released ABI keeps its own copy for ever. */
#ifndef MQB_FREEZE_LAYOUT_H
#define MQB_FREEZE_LAYOUT_H
#include <mqb/activity.h>
#include <mqb/format.h>
#include <mqb/independent.h>
#include <mqb/needs.h>
#include <mqb/plugin.h>
#include <mqb/preview.h>
#include <mqb/reloadable.h>
#include <mqb/roster.h>
#include <mqb/route.h>
#include <mqb/saved_state.h>
#include <mqb/service.h>
#include <mqb/stamp.h>
#include <mqb/state_server.h>
#include <mqb/stateless.h>
#include <mqb/support.h>

#if UINTPTR_MAX == UINT64_MAX
#ifdef __cplusplus
#define MQB_HOLDS(condition) static_assert(condition, #condition)
#else
#define MQB_HOLDS(condition) _Static_assert(condition, #condition)
#endif
#define MQB_TYPE(type, bytes) MQB_HOLDS(sizeof(type) == (bytes))
#define MQB_FIELD(type, field, offset, bytes) \
    MQB_HOLDS(offsetof(type, field) == (offset) && sizeof(((type *)0)->field) == (bytes))
#define MQB_VALUE(name, value) MQB_HOLDS((name) == (value))

/* ---- status.h ---- */
MQB_VALUE(MQB_OK, 0);
MQB_VALUE(MQB_PENDING, 1);
MQB_VALUE(MQB_RETRY, 2);
MQB_VALUE(MQB_REJECTED, 3);
MQB_VALUE(MQB_BAD_CONFIG, 4);
MQB_VALUE(MQB_DISCONNECTED, 5);
MQB_VALUE(MQB_END, 6);
MQB_VALUE(MQB_CANCELLED, 7);
MQB_VALUE(MQB_UNSUPPORTED, 8);
MQB_VALUE(MQB_ABI_DRAFT, 1);
MQB_TYPE(mqb_text, 16);
MQB_FIELD(mqb_text, data, 0, 8);
MQB_FIELD(mqb_text, size, 8, 8);

/* ---- message.h ---- */
MQB_TYPE(mqb_owner, 32);
MQB_FIELD(mqb_owner, struct_size, 0, 4);
MQB_FIELD(mqb_owner, reserved, 4, 4);
MQB_FIELD(mqb_owner, total_size, 8, 8);
MQB_FIELD(mqb_owner, retain, 16, 8);
MQB_FIELD(mqb_owner, release, 24, 8);
MQB_TYPE(mqb_buffer, 24);
MQB_FIELD(mqb_buffer, data, 0, 8);
MQB_FIELD(mqb_buffer, size, 8, 8);
MQB_FIELD(mqb_buffer, owner, 16, 8);
MQB_TYPE(mqb_message, 80);
MQB_FIELD(mqb_message, id, 0, 16);
MQB_FIELD(mqb_message, lane, 16, 8);
MQB_FIELD(mqb_message, delivery_count, 24, 4);
MQB_FIELD(mqb_message, struct_size, 28, 4);
MQB_FIELD(mqb_message, payload, 32, 24);
MQB_FIELD(mqb_message, metadata, 56, 24);
MQB_TYPE(mqb_list, 16);
MQB_FIELD(mqb_list, first, 0, 8);
MQB_FIELD(mqb_list, count, 8, 4);
MQB_FIELD(mqb_list, stride, 12, 2);
MQB_FIELD(mqb_list, size, 14, 2);

/* ---- metadata.h ---- */
MQB_VALUE(MQB_META_NULL, 0);
MQB_VALUE(MQB_META_BYTES, 1);
MQB_VALUE(MQB_META_TEXT, 2);
MQB_VALUE(MQB_META_BOOL, 3);
MQB_VALUE(MQB_META_INT, 4);
MQB_VALUE(MQB_META_DOUBLE, 5);
MQB_VALUE(MQB_META_TIME, 6);
MQB_VALUE(MQB_META_JSON, 7);
MQB_VALUE(MQB_META_PRIVATE, 128);
MQB_VALUE(MQB_META_MAX_ENTRIES, 4096);
MQB_VALUE(MQB_META_MAX_SIZE, 16777216);
MQB_TYPE(mqb_meta, 40);
MQB_FIELD(mqb_meta, type, 0, 4);
MQB_FIELD(mqb_meta, key, 8, 16);
MQB_FIELD(mqb_meta, value, 24, 16);

/* ---- call.h ---- */
MQB_VALUE(MQB_ACK, 0);
MQB_VALUE(MQB_NACK, 1);
MQB_VALUE(MQB_REJECT, 2);
MQB_VALUE(MQB_REPLY, 3);
MQB_VALUE(MQB_REPLY_MORE, 4);
MQB_VALUE(MQB_RELEASED, 5);
MQB_VALUE(MQB_SETTLE_RETRY, 0);
MQB_VALUE(MQB_SETTLE_OK, 1);
MQB_VALUE(MQB_SETTLE_GONE, 2);
MQB_VALUE(MQB_UNSENT, 0);
MQB_VALUE(MQB_DONE, 1);
MQB_VALUE(MQB_AGAIN, 2);
MQB_VALUE(MQB_REFUSED, 3);
MQB_VALUE(MQB_UNCERTAIN, 4);
MQB_VALUE(MQB_GIVE_BACK, 5);
MQB_VALUE(MQB_DELIVERED, 0);
MQB_VALUE(MQB_FILTERED, 1);
MQB_VALUE(MQB_DUPLICATE, 2);
MQB_VALUE(MQB_DISCARDED, 3);
MQB_VALUE(MQB_DEAD_LETTERED, 4);
MQB_VALUE(MQB_EXHAUSTED, 1);
MQB_VALUE(MQB_WHOLE_CALL, 4294967295);
MQB_TYPE(mqb_call, 32);
MQB_FIELD(mqb_call, struct_size, 0, 4);
MQB_FIELD(mqb_call, reserved, 4, 4);
MQB_FIELD(mqb_call, operation, 8, 8);
MQB_FIELD(mqb_call, done, 16, 8);
MQB_FIELD(mqb_call, explain, 24, 8);
MQB_TYPE(mqb_receive, 72);
MQB_FIELD(mqb_receive, call, 0, 32);
MQB_FIELD(mqb_receive, max_messages, 32, 4);
MQB_FIELD(mqb_receive, drain, 36, 4);
MQB_FIELD(mqb_receive, max_bytes, 40, 8);
MQB_FIELD(mqb_receive, messages, 48, 16);
MQB_FIELD(mqb_receive, batch, 64, 8);
MQB_TYPE(mqb_entry, 40);
MQB_FIELD(mqb_entry, index, 0, 4);
MQB_FIELD(mqb_entry, disposition, 4, 4);
MQB_FIELD(mqb_entry, delay_ns, 8, 8);
MQB_FIELD(mqb_entry, reply, 16, 8);
MQB_FIELD(mqb_entry, reason, 24, 16);
MQB_TYPE(mqb_settle, 72);
MQB_FIELD(mqb_settle, call, 0, 32);
MQB_FIELD(mqb_settle, batch, 32, 8);
MQB_FIELD(mqb_settle, entries, 40, 16);
MQB_FIELD(mqb_settle, outcomes, 56, 16);
MQB_TYPE(mqb_outcome, 16);
MQB_FIELD(mqb_outcome, result, 0, 4);
MQB_FIELD(mqb_outcome, flags, 4, 4);
MQB_FIELD(mqb_outcome, number, 8, 8);
MQB_TYPE(mqb_send, 72);
MQB_FIELD(mqb_send, call, 0, 32);
MQB_FIELD(mqb_send, messages, 32, 16);
MQB_FIELD(mqb_send, outcomes, 48, 16);
MQB_FIELD(mqb_send, answer, 64, 8);
MQB_TYPE(mqb_control, 72);
MQB_FIELD(mqb_control, call, 0, 32);
MQB_FIELD(mqb_control, id, 32, 16);
MQB_FIELD(mqb_control, request, 48, 16);
MQB_FIELD(mqb_control, answer, 64, 8);

/* ---- consumer.h ---- */
MQB_TYPE(mqb_consumer, 8);
MQB_FIELD(mqb_consumer, table, 0, 8);
MQB_TYPE(mqb_consumer_table, 80);
MQB_FIELD(mqb_consumer_table, struct_size, 0, 4);
MQB_FIELD(mqb_consumer_table, reserved, 4, 4);
MQB_FIELD(mqb_consumer_table, connect, 8, 8);
MQB_FIELD(mqb_consumer_table, receive, 16, 8);
MQB_FIELD(mqb_consumer_table, settle, 24, 8);
MQB_FIELD(mqb_consumer_table, free_batch, 32, 8);
MQB_FIELD(mqb_consumer_table, lanes_done, 40, 8);
MQB_FIELD(mqb_consumer_table, lanes_ending, 48, 8);
MQB_FIELD(mqb_consumer_table, control, 56, 8);
MQB_FIELD(mqb_consumer_table, cancel, 64, 8);
MQB_FIELD(mqb_consumer_table, free, 72, 8);

/* ---- publisher.h ---- */
MQB_TYPE(mqb_publisher, 8);
MQB_FIELD(mqb_publisher, table, 0, 8);
MQB_TYPE(mqb_publisher_table, 48);
MQB_FIELD(mqb_publisher_table, struct_size, 0, 4);
MQB_FIELD(mqb_publisher_table, reserved, 4, 4);
MQB_FIELD(mqb_publisher_table, connect, 8, 8);
MQB_FIELD(mqb_publisher_table, send, 16, 8);
MQB_FIELD(mqb_publisher_table, control, 24, 8);
MQB_FIELD(mqb_publisher_table, cancel, 32, 8);
MQB_FIELD(mqb_publisher_table, free, 40, 8);

/* ---- store.h ---- */
MQB_VALUE(MQB_GET, 0);
MQB_VALUE(MQB_PUT, 1);
MQB_VALUE(MQB_RENEW, 2);
MQB_VALUE(MQB_DELETE, 3);
MQB_VALUE(MQB_SCAN, 4);
MQB_VALUE(MQB_ALWAYS, 0);
MQB_VALUE(MQB_IF_ABSENT, 1);
MQB_VALUE(MQB_IF_VERSION, 2);
MQB_VALUE(MQB_STORE_NOT_DONE, 0);
MQB_VALUE(MQB_STORE_OK, 1);
MQB_VALUE(MQB_STORE_ABSENT, 2);
MQB_VALUE(MQB_STORE_CONFLICT, 3);
MQB_VALUE(MQB_LEASE, 1);
MQB_TYPE(mqb_store_entry, 72);
MQB_FIELD(mqb_store_entry, verb, 0, 4);
MQB_FIELD(mqb_store_entry, condition, 4, 4);
MQB_FIELD(mqb_store_entry, version, 8, 8);
MQB_FIELD(mqb_store_entry, expiry_ns, 16, 8);
MQB_FIELD(mqb_store_entry, key, 24, 16);
MQB_FIELD(mqb_store_entry, value, 40, 24);
MQB_FIELD(mqb_store_entry, limit, 64, 4);
MQB_FIELD(mqb_store_entry, flags, 68, 4);
MQB_TYPE(mqb_apply, 72);
MQB_FIELD(mqb_apply, call, 0, 32);
MQB_FIELD(mqb_apply, entries, 32, 16);
MQB_FIELD(mqb_apply, outcomes, 48, 16);
MQB_FIELD(mqb_apply, found, 64, 8);
MQB_TYPE(mqb_store, 8);
MQB_FIELD(mqb_store, table, 0, 8);
MQB_TYPE(mqb_store_table, 40);
MQB_FIELD(mqb_store_table, struct_size, 0, 4);
MQB_FIELD(mqb_store_table, reserved, 4, 4);
MQB_FIELD(mqb_store_table, connect, 8, 8);
MQB_FIELD(mqb_store_table, apply, 16, 8);
MQB_FIELD(mqb_store_table, cancel, 24, 8);
MQB_FIELD(mqb_store_table, free, 32, 8);

/* ---- host.h ---- */
MQB_VALUE(MQB_STATE, 1);
MQB_VALUE(MQB_LANES_ENDING, 2);
MQB_VALUE(MQB_LANES_ENDED, 3);
MQB_VALUE(MQB_COUNT, 4);
MQB_VALUE(MQB_WARN, 5);
MQB_VALUE(MQB_SENDER_GONE, 6);
MQB_VALUE(MQB_LOG_DEBUG, 1);
MQB_VALUE(MQB_LOG_INFO, 2);
MQB_VALUE(MQB_LOG_WARNING, 3);
MQB_VALUE(MQB_LOG_ERROR, 4);
MQB_VALUE(MQB_LOG_HOST_MISBEHAVES, 5);
MQB_VALUE(MQB_CLOCK_STEADY, 0);
MQB_VALUE(MQB_CLOCK_WALL, 1);
MQB_TYPE(mqb_event, 56);
MQB_FIELD(mqb_event, struct_size, 0, 4);
MQB_FIELD(mqb_event, kind, 4, 4);
MQB_FIELD(mqb_event, text, 8, 16);
MQB_FIELD(mqb_event, number, 24, 8);
MQB_FIELD(mqb_event, deadline_ns, 32, 8);
MQB_FIELD(mqb_event, lanes, 40, 8);
MQB_FIELD(mqb_event, lane_count, 48, 4);
MQB_FIELD(mqb_event, reserved, 52, 4);
MQB_TYPE(mqb_host, 8);
MQB_FIELD(mqb_host, table, 0, 8);
MQB_TYPE(mqb_host_table, 72);
MQB_FIELD(mqb_host_table, struct_size, 0, 4);
MQB_FIELD(mqb_host_table, reserved, 4, 4);
MQB_FIELD(mqb_host_table, log_level, 8, 8);
MQB_FIELD(mqb_host_table, log, 16, 8);
MQB_FIELD(mqb_host_table, event, 24, 8);
MQB_FIELD(mqb_host_table, now, 32, 8);
MQB_FIELD(mqb_host_table, wait_until, 40, 8);
MQB_FIELD(mqb_host_table, cancel, 48, 8);
MQB_FIELD(mqb_host_table, render, 56, 8);
MQB_FIELD(mqb_host_table, table_of, 64, 8);

/* ---- plugin.h ---- */
MQB_VALUE(MQB_ENDPOINT, 1);
MQB_VALUE(MQB_MIDDLEWARE, 2);
MQB_VALUE(MQB_HANDLER, 3);
MQB_VALUE(MQB_STORE, 4);
MQB_VALUE(MQB_SIDE_CONSUMER, 1);
MQB_VALUE(MQB_SIDE_PUBLISHER, 2);
MQB_VALUE(MQB_UNIT_MESSAGE, 0);
MQB_VALUE(MQB_UNIT_PREFIX, 1);
MQB_VALUE(MQB_UNIT_BATCH, 2);
MQB_VALUE(MQB_ACKNOWLEDGES, 1);
MQB_VALUE(MQB_STABLE_IDENTITY, 2);
MQB_VALUE(MQB_FINITE, 4);
MQB_VALUE(MQB_NEEDS_POLLING, 8);
MQB_VALUE(MQB_EMPTIED_AT_STOP, 1024);
MQB_VALUE(MQB_KEEPS_POSITION, 2048);
MQB_VALUE(MQB_RETURNS_FAILURES, 8192);
MQB_VALUE(MQB_REDELIVERS_LATE, 32768);
MQB_VALUE(MQB_RESPONDS, 16);
MQB_VALUE(MQB_ORDERED, 32);
MQB_VALUE(MQB_ORDERED_RETRY, 64);
MQB_VALUE(MQB_CONCURRENT, 128);
MQB_VALUE(MQB_IDEMPOTENT, 256);
MQB_VALUE(MQB_TRANSACTIONAL, 512);
MQB_VALUE(MQB_UNCONFIRMED, 4096);
MQB_VALUE(MQB_ORDERS_ON_REQUEST, 65536);
MQB_VALUE(MQB_EXACTLY_ONCE, 16384);
MQB_TYPE(mqb_promises, 32);
MQB_FIELD(mqb_promises, struct_size, 0, 4);
MQB_FIELD(mqb_promises, flags, 4, 4);
MQB_FIELD(mqb_promises, settle_unit, 8, 4);
MQB_FIELD(mqb_promises, dispositions, 12, 4);
MQB_FIELD(mqb_promises, max_unsettled_messages, 16, 4);
MQB_FIELD(mqb_promises, max_unsettled_batches, 20, 4);
MQB_FIELD(mqb_promises, holds_messages, 24, 4);
MQB_FIELD(mqb_promises, holds_batches, 28, 4);
MQB_TYPE(mqb_child, 32);
MQB_FIELD(mqb_child, kind, 0, 4);
MQB_FIELD(mqb_child, reserved, 4, 4);
MQB_FIELD(mqb_child, path, 8, 16);
MQB_FIELD(mqb_child, handle, 24, 8);
MQB_TYPE(mqb_promise, 64);
MQB_FIELD(mqb_promise, call, 0, 32);
MQB_FIELD(mqb_promise, config, 32, 16);
MQB_FIELD(mqb_promise, side, 48, 4);
MQB_FIELD(mqb_promise, reserved, 52, 4);
MQB_FIELD(mqb_promise, promises, 56, 8);
MQB_TYPE(mqb_create, 192);
MQB_FIELD(mqb_create, call, 0, 32);
MQB_FIELD(mqb_create, host, 32, 8);
MQB_FIELD(mqb_create, config, 40, 16);
MQB_FIELD(mqb_create, side, 56, 4);
MQB_FIELD(mqb_create, drain, 60, 4);
MQB_FIELD(mqb_create, concurrency, 64, 4);
MQB_FIELD(mqb_create, batch_messages, 68, 4);
MQB_FIELD(mqb_create, byte_budget, 72, 8);
MQB_FIELD(mqb_create, route, 80, 16);
MQB_FIELD(mqb_create, path, 96, 16);
MQB_FIELD(mqb_create, instance, 112, 16);
MQB_FIELD(mqb_create, directory, 128, 16);
MQB_FIELD(mqb_create, children, 144, 16);
MQB_FIELD(mqb_create, made, 160, 8);
MQB_FIELD(mqb_create, input_flags, 168, 4);
MQB_FIELD(mqb_create, reserved, 172, 4);
MQB_FIELD(mqb_create, required_flags, 176, 4);
MQB_FIELD(mqb_create, shutdown_timeout_ms, 180, 4);
MQB_FIELD(mqb_create, transaction, 184, 8);
MQB_TYPE(mqb_factory, 64);
MQB_FIELD(mqb_factory, struct_size, 0, 4);
MQB_FIELD(mqb_factory, kind, 4, 4);
MQB_FIELD(mqb_factory, sides, 8, 4);
MQB_FIELD(mqb_factory, reserved, 12, 4);
MQB_FIELD(mqb_factory, name, 16, 16);
MQB_FIELD(mqb_factory, schema, 32, 16);
MQB_FIELD(mqb_factory, promises, 48, 8);
MQB_FIELD(mqb_factory, create, 56, 8);
MQB_TYPE(mqb_plugin, 80);
MQB_FIELD(mqb_plugin, struct_size, 0, 4);
MQB_FIELD(mqb_plugin, draft, 4, 4);
MQB_FIELD(mqb_plugin, name, 8, 16);
MQB_FIELD(mqb_plugin, version, 24, 16);
MQB_FIELD(mqb_plugin, licence, 40, 16);
MQB_FIELD(mqb_plugin, factories, 56, 8);
MQB_FIELD(mqb_plugin, factory_count, 64, 4);
MQB_FIELD(mqb_plugin, reserved, 68, 4);
MQB_FIELD(mqb_plugin, table, 72, 8);

/* ---- needs.h ---- */
MQB_TYPE(mqb_needs, 16);
MQB_FIELD(mqb_needs, struct_size, 0, 4);
MQB_FIELD(mqb_needs, reserved, 4, 4);
MQB_FIELD(mqb_needs, missing, 8, 8);

/* ---- support.h ---- */
MQB_TYPE(mqb_support, 16);
MQB_FIELD(mqb_support, struct_size, 0, 4);
MQB_FIELD(mqb_support, flags, 4, 4);
MQB_FIELD(mqb_support, dispositions, 8, 4);
MQB_FIELD(mqb_support, reserved, 12, 4);

/* ---- service.h ---- */
MQB_TYPE(mqb_text_sink, 16);
MQB_FIELD(mqb_text_sink, self, 0, 8);
MQB_FIELD(mqb_text_sink, put, 8, 8);
MQB_TYPE(mqb_claim, 56);
MQB_FIELD(mqb_claim, struct_size, 0, 4);
MQB_FIELD(mqb_claim, lease_seconds, 4, 4);
MQB_FIELD(mqb_claim, timeout_ms, 8, 4);
MQB_FIELD(mqb_claim, reserved, 12, 4);
MQB_FIELD(mqb_claim, name, 16, 16);
MQB_FIELD(mqb_claim, holder, 32, 16);
MQB_FIELD(mqb_claim, state, 48, 8);
MQB_TYPE(mqb_coordinator, 56);
MQB_FIELD(mqb_coordinator, struct_size, 0, 4);
MQB_FIELD(mqb_coordinator, reserved, 4, 4);
MQB_FIELD(mqb_coordinator, schema, 8, 16);
MQB_FIELD(mqb_coordinator, create, 24, 8);
MQB_FIELD(mqb_coordinator, free, 32, 8);
MQB_FIELD(mqb_coordinator, hold, 40, 8);
MQB_FIELD(mqb_coordinator, release, 48, 8);
MQB_TYPE(mqb_admin_host, 32);
MQB_FIELD(mqb_admin_host, struct_size, 0, 4);
MQB_FIELD(mqb_admin_host, reserved, 4, 4);
MQB_FIELD(mqb_admin_host, self, 8, 8);
MQB_FIELD(mqb_admin_host, request, 16, 8);
MQB_FIELD(mqb_admin_host, log, 24, 8);
MQB_TYPE(mqb_admin, 48);
MQB_FIELD(mqb_admin, struct_size, 0, 4);
MQB_FIELD(mqb_admin, reserved, 4, 4);
MQB_FIELD(mqb_admin, schema, 8, 16);
MQB_FIELD(mqb_admin, create, 24, 8);
MQB_FIELD(mqb_admin, free, 32, 8);
MQB_FIELD(mqb_admin, listen, 40, 8);

/* ---- format.h ---- */
MQB_VALUE(MQB_FORMAT_APPENDABLE, 1);
MQB_VALUE(MQB_FORMAT_COMPRESSES, 2);
MQB_VALUE(MQB_FORMAT_RANGED_READS, 4);
MQB_VALUE(MQB_FORMAT_REWRITABLE, 1);
MQB_VALUE(MQB_FORMAT_ACCEPTED, 0);
MQB_VALUE(MQB_FORMAT_REFUSED, 1);
MQB_VALUE(MQB_FORMAT_NEEDS_NEW_FILE, 2);
MQB_TYPE(mqb_format_settings, 56);
MQB_FIELD(mqb_format_settings, struct_size, 0, 4);
MQB_FIELD(mqb_format_settings, side, 4, 4);
MQB_FIELD(mqb_format_settings, options, 8, 16);
MQB_FIELD(mqb_format_settings, compression, 24, 16);
MQB_FIELD(mqb_format_settings, warn, 40, 16);
MQB_TYPE(mqb_byte_source, 32);
MQB_FIELD(mqb_byte_source, struct_size, 0, 4);
MQB_FIELD(mqb_byte_source, reserved, 4, 4);
MQB_FIELD(mqb_byte_source, self, 8, 8);
MQB_FIELD(mqb_byte_source, size, 16, 8);
MQB_FIELD(mqb_byte_source, read_at, 24, 8);
MQB_TYPE(mqb_byte_sink, 24);
MQB_FIELD(mqb_byte_sink, struct_size, 0, 4);
MQB_FIELD(mqb_byte_sink, reserved, 4, 4);
MQB_FIELD(mqb_byte_sink, self, 8, 8);
MQB_FIELD(mqb_byte_sink, write, 16, 8);
MQB_TYPE(mqb_format_record, 48);
MQB_FIELD(mqb_format_record, struct_size, 0, 4);
MQB_FIELD(mqb_format_record, reserved, 4, 4);
MQB_FIELD(mqb_format_record, payload, 8, 16);
MQB_FIELD(mqb_format_record, rejection, 24, 16);
MQB_FIELD(mqb_format_record, position, 40, 8);
MQB_TYPE(mqb_format_batch, 48);
MQB_FIELD(mqb_format_batch, struct_size, 0, 4);
MQB_FIELD(mqb_format_batch, max_records, 4, 4);
MQB_FIELD(mqb_format_batch, max_bytes, 8, 8);
MQB_FIELD(mqb_format_batch, self, 16, 8);
MQB_FIELD(mqb_format_batch, put, 24, 8);
MQB_FIELD(mqb_format_batch, set_types, 32, 8);
MQB_FIELD(mqb_format_batch, pause, 40, 8);
MQB_TYPE(mqb_format, 184);
MQB_FIELD(mqb_format, struct_size, 0, 4);
MQB_FIELD(mqb_format, flags, 4, 4);
MQB_FIELD(mqb_format, name, 8, 16);
MQB_FIELD(mqb_format, extensions, 24, 16);
MQB_FIELD(mqb_format, media_type, 40, 16);
MQB_FIELD(mqb_format, schema, 56, 16);
MQB_FIELD(mqb_format, create, 72, 8);
MQB_FIELD(mqb_format, free, 80, 8);
MQB_FIELD(mqb_format, open, 88, 8);
MQB_FIELD(mqb_format, read, 96, 8);
MQB_FIELD(mqb_format, free_reader, 104, 8);
MQB_FIELD(mqb_format, begin, 112, 8);
MQB_FIELD(mqb_format, append, 120, 8);
MQB_FIELD(mqb_format, buffered, 128, 8);
MQB_FIELD(mqb_format, finish, 136, 8);
MQB_FIELD(mqb_format, free_writer, 144, 8);
MQB_FIELD(mqb_format, save_state, 152, 8);
MQB_FIELD(mqb_format, load_state, 160, 8);
MQB_FIELD(mqb_format, learn, 168, 8);
MQB_FIELD(mqb_format, append_typed, 176, 8);

/* ---- route.h ---- */
MQB_TYPE(mqb_route_settings, 32);
MQB_FIELD(mqb_route_settings, struct_size, 0, 4);
MQB_FIELD(mqb_route_settings, reserved, 4, 4);
MQB_FIELD(mqb_route_settings, send_window, 8, 8);
MQB_FIELD(mqb_route_settings, max_deliveries, 16, 8);
MQB_FIELD(mqb_route_settings, passes_failures, 24, 8);
MQB_TYPE(mqb_route_distance, 16);
MQB_FIELD(mqb_route_distance, struct_size, 0, 4);
MQB_FIELD(mqb_route_distance, reserved, 4, 4);
MQB_FIELD(mqb_route_distance, report, 8, 8);

/* ---- stamp.h ---- */
MQB_VALUE(MQB_GIVES_STAMPS, 131072);
MQB_VALUE(MQB_COMMITS_STAMPS, 262144);
MQB_VALUE(MQB_STAMP_POSITION, 1);
MQB_VALUE(MQB_STAMP_ID, 2);
MQB_VALUE(MQB_STAMP_REPLAY, 1);
MQB_VALUE(MQB_STAMP_EDITED, 2);
MQB_VALUE(MQB_STAMP_FORCED, 4);
MQB_VALUE(MQB_REDELIVERS_REFUSED, 524288);
MQB_VALUE(MQB_STAMP_TYPE, 255);

/* ---- independent.h ---- */
MQB_VALUE(MQB_INDEPENDENT, 2);
MQB_VALUE(MQB_MAY_HAVE_ARRIVED, 4);
MQB_VALUE(MQB_SUSPECT, 8);
MQB_VALUE(MQB_MAY_BE_REFUSED, 16);

/* ---- stateless.h ---- */
MQB_TYPE(mqb_stateless, 24);
MQB_FIELD(mqb_stateless, struct_size, 0, 4);
MQB_FIELD(mqb_stateless, reserved, 4, 4);
MQB_FIELD(mqb_stateless, max_workers, 8, 8);
MQB_FIELD(mqb_stateless, run, 16, 8);

/* ---- state_server.h ---- */
MQB_VALUE(MQB_STATE_ADD, 5);
MQB_VALUE(MQB_STATE_CHECK, 6);
MQB_VALUE(MQB_STATE_CLEAR, 7);
MQB_VALUE(MQB_STATE_OPTIONAL, 1);
MQB_TYPE(mqb_state_operation, 112);
MQB_FIELD(mqb_state_operation, verb, 0, 4);
MQB_FIELD(mqb_state_operation, condition, 4, 4);
MQB_FIELD(mqb_state_operation, table, 8, 16);
MQB_FIELD(mqb_state_operation, key, 24, 16);
MQB_FIELD(mqb_state_operation, value, 40, 16);
MQB_FIELD(mqb_state_operation, version, 56, 8);
MQB_FIELD(mqb_state_operation, expiry_ns, 64, 8);
MQB_FIELD(mqb_state_operation, amount, 72, 8);
MQB_FIELD(mqb_state_operation, limit, 80, 4);
MQB_FIELD(mqb_state_operation, flags, 84, 4);
MQB_FIELD(mqb_state_operation, result, 88, 4);
MQB_FIELD(mqb_state_operation, reserved, 92, 4);
MQB_FIELD(mqb_state_operation, version_now, 96, 8);
MQB_FIELD(mqb_state_operation, sum, 104, 8);
MQB_TYPE(mqb_state_entry, 64);
MQB_FIELD(mqb_state_entry, table, 0, 16);
MQB_FIELD(mqb_state_entry, key, 16, 16);
MQB_FIELD(mqb_state_entry, value, 32, 16);
MQB_FIELD(mqb_state_entry, version, 48, 8);
MQB_FIELD(mqb_state_entry, expires_in_ns, 56, 8);
MQB_TYPE(mqb_state_entry_sink, 16);
MQB_FIELD(mqb_state_entry_sink, self, 0, 8);
MQB_FIELD(mqb_state_entry_sink, put, 8, 8);
MQB_TYPE(mqb_state_table_sink, 16);
MQB_FIELD(mqb_state_table_sink, self, 0, 8);
MQB_FIELD(mqb_state_table_sink, put, 8, 8);
MQB_TYPE(mqb_state_server, 64);
MQB_FIELD(mqb_state_server, struct_size, 0, 4);
MQB_FIELD(mqb_state_server, reserved, 4, 4);
MQB_FIELD(mqb_state_server, schema, 8, 16);
MQB_FIELD(mqb_state_server, create, 24, 8);
MQB_FIELD(mqb_state_server, free, 32, 8);
MQB_FIELD(mqb_state_server, transact, 40, 8);
MQB_FIELD(mqb_state_server, tables, 48, 8);
MQB_FIELD(mqb_state_server, snapshot, 56, 8);

/* ---- roster.h ---- */
MQB_TYPE(mqb_roster, 24);
MQB_FIELD(mqb_roster, struct_size, 0, 4);
MQB_FIELD(mqb_roster, reserved, 4, 4);
MQB_FIELD(mqb_roster, exchange, 8, 8);
MQB_FIELD(mqb_roster, leave, 16, 8);

/* ---- activity.h ---- */
MQB_TYPE(mqb_activity, 16);
MQB_FIELD(mqb_activity, struct_size, 0, 4);
MQB_FIELD(mqb_activity, reserved, 4, 4);
MQB_FIELD(mqb_activity, report, 8, 8);

/* ---- reloadable.h ---- */
MQB_TYPE(mqb_reloadable, 8);
MQB_FIELD(mqb_reloadable, struct_size, 0, 4);
MQB_FIELD(mqb_reloadable, reserved, 4, 4);

/* ---- preview.h ---- */
MQB_TYPE(mqb_preview, 16);
MQB_FIELD(mqb_preview, struct_size, 0, 4);
MQB_FIELD(mqb_preview, reserved, 4, 4);
MQB_FIELD(mqb_preview, request, 8, 8);

/* ---- saved_state.h ---- */
MQB_VALUE(MQB_ROUTE_SAVES_STATE, 1048576);

#undef MQB_HOLDS
#undef MQB_TYPE
#undef MQB_FIELD
#undef MQB_VALUE
#endif
#endif
