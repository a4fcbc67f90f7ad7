# MQB_UNITY: compiles the sources of a target in few translation units (docs/decisions/0026). CMake's own UNITY_BUILD would ask that no two
# files have a private name in common; unity.py keeps such files apart instead. SKIP_UNITY_BUILD_INCLUSION leaves a file alone.
include_guard(GLOBAL)

function(mqb_unite_target target folder)
    get_target_property(sources ${target} SOURCES)
    set(united "")
    set(others "")
    foreach(source IN LISTS sources)
        set(path "${folder}/${source}")
        if(source MATCHES "\\.cpp$" AND EXISTS "${path}")
            get_source_file_property(is_skipped "${path}" TARGET_DIRECTORY ${target} SKIP_UNITY_BUILD_INCLUSION)
            if(NOT is_skipped)
                list(APPEND united "${path}")
                continue()
            endif()
        endif()
        list(APPEND others "${source}")
    endforeach()
    list(LENGTH united count)
    if(count LESS 2)
        return()
    endif()
    # Renaming shows in symbols, so it is kept to where a further unit costs most: the libraries of core and the host, and the quick start.
    set(conflicts keep)
    if(MQB_QUICK_START OR target MATCHES "^mqb_(engine|expressions|builtins|loading|state|config|server|host)$")
        set(conflicts rename)
    endif()
    execute_process(COMMAND "${mqb_python}" -IS "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/unity.py" ${mqb_unit_lines} ${conflicts}
        "${PROJECT_BINARY_DIR}/unity/${target}" ${united}
        OUTPUT_VARIABLE units COMMAND_ERROR_IS_FATAL ANY)
    set_property(TARGET ${target} PROPERTY SOURCES ${units} ${others})
    # GCC takes a source that is included for a header, in which an unnamed namespace would be a mistake.
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-subobject-linkage>)
endfunction()

function(mqb_unite folder)
    get_property(targets DIRECTORY "${folder}" PROPERTY BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
        mqb_unite_target(${target} "${folder}")
    endforeach()
    get_property(inside DIRECTORY "${folder}" PROPERTY SUBDIRECTORIES)
    foreach(one IN LISTS inside)
        mqb_unite("${one}")
    endforeach()
endfunction()

if(MQB_UNITY)
    find_package(Python3 REQUIRED COMPONENTS Interpreter)
    # The interpreter itself: a wrapper in front of it takes longer than the script.
    execute_process(COMMAND "${Python3_EXECUTABLE}" -c "import sys; print(sys.executable, end='')" OUTPUT_VARIABLE mqb_python)
    mqb_unite("${PROJECT_SOURCE_DIR}")
endif()
