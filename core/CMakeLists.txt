# core: the rules of delivery over two interfaces, consumer and publisher. Knows no plugin interface, no file, no protocol.

# engine: messages, the ledger, reconnection and routes. A route joins sends with the publisher of `buffer`.
add_library(mqb_engine STATIC
    call.cpp
    departed_senders.cpp
    mailbox.cpp
    message_view.cpp
    masked_metadata.cpp
    metadata_edit.cpp
    owned_message.cpp
    random_id.cpp
    released_texts.cpp
    route.cpp
    stall.cpp
    sha256_sum.cpp
    source_lag.cpp
    status.cpp
    timers.cpp
    work_sharing.cpp
    ledger/branch_receipts.cpp
    ledger/dead_letter_metadata.cpp
    ledger/endpoint_dead_letters.cpp
    ledger/ledger.cpp
    ledger/ledger_accept.cpp
    ledger/ledger_again.cpp
    ledger/ledger_batch.cpp
    ledger/ledger_dead.cpp
    ledger/ledger_departures.cpp
    ledger/ledger_lanes.cpp
    ledger/ledger_rows.cpp
    ledger/ledger_settle.cpp
    ledger/ledger_stall.cpp
    limits/chain_probes.cpp
    limits/limit_meter.cpp
    middlewares/buffer/buffer_publisher.cpp
    points/point.cpp
    points/point_boundary.cpp
    points/point_watch.cpp
    points/removals.cpp
    points/route_points.cpp
    reconnect/connection.cpp
    reconnect/isolating_publisher.cpp
    reconnect/judging_publisher.cpp
    reconnect/reconnecting_consumer.cpp
    reconnect/reconnecting_publisher.cpp
    reconnect/reconnecting_store.cpp
    reconnect/source_activity.cpp
    route/chain/dead_letter_expiry.cpp
    route/chain/delete_guard.cpp
    route/chain/nested_chain.cpp
    route/chain/route_chain.cpp
    route/chain/screening_publisher.cpp
    route/chain/stamp_roles.cpp
    route/chain/state_path.cpp
    route/chain/step_identity.cpp
    route/controls/position_exchange.cpp
    route/controls/route_tasks.cpp
    route/losses.cpp
    route/operator_requests.cpp
    route/outage_log.cpp
    route/path/dispatch_queue.cpp
    route/path/flight_sender.cpp
    route/path/flusher.cpp
    route/path/keyed_queue.cpp
    route/path/route_reader.cpp
    route/path/send_plan.cpp
    route/path/send_review.cpp
    route/path/waiting_place.cpp
    route/route_context.cpp
    route/route_endpoints.cpp
    route/route_health.cpp
    route/route_shutdown.cpp
    route/route_startup.cpp
    route/route_status.cpp
    route/running_route.cpp
    route/stalls/front_finder.cpp
    route/stalls/message_skipper.cpp
    route/stalls/output_inquiry.cpp
    route/stalls/stall_watch.cpp
    route/workers/crossing_publisher.cpp
    route/workers/leaf_gate.cpp
    route/workers/route_worker.cpp
    schema/component_description.cpp
    schema/component_traits.cpp
    steps/step_place.cpp
    tables/table_exchange.cpp
    tables/table_report.cpp
    text/encoding.cpp
    text/lenient_json.cpp
    text/near_match.cpp
    text/quotations.cpp
    text/readable.cpp
    waiting/held_batches.cpp
    waiting/memory_shelf.cpp
    waiting/resume_notes.cpp
    waiting/store_client.cpp
    waiting/stored_shelf.cpp
    waiting/waiting_room.cpp)
target_link_libraries(mqb_engine PRIVATE Boost::json OpenSSL::Crypto)

