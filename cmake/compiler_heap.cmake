# Delays GCC's garbage collection in unity builds, on machines with enough memory (docs/decisions/0026).
include_guard(GLOBAL)

cmake_host_system_information(RESULT mqb_memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
cmake_host_system_information(RESULT mqb_cores QUERY NUMBER_OF_LOGICAL_CORES)
if(EXISTS /sys/fs/cgroup/memory.max)
    file(STRINGS /sys/fs/cgroup/memory.max mqb_memory_limit REGEX "^[0-9]+$")
    if(mqb_memory_limit)
        math(EXPR mqb_memory_limit "${mqb_memory_limit} >> 20")
        if(mqb_memory_limit LESS mqb_memory_mib)
            set(mqb_memory_mib ${mqb_memory_limit})
        endif()
    endif()
endif()

# Ninja runs up to two more jobs than there are cores. GCC first collects when its heap reaches twice this parameter, in KiB.
math(EXPR mqb_mib_per_job "${mqb_memory_mib} / (${mqb_cores} + 2)")
if(MQB_UNITY AND mqb_mib_per_job GREATER_EQUAL 3072)
    add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:--param=ggc-min-heapsize=786432>)
endif()
