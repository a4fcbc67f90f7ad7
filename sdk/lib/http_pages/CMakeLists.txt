# http_pages: reads paged listings and streams over HTTP, for linking privately.
mqb_add_room(sdk/lib/changes)
mqb_add_room(sdk/lib/http_sink)
mqb_add_room(sdk/lib/net)
add_library(mqb_http_pages STATIC
    change_tracker.cpp counter.cpp item_splitter.cpp json_text.cpp links.cpp listing.cpp listing_checkpoint.cpp pacing.cpp page.cpp
    pager.cpp placeholders.cpp poller.cpp position.cpp record_queue.cpp request_target.cpp shift_guard.cpp source.cpp stream_decoder.cpp)
add_library(mqb::http_pages ALIAS mqb_http_pages)
target_include_directories(mqb_http_pages PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_http_pages PUBLIC mqb::changes mqb::codec mqb::http_sink mqb::net mqb::support)
set_target_properties(mqb_http_pages PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