# expressions: the expression language and templates.
add_library(mqb_expressions STATIC
    expressions/container_notes.cpp
    expressions/date_format.cpp
    expressions/date_methods.cpp
    expressions/date_precision.cpp
    expressions/date_text.cpp
    expressions/dates.cpp
    expressions/embedded_null.cpp
    expressions/evaluator.cpp
    expressions/failure_context.cpp
    expressions/foreign_syntax.cpp
    expressions/functions.cpp
    expressions/functions_date.cpp
    expressions/functions_list.cpp
    expressions/functions_number.cpp
    expressions/functions_text.cpp
    expressions/functions_type.cpp
    expressions/json_document.cpp
    expressions/json_text.cpp
    expressions/lexer.cpp
    expressions/library/addresses.cpp
    expressions/library/arrays.cpp
    expressions/library/case_styles.cpp
    expressions/library/collections.cpp
    expressions/library/control.cpp
    expressions/library/digests.cpp
    expressions/library/encodings.cpp
    expressions/library/field_path.cpp
    expressions/library/hashes.cpp
    expressions/library/html.cpp
    expressions/library/ids.cpp
    expressions/library/json.cpp
    expressions/library/logs.cpp
    expressions/library/math.cpp
    expressions/library/number_formats.cpp
    expressions/library/objects.cpp
    expressions/library/paths.cpp
    expressions/library/patterns.cpp
    expressions/library/records.cpp
    expressions/library/sorting.cpp
    expressions/library/strings.cpp
    expressions/library/text_support.cpp
    expressions/library/timestamps.cpp
    expressions/library/urls.cpp
    expressions/machine.cpp
    expressions/machine_access.cpp
    expressions/machine_closures.cpp
    expressions/machine_operators.cpp
    expressions/machine_text.cpp
    expressions/metadata_value.cpp
    expressions/mistake.cpp
    expressions/notation.cpp
    expressions/parser.cpp
    expressions/parser_operands.cpp
    expressions/program.cpp
    expressions/program_text.cpp
    expressions/repeated_keys.cpp
    expressions/string_rules.cpp
    expressions/text_case.cpp
    expressions/time_zones.cpp
    templates/expression_token.cpp
    templates/renderer.cpp
    templates/template_parser.cpp
    templates/text_forms.cpp
    templates/text_template.cpp)
target_link_libraries(mqb_expressions PUBLIC mqb_engine PRIVATE Boost::json simdjson::simdjson mqb::re2 OpenSSL::Crypto)

# builtins: the middlewares, handlers and structural endpoints that need no plugin.
add_library(mqb_builtins STATIC
    handlers/function_errand.cpp
    handlers/function_publisher.cpp
    handlers/handled_send.cpp
    handlers/handler_function.cpp
    handlers/handler_stage.cpp
    handlers/handling_publisher.cpp
    handlers/json_place.cpp
    handlers/kind_dispatch.cpp
    handlers/typed_handlers.cpp
    handlers/whole_answers.cpp
    middlewares/absent_fields/absent_field_watch.cpp
    middlewares/absent_fields/field_search.cpp
    middlewares/absent_fields/watched_fields.cpp
    middlewares/buffer/buffer.cpp
    middlewares/buffer/buffer_consumer.cpp
    middlewares/buffer/merged_batch.cpp
    middlewares/builtin.cpp
    middlewares/cookie_jar/cookie_jar.cpp
    middlewares/cookie_jar/cookie_stage.cpp
    middlewares/cookie_jar/cookie_store.cpp
    middlewares/cookie_jar/cookie_text.cpp
    middlewares/dlq.cpp
    middlewares/dlq_publisher.cpp
    middlewares/fault.cpp
    middlewares/faulty_consumer.cpp
    middlewares/faulty_publisher.cpp
    middlewares/changes/debezium_rules.cpp
    middlewares/changes/partial_condition.cpp
    middlewares/changes/row_rules.cpp
    middlewares/filter.cpp
    middlewares/id.cpp
    middlewares/loop_guards.cpp
    middlewares/metadata.cpp
    middlewares/pacing/delay.cpp
    middlewares/pacing/limited_consumer.cpp
    middlewares/pacing/limited_publisher.cpp
    middlewares/pacing/limiter.cpp
    middlewares/pacing/pace.cpp
    middlewares/pacing/paced_consumer.cpp
    middlewares/pacing/paced_publisher.cpp
    middlewares/pacing/rate_limit.cpp
    middlewares/random_panic.cpp
    middlewares/retry/ordered_retry_publisher.cpp
    middlewares/retry/retry.cpp
    middlewares/retry/retry_handover.cpp
    middlewares/retry/retry_policy.cpp
    middlewares/retry/retry_publisher.cpp
    middlewares/retry/retry_send.cpp
    middlewares/stage/message_stage.cpp
    middlewares/stage/parallel_stage.cpp
    middlewares/stage/read_ahead.cpp
    middlewares/stage/stage_chain.cpp
    middlewares/stage/stage_consumer.cpp
    middlewares/stage/stage_factory.cpp
    middlewares/stage/stage_log.cpp
    middlewares/stage/stage_publisher.cpp
    middlewares/stage/stage_tally.cpp
    middlewares/telemetry/log_step.cpp
    middlewares/telemetry/metric_options.cpp
    middlewares/telemetry/metric_registry.cpp
    middlewares/telemetry/metric_step.cpp
    middlewares/telemetry/step_reporter.cpp
    middlewares/timed_send.cpp
    middlewares/timeout.cpp
    middlewares/timeout_publisher.cpp
    middlewares/transform/payload_format.cpp
    middlewares/transform/row_layout.cpp
    middlewares/transform/transform.cpp
    middlewares/transform/transform_coercion.cpp
    middlewares/transform/transform_mapping.cpp
    middlewares/transform/transform_metadata.cpp
    middlewares/transform/transform_rows.cpp
    middlewares/transform/transform_schema.cpp
    middlewares/transform/transform_shapes.cpp
    middlewares/types/declaration.cpp
    middlewares/types/expression_shape.cpp
    middlewares/types/key_shapes.cpp
    middlewares/types/path_shapes.cpp
    middlewares/types/shape.cpp
    middlewares/types/type_forecast.cpp
    middlewares/types/type_rewriter.cpp
    middlewares/types/types_step.cpp
    stateful/aggregate.cpp
    stateful/aggregate_fields.cpp
    stateful/aggregate_stage.cpp
    stateful/attachments.cpp
    stateful/batch_stage.cpp
    stateful/batch_stage_consumer.cpp
    stateful/batch_stage_publisher.cpp
    stateful/deduplication.cpp
    stateful/deduplication_consumer.cpp
    stateful/holding_consumer.cpp
    stateful/join_consumer.cpp
    stateful/lookup.cpp
    stateful/lookup_stage.cpp
    stateful/request_key.cpp
    stateful/request_parts.cpp
    stateful/optional_service.cpp
    stateful/payload_path.cpp
    stateful/stateful_factory.cpp
    stateful/stage_change_notes.cpp
    stateful/store_batch.cpp
    stateful/weak_join.cpp
    steps/input_feed.cpp
    steps/input_gate.cpp
    steps/keyed_stage.cpp
    steps/keyed_step_builder.cpp
    steps/naming_adapters.cpp
    steps/output_gate.cpp
    steps/send_merger.cpp
    steps/step_keys.cpp
    structural/branch.cpp
    structural/branch_notes.cpp
    structural/branching_publisher.cpp
    structural/fanin.cpp
    structural/fanin_consumer.cpp
    structural/fanin_input.cpp
    structural/fanout.cpp
    structural/fanout_publisher.cpp
    structural/null.cpp
    structural/partly_sent.cpp
    structural/phase_cursor.cpp
    structural/reader.cpp
    structural/reader_publisher.cpp
    structural/request.cpp
    structural/request_publisher.cpp
    structural/response.cpp
    structural/sequence.cpp
    structural/sequence_consumer.cpp
    structural/side_by_side.cpp
    structural/static.cpp
    structural/switch.cpp
    structural/switch_choice.cpp
    structural/switch_publisher.cpp)
