# amqp: AMQP 0-9-1 (RabbitMQ), through rabbitmq-c. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 3.25)
    project(mqb_amqp LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig REQUIRED)
pkg_check_modules(amqp_client REQUIRED IMPORTED_TARGET librabbitmq>=0.11 openssl)

mqb_add_plugin(amqp LIBS PkgConfig::amqp_client
    SOURCES config.cpp connection.cpp connection_frames.cpp consumer.cpp field.cpp plugin.cpp properties.cpp publisher.cpp)
