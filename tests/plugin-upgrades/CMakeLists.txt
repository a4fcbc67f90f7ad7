# plugin-upgrades: plugin files that change under a running host, `reload --plugins`, and faults on a plugin's own thread.
block()
    set(MQB_PLUGIN_OUTPUT_DIR "${PROJECT_BINARY_DIR}/versioned-plugin") # the tests copy it from there
    add_library(versioned_helper SHARED helper.cpp)
    target_link_libraries(versioned_helper PRIVATE Threads::Threads ${CMAKE_DL_LIBS})
    set_target_properties(versioned_helper PROPERTIES LIBRARY_OUTPUT_DIRECTORY "${MQB_PLUGIN_OUTPUT_DIR}")
    mqb_add_plugin(versioned NO_INSTALL SOURCES versioned.cpp LIBS versioned_helper)
    set_target_properties(plugin_versioned PROPERTIES BUILD_WITH_INSTALL_RPATH ON INSTALL_RPATH "$ORIGIN")
    target_link_options(plugin_versioned PRIVATE "LINKER:-soname,libmqb_versioned.so")
endblock()
add_dependencies(test_helpers plugin_versioned)

mqb_add_python_test(e2e.plugin_upgrades plugin-upgrades/upgrade_test.py ChangedFiles Replacements Refusals OwnThreads COST 30)
mqb_add_python_test(e2e.drop_in_upgrades plugin-upgrades/upgrade_test.py DropIns PLUGINS command)
mqb_add_python_test(e2e.service_upgrades plugin-upgrades/upgrade_test.py Services PLUGINS admin)
mqb_add_python_test(e2e.plugin_archives plugin-upgrades/archive_test.py Building Installing BadArchives Pins)
mqb_add_python_test(e2e.drop_in_archives plugin-upgrades/archive_test.py DropIns PLUGINS command)
mqb_add_python_test(e2e.plugin_metrics plugin-upgrades/archive_test.py Metrics PLUGINS admin)
