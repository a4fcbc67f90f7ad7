# tools: one library for each group of commands. host/cli/command_table.cpp enters their functions in the program.
set(mqb_quick_start_tools common control copy describe dlq eval new-plugin)

# Files that travel inside the program.
function(mqb_embed_folder name folder)
    file(GLOB_RECURSE files CONFIGURE_DEPENDS "${folder}/*")
    add_custom_command(OUTPUT ${name}.cpp
        COMMAND "${CMAKE_COMMAND}" "-DNAME=${name}" "-DFOLDER=${folder}" "-DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp"
            -P "${CMAKE_CURRENT_SOURCE_DIR}/common/embed.cmake"
        DEPENDS common/embed.cmake ${files}
        VERBATIM)
endfunction()
mqb_embed_folder(starter_files "${PROJECT_SOURCE_DIR}/sdk/template")
mqb_embed_folder(network_starter_files "${PROJECT_SOURCE_DIR}/sdk/template-network")
mqb_embed_folder(python_starter_files "${PROJECT_SOURCE_DIR}/sdk/template-python")
mqb_embed_folder(function_manual "${PROJECT_SOURCE_DIR}/docs/components/functions")
add_library(mqb_embedded_files STATIC
    "${CMAKE_CURRENT_BINARY_DIR}/function_manual.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/network_starter_files.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/python_starter_files.cpp"
    "${CMAKE_CURRENT_BINARY_DIR}/starter_files.cpp")
target_include_directories(mqb_embedded_files PRIVATE "${PROJECT_SOURCE_DIR}")

set(mqb_tool_dependencies mqb_running mqb_embedded_files CLI11::CLI11 fmt::fmt simdjson::simdjson Boost::json)
add_library(mqb_tools INTERFACE)
target_link_libraries(mqb_tools INTERFACE ${mqb_tool_dependencies})

# The quick start compiles the sources of the server and of its tools together with host/cli, because each further unit takes seconds.
if(MQB_QUICK_START)
    get_target_property(server_sources mqb_server SOURCES)
    list(TRANSFORM server_sources PREPEND ../server/)
    set_property(TARGET mqb_tools PROPERTY MQB_UNBUILT_SOURCES ${server_sources})
    set_property(TARGET mqb_server PROPERTY EXCLUDE_FROM_ALL ON)
endif()

# Builds the directory `name` as mqb_tool_NAME, which may use `common` and the tools in USES, and adds it to mqb_tools.
function(mqb_add_tool name)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "USES;SOURCES")
    if(MQB_QUICK_START AND NOT name IN_LIST mqb_quick_start_tools)
        return()
    endif()
    set_property(TARGET mqb_tools APPEND PROPERTY MQB_NAMES ${name})
    if(MQB_QUICK_START)
        list(TRANSFORM arg_SOURCES PREPEND "../tools/${name}/")
        set_property(TARGET mqb_tools APPEND PROPERTY MQB_UNBUILT_SOURCES ${arg_SOURCES})
        return()
    endif()
    list(TRANSFORM arg_SOURCES PREPEND "${name}/")
    if(NOT name STREQUAL "common")
        list(APPEND arg_USES common)
    endif()
    list(TRANSFORM arg_USES PREPEND mqb_tool_)
    add_library(mqb_tool_${name} STATIC ${arg_SOURCES})
    target_link_libraries(mqb_tool_${name} PUBLIC mqb_server PRIVATE ${arg_USES} ${mqb_tool_dependencies})
    target_link_libraries(mqb_tools INTERFACE mqb_tool_${name})
endfunction()

