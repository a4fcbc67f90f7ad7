# embedding: mqbridge inside an application: routes in code, endpoints of its own. Links what the program links, but for the program.
add_library(mqb_embedding STATIC
    bridge.cpp
    detail/channel_use.cpp
    consumer.cpp
    deployment.cpp
    detail/direct_endpoint.cpp
    detail/earlier_release.cpp
    endpoint.cpp
    detail/endpoint_slot.cpp
    detail/engine.cpp
    detail/engine_checks.cpp
    detail/function_log.cpp
    detail/json_text.cpp
    message.cpp
    detail/occupant.cpp
    one_by_one.cpp
    detail/open_consumer.cpp
    detail/open_publisher.cpp
    option_map.cpp
    publisher.cpp
    route.cpp
    detail/running_route.cpp
    detail/self_wait.cpp
    simple_endpoint.cpp)
add_library(mqb::embedding ALIAS mqb_embedding)
target_compile_features(mqb_embedding PUBLIC cxx_std_23)
target_link_libraries(mqb_embedding PUBLIC mqb_core mqb_loading mqb_state PRIVATE mqb_running mqb_config Boost::json)
set_target_properties(mqb_embedding PROPERTIES EXPORT_NAME embedding)
# The installed <mqbridge.hpp> is beside the headers that it reaches (cmake/install_headers.cmake).
target_include_directories(mqb_embedding INTERFACE "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>")
install(FILES include/mqbridge.hpp DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}/mqbridge" COMPONENT development)
target_compile_definitions(mqb_embedding INTERFACE "$<INSTALL_INTERFACE:MQB_PACKAGE_PREFIX=\"$<INSTALL_PREFIX>\">")

if(TARGET plugin_memory AND TARGET plugin_file)
    mqb_add_test(embedding_test LABEL unit LIBS mqb_embedding DEFINITIONS MQB_MEMORY="$<TARGET_FILE:plugin_memory>" MQB_FILE="$<TARGET_FILE:plugin_file>"
        SOURCES application_test.cpp bridge_test.cpp consumer_test.cpp dialect_test.cpp earlier_release_test.cpp publisher_test.cpp route_test.cpp
            simple_endpoint_test.cpp)
    if(TARGET embedding_test)
        add_dependencies(embedding_test plugin_memory plugin_file)
    endif()
endif()
