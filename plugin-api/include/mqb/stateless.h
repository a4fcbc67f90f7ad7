/* stateless.h: an optional table of the host, through which a middleware works on one batch with several threads.

   Ask table_of for it, with an empty plugin name. By asking, an instance declares that it is stateless: its result for a message
   depends neither on other messages nor on the thread. The answer is null if the host lacks the table or has no core to spare. */
#ifndef MQB_STATELESS_H
#define MQB_STATELESS_H
#include "host.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_STATELESS_ID "mqb.stateless"

typedef struct mqb_stateless {
    uint32_t struct_size;
    uint32_t reserved;
    /* [any] Every `worker` is below this number, which is constant for an instance. */
    uint32_t (*max_workers)(mqb_host *host);
    /* [call] Inside receive, send or a completion. Calls `work` for ranges [begin, end) that cover [0, count) once, and returns when
       all have returned. Different workers run at the same time. One worker gets its ranges one at a time, in ascending order.
       Work that is too small to share is a single range on the calling thread. `work` must not wait, and calls nothing of the host
       but log, log_level and now. OK; RETRY: some ranges may have been left out. */
    mqb_status (*run)(mqb_host *host, uint32_t count, void (*work)(void *context, uint32_t worker, uint32_t begin, uint32_t end),
                      void *context);
} mqb_stateless;

#ifdef __cplusplus
}
#endif
#endif
