/* structures: those of the MQI for objects and messages, on little-endian 64-bit Linux, declared from the published facts of the interface. Names are
 * those of IBM's reference, which says what each field means. In C++ fields have their initial values. Not to be mixed with IBM's own headers. */
#ifndef MQB_IBMMQ_STRUCTURES_H
#define MQB_IBMMQ_STRUCTURES_H
#include <assert.h>
#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
#define MQI_INITIAL(...) = __VA_ARGS__
#else
#define MQI_INITIAL(...)
#endif
#define MQI_LAYOUT(type, size, last, offset) static_assert(sizeof(type) == size && offsetof(type, last) == offset, #type)

typedef int32_t MQLONG, MQHCONN, MQHOBJ;
typedef int64_t MQHMSG;

typedef struct MQCHARV {
    void *VSPtr MQI_INITIAL(nullptr);
    MQLONG VSOffset MQI_INITIAL(0);
    MQLONG VSBufSize MQI_INITIAL(0);
    MQLONG VSLength MQI_INITIAL(0);
    MQLONG VSCCSID MQI_INITIAL(-3);
} MQCHARV;
MQI_LAYOUT(MQCHARV, 24, VSCCSID, 20);

typedef struct MQMD {
    char StrucId[4] MQI_INITIAL({'M', 'D', ' ', ' '});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Report MQI_INITIAL(0);
    MQLONG MsgType MQI_INITIAL(8);
    MQLONG Expiry MQI_INITIAL(-1);
    MQLONG Feedback MQI_INITIAL(0);
    MQLONG Encoding MQI_INITIAL(546);
    MQLONG CodedCharSetId MQI_INITIAL(0);
    char Format[8] MQI_INITIAL({' ', ' ', ' ', ' ', ' ', ' ', ' ', ' '});
    MQLONG Priority MQI_INITIAL(-1);
    MQLONG Persistence MQI_INITIAL(2);
    unsigned char MsgId[24] MQI_INITIAL({});
    unsigned char CorrelId[24] MQI_INITIAL({});
    MQLONG BackoutCount MQI_INITIAL(0);
    char ReplyToQ[48] MQI_INITIAL({});
    char ReplyToQMgr[48] MQI_INITIAL({});
    char UserIdentifier[12] MQI_INITIAL({});
    unsigned char AccountingToken[32] MQI_INITIAL({});
    char ApplIdentityData[32] MQI_INITIAL({});
    MQLONG PutApplType MQI_INITIAL(0);
    char PutApplName[28] MQI_INITIAL({});
    char PutDate[8] MQI_INITIAL({});
    char PutTime[8] MQI_INITIAL({});
    char ApplOriginData[4] MQI_INITIAL({});
    /* version 2 */
    unsigned char GroupId[24] MQI_INITIAL({});
    MQLONG MsgSeqNumber MQI_INITIAL(1);
    MQLONG Offset MQI_INITIAL(0);
    MQLONG MsgFlags MQI_INITIAL(0);
    MQLONG OriginalLength MQI_INITIAL(-1);
} MQMD;
MQI_LAYOUT(MQMD, 364, OriginalLength, 360);

typedef struct MQOD {
    char StrucId[4] MQI_INITIAL({'O', 'D', ' ', ' '});
    MQLONG Version MQI_INITIAL(1);
    MQLONG ObjectType MQI_INITIAL(1);
    char ObjectName[48] MQI_INITIAL({});
    char ObjectQMgrName[48] MQI_INITIAL({});
    char DynamicQName[48] MQI_INITIAL({'A', 'M', 'Q', '.', '*'});
    char AlternateUserId[12] MQI_INITIAL({});
    /* version 2 */
    MQLONG RecsPresent MQI_INITIAL(0);
    MQLONG KnownDestCount MQI_INITIAL(0);
    MQLONG UnknownDestCount MQI_INITIAL(0);
    MQLONG InvalidDestCount MQI_INITIAL(0);
    MQLONG ObjectRecOffset MQI_INITIAL(0);
    MQLONG ResponseRecOffset MQI_INITIAL(0);
    void *ObjectRecPtr MQI_INITIAL(nullptr);
    void *ResponseRecPtr MQI_INITIAL(nullptr);
    /* version 3 */
    unsigned char AlternateSecurityId[40] MQI_INITIAL({});
    char ResolvedQName[48] MQI_INITIAL({});
    char ResolvedQMgrName[48] MQI_INITIAL({});
    /* version 4 */
    MQCHARV ObjectString MQI_INITIAL({});
    MQCHARV SelectionString MQI_INITIAL({});
    MQCHARV ResObjectString MQI_INITIAL({});
    MQLONG ResolvedType MQI_INITIAL(0);
} MQOD;
MQI_LAYOUT(MQOD, 424, ResolvedType, 416);

typedef struct MQGMO {
    char StrucId[4] MQI_INITIAL({'G', 'M', 'O', ' '});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
    MQLONG WaitInterval MQI_INITIAL(0);
    MQLONG Signal1 MQI_INITIAL(0);
    MQLONG Signal2 MQI_INITIAL(0);
    char ResolvedQName[48] MQI_INITIAL({});
    /* version 2 */
    MQLONG MatchOptions MQI_INITIAL(3);
    char GroupStatus MQI_INITIAL(' ');
    char SegmentStatus MQI_INITIAL(' ');
    char Segmentation MQI_INITIAL(' ');
    char Reserved1 MQI_INITIAL(' ');
    /* version 3 */
    unsigned char MsgToken[16] MQI_INITIAL({});
    MQLONG ReturnedLength MQI_INITIAL(-1);
    /* version 4 */
    MQLONG Reserved2 MQI_INITIAL(0);
    MQHMSG MsgHandle MQI_INITIAL(0);
} MQGMO;
MQI_LAYOUT(MQGMO, 112, MsgHandle, 104);

