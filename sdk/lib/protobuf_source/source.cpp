#include "source.hpp"

#include "editions.hpp"
#include "protobuf_json/error.hpp"
#include "protobuf_json/library.hpp"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

namespace mqb::protobuf_json {

pb::FileDescriptorProto parse_source(const std::string& source) {
    const std::optional<std::string> rewritten = edition_as_proto3(source);
    const std::string& text = rewritten ? *rewritten : source;
    first_error problem;
    pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&input, &problem);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&problem);
    pb::FileDescriptorProto file;
    if (!parser.Parse(&tokens, &file)) throw error(problem.text());
    if (rewritten) file.set_syntax("editions");
    return file;
}

}  // namespace mqb::protobuf_json
