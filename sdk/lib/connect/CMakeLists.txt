# connect: Kafka Connect's records, converters and transforms, for the connect middleware and the importer to link privately.
mqb_add_room(sdk/lib/changes)
mqb_add_room(sdk/lib/conversion)
add_library(mqb_connect STATIC converter.cpp date_format.cpp field_transforms.cpp hash_order.cpp java_text.cpp outbox.cpp pattern.cpp record.cpp
    record_transforms.cpp settings.cpp table_router.cpp transform.cpp type_transforms.cpp unwrap.cpp)
add_library(mqb::connect ALIAS mqb_connect)
target_link_libraries(mqb_connect PUBLIC mqb::changes mqb::conversion PRIVATE mqb::re2)
set_target_properties(mqb_connect PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
