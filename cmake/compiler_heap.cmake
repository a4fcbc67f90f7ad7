# Trades memory for speed in unity builds: delays GCC's garbage collection, and sets the size of a unit (docs/decisions/0026).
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

# A unit's size is what one changed file costs. Larger units instantiate fewer templates twice, but cannot keep many cores busy.
set(mqb_unit_lines 5000)
math(EXPR mqb_mib_per_core "${mqb_memory_mib} / ${mqb_cores}")
if(MQB_UNITY AND MQB_QUICK_START AND mqb_cores LESS_EQUAL 4 AND mqb_mib_per_core GREATER_EQUAL 3584)
    set(mqb_unit_lines 20000)
    set_property(GLOBAL APPEND PROPERTY JOB_POOLS mqb_large_units=${mqb_cores})
    set(CMAKE_JOB_POOL_COMPILE mqb_large_units)
endif()

# An unoptimised build otherwise emits a function for each use of std::move and std::forward.
if(MQB_QUICK_START AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-ffold-simple-inlines>)
endif()
