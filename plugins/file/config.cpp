#include "config.hpp"

#include <filesystem>

#include <mqb/plugin.h>

#include "formats/naming/format_names.hpp"
#include "formats/naming/rolling_period.hpp"
#include "formats/whole_format.hpp"
#include "input/path_pattern.hpp"
#include "small_file.hpp"

namespace mqb::file {
namespace {

// The group's name becomes part of a file's name.
void check_group(const config& c) {
    if (!c.group || c.group->empty()) throw sdk::bad_config("resume: true needs a `group`");
    if (c.group->find_first_of(std::string_view("/\0", 2)) != std::string::npos || c.group->size() > 128)
        throw sdk::bad_config("group: a name of at most 128 bytes without \"/\" was expected, not \"", *c.group, '"');
    if (c.path == standard_input) throw sdk::bad_config("path: /dev/stdin has no position that could be saved; `resume: false` reads it");
}

void check_rolling(const config& c) {
    if (c.rolling.every && !duration_of(*c.rolling.every))
        throw sdk::bad_config("rolling.every: a number and one of s, m, h, d was expected, such as 1h, not \"", *c.rolling.every, '"');
    if (c.rolling.keep > 0 && !c.rolls()) throw sdk::bad_config("rolling.keep: has no effect without `max_bytes` or `every`");
    if (c.rolls() && c.path == standard_output) throw sdk::bad_config("rolling: /dev/stdout cannot be rolled");
}

void check_parts(const config& c) {
    if (c.idempotency && c.name_by != "auto" && *c.idempotency != (c.name_by == "source_position"))
        throw sdk::bad_config("idempotency: is a deprecated form of `name_by` and contradicts it; remove it");
    if (!c.is_parts()) return;
    if (c.path == standard_output) throw sdk::bad_config("name_by: /dev/stdout cannot be a directory of parts");
    if (c.format.is_plugin() && c.compression == "auto" && !c.packed().is_plain())
        throw sdk::bad_config("name_by: a directory of parts cannot have the extension of a compressed file");
    if (c.format.is_plugin()) return;
    if (!c.packed().is_plain()) throw sdk::bad_config("name_by: parts cannot be compressed or encrypted");
    if (c.rolls())
        throw sdk::bad_config("rolling: cannot be combined with `name_by: source_position`, which writes each batch to new files");
}

void check_delete(const config& c) {
    if (c.record_start || c.keep_empty_lines)
        throw sdk::bad_config(c.record_start ? "record_start" : "keep_empty_lines",
                              ": cannot be combined with `delete`; use `resume: true`");
    if (c.header_bytes + c.footer_bytes > 0) throw sdk::bad_config("delete: cannot be combined with `header_bytes` or `footer_bytes`");
    if (c.path == standard_input) throw sdk::bad_config("delete: records cannot be deleted from /dev/stdin");
    if (c.is_group()) throw sdk::bad_config("delete: a group saves its position; records are deleted only with `resume: false`");
    if (c.is_subscriber() && is_table(c.format)) throw sdk::bad_config("delete: cannot be combined with `mode: subscribe` for CSV files");
}

// An array has a beginning and an end, so it cannot be entered in the middle or continued in another file.
void check_array(const config& c, std::uint32_t side) {
    const auto refuse = [](bool is_set, std::string_view option) {
        if (is_set) throw sdk::bad_config(option, ": cannot be combined with `format: json_array`; use `format: jsonl`");
    };
    if (side == MQB_SIDE_CONSUMER) {
        refuse(c.is_subscriber(), "mode: subscribe");
        refuse(c.read_from_tail, "read_from_tail");
        refuse(c.remove && !c.removes_files(), "delete");
    } else {
        refuse(c.rolls(), "rolling");
        refuse(c.is_parts(), "name_by");
        refuse(!c.packed().is_plain(), c.encryption ? "encryption" : "compression");
    }
}

void check_plugin_format(const config& settings, std::uint32_t side) {
    const std::string conflict = sdk::join(": cannot be combined with `format: ", settings.format.name(), "`; ");
    if (settings.remove && !settings.removes_files())
        throw sdk::bad_config("delete", conflict, "use `resume: true` to read each record once, or a pattern to delete files");
    if (side == MQB_SIDE_PUBLISHER && settings.encryption)
        throw sdk::bad_config("encryption", conflict, "use an `object_store` output, which encrypts whole files");
    if (settings.is_parts() && settings.rolling.keep > 0)
        throw sdk::bad_config("rolling.keep: parts are never deleted, because their names record which messages were written");
}

void check_whole_files(const config& settings) {
    check_whole_format(settings);
    refuse_with_whole(settings.rolls(), "rolling");
    refuse_with_whole(settings.is_parts(), "name_by");
    if (settings.path == standard_output)
        throw sdk::bad_config("path: `format: whole` needs a file; standard output takes `format: lines`");
}

void check_archive(std::string_view option, const std::string& archive, const std::string& pattern) {
    const auto resolved = [](const std::string& directory) {
        std::error_code ignored;
        return (std::filesystem::weakly_canonical(std::filesystem::absolute(directory), ignored) / "").string();
    };
    const std::string inbox = resolved(pattern_folder(pattern));
    const bool spans_directories =
        pattern.find("**") != std::string::npos || pattern.find('/', pattern.find_first_of("*?[")) != std::string::npos;
    if (!inbox.empty() && (resolved(archive) == inbox || (spans_directories && resolved(archive).starts_with(inbox))))
        throw sdk::bad_config(option, ": the input would read '", archive, "' again; use a directory outside '", inbox, "'");
}

void check_inbox(const config& settings) {
    const std::string_view option = settings.remove ? "delete" : "move_to";
    if (settings.remove && settings.move_to) throw sdk::bad_config("move_to: cannot be combined with `delete`; remove one of them");
    if (settings.path == standard_input) throw sdk::bad_config(option, ": does not apply to standard input; remove it");
    if (!settings.starts_over() || settings.start == "latest")
        throw sdk::bad_config(option,
                              ": reads every file that is left, so it needs no position; remove `resume`, `group`, `mode` and `start`");
    if (settings.move_to) check_archive("move_to", *settings.move_to, settings.path);
    if (settings.failed_to) check_archive("failed_to", *settings.failed_to, settings.path);
}

void check_outcomes(const config& settings) {
    if (!settings.removes_files() && settings.failed_to)
        throw sdk::bad_config("failed_to: needs an inbox; set `move_to`, or `delete` with a pattern");
    if (!settings.done_marker) return;
    if (!settings.reads_complete_files() || settings.path == standard_input)
        throw sdk::bad_config("done_marker: needs `move_to`, `delete` with a pattern, `format: whole` or a plugin's format");
    if (settings.done_marker->find_first_of(std::string_view("/\0", 2)) != std::string::npos)
        throw sdk::bad_config("done_marker: the ending of a name, such as `.done`, was expected, not \"", *settings.done_marker, '"');
}

void check_selection(const config& settings) {
    if (!is_pattern(settings.path) && (!settings.exclude.empty() || settings.format_by_name))
        throw sdk::bad_config(settings.format_by_name ? "format_by_name" : "exclude", ": needs a `path` with a pattern or a final `/`");
    const std::string enclosed = sdk::join('/', settings.path, '/');
    if (enclosed.find("/**/") != enclosed.rfind("/**/")) throw sdk::bad_config("path: use `**` only once");
}

// The other options must suit every format that a name can select.
void check_named_formats(config settings) {
    settings.format_by_name = false;
    for (const auto& [extension, name] : formats_by_extension) {
        settings.format = name;
        settings.check(MQB_SIDE_CONSUMER);
    }
}

void check_start(const config& settings) {
    const bool skips_existing = settings.is_subscriber() || settings.read_from_tail;
    if (settings.start == "earliest" && skips_existing)
        throw sdk::bad_config("start: earliest contradicts `mode: subscribe` and `read_from_tail`; remove one of them");
    if (settings.start != "latest") return;
    const auto refuse = [](bool applies, std::string_view source) {
        if (applies) throw sdk::bad_config("start: ", source, " cannot be read from its end; remove this option");
    };
    refuse(settings.path == standard_input, "standard input");
    refuse(settings.is_array(), "a JSON array");
    refuse(!settings.format.is_plugin() && !settings.packed().is_plain() && !is_pattern(settings.path), "a compressed or encrypted file");
    refuse(settings.remove && is_table(settings.format), "a CSV file with `delete`");
}

void check_tokens(const config& c, std::uint32_t side) {
    if (side == MQB_SIDE_CONSUMER) throw sdk::bad_config("path: the path of an input cannot be a template");
    if (c.is_parts()) throw sdk::bad_config("name_by: the path of a directory of parts cannot be a template");
}

}  // namespace

config normalized(config chosen, std::uint32_t side) {
    if (chosen.path == "-") chosen.path = side == MQB_SIDE_CONSUMER ? standard_input : standard_output;
    if (side == MQB_SIDE_CONSUMER && chosen.max_message_bytes) chosen.max_record_bytes = *chosen.max_message_bytes;
    if (chosen.path == standard_output && !chosen.verbatim) chosen.verbatim = true;
    if (chosen.start != "latest") return chosen;
    if (chosen.is_group())
        chosen.read_from_tail = true;
    else
        chosen.mode = "subscribe";
    return chosen;
}

void config::check(std::uint32_t side) const {
    if (path == "-") return normalized(*this, side).check(side);
    if (path.has_tokens()) check_tokens(*this, side);
    if (side == MQB_SIDE_CONSUMER) check_selection(*this);
    if (format_by_name) return check_named_formats(*this);
    if (side == MQB_SIDE_CONSUMER && max_message_bytes == 0U) throw sdk::bad_config("max_message_bytes: must be at least 1");
    normalized(*this, side).check_format(side);
    if (removes_files()) check_inbox(*this);
    check_outcomes(*this);
    check_start(*this);
    if (keep_empty_lines && format != record_format::raw) throw sdk::bad_config("keep_empty_lines: needs `format: lines`");
    if (keep_empty_lines && has_text_framing())
        throw sdk::bad_config("keep_empty_lines: cannot be combined with `record_start` or a delimiter of several bytes");
    if (format == record_format::json_array) check_array(*this, side);
    if (!on_delete.empty() && !is_whole()) throw sdk::bad_config("on_delete: needs `format: whole`");
    if (is_whole())
        check_whole_files(*this);
    else if (format.is_plugin())
        check_plugin_format(*this, side);
    if (side == MQB_SIDE_CONSUMER && !format.is_plugin() && !removes_files() && !is_pattern(path)) check_single_file();
    if (side == MQB_SIDE_CONSUMER && is_group()) check_group(*this);
    if (side == MQB_SIDE_PUBLISHER) {
        check_rolling(*this);
        check_parts(*this);
    }
    if (path == standard_input && side == MQB_SIDE_CONSUMER && is_subscriber())
        throw sdk::bad_config("path: /dev/stdin cannot be read from its end; remove `mode`");
    if (path == standard_input && side == MQB_SIDE_PUBLISHER) throw sdk::bad_config("path: /dev/stdin cannot be written");
    const std::string_view folder(path.data(), path.ends_with('/') && is_parts() ? path.size() - 1 : path.size());
    if (side == MQB_SIDE_PUBLISHER && is_pattern(folder))
        throw sdk::bad_config("path: an output is one file; \"", path, "\" is a pattern, which only an input may be");
    if (path == standard_output && side == MQB_SIDE_CONSUMER) throw sdk::bad_config("path: /dev/stdout cannot be read");
}

void config::check_single_file() const {
    if (!packed().is_plain() && (is_subscriber() || read_from_tail || remove))
        throw sdk::bad_config(encryption ? "encryption" : "compression",
                              ": a single compressed or encrypted file cannot be read from its end or with `delete`; use a pattern such "
                              "as `in/*.gz`, or `move_to`");
    if (remove) check_delete(*this);
}

bool config::removes_files() const noexcept { return move_to || (remove && (is_whole() || is_pattern(path))); }

std::string config::relative_name(const std::string& file) const {
    const std::string& pattern = path;
    const std::size_t wildcard = file == pattern ? std::string::npos : pattern.find_first_of("*?[");
    const std::filesystem::path directory = pattern.substr(0, pattern.rfind('/', wildcard) + 1);
    return directory.empty() ? file : std::filesystem::path(file).lexically_relative(directory).string();
}

bool config::is_excluded(const std::string& file) const {
    return !exclude.empty() && files::is_excluded(exclude, relative_name(file), file);
}

void config::choose_format(std::string_view file) { format = format_of_name(file); }

// Runs of `copy` share one instance directory, so the name there includes the path.
std::string config::position_file(bool of_pattern) const {
    const std::string name = sdk::join('.', *group, of_pattern ? ".offsets" : ".offset");
    if (checkpoint_directory.empty()) return of_pattern ? sdk::join(pattern_folder(path), '/', name) : sdk::join(path, name);
    return sdk::join(checkpoint_directory, '/', checksum(std::filesystem::absolute(path.c_str()).lexically_normal().string()), name);
}

std::vector<std::string> config::warnings() const {
    std::vector<std::string> all = format_by_name ? std::vector<std::string>{} : format_warnings();
    if (format.is_plugin() && (max_open_files || fsync_interval_ms != config{}.fsync_interval_ms))
        all.push_back(sdk::join("`max_open_files` and `fsync_interval` are ignored with `format: ", format.name(), '`'));
    return all;
}

}  // namespace mqb::file
