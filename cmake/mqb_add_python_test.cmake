# Tests in Python that run the real program, and the labels by which `./dev test PLUGIN…` selects tests.
include_guard(GLOBAL)
if(NOT MQB_BUILD_TESTS)
    return()
endif()

# The clients at the other end are Debian's packages, for Debian's Python.
find_program(MQB_BROKER_PYTHON python3 HINTS /usr/bin REQUIRED)
file(GLOB MQB_EVERY_PLUGIN RELATIVE "${PROJECT_SOURCE_DIR}/plugins" "${PROJECT_SOURCE_DIR}/plugins/*/manifest")
list(TRANSFORM MQB_EVERY_PLUGIN REPLACE "/manifest$" "")

# The target tests_NAME builds what the tests with the label plugin.NAME need.
add_custom_target(test_helpers)
foreach(plugin IN LISTS MQB_EVERY_PLUGIN)
    add_custom_target(tests_${plugin})
    add_dependencies(tests_${plugin} product test_helpers)
endforeach()

# Sets `result` to whether all the named plugins are built.
function(mqb_has_plugins result)
    set(${result} ON PARENT_SCOPE)
    foreach(plugin IN LISTS ARGN)
        if(NOT plugin IN_LIST MQB_EVERY_PLUGIN)
            message(FATAL_ERROR "A test needs the plugin '${plugin}', which is not in plugins/.")
        endif()
        if(NOT TARGET plugin_${plugin})
            set(${result} OFF PARENT_SCOPE)
        endif()
    endforeach()
endfunction()

function(mqb_label_with_plugins test)
    list(TRANSFORM ARGN PREPEND plugin. OUTPUT_VARIABLE labels)
    set_property(TEST ${test} APPEND PROPERTY LABELS ${labels})
endfunction()

# mqb_add_python_test(LABEL.NAME script [ARGUMENT…] [PLUGINS name…] [SHARED kafka|amqp…] [ENVIRONMENT KEY=value…] [COST n] [TIMEOUT seconds]
#                     [CONFIGURATIONS name])
#
# A `script` with a directory is relative to the top-level tests/; a bare name is in the tests/ of the plugin that registers it.
# The test exists only if its PLUGINS are built; `file`, `memory` and `sqlite` need naming only in their own tests.
# SHARED: the servers that the script gets from Server.shared(). Tests with a higher COST start first. With CONFIGURATIONS, only
# `ctest -C name` runs the test.
function(mqb_add_python_test test script)
    cmake_parse_arguments(arg "" "COST;TIMEOUT;CONFIGURATIONS" "PLUGINS;SHARED;ENVIRONMENT" TIMEOUT 3600 ${ARGN})
    mqb_has_plugins(is_possible file memory sqlite ${arg_PLUGINS})
    if(NOT is_possible OR NOT TARGET mqbridge)
        return()
    endif()
    set(tests "${PROJECT_SOURCE_DIR}/tests")
    set(directory "${CMAKE_CURRENT_LIST_DIR}/tests")
    if(script MATCHES "/")
        set(directory "${tests}")
    endif()
    set(helpers support end-to-end brokers web formats) # some tests extend the classes of a suite
    list(TRANSFORM helpers PREPEND "${tests}/")
    list(JOIN helpers ":" python_path)
    add_test(NAME ${test} COMMAND "${MQB_BROKER_PYTHON}" "${directory}/${script}" ${arg_UNPARSED_ARGUMENTS} CONFIGURATIONS ${arg_CONFIGURATIONS})
    string(REGEX MATCH "^[^.]+" label ${test})
    set_tests_properties(${test} PROPERTIES LABELS ${label} TIMEOUT ${arg_TIMEOUT} SKIP_REGULAR_EXPRESSION "needs (mongod|minio)")
    mqb_label_with_plugins(${test} ${arg_PLUGINS})
    set_property(TEST ${test} PROPERTY ENVIRONMENT
        "MQB_BINARY=$<TARGET_FILE:mqbridge>" "MQB_TEST_PLUGINS=${MQB_PLUGIN_OUTPUT_DIR}" "MQB_TEST_BUILD=${PROJECT_BINARY_DIR}"
        "MQB_TEST_BUILD_TYPE=$<CONFIG>" "MQB_SHAPE_BROKER=${PROJECT_BINARY_DIR}/bin/mqb_shape_broker"
        "MQB_TEST_ZOO=${PROJECT_BINARY_DIR}/tests/zoo" "MQB_TEST_GOLDEN=${tests}/golden" "MQB_TEST_DOCS=${PROJECT_SOURCE_DIR}/docs"
        "PYTHONPATH=${python_path}" PYTHONDONTWRITEBYTECODE=1 ${arg_ENVIRONMENT})
    if("${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_DEBUG}" MATCHES "-fsanitize")
        set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT MQB_SANITIZED=1)
    endif()
    if(arg_COST)
        set_property(TEST ${test} PROPERTY COST ${arg_COST})
    endif()
    foreach(server IN LISTS arg_SHARED)
        set_property(TEST ${test} APPEND PROPERTY FIXTURES_REQUIRED ${server})
        set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT "MQB_SHARED_${server}=${PROJECT_BINARY_DIR}/shared-${server}.json")
    endforeach()
    if("kafka" IN_LIST arg_PLUGINS AND TARGET c11_threads)
        set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT "LD_PRELOAD=$<TARGET_FILE:c11_threads>")
    endif()
endfunction()

# One server of this type runs from before the first test that names it in SHARED until after the last.
function(mqb_add_shared_server type)
    foreach(step IN ITEMS start stop)
        add_test(NAME server.${type}.${step} COMMAND "${MQB_BROKER_PYTHON}" -B "${PROJECT_SOURCE_DIR}/tests/support/shared_server.py"
            ${step} ${type} "${PROJECT_BINARY_DIR}/shared-${type}.json")
    endforeach()
    set_tests_properties(server.${type}.start PROPERTIES FIXTURES_SETUP ${type} TIMEOUT 400)
    set_tests_properties(server.${type}.stop PROPERTIES FIXTURES_CLEANUP ${type} TIMEOUT 120)
endfunction()
