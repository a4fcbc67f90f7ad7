# Tests: one executable of doctest cases is one CTest test.
include_guard(GLOBAL)

if(MQB_BUILD_TESTS)
    find_package(doctest QUIET)
    if(NOT doctest_FOUND)
        message(FATAL_ERROR "The tests need doctest (Debian: doctest-dev). Install it, or configure with -DMQB_BUILD_TESTS=OFF.")
    endif()
    # Optimising a test takes longer than running it.
    set(MQB_TEST_COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-Og> $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
        # Only Clang warns of these in the released tests.
        $<$<CXX_COMPILER_ID:Clang>:-Wno-sign-conversion> $<$<CXX_COMPILER_ID:Clang>:-Wno-pessimizing-move>)
    # The tests of the engine, the loader and the SDK have the label `engine`, and this target builds them. Every CI run sanitizes them.
    set(MQB_ENGINE_DIRECTORIES "^(core|host/loading|plugin-api|sdk|tests/(boundary|scripted|sdk|shapes))(/|$)")
    add_custom_target(engine_tests)
    # doctest's implementation and its main(), compiled once.
    add_library(mqb_test_main OBJECT "${CMAKE_CURRENT_LIST_DIR}/test_main.cpp")
    target_link_libraries(mqb_test_main PUBLIC doctest::doctest)
    target_compile_options(mqb_test_main PRIVATE ${MQB_TEST_COMPILE_OPTIONS})
endif()

# mqb_add_test(name LABEL unit SOURCES a_test.cpp … [LIBS mqb::core …] [DEFINITIONS NAME="value" …] [TIMEOUT seconds] [BY_FILE]
#              [SINGLE_THREADED] [THREADED_CASES pattern])
#
# Builds the executable `name` in build/<preset>/tests and registers it with CTest under the same name. LABEL is one of unit, abi,
# conformance, shapes, e2e, chaos, fuzz. Does nothing where MQB_BUILD_TESTS is off. BY_FILE: each source a_test.cpp is a test name_a.
# SINGLE_THREADED: the test fails if it starts a thread, so the default CI run need not build it with the thread sanitizer.
# THREADED_CASES: the only cases in which threads run concurrently; the default CI run checks these alone with the thread sanitizer.
function(mqb_add_test name)
    if(NOT MQB_BUILD_TESTS)
        return()
    endif()
    cmake_parse_arguments(PARSE_ARGV 1 arg "BY_FILE;SINGLE_THREADED" "LABEL;TIMEOUT;THREADED_CASES" "SOURCES;LIBS;DEFINITIONS")
    if(arg_UNPARSED_ARGUMENTS OR NOT arg_SOURCES OR NOT arg_LABEL)
        message(FATAL_ERROR "mqb_add_test(${name}): needs LABEL and SOURCES; does not know '${arg_UNPARSED_ARGUMENTS}'")
    endif()
    if(NOT arg_TIMEOUT)
        set(arg_TIMEOUT 120)
    endif()
    if(CMAKE_CXX_FLAGS_DEBUG MATCHES "-fsanitize")
        math(EXPR arg_TIMEOUT "${arg_TIMEOUT} * 4")
    endif()
    add_executable(${name} ${arg_SOURCES})
    target_link_libraries(${name} PRIVATE mqb_test_main ${arg_LIBS})
    target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}")
    target_compile_definitions(${name} PRIVATE ${arg_DEFINITIONS})
    set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
    target_compile_options(${name} PRIVATE ${MQB_TEST_COMPILE_OPTIONS})
    set_property(GLOBAL APPEND PROPERTY MQB_DOCTEST_PROGRAMS ${name})
    file(RELATIVE_PATH directory "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
    string(REGEX MATCH "-fsanitize=thread" has_tsan "${CMAKE_CXX_FLAGS_DEBUG}")
    if(directory MATCHES "${MQB_ENGINE_DIRECTORIES}" AND NOT (arg_SINGLE_THREADED AND has_tsan))
        add_dependencies(engine_tests ${name})
        if(arg_THREADED_CASES AND has_tsan)
            add_test(NAME ${name}_threads COMMAND ${name} "--test-case=${arg_THREADED_CASES}")
            set_tests_properties(${name}_threads PROPERTIES
                LABELS "${arg_LABEL};engine" TIMEOUT ${arg_TIMEOUT} FAIL_REGULAR_EXPRESSION "test cases: +0 ")
        else()
            list(APPEND arg_LABEL engine)
        endif()
    endif()
    set(tests "")
    if(arg_BY_FILE)
        foreach(source IN LISTS arg_SOURCES)
            string(REPLACE "_test.cpp" "" test "${name}_${source}")
            add_test(NAME ${test} COMMAND ${name} "--source-file=*/${source}")
            list(APPEND tests ${test})
        endforeach()
    else()
        add_test(NAME ${name} COMMAND ${name})
        set(tests ${name})
    endif()
    set_tests_properties(${tests} PROPERTIES LABELS "${arg_LABEL}" TIMEOUT ${arg_TIMEOUT} FAIL_REGULAR_EXPRESSION "test cases: +0 ")
    if(arg_SINGLE_THREADED)
        set_tests_properties(${tests} PROPERTIES ENVIRONMENT MQB_SINGLE_THREADED=1)
    endif()
endfunction()
