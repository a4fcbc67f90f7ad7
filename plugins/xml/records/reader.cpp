#include "reader.hpp"

#include "xml/syntax.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/broker/destination.hpp>

#include <utility>

namespace mqb::xml {

namespace {

// Namespace declarations, the location of a schema, a language and a version are not data.
bool has_data_attribute(std::string_view start_tag) {
    std::string element(start_tag);
    if (element.ends_with('>') && !element.ends_with("/>")) element.insert(element.size() - 1, 1, '/');
    pugi::xml_document document;
    document.load_buffer(element.data(), element.size(), pugi::parse_minimal, pugi::encoding_utf8);
    for (pugi::xml_attribute entry = document.first_child().first_attribute(); !entry.empty(); entry = entry.next_attribute()) {
        const std::string_view name = entry.name();
        if (!name.starts_with("xml") && !name.starts_with("xsi:") && name != "version") return true;
    }
    return false;
}

}  // namespace

record_reader::record_reader(record_format& format, sdk::byte_source file, std::uint64_t position)
    : format_(format), options_(format.options()), resume_position_(position), source_(file, options_.encoding),
      scanner_(source_, options_.max_bytes), decoder_(options_, [&format](const std::string& text) { format.warn(text); }) {}

void record_reader::read(sdk::format_batch& batch) {
    constexpr std::uint64_t bytes_between_pauses = 128 << 10;
    const std::uint64_t pause_offset = scanner_.offset() + bytes_between_pauses;
    while (!batch.full() && !is_at_end_) {
        if (scanner_.offset() >= pause_offset && batch.pause()) return;
        const bool ends_record = record_depth_ > 0 ? scan_inside_record() : scan_outside_records();
        if (!skipped_.empty() && scanner_.offset() > resume_position_) batch.reject(scanner_.marked_text(), scanner_.offset(), skipped_);
        skipped_.clear();
        if (!ends_record) continue;
        open_elements_.pop_back();
        if (scanner_.offset() > resume_position_) deliver(batch);
    }
}

bool record_reader::scan_outside_records() {
    scanner_.mark();
    start_ = scanner_.place();
    switch (const token found = scanner_.next()) {
        case token::start_tag:
        case token::empty_tag: return enter_element(found == token::empty_tag);
        case token::end_tag: leave_element(); break;
        case token::text: check_text(); break;
        case token::doctype:
            if (options_.ignore_doctype) break;
            throw error("the document has a DOCTYPE, which is never processed; set format_options.ignore_doctype to skip it");
        case token::ignored: break;
        case token::malformed: throw error("the tag is malformed");
        case token::cut:
        case token::end:
            is_at_end_ = true;
            check_end(found);
            break;
    }
    return false;
}

// Returns true if the tag is a whole record.
bool record_reader::enter_element(bool is_empty) {
    constexpr std::size_t max_other_paths = 8;
    const bool is_second_root = open_elements_.empty() && std::exchange(has_root_, true);
    const std::string& name = open_elements_.emplace_back(source_.to_utf8(scanner_.name()));
    if (!is_name(name)) throw error("the tag does not start with an XML name");
    const bool is_record = format_.path().matches(open_elements_);
    if (is_second_root && !options_.record)
        throw error("there is a second root element; to read several documents, set format_options.record to the records' name");
    if (std::ssize(open_elements_) > options_.max_depth)
        throw error(sdk::join("the element is nested deeper than max_depth (", options_.max_depth, ")"));
    if (is_record) {
        note_record(name);
        record_name_ = scanner_.name();
        record_depth_ = is_empty ? 0 : 1;
        return is_empty;
    }
    if (!options_.record) check_root_attributes();
    if (first_record_name_.empty() && other_paths_.size() < max_other_paths) other_paths_.insert(open_path());
    if (is_empty) open_elements_.pop_back();
    return false;
}

void record_reader::leave_element() {
    if (open_elements_.empty()) throw error("the end tag has no start tag");
    if (open_elements_.back() != source_.to_utf8(scanner_.name()))
        throw error("expected the end tag of " + sdk::broker::quoted(open_elements_.back()));
    open_elements_.pop_back();
}

// It counts only tags with the record's name, so a wrong tag inside rejects this record alone.
bool record_reader::scan_inside_record() {
    const token found = scanner_.next();
    if (found == token::cut || found == token::end) throw truncation("the record that starts at " + start_.name());
    if (found == token::start_tag && scanner_.name() == record_name_) ++record_depth_;
    if (found == token::end_tag && scanner_.name() == record_name_) --record_depth_;
    return record_depth_ == 0;
}

// They describe the document, as a date of export does, so their absence from the records is no failure.
void record_reader::check_root_attributes() {
    if (!has_data_attribute(scanner_.marked_text())) return;
    format_.warn(sdk::join("the attributes of the root element ", sdk::broker::quoted(open_elements_.front()),
                           " are in no record; set format_options.record to the records' name, or to /* for the whole document"));
}

void record_reader::check_text() {
    if (open_elements_.empty() && !base::is_utf8(scanner_.marked_text()))
        throw error("there is text outside the root element, and it is not UTF-8; check `encoding`");
    if (open_elements_.empty()) throw error("there is text outside the root element");
    if (!options_.record) skipped_ = "text in the root element is in no record; set format_options.record to the records' name to skip it";
}

void record_reader::check_end(token last) {
    if (last == token::cut) throw truncation("the markup that starts at " + start_.name());
    if (!open_elements_.empty()) throw truncation("the element " + sdk::broker::quoted(open_elements_.back()));
    if (!has_root_) throw error("the document has no root element");
    if (!first_record_name_.empty() || other_paths_.size() == 1) return;
    std::string paths;
    for (const std::string& path : other_paths_) paths.append(paths.empty() ? "" : ", ").append(path);
    format_.warn("a file gave no records, because format_options.record matches none of its elements, such as " + paths);
}

void record_reader::note_record(const std::string& name) {
    if (first_record_name_.empty()) first_record_name_ = name;
    if (options_.record || name == first_record_name_) return;
    throw error(sdk::join("the root element has both ", sdk::broker::quoted(first_record_name_), " and ", sdk::broker::quoted(name),
                          ", but a record does not keep its name; set format_options.record to one name, to /*/* for all, "
                          "or to /* for the whole document"));
}

void record_reader::deliver(sdk::format_batch& batch) {
    try {
        convert();
    } catch (const sdk::failure& failure) {
        batch.reject(scanner_.marked_text(), scanner_.offset(), failure.what());
        return;
    }
    batch.add(json_, scanner_.offset());
}

void record_reader::convert() {
    if (scanner_.marked_bytes() > options_.max_bytes)
        throw error(sdk::join("the record has ", scanner_.marked_bytes(),
                              " bytes, more than format_options.max_bytes; raise that, or set "
                              "format_options.record to an element inside it"));
    const pugi::xml_node element = decoder_.parse(source_.to_utf8(scanner_.marked_text()), start_);
    const bool needs_path = !options_.arrays.empty() || !options_.objects.empty();
    json_.clear();
    decoder_.append(json_, element, needs_path ? open_path() : std::string());
    if (json_ == R"("")") json_ = "{}";
    if (json_.starts_with('"')) json_ = sdk::join(R"({"#text":)", json_, '}');
}

std::string record_reader::open_path() const {
    std::string path;
    for (const std::string& name : open_elements_) path.append("/").append(decoder_.key_of(name));
    return path;
}

sdk::failure record_reader::error(std::string_view problem) const { return sdk::rejected(start_.name(), ": ", problem); }

sdk::failure record_reader::truncation(std::string_view inside) {
    return sdk::rejected("the file is truncated or lacks an end tag: it ends at ", scanner_.place().name(), ", inside ", inside);
}

}  // namespace mqb::xml
