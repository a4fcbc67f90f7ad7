# tooling: ./dev, the choice of plugins in CMake, and the linters' choice of files.
if(NOT TARGET mqbridge)
    return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME e2e.tooling COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/tooling_test.py")
set_tests_properties(e2e.tooling PROPERTIES LABELS e2e TIMEOUT 600 ENVIRONMENT "${MQB_TEST_ENVIRONMENT}")
mqb_add_python_test(docs.site tooling/site_test.py)
mqb_add_python_test(docs.performance tooling/report_test.py)
mqb_add_python_test(e2e.static_libraries tooling/libraries_test.py PLUGINS kafka) # its manifest installs curl
mqb_add_python_test(e2e.workflows tooling/workflows_test.py)
mqb_add_python_test(e2e.ci_plan tooling/plan_test.py)
mqb_add_python_test(e2e.packaging tooling/packaging_test.py)
