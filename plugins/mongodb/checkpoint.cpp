#include "checkpoint.hpp"

#include "extended_json.hpp"

#include <sys/file.h>
#include <fstream>

namespace mqb::mongodb {

checkpoint::place checkpoint::place_of(const config& with) {
    const std::string text = with.checkpoint_store.value_or("mqb_cursors_" + with.collection);
    if (text.starts_with("file://")) return {{}, text.substr(7)};
    place out;
    if (text.find("://") != text.npos) {
        try {
            if (text.starts_with("mongodb")) out = {collection_url::read(text), {}};
        } catch (const sdk::failure& why) { throw sdk::bad_config("checkpoint_store: ", why.what()); }
        if (out.collection.empty())
            throw sdk::bad_config("checkpoint_store: must be a collection name, file:///path or mongodb://host/database/collection");
    } else if (with.checkpoint_store && (text.find('/', 1) != text.npos || text.ends_with(".json"))) {
        return {{}, text};
    } else {
        out.collection = text.substr(text.starts_with('/'));
    }
    if (with.cursor_id && (!is_collection_name(out.collection) || (out.url.empty() && out.collection == with.collection)))
        throw sdk::bad_config("checkpoint_store: \"", out.collection, "\" is not a valid collection name, or is the collection being read");
    return out;
}

checkpoint::checkpoint(const config& with, const client& of_source)
    : place_(place_of(with)), key_(with.name() + ':' + *with.cursor_id), client_(&of_source) {
    broker::settings none;
    none.connect_timeout_ms = with.connect_timeout_ms;
    if (!place_.url.empty()) client_ = &own_.emplace(pool::of(place_.url, none, false), place_.database);
}

document checkpoint::load() const {
    if (place_.file.empty()) return document::copy_of(client_->find(place_.collection, {{"_id", key_}}).next()["position"]);
    document found;
    value(read_file()).each([&](std::string_view key, value position) {
        if (key == key_) found = document::copy_of(position);
    });
    return found;
}

void checkpoint::save(const document& position) const {
    if (!place_.file.empty()) return write_file(position);
    const document one{{"q", document{{"_id", key_}}}, {"u", document{{"position", position}}}, {"upsert", true}};
    client_->write({{"update", place_.collection}, {"updates", document::array({one})}});
}

document checkpoint::read_file() const try {
    std::ifstream file(place_.file);
    if (!file && errno == ENOENT) return {};
    if (!file) throw sdk::rejected(std::generic_category().message(errno));
    return document::copy_of(parsed_json(std::string(std::istreambuf_iterator(file), {})).object());
} catch (const std::exception& why) { throw sdk::bad_config("checkpoint_store: '", place_.file, "': ", why.what()); }

// Several cursors, of several processes, may have one file.
void checkpoint::write_file(const document& position) const {
    const auto require = [&](bool has_worked) {
        if (!has_worked)
            throw sdk::disconnected("checkpoint_store: cannot write '", place_.file, "': ", std::generic_category().message(errno));
    };
    const broker::owned<FILE, std::fclose> lock(std::fopen((place_.file + ".lock").c_str(), "ae"));
    require(lock && ::flock(::fileno(lock.get()), LOCK_EX) == 0);
    document all{{key_, position}};
    value(read_file()).each([&](std::string_view key, value other) { all.add(key, key == key_ ? value() : other); });
    const std::string fresh = place_.file + ".new";
    const broker::owned<FILE, std::fclose> file(std::fopen(fresh.c_str(), "we"));
    require(file && std::fputs(json_of(all).c_str(), file.get()) >= 0 && std::fflush(file.get()) == 0 &&
            ::fdatasync(::fileno(file.get())) == 0);
    require(std::rename(fresh.c_str(), place_.file.c_str()) == 0);
}

}  // namespace mqb::mongodb