typedef struct MQPMO {
    char StrucId[4] MQI_INITIAL({'P', 'M', 'O', ' '});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
    MQLONG Timeout MQI_INITIAL(-1);
    MQLONG Context MQI_INITIAL(0);
    MQLONG KnownDestCount MQI_INITIAL(0);
    MQLONG UnknownDestCount MQI_INITIAL(0);
    MQLONG InvalidDestCount MQI_INITIAL(0);
    char ResolvedQName[48] MQI_INITIAL({});
    char ResolvedQMgrName[48] MQI_INITIAL({});
    /* version 2 */
    MQLONG RecsPresent MQI_INITIAL(0);
    MQLONG PutMsgRecFields MQI_INITIAL(0);
    MQLONG PutMsgRecOffset MQI_INITIAL(0);
    MQLONG ResponseRecOffset MQI_INITIAL(0);
    void *PutMsgRecPtr MQI_INITIAL(nullptr);
    void *ResponseRecPtr MQI_INITIAL(nullptr);
    /* version 3 */
    MQHMSG OriginalMsgHandle MQI_INITIAL(0);
    MQHMSG NewMsgHandle MQI_INITIAL(0);
    MQLONG Action MQI_INITIAL(0);
    MQLONG PubLevel MQI_INITIAL(9);
} MQPMO;
MQI_LAYOUT(MQPMO, 184, PubLevel, 180);

typedef struct MQSD {
    char StrucId[4] MQI_INITIAL({'S', 'D', ' ', ' '});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
    char ObjectName[48] MQI_INITIAL({});
    char AlternateUserId[12] MQI_INITIAL({});
    unsigned char AlternateSecurityId[40] MQI_INITIAL({});
    MQLONG SubExpiry MQI_INITIAL(-1);
    MQCHARV ObjectString MQI_INITIAL({});
    MQCHARV SubName MQI_INITIAL({});
    MQCHARV SubUserData MQI_INITIAL({});
    unsigned char SubCorrelId[24] MQI_INITIAL({});
    MQLONG PubPriority MQI_INITIAL(-3);
    unsigned char PubAccountingToken[32] MQI_INITIAL({});
    char PubApplIdentityData[32] MQI_INITIAL({});
    MQCHARV SelectionString MQI_INITIAL({});
    MQLONG SubLevel MQI_INITIAL(1);
    MQCHARV ResObjectString MQI_INITIAL({});
} MQSD;
MQI_LAYOUT(MQSD, 344, ResObjectString, 320);

typedef struct MQIMPO {
    char StrucId[4] MQI_INITIAL({'I', 'M', 'P', 'O'});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
    MQLONG RequestedEncoding MQI_INITIAL(546);
    MQLONG RequestedCCSID MQI_INITIAL(-3);
    MQLONG ReturnedEncoding MQI_INITIAL(546);
    MQLONG ReturnedCCSID MQI_INITIAL(0);
    MQLONG Reserved1 MQI_INITIAL(0);
    MQCHARV ReturnedName MQI_INITIAL({});
    char TypeString[8] MQI_INITIAL({});
} MQIMPO;
MQI_LAYOUT(MQIMPO, 64, TypeString, 56);

typedef struct MQSMPO {
    char StrucId[4] MQI_INITIAL({'S', 'M', 'P', 'O'});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
    MQLONG ValueEncoding MQI_INITIAL(546);
    MQLONG ValueCCSID MQI_INITIAL(-3);
} MQSMPO;
MQI_LAYOUT(MQSMPO, 20, ValueCCSID, 16);

typedef struct MQPD {
    char StrucId[4] MQI_INITIAL({'P', 'D', ' ', ' '});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
    MQLONG Support MQI_INITIAL(1);
    MQLONG Context MQI_INITIAL(0);
    MQLONG CopyOptions MQI_INITIAL(22);
} MQPD;
MQI_LAYOUT(MQPD, 24, CopyOptions, 20);

typedef struct MQRFH2 {
    char StrucId[4] MQI_INITIAL({'R', 'F', 'H', ' '});
    MQLONG Version MQI_INITIAL(2);
    MQLONG StrucLength MQI_INITIAL(36);
    MQLONG Encoding MQI_INITIAL(546);
    MQLONG CodedCharSetId MQI_INITIAL(-2);
    char Format[8] MQI_INITIAL({' ', ' ', ' ', ' ', ' ', ' ', ' ', ' '});
    MQLONG Flags MQI_INITIAL(0);
    MQLONG NameValueCCSID MQI_INITIAL(1208);
} MQRFH2;
MQI_LAYOUT(MQRFH2, 36, NameValueCCSID, 32);

typedef struct MQCMHO {
    char StrucId[4] MQI_INITIAL({'C', 'M', 'H', 'O'});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
} MQCMHO;

typedef struct MQDMHO {
    char StrucId[4] MQI_INITIAL({'D', 'M', 'H', 'O'});
    MQLONG Version MQI_INITIAL(1);
    MQLONG Options MQI_INITIAL(0);
} MQDMHO;

#endif
