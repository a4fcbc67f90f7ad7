# The example format, which the tests of the host and of the endpoints use.
mqb_add_plugin(framed SOURCES "${PROJECT_SOURCE_DIR}/examples/format-plugin/plugin.cpp" NO_INSTALL)
add_dependencies(test_helpers plugin_framed)
