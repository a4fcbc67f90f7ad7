# The example format, which the tests of the host and of the endpoints use.
mqb_add_plugin(framed SOURCES "${PROJECT_SOURCE_DIR}/examples/format-plugin/plugin.cpp" NO_INSTALL)
add_dependencies(test_helpers plugin_framed)

mqb_add_python_test(e2e.format_plugin format-plugin/format_plugin_test.py Host File)
mqb_add_python_test(e2e.format_plugin_objects format-plugin/format_plugin_test.py ObjectStore PLUGINS object_store)
mqb_add_python_test(e2e.format_plugin_http format-plugin/format_plugin_test.py Http PLUGINS http)
mqb_add_plugin(counted SOURCES appendable_format.cpp NO_INSTALL)
add_dependencies(test_helpers plugin_counted)

# It has its own directory, because it would replace the built-in format in every test.
function(mqb_add_whole_format)
    set(MQB_PLUGIN_OUTPUT_DIR "${PROJECT_BINARY_DIR}/whole-format")
    mqb_add_plugin(whole SOURCES appendable_format.cpp NO_INSTALL)
    target_compile_definitions(plugin_whole PRIVATE MQB_NAMED_WHOLE)
    add_dependencies(test_helpers plugin_whole)
endfunction()
mqb_add_whole_format()
