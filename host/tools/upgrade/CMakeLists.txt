# upgrade: the commands `upgrade` and `explain --resolved`. The document editor is a library of its own for its fuzz function.
add_library(mqb_document_editor STATIC aliases.cpp document_printer.cpp document_reader.cpp element.cpp)
target_link_libraries(mqb_document_editor PUBLIC mqb_config)

add_library(mqb_upgrade STATIC
    component_edits.cpp
    explain_resolved.cpp
    path_changes.cpp
    resolved_options.cpp
    route_draft.cpp
    route_edits.cpp
    source_file.cpp
    step_edits.cpp
    top_level_edits.cpp
    unified_diff.cpp
    upgrade_files.cpp
    upgrader.cpp)
target_link_libraries(mqb_upgrade PRIVATE mqb_document_editor mqb_host fmt::fmt Boost::json)
