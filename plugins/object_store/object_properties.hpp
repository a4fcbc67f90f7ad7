// What S3 and Azure store about an object beside its content: the options of an output, and the request headers that they give.
#pragma once

#include "aws/signature.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::object_store {

struct location;

struct object_properties {
    std::optional<std::string> content_type, content_encoding, storage_class, server_side_encryption, kms_key_id;
    std::map<std::string, std::string> tags;

    static constexpr auto property_options() {
        using sdk::option;
        return sdk::options(option("content_type", &object_properties::content_type)
                                .not_empty()
                                .publisher_only()
                                .doc("The objects' `Content-Type`. The default is `application/octet-stream`."),
                            option("content_encoding", &object_properties::content_encoding)
                                .not_empty()
                                .publisher_only()
                                .doc("The objects' `Content-Encoding`, such as `gzip`. It does not compress them."),
                            option("tags", &object_properties::tags).publisher_only().doc("Up to ten tags for each object."),
                            option("storage_class", &object_properties::storage_class)
                                .not_empty()
                                .publisher_only()
                                .doc("The storage class in S3, such as `STANDARD_IA`, or the access tier in Azure, such as `Cool`."),
                            option("server_side_encryption", &object_properties::server_side_encryption)
                                .not_empty()
                                .publisher_only()
                                .doc("How S3 encrypts the objects, such as `AES256` or `aws:kms`. The default is the bucket's."),
                            option("kms_key_id", &object_properties::kms_key_id)
                                .not_empty()
                                .publisher_only()
                                .doc("The KMS key with which S3 encrypts the objects. It implies `server_side_encryption: aws:kms`."));
    }

    // Throws bad_config.
    void check_properties(const location& where) const;
    // For the request that creates the object. The output's own records get only the encryption, because a tag or a storage class can
    // expire or archive them.
    aws::parameters s3_headers(std::string_view key) const;
    aws::parameters azure_headers(std::string_view key) const;
};

// Whether an output keeps its own records under this key.
bool is_bookkeeping(std::string_view key);

}  // namespace mqb::object_store
