# Tests of the contract: its headers, its inline functions, and that the manual quotes it truly.
set(include "${PROJECT_SOURCE_DIR}/plugin-api/include")
file(GLOB headers CONFIGURE_DEPENDS "${include}/mqb/*.h" "${include}/mqb/*/*.h")
list(APPEND headers "${PROJECT_SOURCE_DIR}/plugin-api/freeze/layout.h")
mqb_abi_test(headers_alone_gcc "gcc;g++" "${CMAKE_CURRENT_SOURCE_DIR}/headers_alone.sh" gcc g++ "${include}" ${headers})
mqb_abi_test(headers_alone_clang "clang-22;clang++-22"
    "${CMAKE_CURRENT_SOURCE_DIR}/headers_alone.sh" clang-22 clang++-22 "${include}" ${headers})

mqb_add_test(plugin_api_test SINGLE_THREADED LABEL abi LIBS mqb::plugin_api
    SOURCES exact_buffer.cpp metadata_test.cpp metadata_damage_test.cpp message_test.cpp)

mqb_abi_test(docs_quotes python3 python3 "${CMAKE_CURRENT_SOURCE_DIR}/docs_quotes.py" "${PROJECT_SOURCE_DIR}")
