# Edits a copy of a plugin's library for another place than the build tree. The installation and archive.cmake include it.
#
# install(TARGETS) would do that too, but it makes CMake end the built library's search path with an empty entry, which means the
# working directory.

# mqb_add_plugin puts this entry before the directories that CMake adds for the build tree.
set(MQB_BUNDLE_SEARCH_PATH "$ORIGIN/lib")

# The entries follow the file. They must not be longer than the path that it has.
function(mqb_set_search_path file)
    set(entries ${ARGN})
    list(REMOVE_DUPLICATES entries)
    list(JOIN entries ":" path)
    if(path STREQUAL "")
        file(RPATH_REMOVE FILE "${file}")
    else()
        file(RPATH_SET FILE "${file}" NEW_RPATH "${path}")
    endif()
endfunction()

# Replaces the build tree's directories with the entries that follow the file. Those of the linker's flags stay.
function(mqb_set_installed_search_path file)
    file(READ_ELF "${file}" RPATH inherited RUNPATH own)
    set(entries ${inherited} ${own})
    list(FIND entries "${MQB_BUNDLE_SEARCH_PATH}" first_of_build)
    if(first_of_build GREATER_EQUAL 0)
        list(SUBLIST entries 0 ${first_of_build} of_flags)
        mqb_set_search_path("${file}" ${of_flags} ${ARGN})
    endif()
endfunction()

function(mqb_strip strip file)
    if(strip)
        execute_process(COMMAND "${strip}" --strip-unneeded "${file}" COMMAND_ERROR_IS_FATAL ANY)
    endif()
endfunction()
