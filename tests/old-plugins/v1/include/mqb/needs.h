/* needs: an optional table of a plugin that loads without something which it needs to connect, such as the client library of a vendor. */
#ifndef MQB_NEEDS_H
#define MQB_NEEDS_H
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_NEEDS_ID "mqb.needs"

typedef struct mqb_needs {
    uint32_t struct_size;
    uint32_t reserved;
    /* [any] May block. What is missing and how to get it: one line of UTF-8, valid for ever. Null: nothing. `mqbridge plugins` asks, in a
     * process of its own. */
    const char *(*missing)(void);
} mqb_needs;

#ifdef __cplusplus
}
#endif
#endif
