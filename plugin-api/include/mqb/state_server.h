/* state_server.h: an optional table through which the program mqbridge keeps a deployment's state on a server, as named tables of
   ordered keys. The host looks for it in the plugin that offers the store of the URL's scheme. Errors are reported as in service.h. */
#ifndef MQB_STATE_SERVER_H
#define MQB_STATE_SERVER_H
#include "service.h"
#include "store.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The id of the table is this text, followed by the scheme. */
#define MQB_STATE_SERVER_ID_PREFIX "mqb.state_server."

/* The verbs beside those of store.h. */
enum {
    MQB_STATE_ADD = 5,   /* adds `amount` to a value in decimal digits; an absent value counts as 0 */
    MQB_STATE_CHECK = 6, /* writes nothing, but its condition holds until the commit; with ALWAYS, the key must exist */
    MQB_STATE_CLEAR = 7  /* deletes all keys with a prefix, before the other writes */
};
/* A flag of an operation: if its condition fails, the other operations still take effect. */
enum { MQB_STATE_OPTIONAL = 1 };

/* The fields that mqb_store_entry also has mean the same. Never grows. */
typedef struct mqb_state_operation {
    int32_t verb;
    int32_t condition;
    mqb_text table; /* exists while it has an entry */
    mqb_text key;
    mqb_text value;
    uint64_t version;
    uint64_t expiry_ns;
    int64_t amount;
    uint32_t limit;
    uint32_t flags;
    /* The host zeroes the rest, and the plugin fills it. */
    int32_t result;
    uint32_t reserved;
    uint64_t version_now; /* below 2^63 */
    int64_t sum;          /* ADD: the value now */
} mqb_state_operation;

/* Never grows. */
typedef struct mqb_state_entry {
    mqb_text table;
    mqb_text key;
    mqb_text value;
    uint64_t version;
    uint64_t expires_in_ns; /* 0: never */
} mqb_state_entry;

/* Receives borrowed entries, each with the index of its operation. An answer of 0 ends a snapshot. Never grows. */
typedef struct mqb_state_entry_sink {
    void *self;
    int32_t (*put)(void *self, size_t index, const mqb_state_entry *entry);
} mqb_state_entry_sink;

/* Never grows. */
typedef struct mqb_state_table_sink {
    void *self;
    void (*put)(void *self, mqb_text name, uint64_t entries, uint64_t bytes);
} mqb_state_table_sink;

/* All slots are required. Keys are ordered by their first 1024 bytes, and beyond those in any fixed order. */
typedef struct mqb_state_server {
    uint32_t struct_size;
    uint32_t reserved;
    mqb_text schema; /* has the strings `url` and `deployment`; two deployments share no table */
    /* [any] Checks the configuration, without using the network. */
    mqb_status (*create)(mqb_text config, mqb_text_sink explain, void **made);
    /* [any] After all other calls. */
    void (*free)(void *made);
    /* [any] May block, for a bounded time. One durable transaction, whose conditions and reads see the state before it. With MQB_OK,
       `*is_committed` is 0 if a condition failed, and then nothing was written. With another status, the effect is unknown. */
    mqb_status (*transact)(void *made, mqb_state_operation *operations, size_t count, mqb_state_entry_sink found, int32_t *is_committed,
                           mqb_text_sink explain);
    /* [any] May block. The tables whose names have the prefix, in order. */
    mqb_status (*tables)(void *made, mqb_text prefix, mqb_state_table_sink found, mqb_text_sink explain);
    /* [any] May block. Their entries at one instant, ordered by table and key. `found` may call `transact`. */
    mqb_status (*snapshot)(void *made, mqb_text prefix, mqb_state_entry_sink found, mqb_text_sink explain);
} mqb_state_server;

#ifdef __cplusplus
}
#endif
#endif
