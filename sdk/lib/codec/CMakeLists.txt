# codec: compression and authenticated encryption, for plugins to link privately.
find_package(ZLIB REQUIRED)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
foreach(library IN ITEMS zstd lz4 sodium)
    find_library(MQB_${library}_LIBRARY ${library} REQUIRED)
    mark_as_advanced(MQB_${library}_LIBRARY)
endforeach()

add_library(mqb_codec STATIC
    aead.cpp base64_key.cpp compression.cpp envelope.cpp gzip.cpp key_texts.cpp lz4.cpp member_reader.cpp opener.cpp sealer.cpp zstd.cpp)
add_library(mqb::codec ALIAS mqb_codec)
target_compile_features(mqb_codec PUBLIC cxx_std_23)
target_include_directories(mqb_codec PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
target_link_libraries(mqb_codec PRIVATE ZLIB::ZLIB OpenSSL::Crypto ${MQB_zstd_LIBRARY} ${MQB_lz4_LIBRARY} ${MQB_sodium_LIBRARY})
set_target_properties(mqb_codec PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)

if(COMMAND mqb_add_test)
    mqb_add_test(codec_test SINGLE_THREADED LABEL unit LIBS mqb_codec SOURCES
        aead_test.cpp base64_key_test.cpp compression_test.cpp envelope_test.cpp member_reader_test.cpp)
endif()
if(TARGET codec_test)
    # Once more as on a processor that has no instructions for AES and GCM.
    add_test(NAME codec_test_plain_aes COMMAND codec_test --test-case=*cipher*,*key*,*byte*,*bound*)
    set_tests_properties(codec_test_plain_aes PROPERTIES LABELS unit TIMEOUT 60 ENVIRONMENT "OPENSSL_ia32cap=~0x200000200000000")
endif()
