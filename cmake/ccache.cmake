# Compiles through ccache where it is installed.
include_guard(GLOBAL)

find_program(MQB_CCACHE ccache)
mark_as_advanced(MQB_CCACHE)
if(MQB_USE_CCACHE AND MQB_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # ccache needs these settings to cache precompiled headers and their users.
    set(CMAKE_C_COMPILER_LAUNCHER "${CMAKE_COMMAND}" -E env "CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime"
        "CCACHE_IGNOREOPTIONS=--param=ggc-*" # from compiler_heap.cmake; the generated code does not depend on it
        "${MQB_CCACHE}")
    set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_C_COMPILER_LAUNCHER})
    add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fpch-preprocess>)
endif()