target_link_libraries(mqb_builtins PUBLIC mqb_expressions PRIVATE mqb_type_model Boost::json simdjson::simdjson)

# One archive with the objects of all three, as every release has installed it.
add_library(mqb_core STATIC $<TARGET_OBJECTS:mqb_engine> $<TARGET_OBJECTS:mqb_expressions> $<TARGET_OBJECTS:mqb_builtins>
    $<TARGET_OBJECTS:mqb_type_model>)
set_target_properties(mqb_core PROPERTIES LINKER_LANGUAGE CXX)
target_link_libraries(mqb_core PRIVATE Boost::json simdjson::simdjson mqb::re2 OpenSSL::Crypto)

foreach(name IN ITEMS engine expressions builtins core)
    add_library(mqb::${name} ALIAS mqb_${name})
    target_compile_features(mqb_${name} PUBLIC cxx_std_23)
    target_include_directories(mqb_${name} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}> $<INSTALL_INTERFACE:include/mqbridge>)
    target_link_libraries(mqb_${name} PUBLIC mqb::asio mqb::base)
endforeach()
# tests/chaos links an object of its own in the place of this one.
set_source_files_properties(ledger/ledger_lanes.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

mqb_add_test(core_engine LABEL unit SOURCES engine_test.cpp route/route_shutdown_test.cpp LIBS "$<LINK_LIBRARY:WHOLE_ARCHIVE,mqb::engine>" TIMEOUT 30)
mqb_add_test(core_route_parts SINGLE_THREADED LABEL unit SOURCES route/path/dispatch_queue_test.cpp route/path/flight_sender_test.cpp
    route/path/flusher_test.cpp route/path/retry_order_test.cpp route/route_health_test.cpp route/path/route_reader_test.cpp
    route/controls/route_tasks_test.cpp route/path/send_plan_test.cpp route/stalls/stall_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_waiting SINGLE_THREADED LABEL unit SOURCES waiting/waiting_room_test.cpp LIBS mqb::core TIMEOUT 60)
mqb_add_test(core_calls LABEL unit SOURCES call_test.cpp reconnect/connection_test.cpp route/path/keyed_queue_test.cpp
    route/workers/leaf_gate_test.cpp mailbox_test.cpp released_texts_test.cpp source_lag_test.cpp timers_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_ledger SINGLE_THREADED LABEL unit SOURCES ledger/ledger_test.cpp ledger/ledger_again_test.cpp ledger/ledger_dead_test.cpp ledger/ledger_late_test.cpp ledger/ledger_prefix_test.cpp ledger/ledger_random_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_limits SINGLE_THREADED LABEL unit SOURCES limits/limit_meter_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_reconnecting SINGLE_THREADED LABEL unit SOURCES reconnect/reconnecting_consumer_test.cpp reconnect/reconnecting_control_test.cpp reconnect/reconnecting_order_test.cpp
    reconnect/reconnecting_publisher_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_isolating SINGLE_THREADED LABEL unit SOURCES reconnect/isolating_publisher_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_expressions THREADED_CASES "*thread*" LABEL unit SOURCES text/controls_test.cpp text/near_match_test.cpp text/quotations_test.cpp text/utf8_test.cpp
    expressions/allocation_count_test.cpp expressions/allocation_test.cpp
    expressions/compile_test.cpp expressions/date_test.cpp expressions/decimal_test.cpp expressions/evaluator_test.cpp
    expressions/golden_test.cpp expressions/json_document_test.cpp expressions/large_container_test.cpp expressions/library_test.cpp LIBS mqb::core simdjson::simdjson TIMEOUT 120)
mqb_add_test(core_templates THREADED_CASES "a counter begins*" LABEL unit SOURCES expressions/allocation_count_test.cpp templates/compile_test.cpp templates/renderer_test.cpp
    templates/text_forms_test.cpp LIBS mqb::core TIMEOUT 60)
mqb_add_test(core_route_chain LABEL unit SOURCES schema/component_description_test.cpp route/chain/nested_chain_test.cpp
    route/chain/route_chain_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_structural SINGLE_THREADED LABEL unit SOURCES structural/branching_test.cpp structural/fanin_test.cpp structural/fanout_memory_test.cpp structural/fanout_test.cpp structural/reader_test.cpp structural/request_ending_test.cpp structural/request_test.cpp structural/response_test.cpp structural/sequence_test.cpp structural/static_test.cpp
    structural/switch_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_middlewares SINGLE_THREADED LABEL unit
             SOURCES middlewares/dlq_test.cpp middlewares/filter_test.cpp middlewares/id_test.cpp metadata_edit_test.cpp middlewares/retry/ordered_retry_test.cpp
                     middlewares/retry/retry_test.cpp middlewares/stage/stage_test.cpp middlewares/stage/stage_warning_test.cpp middlewares/transform/transform_test.cpp
             LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_parallel_stage LABEL unit SOURCES middlewares/stage/parallel_stage_test.cpp middlewares/stage/read_ahead_test.cpp LIBS mqb::core TIMEOUT 60)
mqb_add_test(core_row_layout SINGLE_THREADED LABEL unit SOURCES middlewares/transform/row_layout_test.cpp LIBS mqb::core TIMEOUT 120)
mqb_add_test(core_cookies LABEL unit SOURCES middlewares/cookie_jar/cookie_jar_test.cpp middlewares/cookie_jar/cookie_text_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_pacing SINGLE_THREADED LABEL unit SOURCES middlewares/pacing/pace_test.cpp middlewares/pacing/paced_consumer_test.cpp middlewares/pacing/paced_publisher_test.cpp
                     middlewares/pacing/limiter_test.cpp middlewares/random_panic_test.cpp middlewares/timeout_test.cpp
             LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_handlers LABEL unit SOURCES handlers/function_handlers_test.cpp handlers/handling_publisher_test.cpp
                     handlers/json_binding_test.cpp handlers/typed_handlers_test.cpp owned_message_test.cpp
             LIBS mqb::core TIMEOUT 60)
mqb_add_test(core_buffer SINGLE_THREADED LABEL unit SOURCES middlewares/buffer/buffer_consumer_test.cpp middlewares/buffer/buffer_publisher_test.cpp LIBS mqb::core TIMEOUT 30)
mqb_add_test(core_step_gates SINGLE_THREADED LABEL unit SOURCES steps/step_gates_test.cpp LIBS mqb::core TIMEOUT 60)
