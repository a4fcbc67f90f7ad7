// Appends each batch to one file or to standard output, in a format whose files can be concatenated.
#pragma once

#include <mqb/sdk/unique_fd.hpp>

#include "destination.hpp"
#include "output/output_claim.hpp"

namespace mqb::file::whole {

// While a batch is being written, the claim holds its offset, so that a failure or the next run can remove it.
class growing_file final : public destination {
public:
    explicit growing_file(output_context& context) : context_(context), path_(context.settings.path), claim_(path_) {}
    ~growing_file() override;

    void open() override;
    void add(const sdk::send_call& call) override;
    void finish() override;

private:
    std::string encode(const sdk::send_call& call) const;
    sdk::unique_fd open_repaired();
    void append(std::string_view bytes);

    output_context& context_;
    const std::string& path_;
    output_claim claim_;
};

}  // namespace mqb::file::whole
