# nats: NATS and JetStream, through nats.c. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_nats LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig QUIET)
pkg_check_modules(nats_client QUIET IMPORTED_TARGET libnats openssl)
mqb_plugin_needs(nats nats_client_FOUND "nats.c and OpenSSL (Debian: libnats-dev, libssl-dev)")
if(NOT TARGET mqb::support)
    mqb_add_room(sdk/lib/support)
endif()

mqb_add_plugin(nats SURFACE surface.json LIBS mqb::support PkgConfig::nats_client
    SOURCES config.cpp connection.cpp connector.cpp consumer.cpp core_reader.cpp delivery_stamper.cpp former_consumer.cpp gap_monitor.cpp
    jetstream.cpp jetstream_reader.cpp message.cpp pending_recovery.cpp plugin.cpp publisher.cpp pull_planner.cpp reader.cpp receiver_check.cpp
    received_headers.cpp socket_driver.cpp stream_limits.cpp stream_lookup.cpp stream_setup.cpp trust_store.cpp)

if(COMMAND mqb_add_test)
    mqb_add_test(nats_unit SINGLE_THREADED LABEL unit LIBS mqb::sdk SOURCES pull_planner.cpp pull_planner_test.cpp)
endif()
