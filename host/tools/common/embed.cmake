# Writes OUTPUT, a source file whose function NAME returns the texts of all files below FOLDER. They travel inside the program, which so works wherever it is.
file(GLOB_RECURSE files RELATIVE "${FOLDER}" "${FOLDER}/*")
list(FILTER files EXCLUDE REGEX "__pycache__")
list(SORT files)
set(list "")
foreach(file IN LISTS files)
    file(READ "${FOLDER}/${file}" text)
    if(text MATCHES "^#!")
        set(executable true)
    else()
        set(executable false)
    endif()
    string(APPEND list "    {R\"MQBFILE(${file})MQBFILE\", R\"MQBFILE(${text})MQBFILE\", ${executable}},\n")
endforeach()
# One more than there are, since an array needs a member.
file(WRITE "${OUTPUT}.new" "#include \"host/tools/common/starter_files.hpp\"

namespace mqb::host {

namespace {

constexpr starter_file all_${NAME}[] = {
${list}    {}};

}  // namespace

std::span<const starter_file> ${NAME}() { return std::span{all_${NAME}}.first(std::size(all_${NAME}) - 1); }

}  // namespace mqb::host
")
file(COPY_FILE "${OUTPUT}.new" "${OUTPUT}" ONLY_IF_DIFFERENT)
file(REMOVE "${OUTPUT}.new")
