# conversion: the common part of the middlewares that convert between JSON and another format, for plugins to link privately.
add_library(mqb_conversion STATIC middleware.cpp)
add_library(mqb::conversion ALIAS mqb_conversion)
target_link_libraries(mqb_conversion PUBLIC mqb::payload mqb::json mqb::types)
set_target_properties(mqb_conversion PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
