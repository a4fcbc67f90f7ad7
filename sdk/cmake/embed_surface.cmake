# cmake -DINPUT=surface.json -DOUTPUT=surface.cpp -P embed_surface.cmake: defines the text that <mqb/sdk/surface.hpp> declares.
file(READ "${INPUT}" text)
string(JSON type ERROR_VARIABLE problem TYPE "${text}")
if(NOT type STREQUAL "OBJECT")
    message(FATAL_ERROR "${INPUT} must be a JSON object: ${problem}")
endif()
file(READ "${INPUT}" digits HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${digits}")
file(WRITE "${OUTPUT}" "extern \"C\" const unsigned char mqb_surface_json[] = {${bytes}0};\n")
