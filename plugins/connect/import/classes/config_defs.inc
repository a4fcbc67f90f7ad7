// Generated from the jars' ConfigDefs by plugins/connect/tests/config_defs_test.py.
{"ByLogicalTableRouter",
 "key.enforce.uniqueness=true key.field.regex= key.field.replacement= logical.destination.cache.size=16 logical.table.cache.size=16 "
 "topic.regex= topic.replacement= "},
{"Cast",
 "replace.null.with.default=true spec= "},
{"DropHeaders",
 "headers= "},
{"EventRouter",
 "route.by.field=aggregatetype route.tombstone.on.empty.payload=false route.topic.regex "
 "route.topic.replacement=outbox.event.${routedByValue} table.expand.json.payload=false table.field.additional.missing=error "
 "table.field.event.id=id table.field.event.key=aggregateid table.field.event.payload=payload table.field.event.schema.version= "
 "table.field.event.timestamp= table.field.event.type=type table.fields.additional.error.on.missing=true "
 "table.fields.additional.placement= table.json.payload.empty.array.behavior=ignore table.json.payload.null.behavior=ignore "
 "table.op.invalid.behavior=warn tracing.operation.name=debezium-read tracing.span.context.field=tracingspancontext "
 "tracing.with.context.field.only=false "},
{"ExtractField",
 "field.syntax.version=V1 field= replace.null.with.default=true "},
{"ExtractNewRecordState",
 "add.fields.prefix=__ add.fields= add.headers.prefix=__ add.headers= delete.handling.mode=drop "
 "delete.tombstone.handling.mode=tombstone drop.fields.from.key=false drop.fields.header.name= drop.fields.keep.schema.compatible=true "
 "drop.tombstones=true route.by.field= "},
{"Flatten",
 "delimiter=. "},
{"HasHeaderKey",
 "name= "},
{"HeaderFrom",
 "fields= headers= operation= replace.null.with.default=true "},
{"HoistField",
 "field= "},
{"InsertField",
 "offset.field= partition.field= replace.null.with.default=true static.field= static.value= timestamp.field= topic.field= "},
{"InsertHeader",
 "header= value.literal= "},
{"JsonConverter",
 "converter.type= decimal.format=BASE64 replace.null.with.default=true schemas.cache.size=1000 schemas.enable=true "},
{"MaskField",
 "fields= replace.null.with.default=true replacement= "},
{"RegexRouter",
 "regex= replacement= "},
{"ReplaceField",
 "exclude= include= renames= replace.null.with.default=true "},
{"SetSchemaMetadata",
 "replace.null.with.default=true schema.name= schema.version= "},
{"StringConverter",
 "converter.encoding=UTF-8 converter.type= "},
{"TimestampConverter",
 "field= format= replace.null.with.default=true target.type= unix.precision=milliseconds "},
{"TimestampRouter",
 "timestamp.format=yyyyMMdd topic.format=${topic}-${timestamp} "},
{"TopicNameMatches",
 "pattern= "},
{"ValueToKey",
 "fields= replace.null.with.default=true "},
{"com.mongodb.kafka.connect.MongoSinkConnector",
 "bulk.write.ordered=true change.data.capture.handler= collection= connection.ssl.keystore= connection.ssl.keystorePassword "
 "connection.ssl.truststore= connection.ssl.truststorePassword connection.uri database= delete.on.null.values=false "
 "delete.writemodel.strategy=com.mongodb.kafka.connect.sink.writemodel.strategy.DeleteOneDefaultStrategy "
 "document.id.strategy.overwrite.existing=false document.id.strategy.partial.key.projection.list= "
 "document.id.strategy.partial.key.projection.type= document.id.strategy.partial.value.projection.list= "
 "document.id.strategy.partial.value.projection.type= document.id.strategy.uuid.format=string "
 "document.id.strategy=com.mongodb.kafka.connect.sink.processor.id.strategy.BsonOidStrategy errors.log.enable=false "
 "errors.tolerance=none field.renamer.mapping field.renamer.regexp key.projection.list= key.projection.type=none max.batch.size=0 "
 "mongo.errors.log.enable=false mongo.errors.tolerance=none namespace.mapper.error.if.invalid=false "
 "namespace.mapper.key.collection.field= namespace.mapper.key.database.field= namespace.mapper.value.collection.field= "
 "namespace.mapper.value.database.field= namespace.mapper=com.mongodb.kafka.connect.sink.namespace.mapping.DefaultNamespaceMapper "
 "post.processor.chain=com.mongodb.kafka.connect.sink.processor.DocumentIdAdder provider= rate.limiting.every.n=0 "
 "rate.limiting.timeout=0 server.api.deprecation.errors=false server.api.strict=false server.api.version= "
 "timeseries.expire.after.seconds=0 timeseries.granularity= timeseries.metafield= timeseries.timefield.auto.convert.date.format "
 "timeseries.timefield.auto.convert.locale.language.tag= timeseries.timefield.auto.convert=false timeseries.timefield= "
 "topic.override.* topics.regex= topics= value.projection.list= value.projection.type=none "
 "writemodel.strategy=com.mongodb.kafka.connect.sink.writemodel.strategy.DefaultWriteModelStrategy "},
{"com.mongodb.kafka.connect.MongoSourceConnector",
 "batch.size=0 change.stream.document.key.as.key=true change.stream.full.document.before.change= change.stream.full.document= "
 "change.stream.show.expanded.events=false collation= collection= connection.ssl.keystore= connection.ssl.keystorePassword "
 "connection.ssl.truststore= connection.ssl.truststorePassword connection.uri copy.existing.allow.disk.use=true "
 "copy.existing.max.threads=2 copy.existing.namespace.regex= copy.existing.pipeline= copy.existing.queue.size=16000 "
 "copy.existing=false database= errors.deadletterqueue.topic.name= errors.log.enable=false errors.tolerance=none "
 "heartbeat.interval.ms=0 heartbeat.topic.name=__mongodb_heartbeats mongo.errors.deadletterqueue.topic.name= "
 "mongo.errors.log.enable=false mongo.errors.tolerance=none offset.partition.name= output.format.key=json output.format.value=json "
 "output.json.formatter=com.mongodb.kafka.connect.source.json.formatter.DefaultJson output.schema.infer.value=false output.schema.key "
 "output.schema.value pipeline poll.await.time.ms=5000 poll.max.batch.size=1000 provider= "
 "publish.full.document.only.tombstone.on.delete=false publish.full.document.only=false server.api.deprecation.errors=false "
 "server.api.strict=false server.api.version= startup.mode.copy.existing.allow.disk.use=true startup.mode.copy.existing.max.threads=2 "
 "startup.mode.copy.existing.namespace.regex= startup.mode.copy.existing.pipeline= startup.mode.copy.existing.queue.size=16000 "
 "startup.mode.timestamp.start.at.operation.time= startup.mode= "
 "topic.mapper=com.mongodb.kafka.connect.source.topic.mapping.DefaultTopicMapper topic.namespace.map= topic.prefix= topic.separator=. "
 "topic.suffix= "},
{"io.debezium.connector.jdbc.JdbcSinkConnector",
 "batch.size=500 cloud.events.schema.name.pattern collection.name.format=${topic} "
 "collection.naming.strategy=io.debezium.sink.naming.DefaultCollectionNamingStrategy collection.table.format=${table} "
 "column.naming.strategy=io.debezium.connector.jdbc.naming.DefaultColumnNamingStrategy connection.password= "
 "connection.pool.acquire_increment=32 connection.pool.max_size=32 connection.pool.min_size=5 connection.pool.timeout=1800 "
 "connection.restart.on.errors=false connection.url= connection.username= database.time_zone=UTC delete.enabled=false "
 "dialect.postgres.postgis.schema=public dialect.sqlserver.identity.insert=false field.exclude.list= field.include.list= "
 "flush.max.retries=5 flush.retry.delay.ms=1000 insert.mode=insert primary.key.fields= primary.key.mode=none quote.identifiers=false "
 "schema.evolution=none table.name.format=${topic} table.naming.strategy=io.debezium.sink.naming.DefaultCollectionNamingStrategy "
 "truncate.enabled=false use.time.zone=UTC "},
{"io.debezium.connector.mariadb.MariaDbConnector",
 "bigint.unsigned.handling.mode=long binary.handling.mode=bytes binlog.buffer.size=0 binlog.net.read.timeout=0 "
 "binlog.net.write.timeout=0 column.exclude.list= column.include.list= column.mask.hash.* column.mask.with.* "
 "column.propagate.source.type= column.truncate.to.* connect.keep.alive.interval.ms=60000 connect.keep.alive.max.reconnect.attempts=0 "
 "connect.keep.alive=true connect.timeout.ms=30000 connection.validation.timeout.ms=60000 converters= custom.metric.tags= "
 "custom.sanitize.pattern database.exclude.list= database.hostname= database.include.list= database.initial.statements= "
 "database.password= database.port=3306 database.query.timeout.ms=600000 database.server.id= database.ssl.keystore.password= "
 "database.ssl.keystore= database.ssl.mode=disable database.ssl.truststore.password= database.ssl.truststore= database.user= "
 "datatype.propagate.source.type= decimal.handling.mode=precise enable.time.adjuster=true errors.max.retries=-1 "
 "event.converting.failure.handling.mode=warn event.deserialization.failure.handling.mode=fail "
 "event.processing.failure.handling.mode=fail executor.shutdown.timeout.ms=4000 extended.headers.enabled=true "
 "field.name.adjustment.mode=none gtid.ignore.on.recovery=false gtid.source.excludes= gtid.source.filter.dml.events=true "
 "gtid.source.includes= guardrail.collections.limit.action=warn guardrail.collections.max=0 heartbeat.action.query= "
 "heartbeat.interval.ms=0 heartbeat.topics.prefix=__debezium-heartbeat include.query=false include.schema.changes=true "
 "include.schema.comments=false inconsistent.schema.handling.mode=fail incremental.snapshot.allow.schema.changes=false "
 "incremental.snapshot.chunk.size=1024 incremental.snapshot.watermarking.strategy=INSERT_INSERT internal.advanced.metrics.enable=false "
 "internal.legacy.snapshot.max.threads=false internal.log.position.check.enable=true "
 "internal.offset.activity.monitor.interval.ms=600000 internal.signal.processor.semaphore.wait.ms=10000 "
 "internal.signal.synchronous.batch.size=10 internal.snapshot.scan.all.columns.force=false legacy.snapshot.max.threads=false "
 "max.batch.size=2048 max.queue.size.in.bytes=0 max.queue.size=8192 "
 "memory.management.schemas.class=io.debezium.relational.ConcurrentMapTableMappingStorage "
 "memory.management.tables.class=io.debezium.relational.ConcurrentMapTableMappingStorage message.key.columns= "
 "min.row.count.to.stream.results=1000 notification.enabled.channels= notification.http.allow.private.networks=false "
 "notification.http.retries=2 notification.http.timeout.ms=5000 notification.http.url= notification.sink.topic.name= "
 "openlineage.integration.config.file.path=./openlineage.yml openlineage.integration.dataset.kafka.bootstrap.servers= "
 "openlineage.integration.enabled=false openlineage.integration.job.description openlineage.integration.job.namespace= "
 "openlineage.integration.job.owners= openlineage.integration.job.tags= poll.interval.ms=500 post.processors= "
 "provide.transaction.metadata=false query.fetch.size=0 resolve.create.table.like.schema=false "
 "retriable.restart.connector.wait.ms=10000 schema.history.internal.memory.optimization=off "
 "schema.history.internal.skip.unparseable.ddl=false schema.history.internal.store.only.captured.databases.ddl=false "
 "schema.history.internal.store.only.captured.tables.ddl=false "
 "schema.history.internal=io.debezium.storage.kafka.history.KafkaSchemaHistory schema.name.adjustment.mode=none "
 "signal.data.collection= signal.emit.failure.backoff.ms=10000 signal.emit.failure.max.retries=0 signal.enabled.channels=source "
 "signal.poll.interval.ms=5000 skip.messages.without.change=false skipped.operations=t snapshot.delay.ms=0 snapshot.fetch.size= "
 "snapshot.include.collection.list= snapshot.lock.timeout.ms=10000 snapshot.locking.mode=minimal snapshot.max.threads.multiplier=1 "
 "snapshot.max.threads=1 snapshot.mode.configuration.based.snapshot.data=false "
 "snapshot.mode.configuration.based.snapshot.on.data.error=false snapshot.mode.configuration.based.snapshot.on.schema.error=false "
 "snapshot.mode.configuration.based.snapshot.schema=false snapshot.mode.configuration.based.start.stream=false "
 "snapshot.mode.custom.name= snapshot.mode=initial snapshot.query.mode.custom.name= snapshot.query.mode=select_all "
 "snapshot.select.statement.overrides= snapshot.tables.order.by.row.count=disabled "
 "sourceinfo.struct.maker=io.debezium.connector.mariadb.MariaDbSourceInfoStructMaker statistics.metrics.enabled=true "
 "streaming.delay.ms=0 table.exclude.list= table.ignore.builtin=true table.include.list= "
 "time.precision.mode=adaptive_time_microseconds tombstones.on.delete=true "
 "topic.naming.strategy=io.debezium.schema.SchemaTopicNamingStrategy topic.prefix= "
 "transaction.metadata.factory=io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory use.nongraceful.disconnect=false "},
{"io.debezium.connector.mongodb.MongoDbConnector",
 "capture.mode=change_streams_update_full collection.exclude.list= collection.include.list= connection.validation.timeout.ms=60000 "
 "converters= cursor.max.await.time.ms= custom.metric.tags= custom.sanitize.pattern database.exclude.list= database.include.list= "
 "errors.max.retries=-1 event.processing.failure.handling.mode=fail executor.shutdown.timeout.ms=4000 extended.headers.enabled=true "
 "field.exclude.list= field.renames= guardrail.collections.limit.action=warn guardrail.collections.max=0 heartbeat.interval.ms=0 "
 "heartbeat.topics.prefix=__debezium-heartbeat incremental.snapshot.watermarking.strategy=INSERT_INSERT "
 "internal.advanced.metrics.enable=false internal.log.position.check.enable=true internal.mongodb.allow.offset.invalidation=false "
 "max.batch.size=2048 max.queue.size.in.bytes=0 max.queue.size=8192 mongodb.authsource=admin mongodb.connect.timeout.ms=10000 "
 "mongodb.connection.string= mongodb.heartbeat.frequency.ms=10000 mongodb.password= mongodb.poll.interval.ms=30000 "
 "mongodb.server.selection.timeout.ms=30000 mongodb.socket.timeout.ms=0 mongodb.ssl.enabled=false "
 "mongodb.ssl.invalid.hostname.allowed=false mongodb.user= notification.enabled.channels= notification.sink.topic.name= "
 "openlineage.integration.config.file.path=./openlineage.yml openlineage.integration.dataset.kafka.bootstrap.servers= "
 "openlineage.integration.enabled=false openlineage.integration.job.description openlineage.integration.job.namespace= "
 "openlineage.integration.job.owners= openlineage.integration.job.tags= poll.interval.ms=500 post.processors= "
 "provide.transaction.metadata=false query.fetch.size=0 retriable.restart.connector.wait.ms=10000 schema.name.adjustment.mode=none "
 "signal.data.collection= signal.enabled.channels=source signal.poll.interval.ms=5000 skipped.operations=t "
 "snapshot.collection.filter.overrides= snapshot.delay.ms=0 snapshot.fetch.size= snapshot.include.collection.list= "
 "snapshot.max.threads=1 snapshot.mode.configuration.based.snapshot.data=false "
 "snapshot.mode.configuration.based.snapshot.on.data.error=false snapshot.mode.configuration.based.snapshot.on.schema.error=false "
 "snapshot.mode.configuration.based.snapshot.schema=false snapshot.mode.configuration.based.start.stream=false "
 "snapshot.mode.custom.name= snapshot.mode=initial sourceinfo.struct.maker=io.debezium.connector.mongodb.MongoDbSourceInfoStructMaker "
 "streaming.delay.ms=0 tombstones.on.delete=true topic.naming.strategy=io.debezium.schema.SchemaTopicNamingStrategy topic.prefix= "
 "transaction.metadata.factory=io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory "},
{"io.debezium.connector.mysql.MySqlConnector",
 "bigint.unsigned.handling.mode=long binary.handling.mode=bytes binlog.buffer.size=0 binlog.net.read.timeout=0 "
 "binlog.net.write.timeout=0 column.exclude.list= column.include.list= column.mask.hash.* column.mask.with.* "
 "column.propagate.source.type= column.truncate.to.* connect.keep.alive.interval.ms=60000 connect.keep.alive.max.reconnect.attempts=0 "
 "connect.keep.alive=true connect.timeout.ms=30000 connection.validation.timeout.ms=60000 converters= custom.metric.tags= "
 "custom.sanitize.pattern database.exclude.list= database.hostname= database.include.list= database.initial.statements= "
 "database.jdbc.driver=com.mysql.cj.jdbc.Driver database.password= database.port=3306 database.protocol=jdbc:mysql "
 "database.query.timeout.ms=600000 database.server.id= database.ssl.keystore.password= database.ssl.keystore= "
 "database.ssl.mode=preferred database.ssl.truststore.password= database.ssl.truststore= database.user= "
 "datatype.propagate.source.type= decimal.handling.mode=precise enable.time.adjuster=true errors.max.retries=-1 "
 "event.converting.failure.handling.mode=warn event.deserialization.failure.handling.mode=fail "
 "event.processing.failure.handling.mode=fail executor.shutdown.timeout.ms=4000 extended.headers.enabled=true "
 "field.name.adjustment.mode=none gtid.ignore.on.recovery=false gtid.source.excludes= gtid.source.filter.dml.events=true "
 "gtid.source.includes= guardrail.collections.limit.action=warn guardrail.collections.max=0 heartbeat.action.query= "
 "heartbeat.interval.ms=0 heartbeat.topics.prefix=__debezium-heartbeat include.query=false include.schema.changes=true "
 "include.schema.comments=false inconsistent.schema.handling.mode=fail incremental.snapshot.allow.schema.changes=false "
 "incremental.snapshot.chunk.size=1024 incremental.snapshot.watermarking.strategy=INSERT_INSERT internal.advanced.metrics.enable=false "
 "internal.legacy.snapshot.max.threads=false internal.log.position.check.enable=true "
 "internal.offset.activity.monitor.interval.ms=600000 internal.signal.processor.semaphore.wait.ms=10000 "
 "internal.signal.synchronous.batch.size=10 internal.snapshot.scan.all.columns.force=false legacy.snapshot.max.threads=false "
 "max.batch.size=2048 max.queue.size.in.bytes=0 max.queue.size=8192 "
 "memory.management.schemas.class=io.debezium.relational.ConcurrentMapTableMappingStorage "
 "memory.management.tables.class=io.debezium.relational.ConcurrentMapTableMappingStorage message.key.columns= "
 "min.row.count.to.stream.results=1000 notification.enabled.channels= notification.http.allow.private.networks=false "
 "notification.http.retries=2 notification.http.timeout.ms=5000 notification.http.url= notification.sink.topic.name= "
 "openlineage.integration.config.file.path=./openlineage.yml openlineage.integration.dataset.kafka.bootstrap.servers= "
 "openlineage.integration.enabled=false openlineage.integration.job.description openlineage.integration.job.namespace= "
 "openlineage.integration.job.owners= openlineage.integration.job.tags= poll.interval.ms=500 post.processors= "
 "provide.transaction.metadata=false query.fetch.size=0 resolve.create.table.like.schema=false "
 "retriable.restart.connector.wait.ms=10000 schema.history.internal.memory.optimization=off "
 "schema.history.internal.skip.unparseable.ddl=false schema.history.internal.store.only.captured.databases.ddl=false "
 "schema.history.internal.store.only.captured.tables.ddl=false "
 "schema.history.internal=io.debezium.storage.kafka.history.KafkaSchemaHistory schema.name.adjustment.mode=none "
 "signal.data.collection= signal.emit.failure.backoff.ms=10000 signal.emit.failure.max.retries=0 signal.enabled.channels=source "
 "signal.poll.interval.ms=5000 skip.messages.without.change=false skipped.operations=t snapshot.delay.ms=0 snapshot.fetch.size= "
 "snapshot.include.collection.list= snapshot.lock.timeout.ms=10000 snapshot.locking.mode=minimal snapshot.max.threads.multiplier=1 "
 "snapshot.max.threads=1 snapshot.mode.configuration.based.snapshot.data=false "
 "snapshot.mode.configuration.based.snapshot.on.data.error=false snapshot.mode.configuration.based.snapshot.on.schema.error=false "
 "snapshot.mode.configuration.based.snapshot.schema=false snapshot.mode.configuration.based.start.stream=false "
 "snapshot.mode.custom.name= snapshot.mode=initial snapshot.query.mode.custom.name= snapshot.query.mode=select_all "
 "snapshot.select.statement.overrides= snapshot.tables.order.by.row.count=disabled "
 "sourceinfo.struct.maker=io.debezium.connector.mysql.MySqlSourceInfoStructMaker statistics.metrics.enabled=true streaming.delay.ms=0 "
 "table.exclude.list= table.ignore.builtin=true table.include.list= time.precision.mode=adaptive_time_microseconds "
 "tombstones.on.delete=true topic.naming.strategy=io.debezium.schema.SchemaTopicNamingStrategy topic.prefix= "
 "transaction.metadata.factory=io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory "
 "unavailable.value.placeholder=__debezium_unavailable_value use.nongraceful.disconnect=false "},
{"io.debezium.connector.postgresql.PostgresConnector",
 "binary.handling.mode=bytes column.exclude.list= column.include.list= column.mask.hash.* column.mask.with.* "
 "column.propagate.source.type= column.truncate.to.* connection.validation.timeout.ms=60000 converters= custom.metric.tags= "
 "custom.sanitize.pattern database.dbname= database.exclude.list= database.hostname= database.include.list= "
 "database.initial.statements= database.password= database.port=5432 database.query.timeout.ms=600000 database.sslcert= "
 "database.sslfactory= database.sslkey= database.sslmode=prefer database.sslpassword= database.sslrootcert= database.tcpKeepAlive=true "
 "database.user= datatype.propagate.source.type= decimal.handling.mode=precise errors.max.retries=-1 "
 "event.converting.failure.handling.mode=warn event.processing.failure.handling.mode=fail executor.shutdown.timeout.ms=4000 "
 "extended.headers.enabled=true field.name.adjustment.mode=none flush.lsn.source=true guardrail.collections.limit.action=warn "
 "guardrail.collections.max=0 heartbeat.action.query= heartbeat.interval.ms=0 heartbeat.topics.prefix=__debezium-heartbeat "
 "hstore.handling.mode=json include.schema.comments=false include.unknown.datatypes=false "
 "incremental.snapshot.allow.schema.changes=false incremental.snapshot.chunk.size=1024 "
 "incremental.snapshot.watermarking.strategy=INSERT_INSERT internal.advanced.metrics.enable=false "
 "internal.legacy.snapshot.max.threads=false internal.log.position.check.enable=true "
 "internal.offset.activity.monitor.interval.ms=600000 internal.signal.processor.semaphore.wait.ms=10000 "
 "internal.signal.synchronous.batch.size=10 internal.snapshot.scan.all.columns.force=false interval.handling.mode=numeric "
 "legacy.snapshot.max.threads=false lsn.flush.mode= lsn.flush.timeout.action=fail lsn.flush.timeout.ms=30000 max.batch.size=2048 "
 "max.queue.size.in.bytes=0 max.queue.size=8192 "
 "memory.management.schemas.class=io.debezium.relational.ConcurrentMapTableMappingStorage "
 "memory.management.tables.class=io.debezium.relational.ConcurrentMapTableMappingStorage message.key.columns= "
 "message.prefix.exclude.list= message.prefix.include.list= notification.enabled.channels= "
 "notification.http.allow.private.networks=false notification.http.retries=2 notification.http.timeout.ms=5000 notification.http.url= "
 "notification.sink.topic.name= openlineage.integration.config.file.path=./openlineage.yml "
 "openlineage.integration.dataset.kafka.bootstrap.servers= openlineage.integration.enabled=false "
 "openlineage.integration.job.description openlineage.integration.job.namespace= openlineage.integration.job.owners= "
 "openlineage.integration.job.tags= plugin.name=decoderbufs poll.interval.ms=500 post.processors= provide.transaction.metadata=false "
 "publication.autocreate.mode=all_tables publication.name=dbz_publication publish.via.partition.root=false query.fetch.size=0 "
 "replica.identity.autoset.values= retriable.restart.connector.wait.ms=10000 schema.exclude.list= schema.include.list= "
 "schema.name.adjustment.mode=none schema.refresh.mode=columns_diff signal.data.collection= signal.emit.failure.backoff.ms=10000 "
 "signal.emit.failure.max.retries=0 signal.enabled.channels=source signal.poll.interval.ms=5000 skip.messages.without.change=false "
 "skipped.operations=t slot.drop.on.stop=false slot.failover=false slot.max.retries=6 slot.name=debezium slot.retry.delay.ms=10000 "
 "slot.stream.params= snapshot.delay.ms=0 snapshot.fetch.size= snapshot.include.collection.list= snapshot.isolation.mode=serializable "
 "snapshot.lock.timeout.ms=10000 snapshot.locking.mode.custom.name= snapshot.locking.mode=none snapshot.max.threads.multiplier=1 "
 "snapshot.max.threads=1 snapshot.mode.configuration.based.snapshot.data=false "
 "snapshot.mode.configuration.based.snapshot.on.data.error=false snapshot.mode.configuration.based.snapshot.on.schema.error=false "
 "snapshot.mode.configuration.based.snapshot.schema=false snapshot.mode.configuration.based.start.stream=false "
 "snapshot.mode.custom.name= snapshot.mode=initial snapshot.query.mode.custom.name= snapshot.query.mode=select_all "
 "snapshot.select.statement.overrides= snapshot.tables.order.by.row.count=disabled "
 "sourceinfo.struct.maker=io.debezium.connector.postgresql.PostgresSourceInfoStructMaker statistics.metrics.enabled=true "
 "status.update.interval.ms=10000 streaming.delay.ms=0 table.exclude.list= table.ignore.builtin=true table.include.list= "
 "time.precision.mode=adaptive tombstones.on.delete=true topic.naming.strategy=io.debezium.schema.SchemaTopicNamingStrategy "
 "topic.prefix= transaction.metadata.factory=io.debezium.pipeline.txmetadata.DefaultTransactionMetadataFactory "
 "unavailable.value.placeholder=__debezium_unavailable_value xmin.fetch.interval.ms=0 "},
{"org.apache.kafka.connect.file.FileStreamSinkConnector",
 "file= "},
{"org.apache.kafka.connect.file.FileStreamSourceConnector",
 "batch.size=2000 file= topic= "},
{"org.apache.kafka.connect.mirror.MirrorSourceConnector",
 "admin.timeout.ms=60000 config.action.reload=restart config.properties.exclude "
 "config.property.filter.class=org.apache.kafka.connect.mirror.DefaultConfigPropertyFilter connector.class= connector.plugin.version= "
 "consumer.poll.timeout.ms=1000 emit.offset-syncs.enabled=true enabled=true errors.log.enable=false errors.log.include.messages=false "
 "errors.retry.delay.max.ms=60000 errors.retry.timeout=0 errors.tolerance=none "
 "forwarding.admin.class=org.apache.kafka.clients.admin.ForwardingAdmin header.converter.plugin.version= header.converter= "
 "heartbeats.replication.enabled=true key.converter.plugin.version= key.converter= "
 "metric.reporters=org.apache.kafka.common.metrics.JmxReporter name= offset-syncs.topic.location=source "
 "offset-syncs.topic.replication.factor=3 offset.lag.max=100 predicates= refresh.topics.enabled=true "
 "refresh.topics.interval.seconds=600 replication.factor=2 "
 "replication.policy.class=org.apache.kafka.connect.mirror.DefaultReplicationPolicy "
 "replication.policy.internal.topic.separator.enabled=true replication.policy.separator=. sasl.client.callback.handler.class= "
 "sasl.jaas.config= sasl.kerberos.kinit.cmd=/usr/bin/kinit sasl.kerberos.min.time.before.relogin=60000 sasl.kerberos.service.name= "
 "sasl.kerberos.ticket.renew.jitter=0.05 sasl.kerberos.ticket.renew.window.factor=0.8 sasl.login.callback.handler.class= "
 "sasl.login.class= sasl.login.connect.timeout.ms= sasl.login.read.timeout.ms= sasl.login.refresh.buffer.seconds=300 "
 "sasl.login.refresh.min.period.seconds=60 sasl.login.refresh.window.factor=0.8 sasl.login.refresh.window.jitter=0.05 "
 "sasl.login.retry.backoff.max.ms=10000 sasl.login.retry.backoff.ms=100 sasl.mechanism=GSSAPI "
 "sasl.oauthbearer.assertion.algorithm=RS256 sasl.oauthbearer.assertion.claim.aud= sasl.oauthbearer.assertion.claim.exp.seconds=300 "
 "sasl.oauthbearer.assertion.claim.iss= sasl.oauthbearer.assertion.claim.jti.include=false "
 "sasl.oauthbearer.assertion.claim.nbf.seconds=60 sasl.oauthbearer.assertion.claim.sub= sasl.oauthbearer.assertion.file= "
 "sasl.oauthbearer.assertion.private.key.file= sasl.oauthbearer.assertion.private.key.passphrase= "
 "sasl.oauthbearer.assertion.template.file= sasl.oauthbearer.client.credentials.client.id= "
 "sasl.oauthbearer.client.credentials.client.secret= sasl.oauthbearer.clock.skew.seconds=30 sasl.oauthbearer.expected.audience= "
 "sasl.oauthbearer.expected.issuer= sasl.oauthbearer.header.urlencode=false sasl.oauthbearer.jwks.endpoint.refresh.ms=3600000 "
 "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=10000 sasl.oauthbearer.jwks.endpoint.retry.backoff.ms=100 "
 "sasl.oauthbearer.jwks.endpoint.url= "
 "sasl.oauthbearer.jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever "
 "sasl.oauthbearer.jwt.validator.class=org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator "
 "sasl.oauthbearer.scope.claim.name=scope sasl.oauthbearer.scope= sasl.oauthbearer.sub.claim.name=sub "
 "sasl.oauthbearer.token.endpoint.url= security.protocol=PLAINTEXT source.cluster.alias= ssl.cipher.suites= "
 "ssl.enabled.protocols=TLSv1.2,TLSv1.3 ssl.endpoint.identification.algorithm=https ssl.engine.factory.class= ssl.key.password= "
 "ssl.keymanager.algorithm=SunX509 ssl.keystore.certificate.chain= ssl.keystore.key= ssl.keystore.location= ssl.keystore.password= "
 "ssl.keystore.type=JKS ssl.protocol=TLSv1.3 ssl.provider= ssl.secure.random.implementation= ssl.trustmanager.algorithm=PKIX "
 "ssl.truststore.certificates= ssl.truststore.location= ssl.truststore.password= ssl.truststore.type=JKS sync.topic.acls.enabled=true "
 "sync.topic.acls.interval.seconds=600 sync.topic.configs.enabled=true sync.topic.configs.interval.seconds=600 "
 "target.cluster.alias=target tasks.max.enforce=true tasks.max=1 topic.filter.class=org.apache.kafka.connect.mirror.DefaultTopicFilter "
 "topics topics.exclude transforms= value.converter.plugin.version= value.converter= "},
