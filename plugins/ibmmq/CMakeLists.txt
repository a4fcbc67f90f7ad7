# ibmmq: IBM MQ, through its client library, which is opened at run time: no file of IBM is needed here. Builds alone too, against the installed SDK.
if(NOT TARGET mqb::sdk)
    cmake_minimum_required(VERSION 4.4)
    project(mqb_ibmmq LANGUAGES CXX)
    find_package(mqbridge-sdk REQUIRED)
    set(MQB_SDK_LIB "${CMAKE_CURRENT_SOURCE_DIR}/../../sdk/lib" CACHE PATH "The directory sdk/lib of mqbridge's sources")
    add_subdirectory("${MQB_SDK_LIB}/code_page" code_page)
else()
    mqb_add_room(sdk/lib/code_page)
endif()

find_package(pugixml QUIET)
mqb_plugin_needs(ibmmq pugixml_FOUND "pugixml (Debian: libpugixml-dev)")
if(COMMAND mqb_add_room)
    mqb_add_room(sdk/lib/xml)
else()
    add_subdirectory("${MQB_SDK_LIB}/xml" xml)
endif()

# Our declarations of the MQI, which authors of exits need too.
add_library(mqb_mqi INTERFACE)
target_include_directories(mqb_mqi INTERFACE include)
install(DIRECTORY include/ DESTINATION include COMPONENT development)

find_package(Boost 1.81 CONFIG REQUIRED)
mqb_add_plugin(ibmmq SURFACE surface.json LIBS mqb_mqi mqb::code_page mqb::xml pugixml::pugixml Boost::headers ${CMAKE_DL_LIBS}
    SOURCES body_reader.cpp header_chain.cpp jms.cpp jms_reader.cpp jms_synonyms.cpp jms_writer.cpp map_message.cpp number_types.cpp
    config.cpp connection.cpp consumer.cpp library.cpp message_reader.cpp message_writer.cpp plugin.cpp properties.cpp publisher.cpp reason.cpp rfh2.cpp user_exit.cpp
    rpc/charset.cpp rpc/config.cpp rpc/parameters.cpp rpc/protocol.cpp rpc/record.cpp rpc/reply_address.cpp rpc/server.cpp rpc/session.cpp rpc/xml.cpp)

if(COMMAND mqb_add_fuzz)
    mqb_add_fuzz(ibmmq_headers RUNS 20000)
    mqb_add_fuzz(ibmmq_payloads)
endif()
