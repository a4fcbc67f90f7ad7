# chaos: the real program, killed, flooded and failed on purpose. Each script is one test; MQB_LONG=1 makes them long, MQB_SEED
# repeats one.
if(NOT TARGET mqbridge OR NOT TARGET plugin_file OR NOT TARGET plugin_memory OR NOT TARGET plugin_sqlite OR NOT TARGET plugin_shapes OR NOT TARGET plugin_scripted)
    return()
endif()

# Its own object of one file of core stands before the library, whose own is then not taken.
add_executable(mqbridge_forgetful "${PROJECT_SOURCE_DIR}/host/cli/main.cpp" forgetful_lanes.cpp)
target_compile_definitions(mqbridge_forgetful PRIVATE MQB_TEST_FORGETS_A_MESSAGE)
target_link_libraries(mqbridge_forgetful PRIVATE mqb_host)

foreach(name IN ITEMS injected_loss kill_shapes memory storm)
    mqb_add_python_test(chaos.${name} chaos/${name}_test.py ENVIRONMENT "MQB_FORGETFUL=$<TARGET_FILE:mqbridge_forgetful>")
endforeach()
# What it measures is the process, but beside other programs a hundred idle routes are woken more slowly, not more often.
set_property(TEST chaos.memory PROPERTY RUN_SERIAL TRUE)
