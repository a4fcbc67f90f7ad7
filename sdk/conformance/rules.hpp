// Rules: the sentences of the ABI headers that the kit checks, as a failure quotes them.
#pragma once
#include "verdict.hpp"

namespace mqb::conformance::rules {

inline constexpr rule no_exception{"status.h", "No C++ exception, longjmp or thread cancellation crosses this interface."};
inline constexpr rule known_status{"status.h", "A call returns OK, PENDING or one of the error classes."};
inline constexpr rule text{"status.h", "mqb_text: UTF-8, no terminator."};
inline constexpr rule growth{"status.h", "A table or struct begins with struct_size; a field exists if it ends within that size."};
inline constexpr rule borrowed{"status.h",
                               "Memory that a call struct points to belongs to the caller and is valid only until the call completes."};

inline constexpr rule buffer{
    "message.h",
    "A null data pointer means no data, and a null owner means borrowed. An owner has struct_size, total_size, retain and release."};
inline constexpr rule list{
    "message.h", "stride is the distance between elements, and size never exceeds it. Do not write or copy a whole element by assignment."};
inline constexpr rule counted{"message.h", "Buffers are borrowed. Retain a buffer's owner to keep it; the last release frees it."};
inline constexpr rule metadata{"metadata.h", "entry := type:u8 zero:u8 key-size:u16 value-size:u32 key value."};

inline constexpr rule lane{"message.h", "A handle never reuses the id of a lane that has ended, even after reconnecting."};

inline constexpr rule done_once{"call.h", "After MQB_PENDING, `done` is called exactly once."};
inline constexpr rule done_never{"call.h", "After MQB_OK or an error, `done` is not called."};
inline constexpr rule done_inside{
    "call.h", "`done` may be called on any thread, but never inside the call that started the operation or inside `cancel`."};
inline constexpr rule struct_owner{"call.h", "The caller owns the call struct. The plugin must not use it after the call completes."};
inline constexpr rule explain{"call.h", "explain is called before completion, with an index into the call's array or MQB_WHOLE_CALL."};
inline constexpr rule receive_answer{"call.h",
                                     "receive sets messages and batch before it completes with OK. If count is 0, batch is null."};
inline constexpr rule receive_limits{
    "call.h",
    "receive returns at most max_messages messages and max_bytes payload bytes. Only the first message may exceed max_bytes, or "
    "without ACKNOWLEDGES the last."};
inline constexpr rule drain{"call.h", "During a drain, receive returns END instead of waiting when the source is empty."};
inline constexpr rule settle_outcome{"call.h", "Every index gets exactly one final entry whose outcome is not RETRY."};
inline constexpr rule nack{"call.h", "MQB_NACK redelivers the message, but not before delay_ns."};
inline constexpr rule reply{"call.h", "MQB_REPLY acknowledges the message and sends a response to its sender."};
inline constexpr rule send_outcome{"call.h", "Outcomes are zeroed by the caller; a message without an outcome is UNSENT."};
inline constexpr rule not_written{"call.h", "The arrays messages and entries are read-only."};
inline constexpr rule answer{
    "call.h", "answer is called before the call completes: at most once for each message of a publisher, and at most once for a control."};

inline constexpr rule consumer_slots{"consumer.h", "Required slots: receive, free_batch, cancel, free."};
inline constexpr rule connect{"consumer.h", "connect makes one attempt. After OK, receive may be called."};
inline constexpr rule receive{
    "consumer.h", "receive waits for the first message and then takes what is available. It returns every message that it takes."};
inline constexpr rule cancel{
    "consumer.h",
    "cancel ignores unknown or finished operations. A cancelled connect, receive or control completes promptly, exactly once."};
inline constexpr rule settle{
    "consumer.h",
    "settle reports an outcome for each entry. PREFIX stops a lane at the first entry that is not OK; BATCH has one outcome."};
inline constexpr rule free_batch{
    "consumer.h", "After free_batch, unsettled messages are redelivered, at the latest to the next consumer with the same configuration."};
inline constexpr rule free_batch_lanes{"consumer.h", "A batch may span lanes, and free_batch affects only that batch's messages."};
inline constexpr rule free_batch_prefix{
    "consumer.h", "With PREFIX, free_batch invalidates each lane with an unsettled message in the batch. Later settles on it return GONE."};
inline constexpr rule settle_batch{"consumer.h", "With BATCH, one settle call names every index, and all entries have the same outcome."};
inline constexpr rule lanes_done{"consumer.h", "lanes_done is called once for each token. An unknown or expired token is ignored."};
inline constexpr rule free_quiet{"consumer.h", "After free returns, no thread of the handle is inside a host function or will call one."};
inline constexpr rule free_calls{"consumer.h", "free calls no host function except log."};
inline constexpr rule free_buffers{"consumer.h", "Reference-counted buffers stay valid after free."};
inline constexpr rule control{"consumer.h", "control returns UNSUPPORTED for an unknown id."};

inline constexpr rule publisher_slots{"publisher.h", "Required slots: send, cancel, free."};
inline constexpr rule send{"publisher.h",
                           "send transmits a batch in order. The outcome of each message applies even if the status is an error."};
inline constexpr rule reconnect{
    "consumer.h", "After DISCONNECTED, connect is called again on the same handle when nothing is in flight. Earlier batches stay valid."};
inline constexpr rule send_cancelled{
    "publisher.h", "A cancelled send completes promptly. Messages sent but not confirmed are UNCERTAIN, and the rest are UNSENT."};
inline constexpr rule final_outcome{"call.h", "A message that can never be sent is REFUSED. Any other outcome but DONE sends it again."};
inline constexpr rule confirmed{"call.h", "DONE means that the other side has the message, unless UNCONFIRMED is declared."};
inline constexpr rule after_kill{"plugin.h", "ACKNOWLEDGES: what is not settled comes again, also after a crash."};
inline constexpr rule send_empty{"call.h", "A send with count 0 flushes buffered messages and completes when none are left."};

inline constexpr rule store_slots{"store.h", "Required slots: apply, cancel, free."};
inline constexpr rule store{"store.h", "Each entry is atomic; its outcome is OK, ABSENT or CONFLICT, with the current version."};

inline constexpr rule event{"host.h",
                            "An event has a struct_size, and LANES_ENDING at least one lane and a token that is never used again."};
inline constexpr rule many_lanes{"docs/extend/plugin-abi.md", "A host takes up to 65536 lanes in one LANES_ENDING."};
inline constexpr rule lanes_ending{"host.h", "LANES_ENDING is raised after the last receive that returns messages of these lanes."};
inline constexpr rule lanes_served{"host.h", "After LANES_ENDED, the lanes of the token are released and settles on them return GONE."};

inline constexpr rule symbol{"plugin.h", "mqb_plugin_v1 is the one exported symbol."};
inline constexpr rule loadable{"plugin.h",
                               "The library loads with RTLD_NOW|RTLD_LOCAL: every symbol is bound and every needed library is there."};
inline constexpr rule looking{"plugin.h",
                              "mqb_plugin_v1 has no side effects and always returns the same non-null pointer to static const data."};
inline constexpr rule draft{"status.h", "MQB_ABI_DRAFT is always 1, and a host loads only plugins with that value."};
inline constexpr rule descriptor{"plugin.h", "A plugin has a size, a name, a version, an SPDX licence and factories."};
inline constexpr rule factory{"plugin.h", "A factory has a size, a kind, sides, a name [a-z][a-z0-9_]*, a schema and create."};
inline constexpr rule schema{"plugin.h", "schema: JSON Schema of the configuration."};
inline constexpr rule promises{"plugin.h", "promises is a pure function: it does no I/O, keeps no state and does not call the host."};
inline constexpr rule promised{"plugin.h", "An instance provides every capability that is declared for its configuration."};
inline constexpr rule ordered_retry{
    "plugin.h",
    "ORDERED_RETRY: after the first entry that is neither DONE nor REFUSED, all later entries of that lane, in this send and in those "
    "already started, are UNSENT."};
inline constexpr rule transactional{"plugin.h", "TRANSACTIONAL: a send succeeds completely or not at all."};
inline constexpr rule create{
    "plugin.h", "create starts no thread and registers nothing outside the instance. It returns BAD_CONFIG for an invalid configuration."};
inline constexpr rule create_calls{"plugin.h", "create calls no host function except log, log_level, now and table_of."};
inline constexpr rule made{"plugin.h", "When create returns OK, it has stored the instance in made."};
inline constexpr rule lent{"plugin.h",
                           "The borrower never calls connect, control, lanes_done, lanes_ending or free on a host-provided handle."};
inline constexpr rule stateless{"stateless.h", "The result for a message depends neither on other messages nor on the thread."};
inline constexpr rule format_table{
    "format.h", "A format has the name of its plugin, lower-case extensions and all functions of a side. create starts no thread."};
inline constexpr rule format_source{
    "format.h", "A range ends within the source. Without RANGED_READS, no read starts before the end of the previous one."};
inline constexpr rule format_read{"format.h",
                                  "read puts records within the limits of the batch and returns OK, or puts none and returns END."};
inline constexpr rule format_position{"format.h", "Positions increase, and open continues behind the record whose position it is given."};
inline constexpr rule format_append{"format.h",
                                    "Only ACCEPTED adds a record. REFUSED has a reason, and the writer remains usable after each outcome."};
inline constexpr rule format_finish{"format.h",
                                    "After finish, the sink has a complete file with the accepted records. free_writer writes nothing."};
inline constexpr rule format_damage{"format.h", "A malformed file is REJECTED with a reason."};
inline constexpr rule format_io{"format.h", "If a source or sink fails, the function returns that status."};
inline constexpr rule format_appendable{"format.h", "APPENDABLE: two files, concatenated, are one valid file."};
inline constexpr rule format_state{"format.h", "load_state and learn continue with the state of an earlier instance."};

}  // namespace mqb::conformance::rules
