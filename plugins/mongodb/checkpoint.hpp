// checkpoint: where the position of a capture is kept between runs: in a collection, of this or another deployment, or in a file.
#pragma once

#include "client.hpp"

namespace mqb::mongodb {

// Threads: one. Errors: as of client; bad_config for a file that is none of ours.
class checkpoint {
public:
    static void check(const config& with) { place_of(with); }
    checkpoint(const config& with, const client& of_source);

    // Empty: there is none.
    document load() const;
    void save(const document& position) const;

private:
    struct place : collection_url {
        std::string file;
    };
    static place place_of(const config& with);
    document read_file() const;
    void write_file(const document& position) const;

    const place place_;
    const std::string key_;
    std::optional<client> own_;
    const client* client_;
};

}  // namespace mqb::mongodb
