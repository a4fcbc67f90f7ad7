/* calls: the types of the functions of the MQI that are used. Each ends with its completion code and its reason. */
#ifndef MQB_IBMMQ_CALLS_H
#define MQB_IBMMQ_CALLS_H
#include "connect_structures.h"
#include "constants.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef void mqi_connx(char *manager, MQCNO *, MQHCONN *, MQLONG *code, MQLONG *reason);
typedef void mqi_disc(MQHCONN *, MQLONG *code, MQLONG *reason);
typedef void mqi_open(MQHCONN, MQOD *, MQLONG options, MQHOBJ *, MQLONG *code, MQLONG *reason);
typedef void mqi_sub(MQHCONN, MQSD *, MQHOBJ *queue, MQHOBJ *subscription, MQLONG *code, MQLONG *reason);
typedef void mqi_put(MQHCONN, MQHOBJ, MQMD *, MQPMO *, MQLONG size, const void *data, MQLONG *code, MQLONG *reason);
typedef void mqi_put1(MQHCONN, MQOD *, MQMD *, MQPMO *, MQLONG size, const void *data, MQLONG *code, MQLONG *reason);
typedef void mqi_get(MQHCONN, MQHOBJ, MQMD *, MQGMO *, MQLONG room, void *data, MQLONG *size, MQLONG *code, MQLONG *reason);
typedef void mqi_syncpoint(MQHCONN, MQLONG *code, MQLONG *reason); /* MQCMIT, MQBACK */
typedef void mqi_inq(MQHCONN, MQHOBJ, MQLONG count, MQLONG *selectors, MQLONG number_count, MQLONG *numbers, MQLONG room, char *texts, MQLONG *code, MQLONG *reason);
typedef void mqi_crtmh(MQHCONN, MQCMHO *, MQHMSG *, MQLONG *code, MQLONG *reason);
typedef void mqi_dltmh(MQHCONN, MQHMSG *, MQDMHO *, MQLONG *code, MQLONG *reason);
typedef void mqi_setmp(MQHCONN, MQHMSG, MQSMPO *, MQCHARV *name, MQPD *, MQLONG type, MQLONG size, const void *value, MQLONG *code, MQLONG *reason);
typedef void mqi_inqmp(MQHCONN, MQHMSG, MQIMPO *, MQCHARV *name, MQPD *, MQLONG *type, MQLONG room, void *value, MQLONG *size, MQLONG *code, MQLONG *reason);

#ifdef __cplusplus
}
#endif
#endif
