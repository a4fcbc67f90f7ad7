/* format.h: an optional table through which a plugin adds a file format to every endpoint that reads or writes files.

   The format has the name of its plugin. An endpoint gets the table inside its create, with table_of(name, MQB_FORMAT_ID), creates
   one instance, and opens a reader or a writer of that instance for each file, object or body.

   Every function is synchronous and blocks only in the source or sink. One that fails passes the reason to `explain`, without the
   file's name, which the caller adds. If a source or sink fails, the function returns that status. Readers and writers of one instance
   may be used concurrently, and are freed before it. Arguments are borrowed for the call unless stated otherwise. */
#ifndef MQB_FORMAT_H
#define MQB_FORMAT_H
#include "service.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MQB_FORMAT_ID "mqb.format"

/* Flags of a format. */
enum {
    MQB_FORMAT_APPENDABLE = 1,  /* two files, concatenated, are one valid file */
    MQB_FORMAT_COMPRESSES = 2,  /* it applies `compression` itself, so the endpoint does not */
    MQB_FORMAT_RANGED_READS = 4 /* it reads at any offset; otherwise no read starts before the end of the previous one */
};

typedef struct mqb_format_settings {
    uint32_t struct_size;
    uint32_t side;        /* MQB_SIDE_CONSUMER to read, MQB_SIDE_PUBLISHER to write */
    mqb_text options;     /* JSON: the endpoint's `format_options`, possibly without defaults; empty: none */
    mqb_text compression; /* with COMPRESSES: "none", "gzip", "zstd", "lz4" or another name; empty: the format's default */
    mqb_text_sink warn;   /* [any] Logs a warning. Valid until free; `put` may be null */
} mqb_format_settings;

/* The bytes of one file. */
typedef struct mqb_byte_source {
    uint32_t struct_size;
    uint32_t reserved;
    void *self;
    uint64_t size;
    /* [call] Inside open, read and learn, on their thread. Fills all of `out`. The range must end within `size`. */
    mqb_status (*read_at)(void *self, uint64_t offset, void *out, size_t size);
} mqb_byte_source;

typedef struct mqb_byte_sink {
    uint32_t struct_size;
    uint32_t reserved;
    void *self;
    /* [call] Inside begin, append and finish, on their thread. Takes all the bytes. */
    mqb_status (*write)(void *self, const void *data, size_t size);
} mqb_byte_sink;

typedef struct mqb_format_record {
    uint32_t struct_size;
    uint32_t reserved;
    mqb_text payload;   /* any bytes; a row is a JSON object */
    mqb_text rejection; /* not empty: why the record is malformed; the payload is then what could be read of it */
    /* `open` continues behind this record when given this value, also in later versions of the plugin. It is above 0, and above
       that of the previous record: a byte offset or a row count, for example. */
    uint64_t position;
} mqb_format_record;

/* Receives the records of one read. */
typedef struct mqb_format_batch {
    uint32_t struct_size;
    uint32_t max_records; /* at least 1 */
    uint64_t max_bytes;   /* the read ends with the record that reaches this many payload bytes; 0: no limit */
    void *self;
    /* [call] Inside read, on its thread. A status other than OK fails the read. */
    mqb_status (*put)(void *self, const mqb_format_record *record);
    /* [call] Inside read, on its thread. States the types of the records that this read puts afterwards, in the notation of the
       metadata entry `mqb.types`; empty: none. Null, or beyond struct_size, if the caller does not use types. */
    mqb_status (*set_types)(void *self, mqb_text types);
    /* [call] Inside read, on its thread. Lets this read return OK without a record, so that skipping much data takes several short
       reads. Null, or beyond struct_size, if the caller does not support that. */
    void (*pause)(void *self);
} mqb_format_batch;

/* Flags of `begin`. */
enum {
    /* This is the instance's only file. After NEEDS_NEW_FILE the caller discards it, begins again and repeats all accepted records,
       so the format may also change the type of a column. */
    MQB_FORMAT_REWRITABLE = 1
};

/* Outcomes of `append`. Only ACCEPTED adds the record to the file. The writer remains usable after each. */
enum {
    MQB_FORMAT_ACCEPTED = 0,
    MQB_FORMAT_REFUSED = 1,       /* the record does not fit the format, and `explain` got the reason */
    MQB_FORMAT_NEEDS_NEW_FILE = 2 /* a file that begins after this call can take it; never the outcome of a file's first record */
};

/* A format that cannot read leaves open, read and free_reader null. One that cannot write does so from begin to free_writer. */
typedef struct mqb_format {
    uint32_t struct_size;
    uint32_t flags;
    mqb_text name;       /* of the plugin */
    mqb_text extensions; /* in lower case, separated by spaces, the usual one first: ".parquet .parq" */
    mqb_text media_type;
    mqb_text schema;     /* of the options, as in mqb_factory, without templates and children */

    /* [any] No I/O and no threads, because `check` also validates options with it. BAD_CONFIG: the settings are invalid. */
    mqb_status (*create)(const mqb_format_settings *settings, mqb_text_sink explain, void **instance);
    void (*free)(void *instance); /* [any] */

    /* [any] position: 0, or that of a record of this file. The source stays valid until free_reader. REJECTED: a malformed file. */
    mqb_status (*open)(void *instance, const mqb_byte_source *source, uint64_t position, mqb_text_sink explain, void **reader);
    /* [serial] OK: a record was put, or `pause` was called. END: none is left, and none was put. REJECTED: the rest of the file is
       malformed. Records that were put before a failure are valid. Only free_reader follows a failure. */
    mqb_status (*read)(void *reader, const mqb_format_batch *batch, mqb_text_sink explain);
    void (*free_reader)(void *reader); /* [serial] */

    /* [any] The sink stays valid until free_writer. */
    mqb_status (*begin)(void *instance, const mqb_byte_sink *sink, uint32_t flags, mqb_text_sink explain, void **writer);
    /* [serial] OK: `outcome` is set. After any other status the file is unusable, and only free_writer follows. */
    mqb_status (*append)(void *writer, mqb_text payload, mqb_text_sink explain, int32_t *outcome);
    /* [serial] About how many bytes of accepted records are held in memory and have not reached the sink. */
    uint64_t (*buffered)(void *writer);
    /* [serial] OK: the sink has a complete file, even if it has no record. Only free_writer follows. */
    mqb_status (*finish)(void *writer, mqb_text_sink explain);
    void (*free_writer)(void *writer); /* [serial] Also without finish. Writes nothing. */

    /* The writers of an instance share its state, such as an inferred schema. These functions carry it over a restart. Each may be
       null. load_state and learn are called only while no writer is open; REJECTED leaves the state unchanged. */
    /* [any] Passes the state, as UTF-8 text, to `state` once. */
    mqb_status (*save_state)(void *instance, mqb_text_sink state, mqb_text_sink explain);
    /* [serial] Continues with a saved state. */
    mqb_status (*load_state)(void *instance, mqb_text state, mqb_text_sink explain);
    /* [serial] Continues with the state of an existing file. */
    mqb_status (*learn)(void *instance, const mqb_byte_source *source, mqb_text_sink explain);

    /* [serial] May be null. Replaces `append` for a record that has types, which are its unchecked metadata entry `mqb.types`. */
    mqb_status (*append_typed)(void *writer, mqb_text payload, mqb_text types, mqb_text_sink explain, int32_t *outcome);
} mqb_format;

#ifdef __cplusplus
}
#endif
#endif
