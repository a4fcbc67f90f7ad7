# mqtt: MQTT 3.1.1 and 5, through libmosquitto. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 3.25)
    project(mqb_mqtt LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
endif()
find_package(PkgConfig QUIET)
pkg_check_modules(mqtt_client QUIET IMPORTED_TARGET libmosquitto>=2.0 openssl)
mqb_plugin_needs(mqtt mqtt_client_FOUND "libmosquitto 2.0 or later and OpenSSL (Debian: libmosquitto-dev, libssl-dev)")

mqb_add_plugin(mqtt SURFACE surface.json LIBS PkgConfig::mqtt_client
    SOURCES client_id.cpp config.cpp consumer.cpp envelope.cpp message.cpp plugin.cpp publisher.cpp session.cpp)
