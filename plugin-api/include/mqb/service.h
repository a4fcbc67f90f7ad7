/* service.h: optional tables through which the program mqbridge uses a plugin outside any route. The host finds such a plugin by its
   name. Each function returns MQB_OK, or another status after passing the reason to `explain`. */
#ifndef MQB_SERVICE_H
#define MQB_SERVICE_H
#include "status.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_COORDINATOR_ID "mqb.coordinator"
#define MQB_ADMIN_ID "mqb.admin"

/* Receives a text, which is borrowed for the call. Never grows. */
typedef struct mqb_text_sink {
    void *self;
    void (*put)(void *self, mqb_text text);
} mqb_text_sink;

/* One host's claim to a name. The calls for one claim come from one thread; different claims are used concurrently. */
typedef struct mqb_claim {
    uint32_t struct_size;
    uint32_t lease_seconds;
    uint32_t timeout_ms; /* for each request to the server */
    uint32_t reserved;
    mqb_text name;   /* of the route */
    mqb_text holder; /* unique to this claim among all hosts */
    void *state;     /* the plugin's; null before the first call */
} mqb_claim;

/* Grants the leases of exclusive routes. */
typedef struct mqb_coordinator {
    uint32_t struct_size;
    uint32_t reserved;
    mqb_text schema; /* as in mqb_factory */
    /* [any] Checks the configuration, without using the network. */
    mqb_status (*create)(mqb_text config, mqb_text_sink explain, void **made);
    /* [any] After every claim has been released. */
    void (*free)(void *made);
    /* [any] May block. Acquires or renews the lease. MQB_OK: no other claim gets it within lease_seconds of the start of this call.
       MQB_REJECTED: another claim has it, and `explain` gets that holder. Any other status: unknown. */
    mqb_status (*hold)(void *made, mqb_claim *claim, mqb_text_sink explain);
    /* [any] May block. The last call for a claim: gives up the lease if the claim has it, and frees `state` whatever the result. */
    mqb_status (*release)(void *made, mqb_claim *claim, mqb_text_sink explain);
} mqb_coordinator;

/* What the host offers to the admin plugin. Valid until that plugin's `free` returns. */
typedef struct mqb_admin_host {
    uint32_t struct_size;
    uint32_t reserved;
    void *self;
    /* [any] Submits a JSON request. `response` is called exactly once, on any thread, possibly after `free`. */
    void (*request)(void *self, mqb_text request, mqb_text_sink response);
    /* [any] With a level of host.h. */
    void (*log)(void *self, int32_t level, mqb_text text);
} mqb_admin_host;

/* Serves the host's state to the network. */
typedef struct mqb_admin {
    uint32_t struct_size;
    uint32_t reserved;
    mqb_text schema;
    /* [any] As in mqb_coordinator. */
    mqb_status (*create)(mqb_text config, mqb_text_sink explain, void **made);
    /* [serial] Stops listening. */
    void (*free)(void *made);
    /* [serial] May block. Called at most once. */
    mqb_status (*listen)(void *made, const mqb_admin_host *host, mqb_text_sink explain);
} mqb_admin;

#ifdef __cplusplus
}
#endif
#endif
