// calls: what the library exports. The variable MQB_TEST_MQI names the folder of its queue manager.
#pragma once

#include <mqb/ibmmq/calls.h>

#pragma GCC visibility push(default)
extern "C" {
mqi_connx MQCONNX;
mqi_disc MQDISC;
mqi_open MQOPEN;
mqi_sub MQSUB;
mqi_put MQPUT;
mqi_put1 MQPUT1;
mqi_get MQGET;
mqi_syncpoint MQCMIT, MQBACK;
mqi_inq MQINQ;
mqi_crtmh MQCRTMH;
mqi_dltmh MQDLTMH;
mqi_setmp MQSETMP;
mqi_inqmp MQINQMP;
}
#pragma GCC visibility pop
