// Apache Kafka's FileStreamSource and FileStreamSink.
#include "../kafka/endpoints.hpp"
#include "../translators.hpp"

namespace mqb::connect_import {

void translate_file_source(connector& source) {
    route& target = source.add_route();
    const auto path = source.config.take("file", "");
    if (path.find_first_of("*?[") != std::string::npos) source.config.refuse("file", "would be read as a pattern; rename the file");
    node& file = target.input["file"];
    file["path"] = path.empty() ? "-" : literal(path);
    file["format"] = "lines";
    file["keep_empty_lines"] = true;
    if (!path.empty()) {
        file["resume"] = true;
        file["group"] = "connect";
        file["position_in_state_dir"] = true;
        source.note("The first run reads the file from its beginning, because Connect's position does not carry over.");
    }
    keep_uncompressed(file, file["path"].text());
    target.input["steps"].append(node())["transform"] = node::map({{"expression", R"(trimSuffix($text, "\r"))"}, {"format", "text"}});
    target.input["steps"].append(bare_record_step());
    source.note("Unlike Connect, the route does not end a line at a CR without an LF.");
    target.topic = literal(source.config.require("topic"));
    target.value = record_form::string;
    source.config.ignore({"batch.size"});
}

void translate_file_sink(connector& sink) {
    route& target = sink.add_route();
    const auto path = sink.config.take("file", "");
    target.output["file"] = node::map({{"path", path.empty() ? "-" : literal(path)}, {"format", "lines"}});
    keep_uncompressed(target.output["file"], target.output["file"]["path"].text());
    if (!path.empty()) target.output["file"]["verbatim"] = true;
    target.output["steps"].append(node())["transform"] =
        node::map({{"expression", R"($tombstone ? "null" : $bytes)"}, {"format", "bytes"}});
    target.value = record_form::string;
}

}  // namespace mqb::connect_import
