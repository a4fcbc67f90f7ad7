# Set these variables in the environment or in .env:
#   C16_CONNECTION_PASSWORD: connection.password
#   C36_OFFSET_TOPIC: the worker's offset.storage.topic
#   C4_GTIDS: `gtids` in GET /connectors/c4/offsets, after the connector has stopped
#   C5_GTIDS: `gtids` in GET /connectors/c5/offsets, after the connector has stopped
routes:
  # The route continues in the slot debezium once the connector stops. Let the connector finish its snapshot
  #   first.
  # The changes of a partition go to the topic of its partitioned table, as with publish.via.partition.root.
  # ExtractNewRecordState turns a delete into a null value, as in Debezium 3.7. To drop it, as 2.7 does, add
  #   `delete.tombstone.handling.mode: drop`.
  c0:
    require: [ordered]
    on_error: stop
    input:
      postgres_cdc:
        url: postgres://127.0.0.1:5432/d
        username: u
        slot_name: debezium
        publication: dbz_publication
        start: earliest
        # Without this, a table is sent again when ALTER TABLE rewrites its rows.
        on_schema_change: warn
        # Without this, changes are sent during the snapshot.
        initial_snapshot: before_changes
        create_publication: true
        # A new publication needs each table to exist, with this spelling.
        tables: [public.a]
        format: debezium
        topic_prefix: p
        connect_schema: true
        # pg_logical_emit_message passes the steps too. Remove this if nothing reads PREFIX.message.
        logical_messages: true
      steps:
        - connect:
            value: connect_json
            transforms: [{type: ExtractNewRecordState}]
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1
      steps:
        - schema_registry:
            url: http://127.0.0.1:9
            connect_schema: true
            auto_register: true
            topic: "${metadata:cdc.topic}"

  # The route continues in the slot b once the connector stops. Let the connector finish its snapshot first.
  # The changes of a partition go to the topic of its partitioned table, as with publish.via.partition.root.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c1:
    require: [ordered]
    on_error: stop
    input:
      postgres_cdc:
        url: postgres://127.0.0.1:5432/d
        username: u
        slot_name: b
        publication: dbz_publication
        # Without this, a new capture reads the existing rows.
        start: latest
        create_publication: true
        format: debezium
        topic_prefix: p
        connect_schema: true
        # pg_logical_emit_message passes the steps too. Remove this if nothing reads PREFIX.message.
        logical_messages: true
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 3

  # plugin.name is not pgoutput, so the route needs a copy of the slot. Create the publication
  #   dbz_publication, let the connector confirm a later change, stop it, and run: SELECT
  #   pg_copy_logical_replication_slot('c', 'c_pgoutput', false, 'pgoutput'). Drop the old slot after the
  #   switch.
  # The changes of a partition go to the topic of its partitioned table, as with publish.via.partition.root.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c2:
    require: [ordered]
    on_error: stop
    input:
      postgres_cdc:
        url: postgres://127.0.0.1:5432/d
        username: u
        slot_name: c_pgoutput
        publication: dbz_publication
        # Without this, a new capture reads the existing rows.
        start: latest
        create_slot: false
        format: debezium
        topic_prefix: p
        connect_schema: true
        # pg_logical_emit_message passes the steps too. Remove this if nothing reads PREFIX.message.
        logical_messages: true
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1

  # The route continues in the slot d once the connector stops. Let the connector finish its snapshot first.
  # The changes of a partition go to the topic of its partitioned table, as with publish.via.partition.root.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c3:
    require: [ordered]
    on_error: stop
    input:
      postgres_cdc:
        url: postgres://127.0.0.1:5432/d
        username: u
        slot_name: d
        publication: dbz_publication
        snapshot_at_start: true
        start: earliest
        # Without this, a table is sent again when ALTER TABLE rewrites its rows.
        on_schema_change: warn
        # Without this, changes are sent during the snapshot.
        initial_snapshot: before_changes
        create_publication: true
        format: debezium
        topic_prefix: p
        connect_schema: true
        # pg_logical_emit_message passes the steps too. Remove this if nothing reads PREFIX.message.
        logical_messages: true
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1

  # The server needs GTIDs and binlog_row_metadata = FULL before the connector stops. For a new capture,
  #   remove start_gtids.
  # WARNING: the schema change topic p gets NO MORE RECORDS, although include.schema.changes is on by default.
  #   Do not switch if anything reads it.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c4:
    require: [ordered]
    on_error: stop
    input:
      mysql_cdc:
        url: mysql://127.0.0.1:3306/information_schema
        username: u
        tables: ["*.*"]
        start: earliest
        # Without this, a table is sent again when ALTER TABLE rewrites its rows.
        on_schema_change: warn
        start_gtids: "${C4_GTIDS}"
        format: debezium
        topic_prefix: p
        connect_schema: true
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1

  # The server needs GTIDs and binlog_row_metadata = FULL before the connector stops. For a new capture,
  #   remove start_gtids.
  # WARNING: the schema change topic p gets NO MORE RECORDS, although include.schema.changes is on by default.
  #   Do not switch if anything reads it.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c5:
    require: [ordered]
    on_error: stop
    input:
      mysql_cdc:
        url: mysql://127.0.0.1:3306/information_schema
        username: u
        tables: ["*.*"]
        # Without this, a new capture reads the existing rows.
        start: latest
        start_gtids: "${C5_GTIDS}"
        format: debezium
        topic_prefix: p
        connect_schema: true
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1

  # Debezium's offset does not carry over. Before you stop the connector, run: mqbridge checkpoint set ROUTE
  #   FILE --to now.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c6:
    require: [ordered]
    on_error: stop
    input:
      mongodb:
        url: mongodb://127.0.0.1:9
        group: c6
        format: debezium
        topic_prefix: p
        connect_schema: true
        database: d
        collection: c
      steps:
        # Without this, a record's timestamp is the time of its change.
        - metadata: {remove: [timestamp]}
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1

  # Debezium's offset does not carry over. Before you stop the connector, run: mqbridge checkpoint set ROUTE
  #   FILE --to now.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c7:
    require: [ordered]
    on_error: stop
    input:
      mongodb:
        url: mongodb://127.0.0.1:9
        start: latest
        group: c7
        format: debezium
        topic_prefix: p
        connect_schema: true
        database: d
        collection: c
      steps:
        # Without this, a record's timestamp is the time of its change.
        - metadata: {remove: [timestamp]}
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: "${metadata:cdc.topic}"
        partitioner: murmur2
        message_id_header: never
        partitions: 1

  c8:
    require: [ordered]
    on_error: stop
    input:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        # Write SCHEMA.NAME if it is outside the connection's default schema.
        table: a
        read_once: true
        reread_interval: 5000ms
        connect_record: with_schema
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: pa
        partitioner: murmur2
        message_id_header: never
        partitions: 3
        on_missing_key: no_key

  # Before the first start, run `mqbridge checkpoint set ROUTE FILE --to 'text:YYYY-MM-DD HH:MM:SS'`, with a
  #   UTC time just before `timestamp` in GET /connectors/c9/offsets. Otherwise all rows are sent again.
  c9:
    require: [ordered]
    on_error: stop
    input:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        # Write SCHEMA.NAME if it is outside the connection's default schema.
        table: a
        poll_interval: 5000ms
        cursor_column: at
        checkpoint_store: cursors.json
        cursor_delay: 1500ms
        group: c9
        connect_record: with_schema
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: pa
        partitioner: murmur2
        message_id_header: never
        partitions: 1
        on_missing_key: no_key

  # The route reads new rows with brief shared locks, so that it does not skip those of an open transaction.
  # Before the first start, run `mqbridge checkpoint set ROUTE FILE --to N`, with `incrementing` in GET
  #   /connectors/c10/offsets. Otherwise all rows are sent again.
  c10:
    require: [ordered]
    on_error: stop
    input:
      sqlx:
        url: mysql://127.0.0.1:9/d
        # Write SCHEMA.NAME if it is outside the connection's default schema.
        table: a
        poll_interval: 5000ms
        cursor_column: id
        checkpoint_store: cursors.json
        group: c10
        connect_record: with_schema
    output:
      kafka:
        url: "127.0.0.1:9"
        topic: pa
        partitioner: murmur2
        message_id_header: never
        partitions: 1
        topic_settings: {cleanup.policy: compact}
        on_missing_key: no_key

  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  # Dead letters have mqbridge's error headers instead of __connect.errors.*.
  c11:
    require: [ordered]
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c11
        consumer_options: {isolation.level: read_uncommitted}
    output:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        table: t
        columns: auto
        format: debezium
        key_from: none
        on_unknown_field: reject
        # Without this, a value that its column would round is an error.
        on_rounding: null
        # Without this, a date that is not ISO 8601 is an error.
        date_order: null
    dead_letters:
      stop_after: 0
      endpoint:
        kafka:
          url: "127.0.0.1:9"
          topic: dead
          partitioner: murmur2
          message_id_header: never
          partitions: 1
          topic_settings: {cleanup.policy: compact}

  # Columns that the route creates can have other types than the connector would choose.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c12:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: [a, b]
        group: connect-c12
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
    output:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        table: "${metadata:mqb.src.kafka_topic}"
        columns: auto
        format: debezium
        key: auto
        key_from: message_key
        create: true
        table_changes: [add_columns]
        on_rounding: warn
        stop_at_refusal: true
        quote_table: true
        # Without this, a field that gets no column is an error.
        on_unknown_field: warn
        # Without this, a date that is not ISO 8601 is an error.
        date_order: null
        # Without this, a topic cannot choose the schema.
        schemas: null
        # Without this, a tombstone deletes.
        on_delete: null

  # Columns that the route creates can have other types than the connector would choose.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c13:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: [a, b]
        group: connect-c13
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
    output:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        table: "s.${metadata:mqb.src.kafka_topic}"
        columns: auto
        format: debezium
        key: auto
        key_from: message_key
        on_delete: delete
        on_unknown_field: reject
        create: true
        table_changes: [create]
        on_rounding: warn
        stop_at_refusal: true
        quote_table: true
        # Without this, a date that is not ISO 8601 is an error.
        date_order: null
        # Without this, a topic cannot choose the schema.
        schemas: null

  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c14:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c14
        consumer_options: {isolation.level: read_uncommitted}
        source_metadata: true
    output:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        table: t
        columns: auto
        format: debezium
        key: [__connect_topic, __connect_partition, __connect_offset]
        key_from: kafka_position
        on_unknown_field: reject
        stop_at_refusal: true
        # Without this, a value that its column would round is an error.
        on_rounding: null
        # Without this, a date that is not ISO 8601 is an error.
        date_order: null
        # Without this, a tombstone deletes.
        on_delete: null

  # Columns that the route creates can have other types than the connector would choose.
  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  c15:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: [a, b]
        group: connect-c15
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
    output:
      sqlx:
        url: postgresql://127.0.0.1:9/d
        table: '${expr:lower(replace(meta["mqb.src.kafka_topic"], ".", "_"))}'
        columns: auto
        format: debezium
        key: auto
        key_from: message_key
        create: true
        table_changes: [create, add_columns]
        lowercase_columns: true
        on_rounding: warn
        stop_at_refusal: true
        # Without this, a field that gets no column is an error.
        on_unknown_field: warn
        # Without this, a date that is not ISO 8601 is an error.
        date_order: null
        # Without this, a topic cannot choose the schema.
        schemas: null
        on_delete: ignore
        on_truncate: ignore

  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c16:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c16
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
      steps:
        - connect:
            key: connect_json
            key_to: string
            value: connect_json
            value_to: json
            fill_defaults: before
    output:
      elasticsearch:
        url: http://127.0.0.1:9
        basic_auth: [u, "${C16_CONNECTION_PASSWORD}"]
        index: t
        key: "${metadata:key}"
        version_field: "${metadata:mqb.src.kafka_offset}"
        # Without this, a tombstone deletes.
        on_delete: null

  # The Protobuf value becomes its standard JSON, in which 64-bit integers and timestamps are strings.
  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c17:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c17
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
      steps:
        - schema_registry:
            url: http://127.0.0.1:9
            # Without this, Protobuf's 64-bit integers are numbers.
            int64_numbers: false
    output:
      elasticsearch:
        url: http://127.0.0.1:9
        index: t
        key: "t+${metadata:mqb.src.kafka_partition}+${metadata:mqb.src.kafka_offset}"
        # Without this, a tombstone deletes.
        on_delete: null

  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c18:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c18
        consumer_options: {isolation.level: read_uncommitted}
        source_metadata: true
      steps:
        - connect: {value: connect_json, value_to: json, fill_defaults: before}
    output:
      elasticsearch: {url: "http://127.0.0.1:9", index: t, generate_ids: true}

  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c19:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c19
        consumer_options: {isolation.level: read_uncommitted}
        source_metadata: true
      steps:
        - connect:
            key: connect_json
            key_to: string
            value: connect_json
            value_to: json
            fill_defaults: before
    output:
      elasticsearch:
        url: http://127.0.0.1:9
        index: t
        mode: update
        key: "${metadata:key}"
        on_delete: delete

  # Objects keep their directories and extension, but get other names. They end by size and time, not by
  #   flush.size.
  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c20:
    require: [at_least_once]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c20
        consumer_options: {isolation.level: read_uncommitted}
        source_metadata: true
      steps:
        - connect: {value: connect_json, value_to: json, fill_defaults: before}
        - {filter: 'not $tombstone or error("a tombstone cannot be stored")'}
    output:
      s3:
        url: s3://b/topics
        key_prefix: 't/f=${expr:$root["f"] ?? "null"}'
        name_by: source_position
        position_index: true
        format: jsonl
        compression: gzip
        extension: json.gz
        # Without this, the values in directory names are percent-encoded.
        escape_partitions: false
        rolling: {every: "1m"}
        region: us-west-2
        endpoint_url: http://127.0.0.1:9

  # Objects keep their directories and extension, but get other names. They end by size and time, not by
  #   flush.size.
  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c21:
    require: [at_least_once]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c21
        consumer_options: {isolation.level: read_uncommitted}
        source_metadata: true
      steps:
        - connect: {value: connect_json, value_to: json, fill_defaults: before}
        - {filter: 'not $tombstone or error("a tombstone cannot be stored")'}
    output:
      s3:
        url: s3://b/topics
        key_prefix: 't/${expr:now().tz("UTC").startOf("day").format("year=%Y/month=%m/day=%d") | raw}'
        date_partition: false
        format: jsonl
        extension: json
        # Without this, the values in directory names are percent-encoded.
        escape_partitions: false
        rolling: {every: "1m"}
        region: us-west-2
        endpoint_url: http://127.0.0.1:9

  # As with enhanced.avro.schema.support=false, an Avro enum is stored as a string and a fixed as bytes. The
  #   schema loses its aliases, its docs and the logical types that Connect lacks, such as timestamp-micros.
  # Objects keep their directories and extension, but get other names. They end by size and time, not by
  #   flush.size.
  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c22:
    require: [at_least_once]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c22
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
      steps:
        - schema_registry: {url: "http://127.0.0.1:9", connect_schema: true}
        - {filter: 'not $tombstone or error("a tombstone cannot be stored")'}
    output:
      s3:
        url: s3://b/topics
        key_prefix: "t/partition=${metadata:mqb.src.kafka_partition}"
        name_by: source_position
        position_index: true
        format: avro
        escape_partitions: false
        rolling: {every: "1m"}
        region: us-west-2
        endpoint_url: http://127.0.0.1:9

  # Objects keep their directories and extension, but get other names. They end by size and time, not by
  #   flush.size.
  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c23:
    require: [at_least_once]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c23
        source_metadata: true
        consumer_options: {isolation.level: read_uncommitted}
      steps: [{filter: 'not $tombstone or error("a tombstone cannot be stored")'}]
    output:
      s3:
        url: s3://b/topics
        key_prefix: "t/partition=${metadata:mqb.src.kafka_partition}"
        name_by: source_position
        position_index: true
        format: lines
        extension: gz
        # Without this, the extension selects a compression.
        compression: none
        # Without this, the values in directory names are percent-encoded.
        escape_partitions: false
        rolling: {every: "1m"}
        region: us-west-2
        endpoint_url: http://127.0.0.1:9

  # Before the first run, set the position to the `_id` of the connector's offset: mqbridge checkpoint set c24
  #   FILE --to '{"token": ID}'.
  c24:
    require: [ordered]
    on_error: stop
    input:
      mongodb:
        url: mongodb://127.0.0.1:9
        database: d
        collection: c
        group: c24
        start: latest
        format: change_event
      steps:
        # Without this, a record's timestamp is the time of its change.
        - metadata: {remove: [timestamp]}
        - connect: {key: line, key_to: connect_json, value: line, value_to: connect_json}
    output:
      kafka: {url: "127.0.0.1:9", topic: d.c, partitioner: murmur2, message_id_header: never, partitions: 3}

  # Before the first run, set the position to the `_id` of the connector's offset: mqbridge checkpoint set c25
  #   FILE --to '{"token": ID}'.
  c25:
    require: [ordered]
    on_error: stop
    input:
      mongodb: {url: "mongodb://127.0.0.1:9", database: d, collection: c, group: c25, format: change_event}
      steps:
        # Without this, a record's timestamp is the time of its change.
        - metadata: {remove: [timestamp]}
        - connect: {key: line, key_to: connect_json, value: line, value_to: connect_json}
    output:
      kafka: {url: "127.0.0.1:9", topic: d.c, partitioner: murmur2, message_id_header: never, partitions: 1}

  # A NULL stays null, where JsonConverter uses the column's default. For that, import with
  #   value.converter.replace.null.with.default=true.
  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c26:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c26
        consumer_options: {isolation.level: read_uncommitted}
    output:
      mongodb: {url: "mongodb://127.0.0.1:9", database: d, collection: t, format: connect}

  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c27:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c27
        consumer_options: {isolation.level: read_uncommitted}
        source_metadata: true
      steps:
        - connect: {value: connect_json, value_to: json, fill_defaults: before}
    output:
      mongodb: {url: "mongodb://127.0.0.1:9", database: d, collection: t, format: change_event}

  # If a message has properties, their MQRFH2 header is not part of the record's value.
  c28:
    require: [ordered]
    on_error: stop
    input:
      ibmmq: {url: "127.0.0.1(9)", channel: C, queue_manager: QM1, queue: Q, convert: false}
      steps:
        - metadata:
            remove: ["*"]
            set: {key: "", kafka.key_form: "null"}
    output:
      kafka: {url: "127.0.0.1:9", topic: t, partitioner: murmur2, message_id_header: never, partitions: 3}

  c29:
    require: [ordered]
    on_error: stop
    input:
      ibmmq: {url: "127.0.0.1(9)", channel: C, queue_manager: QM1, queue: Q, target: jms}
      steps:
        - metadata:
            remove: ["*"]
            set: {key: "", kafka.key_form: "null"}
    output:
      kafka: {url: "127.0.0.1:9", topic: t, partitioner: murmur2, message_id_header: never, partitions: 3}

  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c30:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c30
        consumer_options: {isolation.level: read_uncommitted}
    output:
      ibmmq:
        url: "127.0.0.1(9)"
        channel: C
        queue_manager: QM1
        queue: Q
        target: mq
        properties: false
        new_message_id: true
      steps:
        - metadata: {remove: ["*"]}

  # The route stops at a record that its output refuses, but later records of that batch may already be
  #   written.
  c31:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c31
        consumer_options: {isolation.level: read_uncommitted}
    output:
      ibmmq:
        url: "127.0.0.1(9)"
        channel: C
        queue_manager: QM1
        queue: Q
        target: jms
        format: MQSTR
        properties: false
        new_message_id: true
      steps:
        - metadata: {remove: ["*"]}

  # Unlike Connect, the route does not end a line at a CR without an LF.
  c32:
    require: [ordered]
    on_error: stop
    input:
      file: {path: "-", format: lines, keep_empty_lines: true}
      steps:
        - transform: {expression: 'trimSuffix($text, "\r")', format: text}
        - metadata:
            remove: ["*"]
            set: {key: "", kafka.key_form: "null"}
    output:
      kafka: {url: "127.0.0.1:9", topic: t, partitioner: murmur2, message_id_header: never, partitions: 3}

  # The first run reads the file from its beginning, because Connect's position does not carry over.
  # Unlike Connect, the route does not end a line at a CR without an LF.
  c33:
    require: [ordered]
    on_error: stop
    input:
      file:
        path: in.gz
        format: lines
        keep_empty_lines: true
        resume: true
        group: connect
        position_in_state_dir: true
        # Without this, the extension selects a compression.
        compression: none
      steps:
        - transform: {expression: 'trimSuffix($text, "\r")', format: text}
        - metadata:
            remove: ["*"]
            set: {key: "", kafka.key_form: "null"}
    output:
      kafka: {url: "127.0.0.1:9", topic: t, partitioner: murmur2, message_id_header: never, partitions: 1}

  c34:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c34
        consumer_options: {isolation.level: read_uncommitted}
    output:
      file: {path: "-", format: lines}
      steps:
        - transform: {expression: '$tombstone ? "null" : $bytes', format: bytes}

  c35:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:9"
        topic: t
        group: connect-c35
        consumer_options: {isolation.level: read_uncommitted}
    output:
      file:
        path: out.csv.gz
        format: lines
        # Without this, the extension selects a compression.
        compression: none
        verbatim: true
      steps:
        - transform: {expression: '$tombstone ? "null" : $bytes', format: bytes}

  # The route skips aborted transactions, which MirrorMaker copies. To copy them, import with
  #   source.consumer.isolation.level=read_uncommitted.
  # The route copies no ACLs, and writes no heartbeat or checkpoint topics.
  c36:
    require: [ordered]
    on_error: stop
    input:
      kafka:
        url: "127.0.0.1:1"
        group: mirror-c36
        topic: "^.*$"
        mirror:
          exclude: ['(.*\.)?target\..*']
          # Continues after MirrorMaker's position. If it never ran, remove the mirrormaker_ options; keep `mirror: {}`.
          mirrormaker_alias: source
          mirrormaker_topic: "${C36_OFFSET_TOPIC}"
    output:
      kafka:
        url: "127.0.0.1:9"
        mirror: {prefix: source., origin_header: false, replication_factor: 2}
