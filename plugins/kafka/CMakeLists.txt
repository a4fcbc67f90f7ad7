# kafka: Apache Kafka, through librdkafka. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 3.25)
    project(mqb_kafka LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig REQUIRED)
pkg_check_modules(kafka_client REQUIRED IMPORTED_TARGET rdkafka>=2.0)

mqb_add_plugin(kafka LIBS PkgConfig::kafka_client
    SOURCES admin.cpp assignment.cpp client.cpp config.cpp consumer.cpp consumer_group.cpp plugin.cpp publisher.cpp record.cpp)
