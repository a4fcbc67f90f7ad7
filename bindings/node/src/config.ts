// The types of configurations. bindings/config_types.py generates this file from the schema.
/* eslint-disable max-len */
type Variable = `${string}\${${string}`;

export interface _RouteConfigIsolation {
  "max_memory_bytes"?: number | bigint | string | Variable;
  "hang_timeout"?: string | 0 | Variable;
  "stall_timeout"?: string | 0 | Variable;
}

export interface _RouteConfigDeadLetters {
  "endpoint"?: null | "null" | OutputConfig;
  "max_bytes"?: number | bigint | string | Variable;
  "max_age"?: string | 0 | Variable;
  "replay_to"?: "all_branches" | "failed_branches" | Variable;
  "stop_after"?: number | bigint | Variable;
}

export interface _RouteConfigHandler {
  "name": string;
  "config"?: unknown;
}

export interface RouteConfig {
  "input": InputConfig;
  "steps"?: ReadonlyArray<StepConfig | ReadonlyArray<StepConfig>>;
  "output"?: null | "null" | OutputConfig;
  "description"?: string;
  "enabled"?: boolean | Variable;
  "exclusive"?: boolean | Variable;
  "isolate"?: boolean | Variable;
  "isolation"?: _RouteConfigIsolation;
  "concurrency"?: number | bigint | Variable;
  "batch_size"?: number | bigint | Variable;
  "batch_bytes"?: number | bigint | string | Variable;
  "max_in_flight_bytes"?: number | bigint | string | Variable;
  "send_window"?: number | bigint | Variable;
  "send_window_ceiling"?: number | bigint | Variable;
  "commit_concurrency_limit"?: number | bigint | Variable;
  "order_by"?: string;
  "trace_key"?: string;
  "max_deliveries"?: number | bigint | Variable;
  "on_error"?: "dead_letter" | "reject" | "stop" | Variable;
  "dead_letters"?: _RouteConfigDeadLetters;
  "require"?: ReadonlyArray<"at_least_once" | "ordered" | "effectively_once" | "exactly_once" | "at_most_once" | Variable>;
  "ordered"?: boolean | Variable;
  "startup_timeout"?: string | 0 | Variable;
  "reconnect_interval"?: string | 0 | Variable;
  "empty_batch_delay"?: string | 0 | Variable;
  "shutdown_timeout"?: string | 0 | Variable;
  "exit_on_empty"?: boolean | Variable;
  "allow_fault_injection"?: boolean | Variable;
  "handler"?: _RouteConfigHandler;
  "for_each"?: ReadonlyArray<unknown> | string;
  "edition"?: 2;
}

export interface _InputAbfsAzure {
  "account"?: string;
  "account_key"?: string;
  "connection_string"?: string;
  "sas_token"?: string;
  "token"?: string;
  "tenant_id"?: string;
  "client_id"?: string;
  "client_secret"?: string;
  "federated_token_file"?: string;
  "authority_host"?: string;
  "anonymous"?: boolean | Variable;
}

export interface _InputAbfsCsv {
  "separator"?: string;
  "quote"?: string;
  "header"?: boolean | Variable;
  "columns"?: ReadonlyArray<string>;
  "types"?: Record<string, "string" | "integer" | "number" | "boolean" | Variable>;
  "decimal_mark"?: "." | "," | Variable;
  "null_values"?: ReadonlyArray<string>;
  "skip_rows"?: number | bigint | Variable;
  "comment"?: string;
  "keep_all_rows"?: boolean | Variable;
  "trim"?: boolean | Variable;
  "drop_empty"?: boolean | Variable;
  "escape_formulas"?: boolean | Variable;
  "on_mismatch"?: "warn" | "fail" | Variable;
}

export interface _InputAbfsEncryption {
  "key": string;
  "cipher"?: "xchacha20poly1305" | "aes256gcm" | Variable;
  "key_id"?: string;
  "decrypt_keys"?: Record<string, string>;
}

export interface _InputAbfsTls {
  "required"?: boolean | Variable;
  "ca_file"?: string;
  "cert_file"?: string;
  "key_file"?: string;
  "cert_password"?: string;
  "accept_invalid_certs"?: boolean | Variable;
}

export interface _InputAbfs {
  "url": string;
  "azure"?: _InputAbfsAzure;
  "format"?: "envelope" | "envelope_json" | "envelope_text" | "lines" | "raw" | "payload" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "whole" | "avro" | "parquet" | "xml" | Variable | null;
  "format_options"?: Record<string, unknown>;
  "source_types"?: boolean | Variable | null;
  "csv"?: _InputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "record_bytes"?: number | bigint | string | Variable;
  "delimiter"?: string;
  "encoding"?: string;
  "compression"?: "none" | "gzip" | "lz4" | "zstd" | "snappy" | "brotli" | "auto" | Variable | null;
  "encryption"?: _InputAbfsEncryption;
  "resume"?: boolean | Variable;
  "group"?: string | null;
  "checkpoint_store"?: string | Record<string, unknown> | null;
  "delete"?: boolean | Variable;
  "move_to"?: string;
  "unique_keys"?: boolean | Variable;
  "exclude"?: ReadonlyArray<string>;
  "format_by_name"?: boolean | Variable | null;
  "skip_hidden"?: boolean | Variable;
  "prefix_only"?: boolean | Variable;
  "must_exist"?: boolean | Variable | null;
  "partition_columns"?: boolean | Variable | null;
  "poll_interval"?: string | 0 | Variable;
  "rescan_interval"?: string | 0 | Variable;
  "max_object_bytes"?: number | bigint | string | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "on_change"?: "auto" | "continue" | "reread" | Variable;
  "on_decode_error"?: "dead_letter" | "skip" | "fail" | Variable;
  "region"?: string;
  "endpoint_url"?: string;
  "access_key"?: string;
  "secret_key"?: string;
  "session_token"?: string;
  "profile"?: string;
  "request_timeout"?: string | 0 | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
  "record_start"?: string;
  "header_bytes"?: number | bigint | string | Variable;
  "footer_bytes"?: number | bigint | string | Variable;
}

