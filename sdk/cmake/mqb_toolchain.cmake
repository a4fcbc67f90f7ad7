# Refuses a CMake, a C++ compiler or a standard library that is too old for mqbridge and its SDK. A plugin in C needs only C11.
if(CMAKE_VERSION VERSION_LESS 4.4)
    message(FATAL_ERROR "mqbridge needs CMake 4.4 or later, but ${CMAKE_COMMAND} is version ${CMAKE_VERSION}.")
endif()

function(mqb_check_compiler_)
    set(minimum_GNU 16)
    set(minimum_Clang 22)
    set(minimum "${minimum_${CMAKE_CXX_COMPILER_ID}}")
    if(minimum AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS minimum)
        message(FATAL_ERROR "mqbridge needs GCC 16 or Clang 22 or later, but ${CMAKE_CXX_COMPILER} is version "
            "${CMAKE_CXX_COMPILER_VERSION}. Set CC and CXX to a newer compiler, and configure again with --fresh.")
    endif()
    # Clang takes the standard library of the system's GCC, which can be much older.
    if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT MQB_HAS_CURRENT_LIBSTDCXX)
        try_compile(MQB_HAS_CURRENT_LIBSTDCXX SOURCE_FROM_CONTENT libstdcxx.cpp
            "#include <version>\n#if defined(_GLIBCXX_RELEASE) && _GLIBCXX_RELEASE < 16\n#error\n#endif\nint main() {}\n")
        if(NOT MQB_HAS_CURRENT_LIBSTDCXX)
            message(FATAL_ERROR "mqbridge needs the libstdc++ of GCC 16 or later, but ${CMAKE_CXX_COMPILER} uses an older one. "
                "Add --gcc-install-dir=DIRECTORY to CMAKE_CXX_FLAGS.")
        endif()
    endif()
endfunction()
mqb_check_compiler_()
