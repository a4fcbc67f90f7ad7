/* User exits for programs that share a queue: each message begins with an eight-character transaction code, which is also its CorrelId.
 *
 *   ibmmq: {…, exit: transaction_code, exit_data: ORDERS01}
 *
 * An output adds the code. An input receives only the messages with its code, and removes the code. */
#include <mqb/ibmmq/exits.h>
#include <mqb/plugin.h>

#include <stdlib.h>
#include <string.h>

enum { code_size = 8 };

typedef struct transaction {
    char code[code_size];
    char *body; /* the body of the last put */
} transaction;

static const char *create(const char *data, void **self) {
    if (strlen(data) != code_size) return "exit_data must be a code of eight characters";
    transaction *made = calloc(1, sizeof *made);
    if (!made) return "out of memory";
    memcpy(made->code, data, code_size);
    *self = made;
    return NULL;
}

static void destroy(void *self) {
    free(((transaction *)self)->body);
    free(self);
}

static void correlate(const transaction *of, MQMD *descriptor) {
    memset(descriptor->CorrelId, 0, sizeof descriptor->CorrelId);
    memcpy(descriptor->CorrelId, of->code, code_size);
}

static const char *before_put(void *self, MQMD *descriptor, MQPMO *options, mqb_ibmmq_body *body) {
    transaction *of = self;
    if (body->size == 0) return "a transaction needs data";
    char *longer = realloc(of->body, code_size + body->size);
    if (!longer) return "out of memory";
    memcpy(longer, of->code, code_size);
    memcpy(longer + code_size, body->data, body->size);
    body->data = of->body = longer;
    body->size += code_size;
    correlate(of, descriptor);
    options->Options |= MQPMO_NEW_MSG_ID;
    return NULL;
}

static void before_get(void *self, MQMD *descriptor, MQGMO *options) {
    correlate(self, descriptor);
    options->MatchOptions = MQMO_MATCH_CORREL_ID;
}

static const char *after_get(void *self, MQMD *descriptor, const MQGMO *options, mqb_ibmmq_body *body) {
    (void)options;
    if (body->size < code_size || memcmp(body->data, ((transaction *)self)->code, code_size) != 0) return "the message does not begin with its code";
    body->data += code_size;
    body->size -= code_size;
    memset(descriptor->CorrelId, 0, sizeof descriptor->CorrelId);
    return NULL;
}

static const void *table(mqb_text id) {
    static const mqb_ibmmq_exits exits = {sizeof exits, 0, create, destroy, before_put, before_get, after_get};
    return id.size == strlen(MQB_IBMMQ_EXITS_ID) && memcmp(id.data, MQB_IBMMQ_EXITS_ID, id.size) == 0 ? &exits : NULL;
}

#define TEXT(literal) {literal, sizeof literal - 1}

const mqb_plugin *mqb_plugin_v1(void) {
    static const mqb_plugin plugin = {sizeof plugin, MQB_ABI_DRAFT, TEXT("transaction_code"), TEXT("1.0.0"), TEXT("Apache-2.0"), NULL, 0, 0, table};
    return &plugin;
}
