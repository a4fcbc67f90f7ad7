# compatibility: the route files of mq-bridge and all that was observed of it, on the real program; docs/compatibility.md is the result.
foreach(target IN ITEMS mqbridge plugin_file plugin_http plugin_zeromq)
    if(NOT TARGET ${target})
        return()
    endif()
endforeach()
# yaml and zmq are Debian's packages, for Debian's Python.
find_program(MQB_COMPATIBILITY_PYTHON python3 HINTS /usr/bin REQUIRED)
add_test(NAME e2e.compatibility COMMAND "${MQB_COMPATIBILITY_PYTHON}" "${CMAKE_CURRENT_SOURCE_DIR}/compatibility_test.py")
set_tests_properties(e2e.compatibility PROPERTIES LABELS e2e TIMEOUT 600 ENVIRONMENT
    "MQB_BINARY=$<TARGET_FILE:mqbridge>;MQB_TEST_PLUGINS=${MQB_PLUGIN_OUTPUT_DIR};MQB_TEST_BUILD=${PROJECT_BINARY_DIR}")
