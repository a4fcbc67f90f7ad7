# boundary: the adapters between core and the C tables, in both directions, with tables that the tests write themselves; then real
# libraries, found, opened and crashed.
set(boundary_plugins "${PROJECT_BINARY_DIR}/tests/boundary-plugins")
mqb_add_test(boundary_test LABEL abi DEFINITIONS MQB_BOUNDARY_PLUGINS="${boundary_plugins}"
    SOURCES
        completion_test.cpp
        consumer_test.cpp
        create_test.cpp
        early_end_test.cpp
        exception_test.cpp
        host_object_test.cpp
        middleware_consumer_test.cpp
        middleware_publisher_test.cpp
        nested_test.cpp
        promise_test.cpp
        publisher_test.cpp
        retry_order_test.cpp
        template_test.cpp
        signal_test.cpp
        store_test.cpp
    LIBS mqb::loading)

# boundary_plugin(name [DEFINITION…]): libmqb_NAME.so, with one endpoint of that name.
function(boundary_plugin name)
    add_library(boundary_${name} MODULE plugins/small_plugin.c)
    target_link_libraries(boundary_${name} PRIVATE mqb::plugin_api Threads::Threads)
    target_compile_definitions(boundary_${name} PRIVATE SMALL_NAME="${name}" SMALL_OFFER="${name}" ${ARGN})
    set_target_properties(boundary_${name} PROPERTIES OUTPUT_NAME mqb_${name} PREFIX lib LIBRARY_OUTPUT_DIRECTORY "${boundary_plugins}"
        C_EXTENSIONS ON)
endfunction()
boundary_plugin(small)
boundary_plugin(other)
boundary_plugin(third)
boundary_plugin(aborts ABORTS)
boundary_plugin(hangs HANGS)
boundary_plugin(exits EXITS)
boundary_plugin(ignores IGNORES)
boundary_plugin(lingers LINGERS)

# A plugin of the SDK that nests others.
add_library(boundary_nesting MODULE plugins/nesting.cpp)
target_link_libraries(boundary_nesting PRIVATE mqb::sdk Threads::Threads)
set_target_properties(boundary_nesting PROPERTIES OUTPUT_NAME mqb_nesting PREFIX lib LIBRARY_OUTPUT_DIRECTORY "${boundary_plugins}"
    CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
file(WRITE "${CMAKE_CURRENT_BINARY_DIR}/nesting.version" "{ global: mqb_plugin_v1; local: *; };\n")
target_link_options(boundary_nesting PRIVATE "LINKER:--version-script=${CMAKE_CURRENT_BINARY_DIR}/nesting.version")
if(TARGET mqbridge)
    add_test(NAME conformance.nesting COMMAND mqbridge conformance $<TARGET_FILE:boundary_nesting> --config
        "${CMAKE_CURRENT_SOURCE_DIR}/plugins/nesting.json")
    set_tests_properties(conformance.nesting PROPERTIES LABELS conformance TIMEOUT 120)
endif()
add_dependencies(boundary_test boundary_nesting)

# What the tests below start.
add_executable(boundary_child child.cpp)
target_link_libraries(boundary_child PRIVATE mqb::loading)
target_include_directories(boundary_child PRIVATE "${PROJECT_SOURCE_DIR}")
set_target_properties(boundary_child PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")

mqb_add_test(finding_test LABEL abi SOURCES catalogue_test.cpp crash_test.cpp safety_test.cpp LIBS mqb::loading DEFINITIONS
    MQB_BOUNDARY_PLUGINS="${boundary_plugins}" MQB_BOUNDARY_CHILD="$<TARGET_FILE:boundary_child>")
target_include_directories(finding_test PRIVATE "${PROJECT_BINARY_DIR}/host/loading/generated")
add_dependencies(finding_test boundary_child boundary_small boundary_other boundary_third boundary_aborts boundary_hangs boundary_exits boundary_ignores boundary_lingers)

mqb_add_room(tests/bad-plugins)
if(TARGET zoo)
    mqb_add_test(zoo_test LABEL abi SOURCES zoo_test.cpp LIBS mqb::loading TIMEOUT 600 DEFINITIONS
        MQB_ZOO="${PROJECT_BINARY_DIR}/tests/zoo" MQB_ZOO_LIST="${PROJECT_SOURCE_DIR}/tests/bad-plugins/zoo.tsv")
    add_dependencies(zoo_test zoo)
endif()
