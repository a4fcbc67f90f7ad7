# The target `product`: what a user runs, which is the program and every plugin, without tests.
include_guard(GLOBAL)

add_custom_target(product)
if(TARGET mqbridge)
    add_dependencies(product mqbridge)
endif()
# Everything that `cmake --install` needs.
add_custom_target(installable)
foreach(target IN ITEMS product manual mqb_embedding)
    if(TARGET ${target})
        add_dependencies(installable ${target})
    endif()
endforeach()
foreach(name IN LISTS mqb_all_plugins)
    if(TARGET plugin_${name})
        add_dependencies(product plugin_${name})
    endif()
endforeach()
