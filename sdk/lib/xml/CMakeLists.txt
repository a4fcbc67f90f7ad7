# xml: the mapping between XML and JSON, on pugixml, for plugins to link privately.
find_package(pugixml REQUIRED)
add_library(mqb_xml STATIC json_mapper.cpp syntax.cpp writer.cpp)
add_library(mqb::xml ALIAS mqb_xml)
target_include_directories(mqb_xml PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_xml PUBLIC mqb::sdk mqb::code_page pugixml::pugixml)
set_target_properties(mqb_xml PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
