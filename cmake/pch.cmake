# MQB_PCH: precompiles the third-party headers that most sources parse, once for each set of compiler flags.
include_guard(GLOBAL)
if(NOT MQB_PCH)
    return()
endif()

set(mqb_standard_headers <algorithm> <array> <atomic> <charconv> <chrono> <condition_variable> <deque> <filesystem> <functional> <map>
    <memory> <mutex> <optional> <random> <set> <span> <string> <thread> <unordered_map> <variant> <vector>)
set(mqb_boost_headers <boost/asio/any_io_executor.hpp> <boost/asio/awaitable.hpp> <boost/asio/co_spawn.hpp> <boost/asio/io_context.hpp>
    <boost/asio/post.hpp> <boost/json/parse.hpp> <boost/json/serialize.hpp> <boost/json/value.hpp>)

function(mqb_share_pch name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "HEADERS;LIBS;OPTIONS;TARGETS")
    set(source "${PROJECT_BINARY_DIR}/${name}.cpp")
    file(CONFIGURE OUTPUT "${source}" CONTENT "")
    add_library(${name} OBJECT EXCLUDE_FROM_ALL "${source}")
    target_link_libraries(${name} PRIVATE ${arg_LIBS})
    target_compile_options(${name} PRIVATE ${arg_OPTIONS})
    target_precompile_headers(${name} PRIVATE ${arg_HEADERS})
    foreach(target IN LISTS arg_TARGETS)
        if(TARGET ${target})
            target_precompile_headers(${target} REUSE_FROM ${name})
            # The compiler ignores the header unless macros and code model match; programs would otherwise get -fPIE.
            target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:${name},COMPILE_DEFINITIONS>)
            target_compile_options(${target} PRIVATE -fPIC)
            set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
        endif()
    endforeach()
endfunction()

mqb_share_pch(mqb_pch_host HEADERS ${mqb_standard_headers} ${mqb_boost_headers} LIBS mqb::asio Boost::json
    TARGETS mqb_core mqb_loading mqb_state mqb_config mqb_running mqb_host mqb_embedding)

if(MQB_BUILD_TESTS)
    get_property(programs GLOBAL PROPERTY MQB_DOCTEST_PROGRAMS)
    set(host_side mqb_shapes mqb_scripted)
    set(plugin_side "")
    foreach(program IN LISTS programs)
        get_target_property(libraries ${program} LINK_LIBRARIES)
        if(libraries MATCHES "mqb(::|_)(core|loading|state|config|host|embedding|shapes|scripted)")
            list(APPEND host_side ${program})
        else()
            list(APPEND plugin_side ${program})
        endif()
    endforeach()
    mqb_share_pch(mqb_pch_host_tests HEADERS ${mqb_standard_headers} ${mqb_boost_headers} <doctest/doctest.h>
        LIBS mqb::asio Boost::json doctest::doctest OPTIONS ${MQB_TEST_COMPILE_OPTIONS} TARGETS ${host_side})
    mqb_share_pch(mqb_pch_plugin_tests HEADERS ${mqb_standard_headers} <doctest/doctest.h>
        LIBS doctest::doctest OPTIONS ${MQB_TEST_COMPILE_OPTIONS} TARGETS ${plugin_side})
endif()
