# examples: the applications, which are built here as they are outside of the tree, and run with their output checked. The other
# folders are run by tests/end-to-end.
if(NOT MQB_BUILD_TESTS OR NOT TARGET mqb_embedding)
    return()
endif()
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/examples")

# mqb_add_example(folder target EXPECT regular expression of the output)
function(mqb_add_example folder target expect)
    mqb_add_room(examples/${folder})
    if(NOT TARGET ${target})
        return()
    endif()
    add_test(NAME example.${target} COMMAND ${target})
    set_tests_properties(example.${target} PROPERTIES LABELS e2e TIMEOUT 60 PASS_REGULAR_EXPRESSION "${expect}" ENVIRONMENT
        "MQB_PLUGIN_PATH=${MQB_PLUGIN_OUTPUT_DIR}")
endfunction()

if(TARGET plugin_file)
    mqb_add_example(embed-route embed_route
        "orders.input.static.boddy: unknown key.*\n{\"id\": 1, \"amount\": 250}\n{\"id\": 3, \"amount\": 101}\norders stopped: received 3, delivered 2, filtered 1\n")
endif()
if(TARGET plugin_memory)
    mqb_add_example(embed-typed embed_typed "^Order #42: .19.99\n$")
    mqb_add_example(embed-compute embed_compute "^processed: hello\n$")
    mqb_add_example(embed-direct embed_direct "^hello world\n$")
    mqb_add_example(embed-async embed_async "^order 1\norder 1\n$")
endif()
mqb_add_example(embed-endpoint embed_endpoint "order 1\norder 2\norder 3\nbilling completed: delivered 3, left 0\n")

# tests/installed/run.sh builds and runs this against an installation. The target gives the linters its flags.
add_executable(installed_application EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/tests/installed/application/application.cpp")
target_link_libraries(installed_application PRIVATE mqb::embedding)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME example.quoted COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/quoted_test.py" "${PROJECT_SOURCE_DIR}")
set_tests_properties(example.quoted PROPERTIES LABELS unit TIMEOUT 30)
if(TARGET mqb_mqi)
    add_subdirectory(ibmmq-exit)
    add_dependencies(test_helpers plugin_transaction_code)
endif()

# The plugin guide's example. Its server and client library are in packages/test-all.txt. The object gives the linter its compile command.
mqb_add_python_test(e2e.gearman_example sdk/gearman_example_test.py)
find_path(GEARMAN_INCLUDE_DIR libgearman/gearman.h)
if(GEARMAN_INCLUDE_DIR)
    add_library(sdk_gearman_example OBJECT EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/examples/gearman-plugin/plugin.cpp")
    target_link_libraries(sdk_gearman_example PRIVATE mqb::sdk)
endif()