mqb_add_tool(authoring USES describe SOURCES new_route.cpp schema.cpp)
mqb_add_tool(common SOURCES check_report.cpp command_tree.cpp files.cpp route_selection.cpp state_place.cpp terminal.cpp)
mqb_add_tool(completion SOURCES bash.cpp completion.cpp fish.cpp man_page.cpp markdown.cpp zsh.cpp)
mqb_add_tool(control USES dlq SOURCES deployment.cpp pause.cpp reload.cpp skip.cpp snapshot.cpp status.cpp)
mqb_add_tool(copy SOURCES
    copy.cpp copy_files.cpp copy_meter.cpp copy_plan.cpp copy_progress.cpp copy_schema.cpp mq_bridge_ends.cpp uri_branches.cpp uri_reader.cpp)
mqb_add_tool(describe SOURCES component_list.cpp component_page.cpp describe.cpp examples.cpp function_page.cpp option_rows.cpp plugins.cpp)
mqb_add_tool(dlq SOURCES dlq.cpp dlq_edit.cpp dlq_replay.cpp dlq_selection.cpp dlq_text.cpp dlq_waiting.cpp)
mqb_add_tool(eval SOURCES eval.cpp)
mqb_add_tool(explain SOURCES drawing.cpp explain_resolved.cpp explanation.cpp outline.cpp resolved_options.cpp svg.cpp)
mqb_add_tool(import SOURCES import.cpp)
mqb_add_tool(install SOURCES archive_file.cpp install.cpp locked_plugin_directory.cpp staged_plugin.cpp tar_reader.cpp unpacking.cpp)
mqb_add_tool(new-plugin SOURCES new_plugin.cpp)
mqb_add_tool(peek USES copy SOURCES command.cpp printer.cpp rules.cpp unsettled_input.cpp)
mqb_add_tool(state SOURCES
    backup.cpp backup_file.cpp borrowed_files.cpp checkpoint.cpp command.cpp endpoint_checkpoints.cpp entry_table.cpp idle_route.cpp
    list.cpp move.cpp parked_files.cpp rename_check.cpp route_access.cpp workspace.cpp)
mqb_add_tool(test SOURCES clock_inputs.cpp credential_variables.cpp differences.cpp mocks.cpp output_templates.cpp run_tests.cpp
    test_case.cpp trial.cpp written_message.cpp)
mqb_add_tool(try USES test SOURCES
    case_printer.cpp case_saver.cpp command.cpp field_notes.cpp message_changes.cpp message_forms.cpp report_printer.cpp sample_case.cpp
    sample_file.cpp sample_parser.cpp step_recorder.cpp template_notes.cpp)
mqb_add_tool(verify SOURCES
    commands.cpp listing.cpp mirror_host.cpp mirror_plan.cpp repeatable_steps.cpp route_waits.cpp side_instance.cpp verification.cpp)
mqb_add_tool(watch USES control SOURCES tap.cpp top.cpp trace_command.cpp)

if(NOT MQB_QUICK_START)
    target_compile_definitions(mqb_tool_completion PRIVATE MQB_VERSION="${PROJECT_VERSION}")
    # The static library adds only its tar reader. The shared one would load libxml2 and ICU at each start.
    find_path(MQB_ARCHIVE_INCLUDE archive_entry.h REQUIRED)
    find_library(MQB_ARCHIVE_LIBRARY NAMES libarchive.a archive REQUIRED)
    mark_as_advanced(MQB_ARCHIVE_INCLUDE MQB_ARCHIVE_LIBRARY)
    find_package(ZLIB REQUIRED)
    target_include_directories(mqb_tool_install SYSTEM PRIVATE "${MQB_ARCHIVE_INCLUDE}")
    target_link_libraries(mqb_tool_install PRIVATE mqb_dropin "${MQB_ARCHIVE_LIBRARY}" ZLIB::ZLIB)
endif()

mqb_add_test(host_copy_test LABEL unit LIBS mqb_tool_copy mqb_core SOURCES copy/copy_progress_test.cpp copy/uri_reader_test.cpp
    ../config/uri_text_test.cpp)
mqb_add_test(host_dlq_test LABEL unit LIBS mqb_tool_dlq mqb_core SOURCES dlq/dlq_test.cpp ../state/state_test.cpp)
