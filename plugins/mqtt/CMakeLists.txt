# mqtt: MQTT 3.1.1 and 5, through libmosquitto. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_mqtt LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
    find_package(Boost 1.81 REQUIRED)
    file(CONFIGURE OUTPUT asio.cpp CONTENT "#include <boost/asio/impl/src.hpp>\n")
    add_library(mqb_asio STATIC "${CMAKE_CURRENT_BINARY_DIR}/asio.cpp")
    target_compile_features(mqb_asio PUBLIC cxx_std_23)
    target_compile_definitions(mqb_asio PUBLIC BOOST_ASIO_SEPARATE_COMPILATION)
    target_link_libraries(mqb_asio PUBLIC Boost::headers)
    set_target_properties(mqb_asio PROPERTIES POSITION_INDEPENDENT_CODE ON)
    set(MQB_SDK_LIB "${CMAKE_CURRENT_SOURCE_DIR}/../../sdk/lib" CACHE PATH "The directory sdk/lib of mqbridge's sources")
else()
    set(MQB_SDK_LIB "${PROJECT_SOURCE_DIR}/sdk/lib")
endif()
find_package(PkgConfig QUIET)
pkg_check_modules(mqtt_client QUIET IMPORTED_TARGET libmosquitto>=2.0 openssl)
mqb_plugin_needs(mqtt mqtt_client_FOUND "libmosquitto 2.0 or later and OpenSSL (Debian: libmosquitto-dev, libssl-dev)")

# A library of its own, so that Beast is compiled beside the plugin and not again with it. The rest of sdk/lib/net needs Boost.URL.
file(RELATIVE_PATH net "${CMAKE_CURRENT_SOURCE_DIR}" "${MQB_SDK_LIB}/net") # a unity build needs relative paths
add_library(mqb_mqtt_websocket STATIC websocket_relay.cpp "${net}/stream.cpp" "${net}/tls.cpp")
target_include_directories(mqb_mqtt_websocket PUBLIC "${MQB_SDK_LIB}")
target_link_libraries(mqb_mqtt_websocket PRIVATE mqb::sdk mqb_asio PkgConfig::mqtt_client)
set_target_properties(mqb_mqtt_websocket PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

mqb_add_plugin(mqtt SURFACE surface.json LIBS mqb_mqtt_websocket PkgConfig::mqtt_client
    SOURCES address_race.cpp capabilities.cpp client_id.cpp config.cpp consumer.cpp envelope.cpp filter_record.cpp message.cpp plugin.cpp
        publisher.cpp session.cpp trial.cpp)

if(COMMAND mqb_add_test)
    mqb_add_test(mqtt_unit SINGLE_THREADED LABEL unit LIBS mqb::sdk SOURCES confirmation_wait_test.cpp)
endif()
