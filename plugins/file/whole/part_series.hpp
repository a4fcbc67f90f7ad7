// Writes files that are named by the source positions in them, so that a redelivered message is not written again.
#pragma once

#include "file_series.hpp"
#include "output/part_directory.hpp"

namespace mqb::file::whole {

class part_series final : public file_series {
public:
    explicit part_series(output_context& context);

    void open() override;
    void discard() noexcept override;

private:
    bool find_key(const record& entry, std::string& key) override;
    std::size_t write_file(const std::string& key, std::span<const record> records) override;
    std::size_t write_part(std::span<const record> records);
    source_position position_of(const record& entry);
    std::string newest_part() const;

    part_directory parts_;
    position_reader positions_;
};

}  // namespace mqb::file::whole
