# MQB_QUICK_START: leaves out what the README's quick start does not use, and speeds up the rest (docs/decisions/0026).
# compiler_heap.cmake, unity.cmake and pch.cmake also read the option. host/server omits the journal, and host/tools chooses its tools.
include_guard(GLOBAL)
if(NOT MQB_QUICK_START)
    return()
endif()
if(MQB_BUILD_TESTS OR TARGET mqb_embedding)
    message(FATAL_ERROR "MQB_QUICK_START omits code that the tests and the embedding library need. Use the preset quick, or turn it off.")
endif()

function(mqb_omit_sources target)
    list(JOIN ARGN "|" pattern)
    get_target_property(sources ${target} SOURCES)
    list(FILTER sources EXCLUDE REGEX "^(${pattern})")
    set_property(TARGET ${target} PROPERTY SOURCES ${sources})
endfunction()

mqb_omit_sources(mqb_builtins stateful/ structural/ middlewares/cookie_jar/ "handlers/(function_|handler_function|json_|kind_|typed_)")
# An isolated route holds messages back with the first two. A route without an output needs the third, and dlq the fourth.
set_property(TARGET mqb_builtins APPEND PROPERTY SOURCES stateful/attachments.cpp stateful/holding_consumer.cpp structural/null.cpp
    structural/partly_sent.cpp)
mqb_omit_sources(mqb_json tree)
mqb_omit_sources(mqb_config json_schema test_schema)
mqb_omit_sources(mqb_state journal_)
foreach(target IN ITEMS mqb_builtins mqb_running)
    target_compile_definitions(${target} PRIVATE MQB_QUICK_START)
endforeach()

find_program(MQB_GOLD ld.gold)
mark_as_advanced(MQB_GOLD)
if(MQB_GOLD AND NOT CMAKE_CROSSCOMPILING)
    target_link_options(mqbridge PRIVATE -fuse-ld=gold)
endif()
