# Runs in CPack on the staged files. Debian's libstdc++ is older than the compiler's, so the host's package gets the compiler's run-time
# libraries, and every program searches there. Plugins use the copies that the program has loaded.
find_program(patchelf patchelf REQUIRED)

function(mqb_add_runtime prefix)
    set(folder "${prefix}/${CPACK_MQB_RUNTIME_DIR}")
    file(MAKE_DIRECTORY "${folder}")
    foreach(name IN ITEMS libstdc++.so.6 libgcc_s.so.1)
        execute_process(COMMAND "${CPACK_MQB_COMPILER}" -print-file-name=${name}
            OUTPUT_VARIABLE library OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
        execute_process(COMMAND strip --strip-unneeded -o "${folder}/${name}" "${library}" COMMAND_ERROR_IS_FATAL ANY)
        file(CHMOD "${folder}/${name}" PERMISSIONS OWNER_READ OWNER_WRITE GROUP_READ WORLD_READ)
    endforeach()
endfunction()

file(GLOB_RECURSE programs "${CPACK_TEMPORARY_DIRECTORY}/*")
list(FILTER programs INCLUDE REGEX "/bin/mqbridge[^/]*$")
foreach(program IN LISTS programs)
    execute_process(COMMAND "${patchelf}" --add-rpath "$ORIGIN/../${CPACK_MQB_RUNTIME_DIR}" "${program}" COMMAND_ERROR_IS_FATAL ANY)
    if(program MATCHES "^(.*)/bin/mqbridge$")
        mqb_add_runtime("${CMAKE_MATCH_1}")
    endif()
endforeach()
