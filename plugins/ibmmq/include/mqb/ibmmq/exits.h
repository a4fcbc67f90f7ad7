/* exits: a table that any plugin may offer, to see and change what the endpoint ibmmq puts and gets. docs/components/ibm-mq.md. */
#ifndef MQB_IBMMQ_EXITS_H
#define MQB_IBMMQ_EXITS_H
#include "constants.h"
#include "structures.h"

#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_IBMMQ_EXITS_ID "ibmmq.exits"

/* The data of a message. An exit changes them by pointing to a part of them, or to memory of its own, which it keeps until its next call. */
typedef struct mqb_ibmmq_body {
    const char *data;
    size_t size;
} mqb_ibmmq_body;

/* Each function may be null, and may block; none may throw. Those of one `self` are [serial]. An answer is null, or why it has failed: UTF-8,
 * kept until the next call. The options of syncpoint, browsing and truncation, and the versions, are put back after an exit: delivery rests on them. */
typedef struct mqb_ibmmq_exits {
    uint32_t struct_size;
    uint32_t reserved;
    /* Once for each endpoint, and for each connection of ibmmq_rpc. data: `exit_data` of its configuration, borrowed. A failure is one of the configuration; no free follows it. */
    const char *(*create)(const char *data, void **self);
    void (*free)(void *self);
    /* Each try of a message, question or reply, behind the conversion of its text. A failure refuses that message. */
    const char *(*before_put)(void *self, MQMD *descriptor, MQPMO *options, mqb_ibmmq_body *body);
    /* Each MQGET. */
    void (*before_get)(void *self, MQMD *descriptor, MQGMO *options);
    /* Each message and answer, before the conversion of its text. A failure makes a dead letter of it, as it came. */
    const char *(*after_get)(void *self, MQMD *descriptor, const MQGMO *options, mqb_ibmmq_body *body);
} mqb_ibmmq_exits;

#ifdef __cplusplus
}
#endif
#endif
