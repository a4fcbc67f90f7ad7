# kafka: Apache Kafka, through librdkafka. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_kafka LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
    find_package(Boost 1.81 CONFIG REQUIRED)
    set(CMAKE_CXX_STANDARD 23)
    set(MQB_SDK_LIB "${CMAKE_CURRENT_SOURCE_DIR}/../../sdk/lib" CACHE PATH "The directory sdk/lib of mqbridge's sources")
    function(mqb_add_room path)
        cmake_path(GET path FILENAME name)
        if(NOT TARGET mqb::${name})
            add_subdirectory("${MQB_SDK_LIB}/${name}" "${PROJECT_BINARY_DIR}/${name}")
        endif()
    endfunction()
endif()
find_package(PkgConfig QUIET)
if(MQB_STATIC_LIBRARIES AND EXISTS "${MQB_STATIC_LIBRARIES}/librdkafka/version")
    pkg_check_modules(kafka_support QUIET IMPORTED_TARGET libcurl libsasl2 openssl libzstd liblz4 zlib)
    mqb_plugin_needs(kafka kafka_support_FOUND "libcurl, Cyrus SASL, OpenSSL, zstd, lz4 and zlib (run ./dev setup kafka)")
    # The real path differs for each build of the library, so that a new one recompiles the plugin.
    file(REAL_PATH "${MQB_STATIC_LIBRARIES}/librdkafka" prefix)
    add_library(kafka_client STATIC IMPORTED)
    set_target_properties(kafka_client PROPERTIES IMPORTED_LOCATION "${prefix}/lib/librdkafka.a")
    target_include_directories(kafka_client INTERFACE "${prefix}/include")
    target_link_libraries(kafka_client INTERFACE PkgConfig::kafka_support ${CMAKE_DL_LIBS})
else()
    pkg_check_modules(kafka_system QUIET IMPORTED_TARGET rdkafka>=2.0)
    mqb_plugin_needs(kafka kafka_system_FOUND "librdkafka 2.0 or later (Debian: librdkafka-dev)")
    add_library(kafka_client ALIAS PkgConfig::kafka_system)
    # The same evidence as in fetch_limits.cpp: the name of the property that a patch adds.
    list(GET kafka_system_LINK_LIBRARIES 0 kafka_library)
    set(patch_evidence "")
    if(EXISTS "${kafka_library}")
        file(STRINGS "${kafka_library}" patch_evidence REGEX "fetch\\.max\\.unpacked\\.bytes" LIMIT_COUNT 1)
    endif()
    if(NOT patch_evidence)
        set(kafka_is_unpatched ON)
    endif()
endif()
find_package(CURL 7.87 QUIET)
mqb_plugin_needs(kafka CURL_FOUND "libcurl (Debian: libcurl4-openssl-dev)")
find_package(pugixml QUIET)
mqb_plugin_needs(kafka pugixml_FOUND "pugixml (Debian: libpugixml-dev)")
find_package(SQLite3 3.35 REQUIRED)
mqb_add_room(sdk/lib/aws)
set(MQB_KAFKA_IS_UNPATCHED "${kafka_is_unpatched}" CACHE INTERNAL "Whether the plugin links a librdkafka without the patches")
if(kafka_is_unpatched)
    message(WARNING "librdkafka ${kafka_system_VERSION} lacks mqbridge's patches, so a Kafka input can skip or repeat records after a rebalance. "
        "Apply plugins/kafka/librdkafka-patches to it, or run ./dev setup kafka and set MQB_STATIC_LIBRARIES to build/libraries.")
endif()

if(COMMAND mqb_add_test)
    mqb_add_test(kafka_client_rules_test SINGLE_THREADED LABEL unit SOURCES client_rules_test.cpp connection_error.cpp)
    mqb_add_test(kafka_commit_window_test SINGLE_THREADED LABEL unit SOURCES commit_window_test.cpp)
    mqb_add_test(kafka_writer_decisions_test SINGLE_THREADED LABEL unit LIBS kafka_client SOURCES writers/decisions_test.cpp)
    mqb_add_test(kafka_offset_map_test SINGLE_THREADED LABEL unit SOURCES mirror/offset_map.cpp mirror/offset_map_test.cpp)
    mqb_add_test(kafka_stamps_state_test SINGLE_THREADED LABEL unit LIBS mqb::sdk SQLite3::SQLite3
        SOURCES stamps/log_archive.cpp stamps/state.cpp stamps/state_test.cpp
                stamps/id_database.cpp stamps/id_index.cpp stamps/state_cursor.cpp stamps/state_cursor_test.cpp)
endif()

mqb_add_plugin(kafka SURFACE surface.json LIBS kafka_client mqb::aws mqb::support SQLite3::SQLite3
    SOURCES admin.cpp assignment.cpp client.cpp config.cpp consumer.cpp gap_tracker.cpp group_lag.cpp
            connection_error.cpp membership.cpp permissions.cpp topic_selection.cpp
            plugin.cpp publisher.cpp record.cpp reply_headers.cpp transaction.cpp transaction_cycle.cpp
            mirror/first_start.cpp mirror/group_admin.cpp mirror/group_sync.cpp mirror/group_translator.cpp mirror/offset_map.cpp
            mirror/input.cpp mirror/link.cpp mirror/mirrormaker.cpp mirror/output.cpp mirror/settings.cpp mirror/topic_admin.cpp
            mirror/copy_witness.cpp mirror/topic_filter.cpp mirror/topic_sync.cpp
            login/diagnosis.cpp login/msk_iam.cpp login/token_provider.cpp login/token_renewer.cpp record_stamper.cpp
            stamps/log_archive.cpp stamps/output.cpp stamps/producer.cpp stamps/state.cpp stamps/state_topic.cpp
            stamps/id_database.cpp stamps/id_index.cpp stamps/state_cursor.cpp topic_id.cpp offset_marks.cpp rewind_plan.cpp
            partition_ends.cpp fetch_limits.cpp replaced_topics.cpp retention.cpp source_retention.cpp
            readers/direct_reader.cpp readers/group_reader.cpp readers/offset_committer.cpp readers/partition_feed.cpp
            readers/reply_producer.cpp
            writers/ordered_pipeline.cpp writers/ordered_writer.cpp writers/partition_gate.cpp writers/plain_writer.cpp
            writers/stamped_writer.cpp writers/topic_producer.cpp writers/transactional_writer.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(offset_map)
    mqb_add_fuzz(kafka_state)
    mqb_add_fuzz(kafka_connection_error)
endif()
