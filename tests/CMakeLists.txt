# Tests that need more than one module. Their helper programs and plugins take longer to optimise than to run.
add_compile_options(${MQB_TEST_COMPILE_OPTIONS})

# What tests/support/bridge.py needs.
set(MQB_TEST_ENVIRONMENT "MQB_BINARY=$<TARGET_FILE:mqbridge>" "MQB_TEST_PLUGINS=${MQB_PLUGIN_OUTPUT_DIR}" "MQB_TEST_BUILD=${PROJECT_BINARY_DIR}"
    "PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/support" PYTHONDONTWRITEBYTECODE=1)

foreach(name IN ITEMS sdk c-plugin format-plugin plugin-upgrades boundary shapes scripted handlers bad-plugins old-plugins end-to-end compatibility chaos fuzz mqi pams
        brokers replies fidelity guarantees exactly-once operations bindings stateful old-data oracle expressions agreement conversions
        tooling)
    mqb_add_room(tests/${name})
endforeach()

# What the tests of plugins use besides the product.
foreach(target IN ITEMS mqb_shape_broker plugin_errand plugin_mortal plugin_scripted plugin_shapes plugin_throwing plugin_tiny plugin_unstable
        surroundings test_mqi test_pams)
    if(TARGET ${target})
        add_dependencies(test_helpers ${target})
    endif()
endforeach()
