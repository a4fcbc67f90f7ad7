# bindings: the native modules of the Python and Node packages. With tests, each is built if its headers are installed.
if(NOT TARGET plugin_file OR NOT TARGET plugin_memory OR CMAKE_CXX_FLAGS_DEBUG MATCHES "-fsanitize" OR NOT (MQB_BINDINGS OR MQB_BUILD_TESTS))
    return()
endif()

add_library(mqb_bindings STATIC EXCLUDE_FROM_ALL
    common/endpoint_text.cpp
    common/exchange.cpp
    common/foreign_types.cpp
    common/metadata.cpp
    common/package.cpp
    common/session.cpp)
target_link_libraries(mqb_bindings PUBLIC mqb_embedding Boost::json PRIVATE mqb_config mqb::sdk)
target_include_directories(mqb_bindings PRIVATE "${PROJECT_BINARY_DIR}/host/loading/generated")

# Installs a module and the two plugins that come with it, only when the component is asked for.
function(mqb_install_binding target component destination)
    set_target_properties(${target} PROPERTIES CXX_VISIBILITY_PRESET hidden DISABLE_PRECOMPILE_HEADERS ON)
    target_link_libraries(${target} PRIVATE mqb_bindings)
    target_link_options(${target} PRIVATE LINKER:--exclude-libs,ALL)
    add_dependencies(${target} plugin_file plugin_memory)
    install(TARGETS ${target} LIBRARY DESTINATION ${destination} COMPONENT ${component} EXCLUDE_FROM_ALL)
    foreach(name IN ITEMS file memory)
        install(FILES $<TARGET_FILE:plugin_${name}> "${MQB_PLUGIN_OUTPUT_DIR}/libmqb_${name}.json"
            DESTINATION ${destination}/${MQB_INSTALL_PKGLIBDIR}/plugins COMPONENT ${component} EXCLUDE_FROM_ALL)
    endforeach()
endfunction()

if("python" IN_LIST MQB_BINDINGS)
    set(python_need REQUIRED)
endif()
if(python_need OR MQB_BUILD_TESTS)
    find_package(Python3 3.15 QUIET ${python_need} COMPONENTS Interpreter Development.Module)
endif()
if(Python3_Development.Module_FOUND)
    find_package(simdjson REQUIRED)
    Python3_add_library(mqbridge_python MODULE WITH_SOABI python/json.cpp python/native.cpp)
    set_target_properties(mqbridge_python PROPERTIES OUTPUT_NAME _native)
    target_link_libraries(mqbridge_python PRIVATE mqb::sdk simdjson::simdjson)
    set(MQB_BINDING_PYTHON "${Python3_EXECUTABLE}" CACHE INTERNAL "The interpreter that can import the module")
    mqb_install_binding(mqbridge_python python mqbridge)
endif()

if("node" IN_LIST MQB_BINDINGS)
    set(node_need REQUIRED)
endif()
if(node_need OR MQB_BUILD_TESTS)
    find_program(MQB_NODE node ${node_need})
    get_filename_component(node_prefix "${MQB_NODE}/../.." ABSOLUTE)
    find_path(MQB_NODE_HEADERS node_api.h HINTS "${node_prefix}/include" PATH_SUFFIXES node ${node_need})
endif()
if(MQB_NODE AND MQB_NODE_HEADERS)
    add_library(mqbridge_node MODULE node/native.cpp)
    set_target_properties(mqbridge_node PROPERTIES OUTPUT_NAME mqbridge PREFIX "" SUFFIX .node)
    target_include_directories(mqbridge_node SYSTEM PRIVATE "${MQB_NODE_HEADERS}")
    target_compile_definitions(mqbridge_node PRIVATE NAPI_VERSION=10)
    mqb_install_binding(mqbridge_node node native)
endif()