export interface _InputAmqp {
  "url": string | ReadonlyArray<string>;
  "queue"?: string;
  "exchange"?: string;
  "exchange_type"?: string;
  "exchange_arguments"?: Record<string, boolean | number | bigint | string>;
  "bindings"?: ReadonlyArray<string>;
  "binding_arguments"?: Record<string, boolean | number | bigint | string>;
  "queue_type"?: "classic" | "quorum" | "stream" | Variable;
  "queue_arguments"?: Record<string, boolean | number | bigint | string>;
  "start"?: string;
  "resume"?: boolean | Variable;
  "subscribe_mode"?: boolean | Variable;
  "max_in_flight"?: number | bigint | Variable;
  "pending_first"?: boolean | Variable;
  "persistent"?: boolean | Variable;
  "create"?: boolean | Variable | null;
  "sasl_mechanism"?: "plain" | "external" | Variable;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputAmqp1AzureOauth2 {
  "token_url": string;
  "client_id": string;
  "client_secret": string;
  "scope"?: string;
  "parameters"?: Record<string, string>;
  "client_auth"?: "basic" | "body" | Variable;
}

export interface _InputAmqp1Azure {
  "connection_string"?: string;
  "token_lifetime"?: string | 0 | Variable;
  "token"?: string;
  "oauth2"?: _InputAmqp1AzureOauth2;
}

export interface _InputAmqp1 {
  "url"?: string | ReadonlyArray<string>;
  "queue"?: string;
  "topic"?: string;
  "subscription"?: string | null;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "shared"?: boolean | Variable;
  "client_id"?: string;
  "selector"?: string;
  "max_in_flight"?: number | bigint | Variable;
  "pending_first"?: boolean | Variable;
  "sasl_mechanism"?: "plain" | "external" | "anonymous" | Variable;
  "virtual_host"?: string;
  "idle_timeout"?: string | 0 | Variable;
  "azure"?: _InputAmqp1Azure;
  "token"?: string;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "body_type"?: "auto" | "text" | "bytes" | "map" | "stream" | "object" | "value" | Variable;
  "persistent"?: boolean | Variable;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputAws {
  "url"?: string;
  "queue_url"?: string;
  "queue"?: string;
  "max_messages"?: number | bigint | Variable;
  "wait_time"?: string | 0 | Variable;
  "id_retention"?: string;
  "concurrency"?: number | bigint | Variable;
  "region"?: string;
  "endpoint_url"?: string;
  "access_key"?: string;
  "secret_key"?: string;
  "session_token"?: string;
  "profile"?: string;
  "request_timeout"?: string | 0 | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
  "plain_headers"?: boolean | Variable | null;
}

export interface _InputClickHouse {
  "url": string | ReadonlyArray<string>;
  "table"?: string;
  "database"?: string;
  "username"?: string;
  "password"?: string;
  "portable_values"?: boolean | Variable;
  "settings"?: Record<string, boolean | number | string>;
  "cursor_column"?: string;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "checkpoint_store"?: string | Record<string, unknown>;
  "select_columns"?: string;
  "source_types"?: boolean | Variable | null;
  "single_writer"?: boolean | Variable;
  "min_age"?: string | 0 | Variable;
  "poll_interval"?: string | 0 | Variable;
  "max_poll_interval"?: string | 0 | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _InputCommandGuaranteesIf {
  "options": Record<string, unknown>;
  "guarantees": ReadonlyArray<"at_least_once" | "stable_ids" | "keeps_position" | "finite" | "rejects" | "ordered" | "idempotent" | Variable>;
}

export interface _InputCommand {
  "run": ReadonlyArray<string>;
  "env"?: Record<string, string>;
  "directory"?: string;
  "protocol"?: number | bigint | Variable;
  "options"?: Record<string, unknown>;
  "guarantees"?: ReadonlyArray<"at_least_once" | "stable_ids" | "keeps_position" | "finite" | "rejects" | "ordered" | "idempotent" | Variable>;
  "guarantees_if"?: ReadonlyArray<_InputCommandGuaranteesIf>;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "interval"?: string | 0 | Variable;
  "cron"?: string;
  "timezone"?: string;
}

export interface _InputDirSpool {
  "path": string;
  "shard_depth"?: number | bigint | Variable;
  "shard_width"?: number | bigint | Variable;
  "payload_extension"?: string;
  "metadata_extension"?: string;
  "fsync"?: "chunk" | "off" | Variable;
  "done_file"?: string;
  "producer_file"?: string;
  "consumer_file"?: string;
  "claim"?: "exclusive" | "warn" | "off" | Variable;
  "drain_on_read"?: boolean | Variable;
  "stop_on_done"?: boolean | Variable;
  "poll_interval"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputDiskBuffer {
  "path": string;
  "max_age"?: string | 0 | Variable;
  "delete_after_read"?: boolean | Variable;
  "follows_writer"?: boolean | Variable;
}

export interface _InputFanin {
  "endpoints": Record<string, InputConfig>;
}

export interface _InputFile {
  "path": string;
  "format"?: "envelope" | "envelope_json" | "envelope_text" | "lines" | "raw" | "payload" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "whole" | "avro" | "parquet" | "xml" | Variable | null;
  "format_by_name"?: boolean | Variable | null;
  "exclude"?: ReadonlyArray<string>;
  "format_options"?: Record<string, unknown>;
  "source_types"?: boolean | Variable | null;
  "resume"?: boolean | Variable | null;
  "mode"?: "subscribe" | Variable;
  "start"?: "earliest" | "latest" | Variable;
  "record_bytes"?: number | bigint | string | Variable;
  "delimiter"?: string;
  "record_timeout"?: string | 0 | Variable;
  "keep_empty_lines"?: boolean | Variable;
  "encoding"?: string;
  "csv"?: _InputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "max_message_bytes"?: number | bigint | string | Variable | null;
  "accept_pipe_loss"?: boolean | Variable | null;
  "delete"?: boolean | Variable;
  "move_to"?: string;
  "failed_to"?: string;
  "done_marker"?: string;
  "report_to"?: null | "null" | OutputConfig;
  "stable_for"?: string | 0 | Variable;
  "group_id"?: string | null;
  "group"?: string | null;
  "position_in_state_dir"?: boolean | Variable | null;
  "read_from_tail"?: boolean | Variable;
  "source_metadata"?: boolean | Variable | null;
  "detect_replacement"?: boolean | Variable | null;
  "compression"?: "none" | "gzip" | "lz4" | "zstd" | "snappy" | "brotli" | "auto" | Variable | null;
  "encryption"?: _InputAbfsEncryption;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
  "record_start"?: string;
  "header_bytes"?: number | bigint | string | Variable;
  "footer_bytes"?: number | bigint | string | Variable;
}

export interface _InputGrpc {
  "listen"?: string;
  "url"?: string;
  "server_mode"?: boolean | Variable | null;
  "topic"?: string;
  "consumer_id"?: string | null;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "token"?: string;
  "api_key"?: string;
  "api_key_name"?: string;
  "headers"?: Record<string, string>;
  "binary_metadata"?: Record<string, ReadonlyArray<number | bigint | Variable>>;
  "descriptor_set_path"?: string;
  "descriptor_set_bytes"?: ReadonlyArray<number | bigint | Variable>;
  "reflection"?: boolean | Variable;
  "service_name"?: string;
  "method_name"?: string;
  "request"?: unknown;
  "default_values"?: boolean | Variable;
  "proto_names"?: boolean | Variable;
  "int64_numbers"?: boolean | Variable;
  "source_types"?: boolean | Variable | null;
  "timeout"?: string | 0 | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "idle_stream_timeout"?: string | 0 | Variable;
  "overall_timeout"?: string | 0 | Variable;
  "compression"?: "none" | "gzip" | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "max_encoding_message_size"?: number | bigint | string | Variable;
  "initial_stream_window_size"?: number | bigint | Variable;
  "initial_connection_window_size"?: number | bigint | Variable;
  "concurrency_limit_per_connection"?: number | bigint | Variable;
  "http2_keepalive_interval"?: string | 0 | Variable;
  "http2_keepalive_timeout"?: string | 0 | Variable;
}

export interface _InputHttpPagesCursor {
  "link"?: boolean | Variable;
  "next_url"?: string;
  "response"?: string;
  "header"?: string;
  "item"?: string;
  "add"?: number | bigint | Variable;
  "page"?: boolean | Variable;
  "start"?: unknown;
  "has_more"?: string;
  "end_when_missing"?: boolean | Variable;
  "end_when_empty"?: boolean | Variable;
  "key"?: string;
  "stable"?: boolean | Variable;
}

export interface _InputHttpPagesSince {
  "item"?: string;
  "response"?: string;
  "start"?: unknown;
}

export interface _InputHttpPages {
  "body"?: string;
  "items"?: string;
  "empty_when_missing"?: boolean | Variable;
  "payload"?: string;
  "payload_encoding"?: "base64" | Variable;
  "cursor"?: _InputHttpPagesCursor;
  "since"?: _InputHttpPagesSince;
  "on_end"?: "restart" | "follow" | "stop" | Variable;
  "page_size"?: number | bigint | Variable;
  "page_interval"?: string | 0 | Variable;
  "read_ahead"?: boolean | Variable;
  "group"?: string | null;
  "checkpoint_store"?: string | Record<string, unknown>;
}

export interface _InputHttpHmac {
  "secret": string;
  "scheme"?: "body" | "stripe" | "slack" | "standard_webhooks" | Variable;
  "header"?: string;
  "algorithm"?: "sha1" | "sha256" | "sha512" | Variable;
  "encoding"?: "hex" | "base64" | Variable;
  "tolerance"?: string | 0 | Variable;
}

export interface _InputHttp {
  "listen"?: string | ReadonlyArray<string>;
  "url"?: string | ReadonlyArray<string>;
  "path"?: string;
  "method"?: string | null;
  "headers"?: Record<string, string>;
  "message_id_header"?: string;
  "keep_names"?: ReadonlyArray<string>;
  "request_timeout"?: string | 0 | Variable;
  "concurrency"?: number | bigint | Variable;
  "pass_through_status"?: boolean | Variable;
  "compression_enabled"?: boolean | Variable;
  "compression_threshold_bytes"?: number | bigint | string | Variable;
  "format"?: "csv" | "tsv" | "jsonl" | "json_array" | "lines" | "raw" | "avro" | "parquet" | "xml" | Variable;
  "format_options"?: Record<string, unknown>;
  "source_types"?: boolean | Variable | null;
  "csv"?: _InputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "delimiter"?: string;
  "record_start"?: string;
  "stream_format"?: "lines" | "sse" | Variable;
  "encoding"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "mode"?: "listen" | "poll" | "sse" | Variable;
  "poll_interval"?: string | 0 | Variable;
  "pages"?: _InputHttpPages;
  "group"?: string;
  "follow_redirects"?: boolean | Variable;
  "reconnect_after_204"?: boolean | Variable;
  "receive_streamable"?: boolean | Variable;
  "forward_headers"?: ReadonlyArray<string>;
  "fire_and_forget"?: boolean | Variable;
  "hmac"?: _InputHttpHmac;
  "allowed_origins"?: ReadonlyArray<string>;
  "answer_head_and_options"?: boolean | Variable | null;
  "server_protocol"?: "auto" | "http1_only" | "http2_only" | Variable;
  "internal_buffer_size"?: number | bigint | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "header_read_timeout"?: string | 0 | Variable;
  "idle_timeout"?: string | 0 | Variable;
  "max_connections"?: number | bigint | Variable;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "plain_headers"?: boolean | Variable | null;
}

export interface _InputHttpBulkRead {
  "path": string;
  "method"?: string;
  "stream"?: "sse" | "ndjson" | Variable;
  "poll_interval"?: string | 0 | Variable;
  "max_poll_interval"?: string | 0 | Variable;
  "body"?: string;
  "items"?: string;
  "empty_when_missing"?: boolean | Variable;
  "payload"?: string;
  "payload_encoding"?: "base64" | Variable;
  "cursor"?: _InputHttpPagesCursor;
  "since"?: _InputHttpPagesSince;
  "on_end"?: "restart" | "follow" | "stop" | Variable;
  "page_size"?: number | bigint | Variable;
  "page_interval"?: string | 0 | Variable;
  "read_ahead"?: boolean | Variable;
  "group"?: string | null;
  "checkpoint_store"?: string | Record<string, unknown>;
}

export interface _InputHttpBulkAuthAwsSigv4 {
  "region": string;
  "service": string;
  "access_key"?: string;
  "secret_key"?: string;
  "session_token"?: string;
}

export interface _InputHttpBulkAuthLogin {
  "url": string;
  "body": string;
  "token": string;
  "expires_at"?: string;
  "expires_in"?: string;
}

export interface _InputHttpBulkAuth {
  "oauth2"?: _InputAmqp1AzureOauth2;
  "aws_sigv4"?: _InputHttpBulkAuthAwsSigv4;
  "login"?: _InputHttpBulkAuthLogin;
}

export interface _InputHttpBulk {
  "url": string | ReadonlyArray<string>;
  "read"?: _InputHttpBulkRead;
  "group"?: string;
  "resume"?: boolean | Variable;
  "auth"?: _InputHttpBulkAuth;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _InputIbmMqTls {
  "required"?: boolean | Variable;
  "cipher_spec"?: string;
  "key_repository"?: string;
  "cert_file"?: string;
  "key_repository_password"?: string;
  "cert_password"?: string;
  "certificate_label"?: string;
  "peer_name"?: string;
  "accept_invalid_certs"?: boolean | Variable;
}

export interface _InputIbmMq {
  "url"?: string | ReadonlyArray<string>;
  "queue_manager": string;
  "channel"?: string;
  "ccdt_url"?: string;
  "bindings"?: boolean | Variable;
  "tls"?: _InputIbmMqTls | boolean | Variable;
  "application_name"?: string;
  "token"?: string;
  "queue"?: string;
  "topic"?: string;
  "resume"?: boolean | Variable;
  "subscription"?: string | null;
  "group"?: string | null;
  "selector"?: string;
  "max_message_bytes"?: number | bigint | string | Variable;
  "wait_timeout"?: string | 0 | Variable;
  "browse"?: boolean | Variable;
  "overlap_requests"?: boolean | Variable | null;
  "open_exclusive"?: boolean | Variable;
  "convert"?: boolean | string;
  "convert_to"?: number | bigint | Variable;
  "parse_rfh2"?: boolean | Variable;
  "map_messages"?: "xml" | "json" | Variable;
  "logical_order"?: boolean | Variable;
  "complete_messages"?: boolean | Variable;
  "action_reports"?: boolean | Variable;
  "format"?: string;
  "reply_format"?: "request" | "none" | Variable;
  "reply_correlation"?: "report_options" | "correlation_id" | Variable;
  "ccsid"?: number | bigint | Variable;
  "properties"?: boolean | Variable;
  "target"?: "mq" | "jms" | Variable;
  "ebcdic_newline"?: "nel" | "lf" | Variable;
  "byte_order_mark"?: "keep" | "remove" | Variable;
  "parse_headers"?: ReadonlyArray<"dlh" | "cih" | "iih" | "rfh" | Variable>;
  "exit"?: string;
  "exit_data"?: string;
  "disable_status_inq"?: boolean | Variable;
  "id_retention"?: string;
  "username"?: string;
  "password"?: string;
  "source_metadata"?: boolean | Variable | null;
  "plain_headers"?: boolean | Variable | null;
}

export interface _InputKafkaMirror {
  "exclude"?: ReadonlyArray<string>;
  "mirrormaker_alias"?: string;
  "mirrormaker_topic"?: string;
  "prefix"?: string;
  "rename"?: Record<string, string>;
  "replication_factor"?: number | bigint | Variable;
  "copy_settings"?: boolean | Variable;
  "exclude_settings"?: ReadonlyArray<string>;
  "origin_header"?: boolean | Variable;
  "groups"?: ReadonlyArray<string>;
  "exclude_groups"?: ReadonlyArray<string>;
  "group_interval"?: string | 0 | Variable;
  "refresh_interval"?: string | 0 | Variable;
}

export interface _InputKafkaOauth2 {
  "token_url": string;
  "client_id": string;
  "client_secret": string;
  "scope"?: string;
  "parameters"?: Record<string, string>;
  "client_auth"?: "basic" | "body" | Variable;
  "ca_file"?: string;
  "tls"?: Record<string, unknown>;
}

export interface _InputKafkaMskIam {
  "region"?: string;
  "profile"?: string;
  "access_key"?: string;
  "secret_key"?: string;
  "session_token"?: string;
}

export interface _InputKafka {
  "brokers"?: string | ReadonlyArray<string>;
  "url"?: string | ReadonlyArray<string>;
  "topic"?: string | ReadonlyArray<string>;
  "group_id"?: string | null;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "start"?: string;
  "max_uncommitted"?: number | bigint | Variable;
  "commit_interval"?: string | 0 | Variable;
  "uncommitted_ceiling"?: number | bigint | Variable | null;
  "detect_replacement"?: boolean | Variable | null;
  "transactional_id"?: string;
  "transaction_interval"?: string | 0 | Variable;
  "transaction_timeout"?: string | 0 | Variable;
  "mirror"?: _InputKafkaMirror;
  "reply_headers"?: "standard" | "spring" | Variable;
  "consumer_options"?: ReadonlyArray<ReadonlyArray<string>> | Record<string, string | number | boolean>;
  "producer_options"?: ReadonlyArray<ReadonlyArray<string>> | Record<string, string | number | boolean>;
  "sasl_mechanism"?: string;
  "oauth2"?: _InputKafkaOauth2;
  "token_file"?: string;
  "msk_iam"?: _InputKafkaMskIam;
  "sasl_extensions"?: Record<string, string>;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputMariadb {
  "url": string | ReadonlyArray<string>;
  "table": string;
  "read_once"?: boolean | Variable | null;
  "reread_interval"?: string | 0 | Variable;
  "delete_after_read"?: boolean | Variable | null;
  "lease"?: string | 0 | Variable;
  "pending_first"?: boolean | Variable;
  "select_query"?: string;
  "cursor_column"?: string;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "checkpoint_store"?: string | Record<string, unknown>;
  "single_writer"?: boolean | Variable;
  "refuse_skips"?: boolean | Variable | null;
  "cursor_delay"?: string | 0 | Variable;
  "poll_interval"?: string | 0 | Variable;
  "max_poll_interval"?: string | 0 | Variable;
  "timestamps"?: "text" | "rfc3339" | Variable;
  "portable_values"?: boolean | Variable;
  "source_types"?: boolean | Variable | null;
  "bits"?: "base64" | "number" | Variable;
  "connect_record"?: "with_schema" | "without_schema" | Variable;
  "numeric_mapping"?: "none" | "precision_only" | "best_fit" | Variable;
  "publication"?: string;
  "slot_name"?: string;
  "create_publication"?: boolean | Variable;
  "create"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputMeilisearch {
  "url": string | ReadonlyArray<string>;
  "token"?: string;
  "api_key"?: string;
  "index": string;
  "key"?: string;
  "fields"?: string;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "checkpoint_store"?: string | Record<string, unknown>;
  "poll_interval"?: string | 0 | Variable;
  "max_poll_interval"?: string | 0 | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _InputMemory {
  "url"?: string;
  "topic"?: string;
  "capacity"?: number | bigint | Variable;
  "capacity_bytes"?: number | bigint | string | Variable;
  "ack"?: boolean | Variable;
  "frame_timeout"?: string | 0 | Variable;
  "subscribe_mode"?: boolean | Variable;
}

export interface _InputMessageq {
  "queue": string;
  "queue_type"?: "multireader" | "secondary" | "primary" | Variable;
  "version"?: number | bigint | Variable;
  "class"?: number | bigint | Variable;
  "type"?: number | bigint | Variable;
  "persistent"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "request_timeout"?: string | 0 | Variable;
  "poll_interval"?: string | 0 | Variable;
  "large_message_marker"?: number | bigint | Variable;
  "correlation_id_offset"?: number | bigint | Variable;
  "select_mode"?: number | bigint | Variable;
  "delivery_mode"?: number | bigint | Variable;
  "undeliverable_action"?: number | bigint | Variable;
  "recoverable_delivery_mode"?: number | bigint | Variable;
  "recoverable_undeliverable_action"?: number | bigint | Variable;
}

export interface _InputMongodb {
  "url": string;
  "database": string;
  "collection": string;
  "format"?: "text" | "raw" | "envelope" | "envelope_json" | "envelope_text" | "payload" | "debezium" | "change_event" | "connect" | Variable;
  "extended_json"?: "exact" | "relaxed" | "canonical" | "plain" | Variable;
  "start"?: "earliest" | "latest" | Variable;
  "consume"?: "delete" | "consumer" | "snapshot" | Variable;
  "change_stream"?: boolean | Variable;
  "receive_query"?: string;
  "poll_interval"?: string | 0 | Variable;
  "pending_first"?: boolean | Variable;
  "lease"?: string | 0 | Variable;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "checkpoint_store"?: string | Record<string, unknown>;
  "on_gap"?: "fail" | "start_from_now" | Variable;
  "shared"?: boolean | Variable;
  "topic_prefix"?: string;
  "connect_schema"?: boolean | Variable;
  "deletes"?: "event" | "tombstone" | "both" | Variable | null;
  "deletes_unmatched"?: boolean | Variable | null;
  "full_document"?: "lookup" | "only" | Variable;
  "event_json"?: "legacy" | "canonical" | "simplified" | Variable;
  "event_filter"?: string;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputMqttLastWill {
  "topic": string;
  "payload"?: string;
  "qos"?: number | bigint | Variable;
  "retain"?: boolean | Variable;
}

export interface _InputMqttTls {
  "required"?: boolean | Variable;
  "ca_file"?: string;
  "cert_file"?: string;
  "key_file"?: string;
  "cert_password"?: string;
  "accept_invalid_certs"?: boolean | Variable;
  "alpn"?: string;
}

export interface _InputMqtt {
  "url": string | ReadonlyArray<string>;
  "topic": string | ReadonlyArray<string>;
  "group"?: string | null;
  "client_id"?: string | null;
  "qos"?: number | bigint | Variable;
  "protocol"?: "v5" | "v3" | Variable;
  "resume"?: boolean | Variable | null;
  "session_expiry"?: string | 0 | Variable;
  "overlap_requests"?: boolean | Variable | null;
  "keep_alive"?: string | 0 | Variable;
  "queue_capacity"?: number | bigint | Variable;
  "max_in_flight"?: number | bigint | Variable;
  "ignore_stored"?: boolean | Variable;
  "live_only"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "last_will"?: _InputMqttLastWill;
  "psk_identity"?: string;
  "psk"?: string;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputMqttTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputMysqlCdc {
  "url": string | ReadonlyArray<string>;
  "tables"?: ReadonlyArray<string>;
  "start"?: "earliest" | "latest" | Variable | null;
  "consume"?: "snapshot" | Variable;
  "initial_snapshot"?: "beside_changes" | "before_changes" | Variable;
  "start_gtids"?: string;
  "on_gap"?: "fail" | "start_from_now" | "repair" | Variable | null;
  "on_schema_change"?: "snapshot" | "warn" | "fail" | Variable;
  "group"?: string | null;
  "checkpoint_store"?: string | Record<string, unknown>;
  "format"?: "row" | "debezium" | Variable;
  "topic_prefix"?: string;
  "deletes"?: "event" | "tombstone" | "both" | Variable | null;
  "truncates"?: "event" | "skip" | Variable | null;
  "column_types"?: boolean | Variable | null;
  "source_types"?: boolean | Variable | null;
  "encoding_warnings"?: boolean | Variable | null;
  "id_hash"?: "fnv1a" | "sha256" | Variable;
  "split_key_change"?: boolean | Variable | null;
  "old_row"?: boolean | Variable;
  "transaction_id"?: boolean | Variable;
  "timestamps"?: "text" | "rfc3339" | Variable;
  "connect_schema"?: boolean | Variable;
  "decimal_handling"?: "precise" | "string" | "double" | Variable;
  "time_precision"?: "adaptive" | "adaptive_time_microseconds" | "connect" | Variable;
  "binary_handling"?: "bytes" | "base64" | "hex" | Variable;
  "bigint_unsigned_handling"?: "long" | "precise" | Variable;
  "repair"?: boolean | Variable | null;
  "exclude_tables"?: ReadonlyArray<string>;
  "verify_interval"?: string | 0 | Variable;
  "verify_rows_per_second"?: number | bigint | Variable;
  "comparison"?: Record<string, unknown>;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputNats {
  "url": string | ReadonlyArray<string>;
  "subject": string | ReadonlyArray<string>;
  "stream"?: string | null;
  "domain"?: string;
  "api_prefix"?: string;
  "inbox_prefix"?: string;
  "jetstream"?: boolean | Variable;
  "resume"?: boolean | Variable | null;
  "browse"?: boolean | Variable;
  "keeps_unmatched"?: boolean | Variable | null;
  "durable"?: string | null;
  "group"?: string | null;
  "start"?: string;
  "deliver_policy"?: "all" | "last" | "new" | "last_per_subject" | Variable;
  "max_in_flight"?: number | bigint | Variable;
  "ack_wait"?: string | 0 | Variable;
  "pending_first"?: boolean | Variable;
  "stream_retention"?: "limits" | "work_queue" | Variable;
  "stream_subjects"?: ReadonlyArray<string>;
  "stream_replicas"?: number | bigint | Variable;
  "stream_max_messages"?: number | bigint | Variable;
  "stream_max_bytes"?: number | bigint | Variable;
  "token"?: string;
  "credentials_file"?: string;
  "nkey"?: string;
  "nkey_seed_file"?: string;
  "tls_handshake_first"?: boolean | Variable;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputPgcdc {
  "url": string | ReadonlyArray<string>;
  "publication"?: string | null;
  "start"?: "earliest" | "latest" | Variable | null;
  "consume"?: "snapshot" | Variable;
  "initial_snapshot"?: "before_changes" | "beside_changes" | Variable;
  "snapshot_at_start"?: boolean | Variable;
  "slot_name"?: string | null;
  "group"?: string | null;
  "create_slot"?: boolean | Variable;
  "resume"?: boolean | Variable | null;
  "failover_slot"?: boolean | Variable;
  "on_gap"?: "fail" | "recreate" | "repair" | Variable | null;
  "create_publication"?: boolean | Variable | null;
  "tables"?: ReadonlyArray<string> | null;
  "publish_keyless_tables"?: boolean | Variable;
  "cursor_id"?: string;
  "checkpoint_store"?: string | Record<string, unknown>;
  "portable_values"?: boolean | Variable;
  "status_interval"?: string | 0 | Variable;
  "logical_messages"?: boolean | Variable;
  "unchanged_values"?: "fetch" | "omit" | Variable;
  "on_schema_change"?: "snapshot" | "warn" | "fail" | Variable;
  "format"?: "row" | "debezium" | Variable;
  "topic_prefix"?: string;
  "deletes"?: "event" | "tombstone" | "both" | Variable | null;
  "truncates"?: "event" | "skip" | Variable | null;
  "column_types"?: boolean | Variable | null;
  "source_types"?: boolean | Variable | null;
  "encoding_warnings"?: boolean | Variable | null;
  "id_hash"?: "fnv1a" | "sha256" | Variable;
  "split_key_change"?: boolean | Variable | null;
  "old_row"?: boolean | Variable;
  "transaction_id"?: boolean | Variable;
  "timestamps"?: "text" | "rfc3339" | Variable;
  "connect_schema"?: boolean | Variable;
  "decimal_handling"?: "precise" | "string" | "double" | Variable;
  "time_precision"?: "adaptive" | "adaptive_time_microseconds" | "connect" | Variable;
  "binary_handling"?: "bytes" | "base64" | "hex" | Variable;
  "interval_handling"?: "numeric" | "string" | Variable;
  "repair"?: boolean | Variable | null;
  "exclude_tables"?: ReadonlyArray<string>;
  "verify_interval"?: string | 0 | Variable;
  "verify_rows_per_second"?: number | bigint | Variable;
  "comparison"?: Record<string, unknown>;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputQdrant {
  "url": string | ReadonlyArray<string>;
  "token"?: string;
  "api_key"?: string;
  "collection": string;
  "group"?: string | null;
  "resume"?: boolean | Variable;
  "checkpoint_store"?: string | Record<string, unknown>;
  "poll_interval"?: string | 0 | Variable;
  "max_poll_interval"?: string | 0 | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _InputRedis {
  "url": string | ReadonlyArray<string>;
  "stream": string;
  "payload_field"?: string;
  "group"?: string | null;
  "consumer_name"?: string;
  "resume"?: boolean | Variable | null;
  "start"?: string;
  "read_from_start"?: boolean | Variable;
  "block"?: string | 0 | Variable;
  "pending_first"?: boolean | Variable;
  "redelivery_timeout"?: string | 0 | Variable;
  "accept_replication"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
  "plain_headers"?: boolean | Variable | null;
}

export interface _InputRedisList {
  "url": string | ReadonlyArray<string>;
  "list": string;
  "push"?: "right" | "left" | Variable;
  "redelivery_timeout"?: string | 0 | Variable;
  "pending_first"?: boolean | Variable;
  "accept_replication"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputRedisPubsub {
  "url": string | ReadonlyArray<string>;
  "channel": string | ReadonlyArray<string>;
  "patterns"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputSequence {
  "endpoints": ReadonlyArray<InputConfig>;
  "group"?: string;
  "checkpoint_store"?: string | Record<string, unknown>;
}

export interface _InputSled {
  "path": string;
  "tree"?: string;
  "start"?: "earliest" | "latest" | Variable;
  "delete_after_read"?: boolean | Variable;
}

export interface _InputSocket {
  "listen"?: string;
  "url"?: string;
  "bind"?: boolean | Variable | null;
  "format"?: "lines" | "raw" | "jsonl" | "syslog" | "fixed" | "rdw" | "datagram" | Variable;
  "delimiter"?: string;
  "record_start"?: string;
  "record_timeout"?: string | 0 | Variable;
  "record_bytes"?: number | bigint | string | Variable;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "on_partial_record"?: "fail" | "drop" | "pass" | Variable;
  "max_connections"?: number | bigint | Variable;
  "idle_timeout"?: string | 0 | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "source_metadata"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
}

export interface _InputStatic {
  "body": string;
  "raw"?: boolean | Variable;
  "metadata"?: Record<string, string>;
  "count"?: number | bigint | Variable;
}

export interface _InputStreamBuffer {
  "topic": string;
  "correlation_id"?: string;
  "capacity"?: number | bigint | Variable;
  "capacity_bytes"?: number | bigint | string | Variable;
  "max_partitions"?: number | bigint | Variable;
  "idle_ttl"?: string | 0 | Variable;
}

export interface _InputTimer {
  "every"?: string | 0 | Variable;
  "interval"?: string | 0 | Variable;
  "cron"?: string;
  "timezone"?: string;
  "body"?: string;
  "count"?: number | bigint | Variable;
  "missed"?: "latest" | "all" | Variable;
  "group"?: string | null;
  "checkpoint_store"?: string | Record<string, unknown>;
  "resume"?: boolean | Variable;
}

export interface _InputWebsocketHeartbeat {
  "message": string;
  "interval": string | 0 | Variable;
  "reply"?: string;
}

export interface _InputWebsocket {
  "listen"?: string;
  "url"?: string;
  "mode"?: "listen" | "connect" | Variable;
  "path"?: string;
  "subprotocol"?: string;
  "headers"?: Record<string, string>;
  "on_connect"?: ReadonlyArray<string>;
  "heartbeat"?: _InputWebsocketHeartbeat;
  "ping_interval"?: string | 0 | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "routed_queue_capacity"?: number | bigint | Variable;
  "message_id_header"?: string;
  "keep_names"?: ReadonlyArray<string>;
  "allowed_origins"?: ReadonlyArray<string>;
  "max_connections"?: number | bigint | Variable;
  "backlog"?: number | bigint | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
}

export interface _InputZeromqCurve {
  "secret_key": string;
  "server_key"?: string;
  "client_keys"?: ReadonlyArray<string>;
}

export interface _InputZeromq {
  "listen"?: string | ReadonlyArray<string>;
  "url"?: string | ReadonlyArray<string>;
  "socket_type"?: "push" | "pull" | "pub" | "sub" | "req" | "rep" | "dealer" | "router" | Variable;
  "bind"?: boolean | Variable | null;
  "topic"?: string | ReadonlyArray<string>;
  "format"?: "raw_framed" | "raw" | "json" | "multipart" | "plain" | Variable | null;
  "payload_frame"?: number | bigint | Variable | null;
  "strict_frames"?: boolean | Variable;
  "ack"?: boolean | Variable;
  "routing_id"?: string;
  "high_water_mark"?: number | bigint | Variable;
  "linger"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "curve"?: _InputZeromqCurve;
  "username"?: string;
  "password"?: string;
  "source_metadata"?: boolean | Variable | null;
}

export interface _InputStdin {
  "footer_bytes"?: number | bigint | string | Variable;
  "format"?: "envelope" | "envelope_json" | "envelope_text" | "lines" | "raw" | "payload" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "whole" | "avro" | "parquet" | "xml" | Variable | null;
  "format_by_name"?: boolean | Variable | null;
  "exclude"?: ReadonlyArray<string>;
  "format_options"?: Record<string, unknown>;
  "source_types"?: boolean | Variable | null;
  "resume"?: boolean | Variable | null;
  "mode"?: "subscribe" | Variable;
  "start"?: "earliest" | "latest" | Variable;
  "record_bytes"?: number | bigint | string | Variable;
  "delimiter"?: string;
  "record_timeout"?: string | 0 | Variable;
  "keep_empty_lines"?: boolean | Variable;
  "encoding"?: string;
  "csv"?: _InputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "max_message_bytes"?: number | bigint | string | Variable | null;
  "accept_pipe_loss"?: boolean | Variable | null;
  "delete"?: boolean | Variable;
  "move_to"?: string;
  "failed_to"?: string;
  "done_marker"?: string;
  "report_to"?: null | "null" | OutputConfig;
  "stable_for"?: string | 0 | Variable;
  "group_id"?: string | null;
  "group"?: string | null;
  "position_in_state_dir"?: boolean | Variable | null;
  "read_from_tail"?: boolean | Variable;
  "source_metadata"?: boolean | Variable | null;
  "detect_replacement"?: boolean | Variable | null;
  "compression"?: "none" | "gzip" | "lz4" | "zstd" | "snappy" | "brotli" | "auto" | Variable | null;
  "encryption"?: _InputAbfsEncryption;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
  "record_start"?: string;
  "header_bytes"?: number | bigint | string | Variable;
}

export interface InputConfig {
  "custom"?: _RouteConfigHandler;
  "ref"?: string;
  "abfs"?: _InputAbfs;
  "abfss"?: _InputAbfs;
  "amqp"?: _InputAmqp;
  "amqp1"?: _InputAmqp1 | null;
  "amqp1s"?: _InputAmqp1 | null;
  "amqps"?: _InputAmqp;
  "aws"?: _InputAws | null;
  "aws_sqs"?: _InputAws | null;
  "az"?: _InputAbfs;
  "azure"?: _InputAbfs;
  "click_house"?: _InputClickHouse;
  "clickhouse"?: _InputClickHouse;
  "clickhouses"?: _InputClickHouse;
  "command"?: _InputCommand;
  "dir_spool"?: _InputDirSpool;
  "dirspool"?: _InputDirSpool;
  "disk_buffer"?: _InputDiskBuffer;
  "fanin"?: _InputFanin;
  "file"?: _InputFile;
  "gcs"?: _InputAbfs;
  "grpc"?: _InputGrpc;
  "grpcs"?: _InputGrpc;
  "gs"?: _InputAbfs;
  "http"?: _InputHttp;
  "http_bulk"?: _InputHttpBulk;
  "https"?: _InputHttp;
  "ibm_mq"?: _InputIbmMq;
  "ibmmq"?: _InputIbmMq;
  "kafka"?: _InputKafka;
  "local_store"?: _InputAbfs;
  "mariadb"?: _InputMariadb;
  "meilisearch"?: _InputMeilisearch;
  "memory"?: _InputMemory;
  "messageq"?: _InputMessageq;
  "mongodb"?: _InputMongodb;
  "mqtt"?: _InputMqtt;
  "mqtts"?: _InputMqtt;
  "mysql"?: _InputMariadb;
  "mysql_cdc"?: _InputMysqlCdc;
  "nats"?: _InputNats;
  "object_store"?: _InputAbfs;
  "objectstore"?: _InputAbfs;
  "pgcdc"?: _InputPgcdc;
  "postgres"?: _InputMariadb;
  "postgres_cdc"?: _InputPgcdc;
  "postgresql"?: _InputMariadb;
  "qdrant"?: _InputQdrant;
  "rabbitmq"?: _InputAmqp;
  "rabbitmqs"?: _InputAmqp;
  "redis"?: _InputRedis;
  "redis_list"?: _InputRedisList;
  "redis_pubsub"?: _InputRedisPubsub;
  "redis_streams"?: _InputRedis;
  "rediss"?: _InputRedis;
  "s3"?: _InputAbfs;
  "s3a"?: _InputAbfs;
  "sequence"?: _InputSequence;
  "sled"?: _InputSled;
  "socket"?: _InputSocket;
  "spool"?: _InputDirSpool;
  "sqlite"?: _InputMariadb;
  "sqlx"?: _InputMariadb;
  "static"?: string | _InputStatic;
  "stream_buffer"?: _InputStreamBuffer;
  "timer"?: _InputTimer | null;
  "valkey"?: _InputRedis;
  "valkeys"?: _InputRedis;
  "websocket"?: _InputWebsocket;
  "ws"?: _InputWebsocket;
  "wss"?: _InputWebsocket;
  "zeromq"?: _InputZeromq;
  "zmq"?: _InputZeromq;
  "stdin"?: _InputStdin | null;
  "steps"?: ReadonlyArray<InputMiddlewareConfig | ReadonlyArray<InputMiddlewareConfig>>;
}

export interface _OutputAbfsCsv {
  "separator"?: string;
  "quote"?: string;
  "header"?: boolean | Variable;
  "columns"?: ReadonlyArray<string>;
  "comment"?: string;
  "keep_all_rows"?: boolean | Variable;
  "nested"?: "flatten" | "json" | Variable | null;
  "escape_formulas"?: boolean | Variable;
  "on_mismatch"?: "warn" | "fail" | Variable;
}

export interface _OutputAbfsRolling {
  "max_bytes"?: number | bigint | string | Variable;
  "every"?: string;
}

export interface _OutputAbfs {
  "url": string;
  "azure"?: _InputAbfsAzure;
  "format"?: "envelope" | "envelope_json" | "envelope_text" | "lines" | "raw" | "payload" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "whole" | "avro" | "parquet" | "xml" | Variable | null;
  "format_options"?: Record<string, unknown> | null;
  "csv"?: _OutputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "verbatim"?: boolean | Variable | null;
  "record_bytes"?: number | bigint | string | Variable;
  "delimiter"?: string;
  "compression"?: "none" | "gzip" | "lz4" | "zstd" | "snappy" | "brotli" | "auto" | Variable | null;
  "encryption"?: _InputAbfsEncryption;
  "key_prefix"?: string;
  "object_name"?: string;
  "on_delete"?: "delete" | "ignore" | Variable;
  "escape_partitions"?: boolean | Variable | null;
  "rolling"?: _OutputAbfsRolling;
  "name_by"?: "auto" | "write_time" | "source_position" | Variable;
  "position_index"?: boolean | Variable | null;
  "idempotency"?: boolean | Variable;
  "date_partition"?: boolean | Variable;
  "date_partition_style"?: "nested" | "hive" | Variable;
  "date_partition_unit"?: "year" | "month" | "day" | "hour" | Variable;
  "date_partition_time"?: string;
  "concurrency"?: number | bigint | Variable;
  "extension"?: string;
  "part_bytes"?: number | bigint | string | Variable;
  "fsync"?: "off" | "batch" | "periodic" | Variable;
  "content_type"?: string;
  "content_encoding"?: string;
  "tags"?: Record<string, string>;
  "storage_class"?: string;
  "server_side_encryption"?: string;
  "kms_key_id"?: string;
  "region"?: string;
  "endpoint_url"?: string;
  "access_key"?: string;
  "secret_key"?: string;
  "session_token"?: string;
  "profile"?: string;
  "request_timeout"?: string | 0 | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
}

export interface _OutputAmqp {
  "url": string | ReadonlyArray<string>;
  "queue"?: string;
  "exchange"?: string;
  "exchange_type"?: string;
  "exchange_arguments"?: Record<string, boolean | number | bigint | string>;
  "routing_key"?: string;
  "queue_type"?: "classic" | "quorum" | "stream" | Variable;
  "queue_arguments"?: Record<string, boolean | number | bigint | string>;
  "subscribe_mode"?: boolean | Variable;
  "persistent"?: boolean | Variable;
  "create"?: boolean | Variable;
  "mandatory"?: boolean | Variable;
  "sasl_mechanism"?: "plain" | "external" | Variable;
  "max_destinations"?: number | bigint | Variable;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
  "message_id_header"?: "auto" | "always" | "never" | Variable;
}

export interface _OutputAmqp1 {
  "url"?: string | ReadonlyArray<string>;
  "queue"?: string;
  "topic"?: string;
  "client_id"?: string;
  "reply_queue"?: string;
  "max_destinations"?: number | bigint | Variable;
  "sasl_mechanism"?: "plain" | "external" | "anonymous" | Variable;
  "virtual_host"?: string;
  "idle_timeout"?: string | 0 | Variable;
  "azure"?: _InputAmqp1Azure;
  "token"?: string;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "body_type"?: "auto" | "text" | "bytes" | "map" | "stream" | "object" | "value" | Variable;
  "persistent"?: boolean | Variable;
  "property_types"?: Record<string, string>;
  "message_id"?: string;
  "key"?: string;
  "group_id"?: string;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
  "message_id_header"?: "auto" | "always" | "never" | Variable;
}

export interface _OutputAssociationControlNumbers {
  "class"?: number | bigint | Variable;
  "cancel_class"?: number | bigint | Variable;
  "datagram"?: number | bigint | Variable;
  "request"?: number | bigint | Variable;
  "reply"?: number | bigint | Variable;
  "returned"?: number | bigint | Variable;
  "dump"?: number | bigint | Variable;
  "trace"?: number | bigint | Variable;
  "purge"?: number | bigint | Variable;
  "register"?: number | bigint | Variable;
  "deregister"?: number | bigint | Variable;
}

export interface _OutputAssociationControl {
  "store": string | Record<string, unknown>;
  "numbers"?: _OutputAssociationControlNumbers;
}

export interface _OutputAws {
  "url"?: string;
  "queue_url"?: string;
  "queue"?: string;
  "topic_arn"?: string;
  "binary_payload_mode"?: boolean | Variable;
  "key"?: string;
  "message_group_id"?: string;
  "deduplication_id"?: string;
  "delay"?: string | 0 | Variable;
  "delay_seconds"?: string;
  "trace_header"?: string;
  "subject"?: string;
  "message_structure"?: "json" | Variable;
  "attribute_types"?: Record<string, string>;
  "concurrency"?: number | bigint | Variable;
  "max_destinations"?: number | bigint | Variable;
  "region"?: string;
  "endpoint_url"?: string;
  "access_key"?: string;
  "secret_key"?: string;
  "session_token"?: string;
  "profile"?: string;
  "request_timeout"?: string | 0 | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "plain_headers"?: boolean | Variable | null;
}

export interface _OutputClickHouse {
  "url": string | ReadonlyArray<string>;
  "table"?: string;
  "database"?: string;
  "username"?: string;
  "password"?: string;
  "portable_values"?: boolean | Variable;
  "settings"?: Record<string, boolean | number | string>;
  "columns"?: Record<string, string>;
  "on_unknown_field"?: "reject" | "ignore" | Variable;
  "null_as_default"?: boolean | Variable;
  "allow_precision_loss"?: boolean | Variable;
  "round_columns"?: ReadonlyArray<string>;
  "deduplicate_redeliveries"?: boolean | Variable;
  "async_insert"?: boolean | Variable;
  "wait_for_async_insert"?: boolean | Variable;
  "lookup_query"?: string;
  "create"?: boolean | Variable;
  "key"?: string | ReadonlyArray<string>;
  "table_changes"?: ReadonlyArray<string>;
  "max_columns"?: number | bigint | Variable;
  "mirror"?: boolean | Variable;
  "table_template"?: string | null;
  "format"?: "row" | "debezium" | Variable;
  "on_delete"?: "delete" | "ignore" | Variable;
  "on_truncate"?: "delete" | "ignore" | Variable;
  "repair"?: boolean | Variable | null;
  "on_partition_drop"?: "delete" | "keep" | Variable;
  "drop_columns"?: boolean | Variable;
  "drop_tables"?: boolean | Variable;
  "save_rows"?: boolean | Variable;
  "other_writers"?: ReadonlyArray<string>;
  "comparison"?: Record<string, unknown>;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "max_request_bytes"?: number | bigint | string | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "wait_in_outage"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputCommand {
  "run": ReadonlyArray<string>;
  "env"?: Record<string, string>;
  "directory"?: string;
  "protocol"?: number | bigint | Variable;
  "options"?: Record<string, unknown>;
  "guarantees"?: ReadonlyArray<"at_least_once" | "stable_ids" | "keeps_position" | "finite" | "rejects" | "ordered" | "idempotent" | Variable>;
  "guarantees_if"?: ReadonlyArray<_InputCommandGuaranteesIf>;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
}

export interface _OutputDirSpool {
  "path": string;
  "naming_pattern"?: string;
  "shard_depth"?: number | bigint | Variable;
  "shard_width"?: number | bigint | Variable;
  "payload_extension"?: string;
  "metadata_extension"?: string;
  "atomic"?: boolean | Variable;
  "fsync"?: "chunk" | "off" | Variable;
  "done_file"?: string;
  "emit_done"?: "never" | "success" | "end" | Variable;
  "producer_file"?: string;
  "consumer_file"?: string;
  "claim"?: "exclusive" | "warn" | "off" | Variable;
}

export interface _OutputDiskBuffer {
  "path": string;
  "to"?: null | "null" | OutputConfig;
  "name"?: string;
  "max_bytes"?: number | bigint | string | Variable;
  "when_full"?: "block" | "drop_oldest" | "drop_newest" | Variable;
  "max_age"?: string | 0 | Variable;
}

export interface _OutputElasticsearch {
  "url": string | ReadonlyArray<string>;
  "index": string;
  "mode"?: "index" | "create" | "update" | Variable;
  "key"?: string;
  "infer_id"?: boolean | Variable;
  "generate_ids"?: boolean | Variable;
  "version_field"?: string;
  "version_type"?: "external" | "external_gte" | Variable;
  "routing"?: string;
  "pipeline"?: string;
  "mirror"?: boolean | Variable;
  "format"?: "row" | "debezium" | Variable;
  "flattened"?: boolean | Variable;
  "decode_values"?: boolean | Variable | null;
  "operation"?: string;
  "delete_values"?: ReadonlyArray<string>;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "concurrency"?: number | bigint | Variable | null;
  "api_key"?: string;
  "auth"?: _InputHttpBulkAuth;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "max_request_bytes"?: number | bigint | string | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "wait_in_outage"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputFileRolling {
  "max_bytes"?: number | bigint | string | Variable;
  "every"?: string;
  "keep"?: number | bigint | Variable;
}

export interface _OutputFile {
  "path": string;
  "format"?: "envelope" | "envelope_json" | "envelope_text" | "lines" | "raw" | "payload" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "whole" | "avro" | "parquet" | "xml" | Variable | null;
  "format_options"?: Record<string, unknown> | null;
  "record_bytes"?: number | bigint | string | Variable;
  "delimiter"?: string;
  "csv"?: _OutputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "verbatim"?: boolean | Variable | null;
  "max_message_bytes"?: number | bigint | string | Variable;
  "accept_pipe_loss"?: boolean | Variable | null;
  "fsync"?: "auto" | "off" | "batch" | "periodic" | Variable;
  "fsync_interval"?: string | 0 | Variable;
  "max_open_files"?: number | bigint | Variable;
  "rolling"?: _OutputFileRolling;
  "on_delete"?: "delete" | "ignore" | Variable;
  "compression"?: "none" | "gzip" | "lz4" | "zstd" | "snappy" | "brotli" | "auto" | Variable | null;
  "encryption"?: _InputAbfsEncryption;
  "name_by"?: "auto" | "write_time" | "source_position" | Variable;
  "idempotency"?: boolean | Variable;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
}

export interface _OutputFileTable {
  "path": string;
  "find": Record<string, string>;
  "format"?: "csv" | "tsv" | "jsonl" | "json_array" | Variable;
  "encoding"?: string;
  "csv"?: _InputAbfsCsv;
  "max_table_bytes"?: number | bigint | string | Variable;
}

export interface _OutputGrpc {
  "listen"?: string;
  "url"?: string;
  "server_mode"?: boolean | Variable | null;
  "topic"?: string;
  "subscribers"?: ReadonlyArray<string>;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "token"?: string;
  "api_key"?: string;
  "api_key_name"?: string;
  "headers"?: Record<string, string>;
  "binary_metadata"?: Record<string, ReadonlyArray<number | bigint | Variable>>;
  "descriptor_set_path"?: string;
  "descriptor_set_bytes"?: ReadonlyArray<number | bigint | Variable>;
  "reflection"?: boolean | Variable;
  "service_name"?: string;
  "method_name"?: string;
  "default_values"?: boolean | Variable;
  "proto_names"?: boolean | Variable;
  "int64_numbers"?: boolean | Variable;
  "ignore_response"?: boolean | Variable | null;
  "timeout"?: string | 0 | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "idle_stream_timeout"?: string | 0 | Variable;
  "overall_timeout"?: string | 0 | Variable;
  "compression"?: "none" | "gzip" | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "max_encoding_message_size"?: number | bigint | string | Variable;
  "initial_stream_window_size"?: number | bigint | Variable;
  "initial_connection_window_size"?: number | bigint | Variable;
  "concurrency_limit_per_connection"?: number | bigint | Variable;
  "http2_keepalive_interval"?: string | 0 | Variable;
  "http2_keepalive_timeout"?: string | 0 | Variable;
}

export interface _OutputHttp {
  "url": string | ReadonlyArray<string>;
  "path"?: string;
  "method"?: string | null;
  "headers"?: Record<string, string>;
  "message_id_header"?: string;
  "keep_names"?: ReadonlyArray<string> | null;
  "request_timeout"?: string | 0 | Variable;
  "concurrency"?: number | bigint | Variable;
  "pass_through_status"?: boolean | Variable;
  "compression_enabled"?: boolean | Variable;
  "compression_threshold_bytes"?: number | bigint | string | Variable;
  "format"?: "csv" | "tsv" | "jsonl" | "json_array" | "lines" | "raw" | "avro" | "parquet" | "xml" | Variable;
  "format_options"?: Record<string, unknown> | null;
  "csv"?: _OutputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "verbatim"?: boolean | Variable | null;
  "delimiter"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "batch_format"?: "none" | "ndjson" | "json_array" | "lines" | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | "snappy" | "brotli" | Variable;
  "expect_continue"?: boolean | Variable;
  "metadata_headers"?: boolean | Variable;
  "allow_metadata_override"?: boolean | Variable;
  "url_from"?: string;
  "allowed_hosts"?: ReadonlyArray<string>;
  "forward_method"?: boolean | Variable | null;
  "forward_credentials"?: boolean | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "ignore_response"?: boolean | Variable | null;
  "reply_needs_address"?: boolean | Variable | null;
  "wait_in_outage"?: boolean | Variable | null;
  "stream_response_to"?: null | "null" | OutputConfig;
  "plain_headers"?: boolean | Variable | null;
}

export interface _OutputHttpBulkUpsertResultLines {
  "success": string;
  "error"?: string;
  "status"?: string;
  "accepted_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputHttpBulkUpsertResultItemsSuccess {
  "path": string;
  "equals": boolean | number | string;
}

export interface _OutputHttpBulkUpsertResultItems {
  "path"?: string;
  "error": string;
  "index"?: string;
  "success"?: _OutputHttpBulkUpsertResultItemsSuccess;
  "status"?: string;
  "accepted_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputHttpBulkUpsertResultJob {
  "id": string;
  "poll": string;
  "status": string;
  "succeeded": ReadonlyArray<string>;
  "failed": ReadonlyArray<string>;
  "error"?: string;
  "code"?: string;
  "retry_codes"?: ReadonlyArray<string>;
  "accepted_codes"?: ReadonlyArray<string>;
  "timeout"?: string | 0 | Variable;
}

export interface _OutputHttpBulkUpsertResult {
  "lines"?: _OutputHttpBulkUpsertResultLines;
  "items"?: _OutputHttpBulkUpsertResultItems;
  "job"?: _OutputHttpBulkUpsertResultJob;
}

export interface _OutputHttpBulkUpsert {
  "path": string;
  "method"?: string;
  "format"?: "ndjson" | "json_array" | Variable;
  "content_type"?: string;
  "envelope"?: string;
  "split_on_reject"?: boolean | Variable;
  "action"?: string;
  "document"?: string;
  "max_documents"?: number | bigint | Variable;
  "result"?: _OutputHttpBulkUpsertResult;
}

export interface _OutputHttpBulkDelete {
  "path": string;
  "method"?: string;
  "id_field"?: string;
  "max_ids"?: number | bigint | Variable;
  "envelope"?: string;
  "line"?: string;
  "result"?: _OutputHttpBulkUpsertResult;
}

export interface _OutputHttpBulkQuery {
  "path": string;
  "method"?: string;
  "format"?: "ndjson" | "json_array" | Variable;
  "content_type"?: string;
  "envelope"?: string;
  "split_on_reject"?: boolean | Variable;
  "request": string;
  "responses"?: string;
  "value"?: string;
  "found"?: string;
  "error"?: string;
  "parse_value"?: boolean | Variable;
  "per_message"?: boolean | Variable;
  "concurrency"?: number | bigint | Variable;
  "max_messages"?: number | bigint | Variable;
  "responses_text"?: string;
  "index"?: string;
  "stop_reason"?: string;
}

export interface _OutputHttpBulk {
  "url": string | ReadonlyArray<string>;
  "upsert"?: _OutputHttpBulkUpsert;
  "update"?: _OutputHttpBulkUpsert;
  "delete"?: _OutputHttpBulkDelete;
  "concurrency"?: number | bigint | Variable | null;
  "query"?: _OutputHttpBulkQuery;
  "auth"?: _InputHttpBulkAuth;
  "oauth2"?: _InputAmqp1AzureOauth2;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "format"?: "row" | "debezium" | Variable;
  "flattened"?: boolean | Variable;
  "decode_values"?: boolean | Variable | null;
  "operation"?: string;
  "delete_values"?: ReadonlyArray<string>;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "max_request_bytes"?: number | bigint | string | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "wait_in_outage"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputIbmMq {
  "url"?: string | ReadonlyArray<string>;
  "queue_manager": string;
  "channel"?: string;
  "ccdt_url"?: string;
  "bindings"?: boolean | Variable;
  "tls"?: _InputIbmMqTls | boolean | Variable;
  "application_name"?: string;
  "token"?: string;
  "queue"?: string;
  "target_queue_manager"?: string;
  "topic"?: string;
  "reject_if_missing"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "wait_timeout"?: string | 0 | Variable;
  "convert"?: boolean | string;
  "parse_rfh2"?: boolean | Variable;
  "map_messages"?: "xml" | "json" | Variable;
  "format"?: string;
  "reply_format"?: "request" | "none" | Variable;
  "ccsid"?: number | bigint | Variable;
  "properties"?: boolean | Variable;
  "persistent"?: boolean | Variable;
  "segmentation"?: boolean | Variable;
  "new_message_id"?: boolean | Variable;
  "pass_context"?: boolean | Variable;
  "report"?: ReadonlyArray<string>;
  "reply_queue"?: string;
  "reply_queue_manager"?: string;
  "correlation"?: "correlation_id" | "message_id" | Variable;
  "target"?: "mq" | "jms" | Variable | null;
  "ebcdic_newline"?: "nel" | "lf" | Variable;
  "byte_order_mark"?: "keep" | "remove" | Variable;
  "parse_headers"?: ReadonlyArray<"dlh" | "cih" | "iih" | "rfh" | Variable>;
  "exit"?: string;
  "exit_data"?: string;
  "disable_status_inq"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
  "plain_headers"?: boolean | Variable | null;
}

export interface _OutputIbmmqRpcFields {
  "name": string;
  "length": number | bigint | Variable;
  "type"?: "text" | "integer" | Variable;
}

export interface _OutputIbmmqRpc {
  "url"?: string | ReadonlyArray<string>;
  "queue_manager": string;
  "channel"?: string;
  "ccdt_url"?: string;
  "bindings"?: boolean | Variable;
  "tls"?: _InputIbmMqTls | boolean | Variable;
  "application_name"?: string;
  "token"?: string;
  "output_queue"?: string;
  "input_queue"?: string;
  "reply_queues"?: ReadonlyArray<string>;
  "payload"?: "text" | "xml" | "bytes" | Variable;
  "fields"?: ReadonlyArray<_OutputIbmmqRpcFields>;
  "length_unit"?: "characters" | "bytes" | Variable;
  "xml_root"?: string;
  "ccsid"?: number | bigint | Variable;
  "unformatted_ccsid"?: number | bigint | Variable;
  "persistent"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "replies_on_connection"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "max_wait"?: string | 0 | Variable;
  "conversation_timeout"?: string | 0 | Variable;
  "max_conversations"?: number | bigint | Variable;
  "max_waiting"?: number | bigint | Variable;
  "max_connections"?: number | bigint | Variable;
  "target"?: "mq" | "jms" | Variable;
  "ebcdic_newline"?: "nel" | "lf" | Variable;
  "byte_order_mark"?: "keep" | "remove" | Variable;
  "parse_headers"?: ReadonlyArray<"dlh" | "cih" | "iih" | "rfh" | Variable>;
  "exit"?: string;
  "exit_data"?: string;
  "username"?: string;
  "password"?: string;
}

export interface _OutputKafka {
  "brokers"?: string | ReadonlyArray<string>;
  "url"?: string | ReadonlyArray<string>;
  "topic"?: string | ReadonlyArray<string>;
  "accept_loss_until"?: string;
  "on_new_reader"?: "stop" | "skip" | Variable | null;
  "exactly_once_scope"?: string;
  "key"?: string | null;
  "key_metadata"?: string;
  "on_missing_key"?: "message_id" | "no_key" | "fail" | Variable | null;
  "compression"?: "none" | "gzip" | "snappy" | "lz4" | "zstd" | Variable;
  "partition"?: string;
  "partitioner"?: "crc32" | "murmur2" | "fnv1a" | Variable;
  "create"?: boolean | Variable;
  "partitions"?: number | bigint | Variable;
  "replication_factor"?: number | bigint | Variable;
  "topic_settings"?: Record<string, string>;
  "max_destinations"?: number | bigint | Variable;
  "mirror"?: _InputKafkaMirror;
  "reply_topic"?: string;
  "reply_headers"?: "standard" | "spring" | Variable;
  "consumer_options"?: ReadonlyArray<ReadonlyArray<string>> | Record<string, string | number | boolean>;
  "producer_options"?: ReadonlyArray<ReadonlyArray<string>> | Record<string, string | number | boolean>;
  "sasl_mechanism"?: string;
  "oauth2"?: _InputKafkaOauth2;
  "token_file"?: string;
  "msk_iam"?: _InputKafkaMskIam;
  "sasl_extensions"?: Record<string, string>;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
  "message_id_header"?: "auto" | "always" | "never" | Variable;
}

export interface _OutputMariadb {
  "url": string | ReadonlyArray<string>;
  "table": string;
  "timestamps"?: "text" | "rfc3339" | Variable;
  "portable_values"?: boolean | Variable;
  "bits"?: "base64" | "number" | Variable;
  "columns"?: "auto" | Variable | null;
  "key"?: string | ReadonlyArray<string>;
  "key_from"?: "message_key" | "kafka_position" | "none" | Variable;
  "fields"?: ReadonlyArray<string>;
  "table_changes"?: ReadonlyArray<string>;
  "lowercase_columns"?: boolean | Variable;
  "keep_order"?: boolean | Variable | null;
  "stop_at_refusal"?: boolean | Variable;
  "quote_table"?: boolean | Variable;
  "mirror"?: boolean | Variable;
  "repair"?: boolean | Variable | null;
  "on_partition_drop"?: "delete" | "keep" | Variable;
  "drop_columns"?: boolean | Variable;
  "drop_tables"?: boolean | Variable;
  "save_rows"?: boolean | Variable;
  "other_writers"?: ReadonlyArray<string>;
  "comparison"?: Record<string, unknown>;
  "trust_topic_order"?: boolean | Variable;
  "format"?: "row" | "debezium" | Variable;
  "flattened"?: boolean | Variable;
  "on_unknown_encoding"?: "guess" | "reject" | Variable | null;
  "version_column"?: string;
  "schemas"?: ReadonlyArray<string> | null;
  "extra_column"?: string;
  "on_unknown_field"?: "warn" | "reject" | Variable;
  "on_removed_field"?: "clear" | "keep" | Variable | null;
  "on_rounding"?: "warn" | "reject" | Variable | null;
  "on_invalid_value"?: "reject" | "replace" | Variable;
  "date_order"?: "dmy" | "mdy" | "ymd" | "iso" | Variable | null;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "insert_query"?: string;
  "init_statements"?: ReadonlyArray<string>;
  "load_mode"?: "append" | "atomic_append" | "replace" | Variable;
  "lookup_query"?: string;
  "create"?: boolean | Variable;
  "max_columns"?: number | bigint | Variable;
  "pool_size"?: number | bigint | Variable | null;
  "bulk_copy"?: boolean | Variable;
  "accept_loss_until"?: string;
  "read_again_until"?: string;
  "on_new_reader"?: "stop" | "skip" | Variable | null;
  "exactly_once_scope"?: string;
  "stall_timeout"?: string | 0 | Variable;
  "max_destinations"?: number | bigint | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
}

export interface _OutputMeilisearch {
  "url": string | ReadonlyArray<string>;
  "token"?: string;
  "api_key"?: string;
  "index": string;
  "key"?: string | null;
  "format"?: "row" | "debezium" | Variable;
  "flattened"?: boolean | Variable;
  "decode_values"?: boolean | Variable | null;
  "operation"?: string;
  "delete_values"?: ReadonlyArray<string>;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "max_request_bytes"?: number | bigint | string | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "wait_in_outage"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputMemory {
  "url"?: string;
  "topic"?: string;
  "capacity"?: number | bigint | Variable;
  "capacity_bytes"?: number | bigint | string | Variable;
  "ack"?: boolean | Variable | null;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "subscribe_mode"?: boolean | Variable;
}

export interface _OutputMessageq {
  "queue": string;
  "queue_type"?: "multireader" | "secondary" | "primary" | Variable;
  "reject_if_missing"?: boolean | Variable;
  "reply_queue"?: string;
  "version"?: number | bigint | Variable;
  "class"?: number | bigint | Variable;
  "type"?: number | bigint | Variable;
  "persistent"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "request_timeout"?: string | 0 | Variable;
  "large_message_marker"?: number | bigint | Variable;
  "correlation_id_offset"?: number | bigint | Variable;
  "delivery_mode"?: number | bigint | Variable;
  "undeliverable_action"?: number | bigint | Variable;
  "recoverable_delivery_mode"?: number | bigint | Variable;
  "recoverable_undeliverable_action"?: number | bigint | Variable;
}

export interface _OutputMongodbTimeSeries {
  "time_field": string;
  "meta_field"?: string;
  "granularity"?: "seconds" | "minutes" | "hours" | Variable;
  "lenient_time"?: boolean | Variable;
}

export interface _OutputMongodb {
  "url": string;
  "database": string;
  "collection": string;
  "max_destinations"?: number | bigint | Variable;
  "format"?: "text" | "raw" | "envelope" | "envelope_json" | "envelope_text" | "payload" | "debezium" | "change_event" | "connect" | Variable | null;
  "extended_json"?: "exact" | "relaxed" | "canonical" | "plain" | Variable;
  "key"?: string;
  "on_duplicate"?: "auto" | "ignore" | "refuse" | Variable;
  "report_outcome"?: boolean | Variable;
  "ttl"?: string | 0 | Variable;
  "capped_size_bytes"?: number | bigint | Variable;
  "time_series"?: _OutputMongodbTimeSeries;
  "find"?: string;
  "aggregate_query"?: string;
  "update"?: string;
  "version_field"?: string;
  "reply_polling"?: string | 0 | Variable;
  "shared"?: boolean | Variable;
  "mirror"?: boolean | Variable;
  "flattened"?: boolean | Variable;
  "decode_values"?: boolean | Variable | null;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "id_from"?: "value" | "key" | "whole_key" | Variable;
  "overwrite_id"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
}

export interface _OutputMqtt {
  "url": string | ReadonlyArray<string>;
  "topic": string | ReadonlyArray<string>;
  "client_id"?: string;
  "unique_client_id"?: boolean | Variable;
  "qos"?: number | bigint | Variable;
  "protocol"?: "v5" | "v3" | Variable;
  "envelope"?: boolean | Variable | null;
  "clean_session"?: boolean | Variable;
  "session_expiry"?: string | 0 | Variable;
  "keep_alive"?: string | 0 | Variable;
  "queue_capacity"?: number | bigint | Variable;
  "max_in_flight"?: number | bigint | Variable;
  "retain"?: "never" | "as_received" | "always" | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "reply_topic"?: string;
  "last_will"?: _InputMqttLastWill;
  "psk_identity"?: string;
  "psk"?: string;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputMqttTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
  "message_id_header"?: "auto" | "always" | "never" | Variable;
}

export interface _OutputNats {
  "url": string | ReadonlyArray<string>;
  "subject": string | ReadonlyArray<string>;
  "stream"?: string;
  "domain"?: string;
  "api_prefix"?: string;
  "inbox_prefix"?: string;
  "jetstream"?: boolean | Variable;
  "reply_subject"?: "association" | "always" | "never" | Variable;
  "deduplicate"?: boolean | Variable;
  "pipeline_ordered"?: boolean | Variable;
  "stream_retention"?: "limits" | "work_queue" | Variable;
  "stream_subjects"?: ReadonlyArray<string> | null;
  "stream_replicas"?: number | bigint | Variable;
  "stream_max_messages"?: number | bigint | Variable;
  "stream_max_bytes"?: number | bigint | Variable;
  "token"?: string;
  "credentials_file"?: string;
  "nkey"?: string;
  "nkey_seed_file"?: string;
  "tls_handshake_first"?: boolean | Variable;
  "plain_headers"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_reply"?: boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "on_no_response"?: "retry" | "fail" | Variable | null;
  "message_id_header"?: "auto" | "always" | "never" | Variable;
}

export type _OutputNull = Record<string, never>;

export interface _OutputQdrant {
  "url": string | ReadonlyArray<string>;
  "token"?: string;
  "api_key"?: string;
  "collection": string;
  "key"?: "id" | Variable | null;
  "wait"?: boolean | Variable;
  "format"?: "row" | "debezium" | Variable;
  "flattened"?: boolean | Variable;
  "decode_values"?: boolean | Variable | null;
  "operation"?: string;
  "delete_values"?: ReadonlyArray<string>;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "max_request_bytes"?: number | bigint | string | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "wait_in_outage"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputRedis {
  "url": string | ReadonlyArray<string>;
  "stream": string;
  "payload_field"?: string;
  "maxlen"?: number | bigint | Variable;
  "approx_trim"?: boolean | Variable;
  "max_destinations"?: number | bigint | Variable;
  "accept_replication"?: boolean | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "plain_headers"?: boolean | Variable | null;
}

export interface _OutputRedisList {
  "url": string | ReadonlyArray<string>;
  "list": string;
  "push"?: "right" | "left" | Variable;
  "accept_replication"?: boolean | Variable;
  "max_destinations"?: number | bigint | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
}

export interface _OutputRedisPubsub {
  "url": string | ReadonlyArray<string>;
  "channel": string | ReadonlyArray<string>;
  "max_destinations"?: number | bigint | Variable;
  "username"?: string;
  "password"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
}

export interface _OutputRequest {
  "to": null | "null" | OutputConfig;
  "forward_to": null | "null" | OutputConfig;
  "on_error"?: "fail" | "pass" | Variable;
}

export interface _OutputSled {
  "path": string;
  "tree"?: string;
}

export interface _OutputSocket {
  "url": string;
  "format"?: "lines" | "raw" | "jsonl" | "syslog" | "fixed" | "rdw" | "datagram" | Variable;
  "delimiter"?: string;
  "verbatim"?: boolean | Variable | null;
  "record_bytes"?: number | bigint | string | Variable;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
}

export interface _OutputStatic {
  "body": string;
  "raw"?: boolean | Variable | null;
  "metadata"?: Record<string, string>;
  "count"?: number | bigint | Variable;
}

export interface _OutputSwitchWhen {
  "if": string;
  "to": null | "null" | OutputConfig;
}

export interface _OutputSwitch {
  "metadata_key"?: string;
  "cases"?: Record<string, null | "null" | OutputConfig>;
  "when"?: ReadonlyArray<_OutputSwitchWhen>;
  "default"?: null | "null" | OutputConfig;
}

export interface _OutputTypesense {
  "url": string | ReadonlyArray<string>;
  "token"?: string;
  "api_key"?: string;
  "collection": string;
  "key"?: "id" | Variable | null;
  "format"?: "row" | "debezium" | Variable;
  "flattened"?: boolean | Variable;
  "decode_values"?: boolean | Variable | null;
  "operation"?: string;
  "delete_values"?: ReadonlyArray<string>;
  "on_delete"?: "delete" | "ignore" | Variable | null;
  "on_truncate"?: "reject" | "delete" | "ignore" | Variable;
  "compression"?: "none" | "gzip" | "zstd" | "lz4" | Variable;
  "max_request_bytes"?: number | bigint | string | Variable;
  "reject_statuses"?: ReadonlyArray<number | bigint | Variable>;
  "wait_in_outage"?: boolean | Variable | null;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "headers"?: Record<string, string>;
  "request_timeout"?: string | 0 | Variable;
  "proxy"?: string;
  "no_proxy"?: string;
  "connect_timeout"?: string | 0 | Variable;
  "tcp_keepalive"?: string | 0 | Variable;
  "pool_idle_timeout"?: string | 0 | Variable;
  "max_response_bytes"?: number | bigint | string | Variable;
  "retry_statuses"?: ReadonlyArray<number | bigint | Variable>;
}

export interface _OutputWebsocket {
  "url": string;
  "path"?: string;
  "subprotocol"?: string;
  "headers"?: Record<string, string>;
  "on_connect"?: ReadonlyArray<string>;
  "heartbeat"?: _InputWebsocketHeartbeat;
  "ping_interval"?: string | 0 | Variable;
  "connect_timeout"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "wait_for_pong"?: boolean | Variable;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "basic_auth"?: ReadonlyArray<string> | Record<string, string>;
  "username"?: string;
  "password"?: string;
  "token"?: string;
}

export interface _OutputZeromq {
  "listen"?: string | ReadonlyArray<string>;
  "url"?: string | ReadonlyArray<string>;
  "socket_type"?: "push" | "pull" | "pub" | "sub" | "req" | "rep" | "dealer" | "router" | Variable;
  "bind"?: boolean | Variable | null;
  "topic"?: string | ReadonlyArray<string>;
  "format"?: "raw_framed" | "raw" | "json" | "multipart" | "plain" | Variable | null;
  "ack"?: boolean | Variable;
  "routing_id"?: string;
  "high_water_mark"?: number | bigint | Variable;
  "on_full"?: "wait" | "drop" | Variable;
  "wait_for_subscribers"?: number | bigint | Variable | null;
  "linger"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "request_timeout"?: string | 0 | Variable;
  "curve"?: _InputZeromqCurve;
  "username"?: string;
  "password"?: string;
}

export interface _OutputStdout {
  "length_includes_rdw"?: boolean | Variable;
  "format"?: "envelope" | "envelope_json" | "envelope_text" | "lines" | "raw" | "payload" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "whole" | "avro" | "parquet" | "xml" | Variable | null;
  "format_options"?: Record<string, unknown> | null;
  "record_bytes"?: number | bigint | string | Variable;
  "delimiter"?: string;
  "csv"?: _OutputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "verbatim"?: boolean | Variable | null;
  "max_message_bytes"?: number | bigint | string | Variable;
  "accept_pipe_loss"?: boolean | Variable | null;
  "fsync"?: "auto" | "off" | "batch" | "periodic" | Variable;
  "fsync_interval"?: string | 0 | Variable;
  "max_open_files"?: number | bigint | Variable;
  "rolling"?: _OutputFileRolling;
  "on_delete"?: "delete" | "ignore" | Variable;
  "compression"?: "none" | "gzip" | "lz4" | "zstd" | "snappy" | "brotli" | "auto" | Variable | null;
  "encryption"?: _InputAbfsEncryption;
  "name_by"?: "auto" | "write_time" | "source_position" | Variable;
  "idempotency"?: boolean | Variable;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
}

export interface OutputConfig {
  "custom"?: _RouteConfigHandler;
  "ref"?: string;
  "abfs"?: _OutputAbfs;
  "abfss"?: _OutputAbfs;
  "amqp"?: _OutputAmqp;
  "amqp1"?: _OutputAmqp1 | null;
  "amqp1s"?: _OutputAmqp1 | null;
  "amqps"?: _OutputAmqp;
  "association_control"?: _OutputAssociationControl;
  "aws"?: _OutputAws | null;
  "aws_sqs"?: _OutputAws | null;
  "az"?: _OutputAbfs;
  "azure"?: _OutputAbfs;
  "click_house"?: _OutputClickHouse;
  "clickhouse"?: _OutputClickHouse;
  "clickhouses"?: _OutputClickHouse;
  "command"?: _OutputCommand;
  "dir_spool"?: _OutputDirSpool;
  "dirspool"?: _OutputDirSpool;
  "disk_buffer"?: _OutputDiskBuffer;
  "elasticsearch"?: _OutputElasticsearch;
  "fanout"?: ReadonlyArray<null | "null" | OutputConfig>;
  "file"?: _OutputFile;
  "file_table"?: _OutputFileTable;
  "gcs"?: _OutputAbfs;
  "grpc"?: _OutputGrpc;
  "grpcs"?: _OutputGrpc;
  "gs"?: _OutputAbfs;
  "http"?: _OutputHttp;
  "http_bulk"?: _OutputHttpBulk;
  "https"?: _OutputHttp;
  "ibm_mq"?: _OutputIbmMq;
  "ibmmq"?: _OutputIbmMq;
  "ibmmq_rpc"?: _OutputIbmmqRpc;
  "kafka"?: _OutputKafka;
  "local_store"?: _OutputAbfs;
  "mariadb"?: _OutputMariadb;
  "meilisearch"?: _OutputMeilisearch;
  "memory"?: _OutputMemory;
  "messageq"?: _OutputMessageq;
  "mongodb"?: _OutputMongodb;
  "mqtt"?: _OutputMqtt;
  "mqtts"?: _OutputMqtt;
  "mysql"?: _OutputMariadb;
  "nats"?: _OutputNats;
  "null"?: _OutputNull | null;
  "object_store"?: _OutputAbfs;
  "objectstore"?: _OutputAbfs;
  "opensearch"?: _OutputElasticsearch;
  "postgres"?: _OutputMariadb;
  "postgresql"?: _OutputMariadb;
  "qdrant"?: _OutputQdrant;
  "rabbitmq"?: _OutputAmqp;
  "rabbitmqs"?: _OutputAmqp;
  "reader"?: InputConfig | Record<string, unknown>;
  "redis"?: _OutputRedis;
  "redis_list"?: _OutputRedisList;
  "redis_pubsub"?: _OutputRedisPubsub;
  "redis_streams"?: _OutputRedis;
  "rediss"?: _OutputRedis;
  "request"?: _OutputRequest;
  "response"?: _OutputNull | null;
  "s3"?: _OutputAbfs;
  "s3a"?: _OutputAbfs;
  "sled"?: _OutputSled;
  "socket"?: _OutputSocket;
  "spool"?: _OutputDirSpool;
  "sqlite"?: _OutputMariadb;
  "sqlx"?: _OutputMariadb;
  "static"?: string | _OutputStatic;
  "stream_buffer"?: _InputStreamBuffer;
  "switch"?: _OutputSwitch | null;
  "typesense"?: _OutputTypesense;
  "valkey"?: _OutputRedis;
  "valkeys"?: _OutputRedis;
  "websocket"?: _OutputWebsocket;
  "ws"?: _OutputWebsocket;
  "wss"?: _OutputWebsocket;
  "zeromq"?: _OutputZeromq;
  "zmq"?: _OutputZeromq;
  "stdout"?: _OutputStdout | null;
  "steps"?: ReadonlyArray<OutputMiddlewareConfig | ReadonlyArray<OutputMiddlewareConfig>>;
}

export interface _InputMiddlewareAggregateEntries {
  "key"?: string;
  "into"?: string;
  "fields"?: Record<string, string>;
  "expression"?: string;
  "output"?: string;
  "emit"?: "updated" | "previous" | Variable;
}

export interface _InputMiddlewareAggregate {
  "key"?: string;
  "into"?: string;
  "fields"?: Record<string, string>;
  "expression"?: string;
  "output"?: string;
  "emit"?: "updated" | "previous" | Variable;
  "entries"?: ReadonlyArray<_InputMiddlewareAggregateEntries>;
  "store"?: string | Record<string, unknown>;
  "consistency"?: "shared" | "single_writer" | Variable;
  "max_keys"?: number | bigint | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "on_full"?: "fail" | "evict" | Variable;
  "time"?: string;
  "on_error"?: "fail" | "drop" | "pass" | Variable;
  "read_only"?: boolean | Variable;
}

export interface _OutputMiddlewareAssociationQmbNumbers {
  "class"?: number | bigint | Variable | null;
  "cancel_class"?: number | bigint | Variable;
  "datagram"?: number | bigint | Variable;
  "request"?: number | bigint | Variable | null;
  "reply"?: number | bigint | Variable;
  "returned"?: number | bigint | Variable;
  "dump"?: number | bigint | Variable;
  "trace"?: number | bigint | Variable;
  "purge"?: number | bigint | Variable;
  "register"?: number | bigint | Variable;
  "deregister"?: number | bigint | Variable;
}

export interface _OutputMiddlewareAssociationQmb {
  "requesters": "messageq" | "ibmmq" | Variable;
  "priorities"?: "0-1" | "0-99" | Variable;
  "priority_levels"?: ReadonlyArray<number | bigint | Variable>;
  "ccsid"?: number | bigint | Variable;
  "numbers"?: _OutputMiddlewareAssociationQmbNumbers;
}

export interface _OutputMiddlewareAssociation {
  "store"?: string | Record<string, unknown>;
  "qmb"?: _OutputMiddlewareAssociationQmb;
  "reply_queue"?: string;
  "return_to"?: null | "null" | OutputConfig;
  "max_pending"?: number | bigint | Variable;
  "when_full"?: "return" | "wait" | Variable;
  "purge_interval"?: string | 0 | Variable;
  "dynamic_name"?: string;
  "initial_target"?: string;
}

export interface _OutputMiddlewareAssociationReply {
  "store"?: string | Record<string, unknown>;
  "qmb"?: _OutputMiddlewareAssociationQmb;
  "index_key"?: string;
  "unmarked"?: "last" | "partial" | Variable;
  "linger"?: string | 0 | Variable;
}

export interface _InputMiddlewareAvro {
  "to": "json" | "avro" | Variable;
  "schema_file": string;
  "ambiguous_union"?: "fail" | "first" | Variable;
  "source_types"?: boolean | Variable | null;
  "max_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareBuffer {
  "max_messages": number | bigint | Variable;
  "every": string | 0 | Variable;
}

export interface _InputMiddlewareCacheGet {
  "into"?: string;
  "into_metadata"?: string;
  "as"?: "auto" | "json" | "text" | Variable;
  "on_miss"?: "default" | "pass" | "filter" | "fail" | Variable;
  "default"?: unknown;
  "key"?: string;
  "when"?: string;
}

export interface _InputMiddlewareCacheSet {
  "field"?: string;
  "value"?: string;
  "ttl"?: string;
  "on_delete"?: "delete" | "store" | Variable;
  "forward"?: boolean | Variable;
  "key"?: string;
  "when"?: string;
}

export interface _InputMiddlewareCacheDelete {
  "forward"?: boolean | Variable;
  "key"?: string;
  "when"?: string;
}

export interface _InputMiddlewareCache {
  "store": string | Record<string, unknown>;
  "key"?: string;
  "get"?: _InputMiddlewareCacheGet;
  "set"?: _InputMiddlewareCacheSet;
  "delete"?: _InputMiddlewareCacheDelete;
}

export interface _InputMiddlewareCommand {
  "run": ReadonlyArray<string>;
  "env"?: Record<string, string>;
  "directory"?: string;
  "protocol"?: number | bigint | Variable;
  "options"?: Record<string, unknown>;
  "guarantees"?: ReadonlyArray<"at_least_once" | "stable_ids" | "keeps_position" | "finite" | "rejects" | "ordered" | "idempotent" | Variable>;
  "guarantees_if"?: ReadonlyArray<_InputCommandGuaranteesIf>;
  "connect_timeout"?: string | 0 | Variable;
  "request_timeout"?: string | 0 | Variable;
  "max_message_bytes"?: number | bigint | string | Variable;
  "pure"?: boolean | Variable;
  "single_instance"?: boolean | Variable;
}

export interface _InputMiddlewareConnect {
  "key"?: "bytes" | "string" | "json" | "connect_json" | "line" | Variable;
  "value"?: "bytes" | "string" | "json" | "connect_json" | "line" | Variable;
  "key_to"?: "bytes" | "string" | "json" | "connect_json" | Variable;
  "value_to"?: "bytes" | "string" | "json" | "connect_json" | Variable;
  "transforms"?: ReadonlyArray<unknown>;
  "topic"?: string;
  "fill_defaults"?: "never" | "before" | "after" | Variable;
  "numeric_decimals"?: "none" | "key" | "value" | "both" | Variable;
  "named_map_entries"?: boolean | Variable;
  "typed_nulls"?: boolean | Variable;
  "source_types"?: boolean | Variable | null;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareContainerLogs {
  "max_bytes"?: number | bigint | string | Variable;
  "timeout"?: string | 0 | Variable;
}

export interface _InputMiddlewareCopybookVariants {
  "use": string;
  "when"?: string;
  "is"?: number | string | ReadonlyArray<unknown>;
}

export interface _InputMiddlewareCopybook {
  "to": "json" | "copybook" | Variable;
  "layout"?: string;
  "layout_file"?: string;
  "record"?: string;
  "variants"?: ReadonlyArray<_InputMiddlewareCopybookVariants>;
  "dialect"?: "ibm" | "gnucobol" | Variable;
  "encoding"?: string;
  "floats"?: "hex" | "ieee" | Variable;
  "variable_tables"?: "compact" | "padded" | Variable;
  "decimal_comma"?: boolean | Variable;
  "record_bytes"?: number | bigint | string | Variable;
  "blank_as_null"?: boolean | Variable;
  "padded_numbers"?: boolean | Variable;
  "source_types"?: boolean | Variable | null;
  "trim"?: boolean | Variable;
  "pad_short_records"?: boolean | Variable;
  "on_unknown_field"?: "reject" | "ignore" | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareDeduplication {
  "sled_path"?: string | Record<string, unknown>;
  "store"?: string | Record<string, unknown>;
  "ttl": string | 0 | Variable;
  "key"?: string;
  "replay_response"?: boolean | Variable;
}

export interface _InputMiddlewareDelay {
  "delay": string | 0 | Variable;
}

export interface _OutputMiddlewareDlq {
  "endpoint": null | "null" | OutputConfig;
  "keep_order"?: boolean | Variable | null;
}

export interface _InputMiddlewareEchoGuard {
  "name": string;
}

export interface _InputMiddlewareFilter {
  "expression"?: string;
  "expression_file"?: string;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareHopLimit {
  "max"?: number | bigint | Variable;
}

export interface _InputMiddlewareId {
  "template": string;
}

export interface _InputMiddlewareJsonSchema {
  "schema"?: Record<string, unknown>;
  "schema_file"?: string;
  "decoded_content"?: boolean | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareLimiter {
  "messages_per_second": number | Variable;
  "burst"?: number | bigint | Variable;
}

export interface _InputMiddlewareLineProtocol {
  "to": "json" | "line_protocol" | Variable;
  "flat"?: boolean | Variable;
  "measurement"?: string;
  "measurement_key"?: string;
  "tags"?: ReadonlyArray<string>;
  "types"?: Record<string, string>;
  "time_key"?: string;
  "time_format"?: "ns" | "us" | "ms" | "s" | "rfc3339" | Variable;
  "precision"?: "ns" | "us" | "ms" | "s" | Variable;
  "newlines"?: "fail" | "keep" | "escape" | Variable;
  "array"?: boolean | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareLog {
  "message": string;
  "level"?: "debug" | "info" | "warning" | "error" | Variable;
}

export interface _InputMiddlewareLookupEntries {
  "from"?: null | "null" | OutputConfig;
  "into"?: string;
  "payload"?: string;
  "metadata"?: Record<string, string>;
  "response_metadata_prefix"?: string;
  "cache_ttl"?: string | 0 | Variable;
}

export interface _InputMiddlewareLookup {
  "from"?: null | "null" | OutputConfig;
  "into"?: string;
  "payload"?: string;
  "metadata"?: Record<string, string>;
  "response_metadata_prefix"?: string;
  "cache_ttl"?: string | 0 | Variable;
  "entries"?: ReadonlyArray<_InputMiddlewareLookupEntries>;
  "concurrency"?: number | bigint | Variable;
  "cache_max_bytes"?: number | bigint | string | Variable;
}

export interface _InputMiddlewareMetadata {
  "set"?: Record<string, string>;
  "rename"?: Record<string, string>;
  "remove"?: ReadonlyArray<string>;
}

export interface _InputMiddlewareMetric {
  "name": string;
  "type"?: "counter" | "gauge" | "histogram" | Variable;
  "value"?: number | string;
  "labels"?: Record<string, string>;
  "buckets"?: ReadonlyArray<number | Variable>;
  "help"?: string;
  "max_series"?: number | bigint | Variable;
}

export interface _InputMiddlewareMsgpack {
  "to": "json" | "msgpack" | Variable;
  "source_types"?: boolean | Variable | null;
  "max_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareOtelTls {
  "required"?: boolean | Variable;
  "ca_file"?: string;
}

export interface _InputMiddlewareOtel {
  "url"?: string;
  "service_name"?: string;
  "headers"?: string;
  "ca_file"?: string;
  "tls"?: _InputMiddlewareOtelTls | boolean | Variable;
  "sample_ratio"?: number | Variable;
  "parent_based"?: boolean | Variable;
  "propagate"?: boolean | Variable;
}

export interface _OutputMiddlewarePack {
  "format"?: "mqb" | "benthos_binary" | Variable;
  "max_messages"?: number | bigint | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "drop_message_id"?: boolean | Variable;
}

export interface _InputMiddlewareProtobuf {
  "to": "json" | "protobuf" | Variable;
  "schema_file": string;
  "record_name"?: string;
  "import_paths"?: ReadonlyArray<string>;
  "source_types"?: boolean | Variable | null;
  "default_values"?: boolean | Variable;
  "proto_names"?: boolean | Variable;
  "int64_numbers"?: boolean | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareRandomPanic {
  "mode"?: "panic" | "disconnect" | "timeout" | "json_format_error" | "nack" | Variable;
  "trigger_on_message"?: number | bigint | Variable;
  "enabled"?: boolean | Variable;
}

export interface _OutputMiddlewareRetry {
  "max_attempts"?: number | bigint | Variable;
  "initial_interval"?: string | 0 | Variable;
  "max_interval"?: string | 0 | Variable | null;
  "multiplier"?: number | Variable;
  "jitter"?: number | Variable;
  "max_elapsed"?: string | 0 | Variable;
  "on_exhausted"?: "redeliver" | "fail" | Variable | null;
}

export interface _InputMiddlewareSplit {
  "format"?: "json" | "lines" | "csv" | "tsv" | "jsonl" | "json_array" | "fixed" | "rdw" | "avro" | "parquet" | "xml" | Variable;
  "format_options"?: Record<string, unknown>;
  "source_types"?: boolean | Variable | null;
  "csv"?: _InputAbfsCsv;
  "on_unknown_field"?: "reject" | "warn" | Variable;
  "encoding"?: string;
  "record_bytes"?: number | bigint | string | Variable;
  "max_decoded_bytes"?: number | bigint | string | Variable;
  "path"?: string;
  "on_error"?: "fail" | "drop" | Variable;
  "length_prefix"?: "rdw" | "rdw_le" | "uint16" | "uint16_le" | "uint32" | "uint32_le" | Variable;
  "length_includes_rdw"?: boolean | Variable;
  "record_start"?: string;
  "header_bytes"?: number | bigint | string | Variable;
  "footer_bytes"?: number | bigint | string | Variable;
}

export interface _OutputMiddlewareTimeout {
  "timeout": string | 0 | Variable;
}

export interface _InputMiddlewareTransformMapping {
  "path": string;
  "default"?: unknown;
  "required"?: boolean | Variable;
}

export interface _InputMiddlewareTransform {
  "mapping"?: Record<string, string | _InputMiddlewareTransformMapping>;
  "expression"?: string;
  "expression_file"?: string;
  "format"?: "json" | "text" | "bytes" | Variable;
  "metadata"?: Record<string, string | null>;
  "tombstone"?: boolean | string;
  "on_tombstone"?: "transform" | "pass" | "filter" | Variable;
  "schema"?: Record<string, unknown>;
  "schema_file"?: string;
  "validate"?: boolean | Variable | null;
  "coerce"?: boolean | Variable;
  "apply_defaults"?: boolean | Variable;
  "coerce_empty_as_null"?: boolean | Variable;
  "on_error"?: "fail" | "pass" | "drop" | Variable;
}

export interface _InputMiddlewareUniqueId {
  "id": string;
  "retention"?: string;
}

export interface _InputMiddlewareUnpack {
  "format"?: "mqb" | "benthos_binary" | Variable;
  "max_messages"?: number | bigint | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareWeakJoin {
  "group_by": string;
  "expected_count": number | bigint | Variable;
  "timeout": string | 0 | Variable;
  "branch_by"?: string;
  "required"?: ReadonlyArray<string>;
  "on_timeout"?: "fire" | "discard" | Variable;
  "ack"?: "on_join" | "on_receive" | Variable;
}

export interface _InputMiddlewareWindow {
  "size": string | 0 | Variable;
  "time"?: string;
  "time_unit"?: "auto" | "s" | "ms" | "us" | "ns" | Variable;
  "group_by"?: ReadonlyArray<string>;
  "key"?: string;
  "fields": Record<string, string>;
  "start_field"?: string;
  "end_field"?: string;
  "store"?: string | Record<string, unknown>;
  "in_memory"?: boolean | Variable;
  "allowed_lateness"?: string | 0 | Variable;
  "max_future"?: string | 0 | Variable;
  "idle_timeout"?: string | 0 | Variable;
  "partitions"?: number | bigint | Variable;
  "partition_timeout"?: string | 0 | Variable;
  "on_late"?: "fail" | "drop" | Variable;
  "on_error"?: "fail" | "drop" | Variable;
  "on_rejected"?: "fail" | "drop" | Variable;
  "on_drain"?: "auto" | "close" | "keep" | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "id"?: string;
  "result_id"?: "ids" | "payloads" | "result" | Variable | null;
  "max_ids"?: number | bigint | Variable;
}

export interface _InputMiddlewareXml {
  "to": "json" | "xml" | Variable;
  "root"?: string;
  "arrays"?: ReadonlyArray<string>;
  "objects"?: ReadonlyArray<string>;
  "namespaces"?: "keep" | "strip" | Variable;
  "mixed_content"?: "group" | "keep" | "fail" | Variable;
  "trim"?: boolean | Variable;
  "ignore_doctype"?: boolean | Variable;
  "encoding"?: string;
  "declaration"?: boolean | Variable;
  "max_depth"?: number | bigint | Variable;
  "max_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface StepConfig {
  "custom"?: _RouteConfigHandler;
  "aggregate"?: _InputMiddlewareAggregate | null;
  "association"?: _OutputMiddlewareAssociation | null;
  "association_reply"?: _OutputMiddlewareAssociationReply | null;
  "avro"?: _InputMiddlewareAvro;
  "buffer"?: _InputMiddlewareBuffer;
  "cache"?: _InputMiddlewareCache;
  "command"?: _InputMiddlewareCommand;
  "connect"?: _InputMiddlewareConnect | null;
  "container_logs"?: _InputMiddlewareContainerLogs | null;
  "copybook"?: _InputMiddlewareCopybook;
  "deduplication"?: _InputMiddlewareDeduplication;
  "delay"?: _InputMiddlewareDelay;
  "dlq"?: _OutputMiddlewareDlq;
  "echo_guard"?: _InputMiddlewareEchoGuard;
  "filter"?: string | _InputMiddlewareFilter | null;
  "hop_limit"?: _InputMiddlewareHopLimit | null;
  "id"?: string | _InputMiddlewareId;
  "json_schema"?: _InputMiddlewareJsonSchema | null;
  "limiter"?: _InputMiddlewareLimiter;
  "line_protocol"?: _InputMiddlewareLineProtocol;
  "log"?: string | _InputMiddlewareLog;
  "lookup"?: _InputMiddlewareLookup | null;
  "metadata"?: _InputMiddlewareMetadata | null;
  "metric"?: string | _InputMiddlewareMetric;
  "msgpack"?: _InputMiddlewareMsgpack;
  "otel"?: _InputMiddlewareOtel | null;
  "pack"?: _OutputMiddlewarePack | null;
  "protobuf"?: _InputMiddlewareProtobuf;
  "random_panic"?: _InputMiddlewareRandomPanic | null;
  "retry"?: _OutputMiddlewareRetry | null;
  "split"?: _InputMiddlewareSplit | null;
  "timeout"?: _OutputMiddlewareTimeout;
  "transform"?: string | _InputMiddlewareTransform | null;
  "types"?: Record<string, unknown> | null;
  "unique_id"?: _InputMiddlewareUniqueId;
  "unpack"?: _InputMiddlewareUnpack | null;
  "weak_join"?: _InputMiddlewareWeakJoin;
  "window"?: _InputMiddlewareWindow;
  "xml"?: _InputMiddlewareXml;
  "ref"?: string;
  "name"?: string;
  "when"?: string | boolean;
  "on_error"?: "fail" | "drop" | "pass";
}

export interface _InputMiddlewareCompression {
  "algorithm"?: "none" | "gzip" | "lz4" | "zstd" | Variable;
  "max_decompressed_bytes"?: number | bigint | string | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareCookieJar {
  "shared_scope"?: string;
  "cookie_metadata_key"?: string;
  "set_cookie_metadata_key"?: string;
  "capture_metadata_keys"?: ReadonlyArray<string>;
  "export_metadata_prefix"?: string;
  "inject_metadata"?: Record<string, string>;
  "max_cookies"?: number | bigint | Variable;
}

export interface _InputMiddlewareEncryption {
  "key": string;
  "cipher"?: "xchacha20poly1305" | "aes256gcm" | Variable;
  "key_id"?: string;
  "decrypt_keys"?: Record<string, string>;
  "authenticate_metadata"?: ReadonlyArray<string>;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface _InputMiddlewareSchemaRegistry {
  "url": string;
  "parts"?: "value" | "key" | "both" | Variable;
  "connect_schema"?: boolean | Variable;
  "source_types"?: boolean | Variable | null;
  "avro_bytes_length"?: boolean | Variable | null;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "cache_size"?: number | bigint | Variable;
  "on_error"?: "fail" | "drop" | Variable;
  "default_values"?: boolean | Variable;
  "proto_names"?: boolean | Variable;
  "int64_numbers"?: boolean | Variable;
}

export interface InputMiddlewareConfig {
  "custom"?: _RouteConfigHandler;
  "aggregate"?: _InputMiddlewareAggregate | null;
  "avro"?: _InputMiddlewareAvro;
  "buffer"?: _InputMiddlewareBuffer;
  "cache"?: _InputMiddlewareCache;
  "command"?: _InputMiddlewareCommand;
  "compression"?: _InputMiddlewareCompression | null;
  "connect"?: _InputMiddlewareConnect | null;
  "container_logs"?: _InputMiddlewareContainerLogs | null;
  "cookie_jar"?: _InputMiddlewareCookieJar | null;
  "copybook"?: _InputMiddlewareCopybook;
  "deduplication"?: _InputMiddlewareDeduplication;
  "delay"?: _InputMiddlewareDelay;
  "echo_guard"?: _InputMiddlewareEchoGuard;
  "encryption"?: _InputMiddlewareEncryption;
  "filter"?: string | _InputMiddlewareFilter | null;
  "hop_limit"?: _InputMiddlewareHopLimit | null;
  "id"?: string | _InputMiddlewareId;
  "json_schema"?: _InputMiddlewareJsonSchema | null;
  "limiter"?: _InputMiddlewareLimiter;
  "line_protocol"?: _InputMiddlewareLineProtocol;
  "log"?: string | _InputMiddlewareLog;
  "lookup"?: _InputMiddlewareLookup | null;
  "metadata"?: _InputMiddlewareMetadata | null;
  "metric"?: string | _InputMiddlewareMetric;
  "msgpack"?: _InputMiddlewareMsgpack;
  "otel"?: _InputMiddlewareOtel | null;
  "protobuf"?: _InputMiddlewareProtobuf;
  "random_panic"?: _InputMiddlewareRandomPanic | null;
  "schema_registry"?: _InputMiddlewareSchemaRegistry;
  "split"?: _InputMiddlewareSplit | null;
  "transform"?: string | _InputMiddlewareTransform | null;
  "types"?: Record<string, unknown> | null;
  "unique_id"?: _InputMiddlewareUniqueId;
  "unpack"?: _InputMiddlewareUnpack | null;
  "weak_join"?: _InputMiddlewareWeakJoin;
  "window"?: _InputMiddlewareWindow;
  "xml"?: _InputMiddlewareXml;
  "ref"?: string;
  "name"?: string;
  "when"?: string | boolean;
  "on_error"?: "fail" | "drop" | "pass";
}

export interface _OutputMiddlewareSchemaRegistryReferences {
  "name": string;
  "subject": string;
  "version": number | bigint | Variable;
}

export interface _OutputMiddlewareSchemaRegistry {
  "url": string;
  "parts"?: "value" | "key" | "both" | Variable;
  "connect_schema"?: boolean | Variable;
  "avro_bytes_length"?: boolean | Variable | null;
  "topic"?: string;
  "subject_strategy"?: "topic_name" | "record_name" | "topic_record_name" | Variable;
  "record_name"?: string;
  "subject"?: string;
  "version"?: number | bigint | Variable;
  "refresh"?: string | 0 | Variable;
  "schema_file"?: string;
  "schema_type"?: "avro" | "protobuf" | "json" | Variable;
  "references"?: ReadonlyArray<_OutputMiddlewareSchemaRegistryReferences>;
  "auto_register"?: boolean | Variable;
  "sanitize_names"?: boolean | Variable;
  "ambiguous_union"?: "fail" | "first" | Variable;
  "username"?: string;
  "password"?: string;
  "token"?: string;
  "tls"?: _InputAbfsTls | boolean | Variable;
  "request_timeout"?: string | 0 | Variable;
  "cache_size"?: number | bigint | Variable;
  "on_error"?: "fail" | "drop" | Variable;
}

export interface OutputMiddlewareConfig {
  "custom"?: _RouteConfigHandler;
  "aggregate"?: _InputMiddlewareAggregate | null;
  "association"?: _OutputMiddlewareAssociation | null;
  "association_reply"?: _OutputMiddlewareAssociationReply | null;
  "avro"?: _InputMiddlewareAvro;
  "buffer"?: _InputMiddlewareBuffer;
  "cache"?: _InputMiddlewareCache;
  "command"?: _InputMiddlewareCommand;
  "compression"?: _InputMiddlewareCompression | null;
  "cookie_jar"?: _InputMiddlewareCookieJar | null;
  "copybook"?: _InputMiddlewareCopybook;
  "delay"?: _InputMiddlewareDelay;
  "dlq"?: _OutputMiddlewareDlq;
  "echo_guard"?: _InputMiddlewareEchoGuard;
  "encryption"?: _InputMiddlewareEncryption;
  "filter"?: string | _InputMiddlewareFilter | null;
  "hop_limit"?: _InputMiddlewareHopLimit | null;
  "json_schema"?: _InputMiddlewareJsonSchema | null;
  "limiter"?: _InputMiddlewareLimiter;
  "line_protocol"?: _InputMiddlewareLineProtocol;
  "log"?: string | _InputMiddlewareLog;
  "lookup"?: _InputMiddlewareLookup | null;
  "metadata"?: _InputMiddlewareMetadata | null;
  "metric"?: string | _InputMiddlewareMetric;
  "msgpack"?: _InputMiddlewareMsgpack;
  "otel"?: _InputMiddlewareOtel | null;
  "pack"?: _OutputMiddlewarePack | null;
  "protobuf"?: _InputMiddlewareProtobuf;
  "random_panic"?: _InputMiddlewareRandomPanic | null;
  "retry"?: _OutputMiddlewareRetry | null;
  "schema_registry"?: _OutputMiddlewareSchemaRegistry;
  "timeout"?: _OutputMiddlewareTimeout;
  "transform"?: string | _InputMiddlewareTransform | null;
  "types"?: Record<string, unknown> | null;
  "xml"?: _InputMiddlewareXml;
  "ref"?: string;
  "name"?: string;
  "when"?: string | boolean;
  "on_error"?: "fail" | "drop" | "pass";
}

export interface RouteFileConfig {
  "edition"?: 2;
  "routes"?: Record<string, RouteConfig> | null;
  "endpoints"?: Record<string, InputConfig | null | "null" | OutputConfig>;
  "step_lists"?: Record<string, ReadonlyArray<StepConfig | ReadonlyArray<StepConfig> | InputMiddlewareConfig | OutputMiddlewareConfig>>;
  "env_vars"?: Record<string, unknown>;
  "envVars"?: Record<string, unknown>;
}
