# chaos: the real program, killed, flooded and failed on purpose. Each script is one test; MQB_LONG=1 makes them long, MQB_SEED
# repeats one.
if(NOT TARGET mqbridge OR NOT TARGET plugin_file OR NOT TARGET plugin_memory OR NOT TARGET plugin_shapes OR NOT TARGET plugin_scripted)
    return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)

# Its own object of one file of core stands before the library, whose own is then not taken.
add_executable(mqbridge_forgetful "${PROJECT_SOURCE_DIR}/host/cli/main.cpp" forgetful_lanes.cpp)
target_compile_definitions(mqbridge_forgetful PRIVATE MQB_TEST_FORGETS_A_MESSAGE)
target_link_libraries(mqbridge_forgetful PRIVATE mqb_host)

string(FIND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${CMAKE_BUILD_TYPE}} ${CMAKE_CXX_FLAGS_DEBUG}" "-fsanitize" sanitized)
foreach(name IN ITEMS injected_loss kill_shapes memory storm)
    add_test(NAME chaos.${name} COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py")
    set_tests_properties(chaos.${name} PROPERTIES LABELS chaos TIMEOUT 3600 ENVIRONMENT
        "MQB_BINARY=$<TARGET_FILE:mqbridge>;MQB_FORGETFUL=$<TARGET_FILE:mqbridge_forgetful>;MQB_TEST_PLUGINS=${MQB_PLUGIN_OUTPUT_DIR};MQB_TEST_BUILD=${PROJECT_BINARY_DIR};MQB_SHAPE_BROKER=${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/mqb_shape_broker;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/end-to-end;PYTHONDONTWRITEBYTECODE=1")
    if(NOT sanitized EQUAL -1)
        set_property(TEST chaos.${name} APPEND PROPERTY ENVIRONMENT MQB_SANITIZED=1)
    endif()
endforeach()
# What it measures is the process, but beside other programs a hundred idle routes are woken more slowly, not more often.
set_property(TEST chaos.memory PROPERTY RUN_SERIAL TRUE)
