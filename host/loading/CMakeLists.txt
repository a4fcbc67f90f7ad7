# loading: finds, checks, opens and wraps plugins. The only code that knows dlopen and the C tables.
add_library(mqb_loading STATIC
    accepting_consumer.cpp
    catalogue.cpp
    checking.cpp
    child_answer.cpp
    crash_naming.cpp
    create.cpp
    describe.cpp
    description_json.cpp
    descriptor.cpp
    discovery.cpp
    disposable_thread.cpp
    drop_in.cpp
    elf_file.cpp
    exit_guard.cpp
    factories.cpp
    file_copy.cpp
    gate.cpp
    host_object.cpp
    host_timers.cpp
    instance.cpp
    lent.cpp
    lent_children.cpp
    lent_consumer.cpp
    lent_publisher.cpp
    lent_store.cpp
    library.cpp
    library_file.cpp
    library_memory.cpp
    load_error.cpp
    message_fault.cpp
    nested_fields.cpp
    nested_parts.cpp
    offer.cpp
    operation.cpp
    plugin_calls.cpp
    plugin_checksum.cpp
    plugin_consumer.cpp
    plugin_format.cpp
    format_state.cpp
    plugin_publisher.cpp
    plugin_store.cpp
    promise.cpp
    regular_file.cpp
    rehearsal.cpp
    schema_fault.cpp
    sha256.cpp
    sidecar.cpp
    signal_guard.cpp
    surface_table.cpp
    table_users.cpp
    template_fields.cpp
    thread_entry.cpp
    trust.cpp
    watchdog.cpp)
add_library(mqb::loading ALIAS mqb_loading)
target_compile_features(mqb_loading PUBLIC cxx_std_23)
target_link_libraries(mqb_loading PUBLIC mqb_core mqb_plugin_api PRIVATE mqb_crash mqb_dropin Boost::json ${CMAKE_DL_LIBS})
set_target_properties(mqb_loading PROPERTIES EXPORT_NAME loading)

mqb_add_test(loading_test LABEL unit
    SOURCES
        abi_text_test.cpp
        descriptor_test.cpp
        disposable_thread_test.cpp
        load_error_test.cpp
        rehearsal_test.cpp
        sha256_test.cpp
        sidecar_test.cpp
        watchdog_test.cpp
    LIBS mqb::loading sodium)

configure_file(plugin_directory.hpp.in generated/plugin_directory.hpp @ONLY)
include(plugin_packages.cmake)
