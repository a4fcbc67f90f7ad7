# expressions: each NAME_test.py compares functions with jq or Python on generated inputs.
add_executable(expression_driver driver.cpp)
target_link_libraries(expression_driver PRIVATE mqb::core)
add_dependencies(test_helpers expression_driver)

# The same program without the rest of core, which builds much faster during work on a function.
file(GLOB sources RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" ../../core/expressions/*.cpp ../../core/expressions/library/*.cpp
    ../../core/text/*.cpp ../../core/metadata_edit.cpp ../../core/random_id.cpp)
list(FILTER sources EXCLUDE REGEX "_test\\.cpp$")
add_executable(expression_driver_alone EXCLUDE_FROM_ALL driver.cpp ${sources})
target_include_directories(expression_driver_alone PRIVATE "${PROJECT_SOURCE_DIR}")
target_compile_options(expression_driver_alone PRIVATE -O0 -g0)
target_link_libraries(expression_driver_alone PRIVATE mqb::base Boost::json simdjson::simdjson mqb::re2 OpenSSL::Crypto)

file(GLOB scripts RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" *_test.py)
foreach(script IN LISTS scripts)
    string(REPLACE "_test.py" "" name ${script})
    mqb_add_python_test(unit.expressions_${name} expressions/${script})
endforeach()
