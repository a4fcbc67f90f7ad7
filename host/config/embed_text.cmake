# cmake -DNAME=name -DINPUT=file -DOUTPUT=file.cpp -P embed_text.cmake
file(READ "${INPUT}" bytes HEX)
string(REGEX REPLACE "(..)" "'\\\\x\\1'," bytes "${bytes}")
file(WRITE "${OUTPUT}" "#include <string_view>
namespace mqb::config {
static const char ${NAME}_bytes[] = {${bytes}};
extern const std::string_view ${NAME}{${NAME}_bytes, sizeof ${NAME}_bytes};
}
")
