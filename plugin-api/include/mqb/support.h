/* support.h: an optional table in which a middleware declares the features newer than version 1 that it handles correctly.

   A middleware inherits the promises of its inner side. The host first clears every flag and disposition newer than version 1 that
   this table does not name, so a middleware never advertises a feature that it does not know. */
#ifndef MQB_SUPPORT_H
#define MQB_SUPPORT_H
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The id of the table is this prefix and the name of the factory, as in "mqb.support.compression". */
#define MQB_SUPPORT_PREFIX "mqb.support."

typedef struct mqb_support {
    uint32_t struct_size;
    uint32_t flags;        /* as in mqb_promises */
    uint32_t dispositions; /* as in mqb_promises */
    uint32_t reserved;
} mqb_support;

#ifdef __cplusplus
}
#endif
#endif
