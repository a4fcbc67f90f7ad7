# tooling: ./dev, the choice of plugins in CMake, and the linters' choice of files.
mqb_add_python_test(e2e.tooling tooling/tooling_test.py)
mqb_add_python_test(docs.site tooling/site_test.py)
mqb_add_python_test(docs.performance tooling/report_test.py)
mqb_add_python_test(e2e.static_libraries tooling/libraries_test.py PLUGINS kafka) # its manifest installs curl
mqb_add_python_test(e2e.workflows tooling/workflows_test.py)
mqb_add_python_test(e2e.ci_plan tooling/plan_test.py)
mqb_add_python_test(e2e.packaging tooling/packaging_test.py)
