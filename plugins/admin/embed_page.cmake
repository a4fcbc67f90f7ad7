# Writes the definition of page_files(): cmake -DFILES=path;… -DOUTPUT=file.cpp -P embed_page.cmake
set(type.html text/html)
set(type.css text/css)
set(type.js text/javascript)
set(entries "")
foreach(file IN LISTS FILES)
    cmake_path(GET file FILENAME name)
    cmake_path(GET file EXTENSION extension)
    string(REPLACE index.html "" path "/${name}")
    file(READ "${file}" content)
    string(APPEND entries "    {\"${path}\", \"${type${extension}}; charset=utf-8\", R\"PAGE(${content})PAGE\"},\n")
endforeach()
file(WRITE "${OUTPUT}" "#include \"embedded_page.hpp\"

namespace mqb::admin {
static constexpr page_file files[] = {
${entries}};
std::span<const page_file> page_files() noexcept { return files; }
}
")
