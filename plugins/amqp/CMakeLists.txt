# amqp: AMQP 0-9-1 (RabbitMQ), through rabbitmq-c. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_amqp LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig QUIET)
pkg_check_modules(amqp_client QUIET IMPORTED_TARGET librabbitmq>=0.11 openssl)
mqb_plugin_needs(amqp amqp_client_FOUND "rabbitmq-c 0.11 or later and OpenSSL (Debian: librabbitmq-dev, libssl-dev)")
if(NOT TARGET mqb::support)
    mqb_add_room(sdk/lib/support)
endif()

mqb_add_plugin(amqp SURFACE surface.json LIBS mqb::support PkgConfig::amqp_client
    SOURCES binding_history.cpp config.cpp connection.cpp connection_frames.cpp consumer.cpp direct_reply.cpp field.cpp plugin.cpp properties.cpp publisher.cpp
    queue_history.cpp queue_limits.cpp replier.cpp stream_position.cpp stream_reader.cpp subscription.cpp topology.cpp)
