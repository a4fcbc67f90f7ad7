/* route.h: an optional table of the host, with settings of an instance's route. Ask table_of for it, with an empty plugin name. */
#ifndef MQB_ROUTE_H
#define MQB_ROUTE_H
#include "host.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_ROUTE_SETTINGS_ID "mqb.route_settings"

typedef struct mqb_route_settings {
    uint32_t struct_size;
    uint32_t reserved;
    /* [any] The number of sends that the route starts before the first is confirmed; at least 1. */
    uint32_t (*send_window)(mqb_host *host);
} mqb_route_settings;

#ifdef __cplusplus
}
#endif
#endif
