/* roster.h: an optional second table of a coordinator, through which the hosts that compete for its leases find each other.
   Statuses are as in service.h. */
#ifndef MQB_ROSTER_H
#define MQB_ROSTER_H
#include "service.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_ROSTER_ID "mqb.roster"

/* `made` is that of mqb_coordinator. The claim has no name, and its holder is at most 32 lower-case letters and digits. */
typedef struct mqb_roster {
    uint32_t struct_size;
    uint32_t reserved;
    /* [any] May block. Publishes this host's note, which is UTF-8, for lease_seconds. Passes the note of each other host to `others`. */
    mqb_status (*exchange)(void* made, mqb_claim* claim, mqb_text note, mqb_text_sink others, mqb_text_sink explain);
    /* [any] May block. The last call for a claim: withdraws the note, and frees `state` whatever the result. */
    mqb_status (*leave)(void* made, mqb_claim* claim, mqb_text_sink explain);
} mqb_roster;

#ifdef __cplusplus
}
#endif
#endif
