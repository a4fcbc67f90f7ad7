# tests/sdk: the SDK through its own headers, without a host; and what a reader of its pages copies.
mqb_add_test(sdk_unit LABEL unit
    SOURCES base64_test.cpp batch_test.cpp blocking_consumer_test.cpp blocking_publisher_test.cpp json_test.cpp message_id_test.cpp metadata_test.cpp
        method_checks_test.cpp middleware_test.cpp misuse_test.cpp option_test.cpp utf8_test.cpp uuid_test.cpp worker_test.cpp
    LIBS mqb::sdk)
mqb_add_test(sdk_base SINGLE_THREADED LABEL unit SOURCES base_decimal_test.cpp base_encoding_test.cpp base_text_test.cpp base_time_test.cpp base_time_zone_test.cpp LIBS mqb::base)
mqb_add_test(sdk_broker SINGLE_THREADED LABEL unit SOURCES broker_test.cpp LIBS mqb::sdk)
mqb_add_test(sdk_adaptive_window SINGLE_THREADED LABEL unit SOURCES adaptive_window_test.cpp LIBS mqb::sdk)
mqb_add_test(sdk_fault_search SINGLE_THREADED LABEL unit SOURCES fault_search_test.cpp step_judge_test.cpp LIBS mqb::base)
mqb_add_test(sdk_growing_window SINGLE_THREADED LABEL unit SOURCES growing_window_test.cpp LIBS mqb::base)
mqb_add_test(sdk_stamps SINGLE_THREADED LABEL unit SOURCES position_witness_test.cpp stamp_test.cpp LIBS mqb::sdk)
mqb_add_test(sdk_simple LABEL unit SOURCES simple_test.cpp LIBS mqb::sdk)
mqb_add_test(sdk_broker_inline LABEL unit SOURCES broker_inline_test.cpp LIBS mqb::sdk)
if(NOT TARGET sdk_unit)
    return()
endif()
# Whatever the build type is: what is watched in misuse_test is the watching.
target_compile_definitions(sdk_unit PRIVATE MQB_SDK_CHECKS=2)

# The plugin in the README.
file(READ "${PROJECT_SOURCE_DIR}/sdk/README.md" readme)
string(REGEX MATCH "```cpp\n([^`]*)```" found "${readme}")
file(CONFIGURE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/readme.cpp" CONTENT "${CMAKE_MATCH_1}" @ONLY)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/sdk/README.md")
add_library(sdk_readme OBJECT "${CMAKE_CURRENT_BINARY_DIR}/readme.cpp")
target_link_libraries(sdk_readme PRIVATE mqb::sdk)

# The templates of `mqbridge new plugin`.
mqb_add_room(sdk/lib/step)
block()
    set(MQB_PLUGIN_OUTPUT_DIR "${CMAKE_CURRENT_BINARY_DIR}/template") # not among the plugins of the product
    set(libraries_of_step mqb::step)
    foreach(kind IN ITEMS input output step)
        set(NAME starter_${kind})
        set(folder "${MQB_PLUGIN_OUTPUT_DIR}/${kind}")
        foreach(file IN ITEMS plugin.cpp conformance.json)
            configure_file("${PROJECT_SOURCE_DIR}/sdk/template/${kind}/${file}" "${folder}/${file}" @ONLY)
        endforeach()
        mqb_add_plugin(${NAME} NO_INSTALL STRICT SOURCES "${folder}/plugin.cpp" LIBS ${libraries_of_${kind}}
            CONFORMANCE "${folder}/conformance.json")
    endforeach()
    mqb_add_plugin(steps NO_INSTALL STRICT SOURCES step_plugin.cpp LIBS mqb::step)
endblock()
mqb_add_python_test(e2e.simple_step sdk/step_test.py ENVIRONMENT "MQB_STEP_PLUGIN=$<TARGET_FILE:plugin_steps>")

include(alone.cmake)

mqb_add_python_test(e2e.installed_sources sdk/installed_sources_test.py)
mqb_add_python_test(e2e.plugin_mistakes sdk/mistakes_test.py)
mqb_add_python_test(conformance.drop_in_reconnect sdk/drop_in_reconnect_test.py PLUGINS command)
mqb_add_python_test(e2e.network_template sdk/network_template_test.py)
# That test builds the network template against an installation. This target gives the linter its compile command.
mqb_add_room(sdk/lib/tcp)
add_library(sdk_network_template OBJECT EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/sdk/template-network/plugin.cpp")
target_link_libraries(sdk_network_template PRIVATE mqb::tcp)

mqb_add_python_test(e2e.released_guides sdk/released_guides_test.py)
mqb_add_python_test(e2e.plugin_guides sdk/guides_test.py)
# That test builds the guide's examples against an installation. These targets give the linter their compile commands.
add_library(sdk_udp_example OBJECT EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/examples/udp-plugin/plugin.cpp")
target_link_libraries(sdk_udp_example PRIVATE mqb::sdk)
add_library(sdk_inbox_example OBJECT EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/examples/inbox-plugin/plugin.cpp")
target_link_libraries(sdk_inbox_example PRIVATE mqb::sdk)

# The same for the guide's sink, which tests/installed builds.
if(TARGET mqb::http_sink)
    add_library(sdk_sink_example OBJECT EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/examples/http-sink-plugin/plugin.cpp")
    target_link_libraries(sdk_sink_example PRIVATE mqb::http_sink)
endif()
