/* stamp.h: exactly-once delivery between systems. The input stamps each message; the output commits the stamps together with the
   data, and answers DONE without writing for a stamp that it has already committed.

   A stamp is the last metadata entry with the key MQB_STAMP_KEY, and has the type MQB_STAMP_TYPE. An input adds it after whatever
   came from its peer. An output never writes it as part of the message. All integers are little-endian.

     stamp    := (position | id) age-ms:u64? (contents:u32 index:u32)*
     position := 1:u16 flags:u16 log-size:u16 incarnation-size:u16 begin:u128 end:u128 floor:u128 time:u64 fingerprint:u64 log incarnation
     id       := 2:u16 flags:u16 zero:u32 id:16-bytes digest:16-bytes retention-ms:u64

   log          Names one sequence of positions and its reader, such as a partition and a consumer group. Not empty.
   incarnation  Changes whenever a position of this log can come to mean another message.
   begin, end   begin < end. `end` identifies the message and is the same at each delivery. No other message, earlier or later, has
                its end in (begin, end]. `begin` is the end of the preceding message where that is known, so that intervals merge.
   floor        Every message of this log with end <= floor has been finally settled, by whichever replica. 0: none is known to be.
   time         When the source stored the message, in any unit. The same at each delivery. 0: unknown.
   fingerprint  The same at each delivery, and likely to differ for another message at this position. 0: none. With it and the time,
                an output notices a restored log that has kept its incarnation, and fails instead of skipping.
   id, digest   Hashes of the message's id, and of its payload as it was received.
   retention-ms How long the output remembers the id, at least. Not 0.
   flags        The low byte is 0, unless the host replays a dead letter. The floor says nothing about a replay, because its message
                was settled. If bits 8 to 14 of a position's flags are N > 0, what follows the Nth slash of `log` names the reader,
                and is no part of the message's identity. With bit 15, what follows the last slash of `incarnation` names a filter.
   age-ms       Only with MQB_STAMP_REPLAY: the time since the message first failed.
   contents,    A middleware that makes several messages of one appends a hash of all of them, and the index of each. An output
   index        refuses a part if it has written parts of the same message with other contents. */
#ifndef MQB_STAMP_H
#define MQB_STAMP_H
#include "metadata.h"

/* Flags of mqb_promises. An instance takes its role only if mqb_create.required_flags has the flag. */
enum {
    MQB_GIVES_STAMPS = 131072,  /* consumer: stamps every message. Needs ACKNOWLEDGES */
    MQB_COMMITS_STAMPS = 262144 /* publisher: skips duplicates, and refuses a missing stamp or a known id with another digest */
};

enum { MQB_STAMP_POSITION = 1, MQB_STAMP_ID = 2 };

/* Flags of a stamp. The other two need REPLAY. */
enum { MQB_STAMP_REPLAY = 1, MQB_STAMP_EDITED = 2, MQB_STAMP_FORCED = 4 };

/* In mqb_create.input_flags: a refused message gets no dead letter and is delivered again, so the output must try it again. */
enum { MQB_REDELIVERS_REFUSED = 524288 };

#define MQB_STAMP_KEY "mqb.src.stamp"
enum { MQB_STAMP_TYPE = 255 };

#endif
