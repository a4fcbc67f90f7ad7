# old-plugins: plugins of the release a78fc15 in routes of today's host. v1/ holds unchanged copies of that release's files; never edit them.
# The template of 4fd0147c and that release's headers come from an archive in old-data.
# Each plugin is built twice: against the frozen headers (released binaries) and against today's (released sources).
if(NOT TARGET mqbridge OR NOT TARGET plugin_file)
    return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(script "${CMAKE_CURRENT_BINARY_DIR}/exports.version")
file(CONFIGURE OUTPUT "${script}" CONTENT "{ global: mqb_plugin_v1; local: *; };\n")

set(released "${CMAKE_CURRENT_BINARY_DIR}/4fd0147c")
if(NOT EXISTS "${released}/sdk/template/surface.json")
    file(ARCHIVE_EXTRACT INPUT "${PROJECT_SOURCE_DIR}/tests/old-data/4fd0147c-sdk.tar.gz" DESTINATION "${released}" TOUCH)
endif()
set(starter "${CMAKE_CURRENT_BINARY_DIR}/starter")
block()
    set(NAME starter)
    foreach(file IN ITEMS plugin.cpp plugin_test.cpp surface.json conformance.json routes.yaml in.txt)
        configure_file("${released}/sdk/template/${file}" "${starter}/${file}" @ONLY)
    endforeach()
endblock()
execute_process(COMMAND "${CMAKE_COMMAND}" "-DINPUT=${starter}/surface.json" "-DOUTPUT=${starter}/surface.new"
    -P "${MQB_SDK_CMAKE_DIR}/embed_surface.cmake" COMMAND_ERROR_IS_FATAL ANY)
file(COPY_FILE "${starter}/surface.new" "${starter}/surface.cpp" ONLY_IF_DIFFERENT)

# `frozen_headers` lists the directories of the plugin's release.
function(mqb_add_old_plugin headers name)
    set(target old_${headers}_${name})
    add_library(${target} MODULE ${ARGN})
    target_include_directories(${target} PRIVATE v1/plugins)
    if(headers STREQUAL "frozen")
        target_include_directories(${target} PRIVATE ${frozen_headers})
        target_compile_options(${target} PRIVATE "SHELL:$<$<COMPILE_LANGUAGE:CXX>:-include cstdint>") # GCC 15 no longer includes it for them
        target_compile_options(${target} PRIVATE $<TARGET_PROPERTY:mqb_sdk,INTERFACE_COMPILE_OPTIONS>)
    else()
        target_link_libraries(${target} PRIVATE mqb::sdk)
    endif()
    target_link_options(${target} PRIVATE "LINKER:--version-script=${script}")
    set_target_properties(${target} PROPERTIES OUTPUT_NAME mqb_${name} LIBRARY_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/${headers}")
endfunction()

foreach(headers IN ITEMS frozen current)
    set(frozen_headers v1/include)
    mqb_add_old_plugin(${headers} tiny v1/plugins/tiny.c)
    mqb_add_old_plugin(${headers} nesting v1/plugins/nesting.cpp)
    mqb_add_old_plugin(${headers} mortal v1/plugins/mortal.cpp)
    mqb_add_old_plugin(${headers} old old.cpp v1/plugins/store/store.cpp)
    set(frozen_headers "${released}/plugin-api/include" "${released}/sdk/include")
    mqb_add_old_plugin(${headers} starter "${starter}/plugin.cpp" "${starter}/surface.cpp")
    add_test(NAME old_plugins.${headers}_headers COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/old_plugins_test.py")
    set_tests_properties(old_plugins.${headers}_headers PROPERTIES LABELS abi TIMEOUT 300 ENVIRONMENT
        "${MQB_TEST_ENVIRONMENT};MQB_OLD_PLUGINS=${CMAKE_CURRENT_BINARY_DIR}/${headers}")
endforeach()

add_executable(old_starter_test "${starter}/plugin_test.cpp" $<TARGET_OBJECTS:old_current_starter>)
target_link_libraries(old_starter_test PRIVATE mqb::sdk)
add_test(NAME old_plugins.starter_test COMMAND old_starter_test)
set_tests_properties(old_plugins.starter_test PROPERTIES LABELS abi TIMEOUT 60 ENVIRONMENT "TMPDIR=${starter}")
