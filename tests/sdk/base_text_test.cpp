#include <mqb/base/credential_names.hpp>
#include <mqb/base/files.hpp>
#include <mqb/base/fnv.hpp>
#include <mqb/base/url.hpp>

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

namespace base = mqb::base;

TEST_CASE("case and blanks are handled for ASCII only") {
    CHECK(base::lower_case("@AZ[\xc3\x84") == "@az[\xc3\x84");
    CHECK(base::upper_case("`az{") == "`AZ{");
    CHECK(base::equals_ignoring_case("Host", "hOST"));
    CHECK_FALSE(base::equals_ignoring_case("[", "{"));
    CHECK(std::string(base::trim(" \ta b\r\n")) == "a b");
    CHECK(std::string(base::trim(" \ta ", " ")) == "\ta");
    CHECK(base::trim("  ").empty());
    CHECK(base::parse_integer<std::uint8_t>("fF", 16) == 255);
    CHECK_FALSE(base::parse_integer<std::uint8_t>("256"));
    CHECK_FALSE(base::parse_integer<int>("1 "));
}

TEST_CASE("hexadecimal and percent coding keep every byte") {
    std::string bytes;
    for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
    CHECK(base::from_hex(base::to_hex(bytes, base::letter_case::upper)) == bytes);
    CHECK(base::percent_decoded(base::percent_encoded(bytes)) == bytes);
    CHECK_FALSE(base::from_hex("abc"));
    CHECK_FALSE(base::from_hex("0g"));
    std::string number;
    base::append_hex_number(number, 0x1ab, 4);
    CHECK(number == "01ab");
    CHECK(base::percent_encoded("a/b ~\xff", "/") == "a/b%20~%FF");
    CHECK(base::percent_decoded("%2b+%zz%4", ' ') == "+ %zz%4");
}

TEST_CASE("a URL is split at its first slash or question mark and the last @ before it") {
    const auto parts_of = [](std::string_view url) {
        const base::url_parts parts = base::split_url(url);
        std::string text;
        for (const std::string_view part : {parts.scheme, parts.user_info, parts.host, parts.path, parts.query})
            text.append(part).append("|");
        return text;
    };
    CHECK(parts_of("amqp://me:p@#s@a:1,b:2/v@h?x=/y") == "amqp|me:p@#s@|a:1,b:2|/v@h|?x=/y|");
    CHECK(parts_of("host?a/b") == "||host||?a/b|");
    CHECK(parts_of("file:///tmp") == "file|||/tmp||");
    CHECK(base::without_user_info("https://me:secret@host/a@b") == "https://host/a@b");
}

TEST_CASE("each use of credential names has its own set") {
    const auto uses_of = [](std::string_view name) {
        using enum base::credential_use;
        std::string uses;
        for (const auto use : {forwarded, shown, shown_parameter, imported}) uses += base::is_credential_name(name, use) ? 'y' : '-';
        return uses;
    };
    CHECK(uses_of("X_API_Key") == "yyyy");
    CHECK(uses_of("Proxy-Authorization") == "yyy-");
    CHECK(uses_of("x-jwt-assertion") == "y---");
    CHECK(uses_of("page_token") == "-yyy");
    CHECK(uses_of("resume_token") == "---y");
    CHECK(uses_of("sig") == "y-y-");
    CHECK(uses_of("key") == "--y-");
    CHECK(uses_of("sslPasswordFile") == "---y");
    CHECK(uses_of("group_assignment") == "----");
    CHECK(uses_of("routing_key") == "----");
    CHECK(uses_of("") == "----");
}

TEST_CASE("temporary and replaced files leave nothing else in their directory") {
    namespace fs = std::filesystem;
    std::string directory = base::temporary_directory() + "/base-XXXXXX";
    REQUIRE(::mkdtemp(directory.data()) != nullptr);

    const int file = base::temporary_file(directory);
    CHECK(base::write_all(file, "abc") == 0);
    CHECK(::lseek(file, 0, SEEK_END) == 3);
    CHECK(fs::is_empty(directory));
    ::close(file);
    CHECK(base::temporary_file(directory + "/absent") == -1);

    const std::string path = directory + "/position";
    CHECK(base::replace_file(path, "longer") == 0);
    CHECK(base::replace_file(path, "new", {.mode = 0600, .sync = base::durability::full}) == 0);
    std::string content;
    std::ifstream(path) >> content;
    CHECK(content == "new");
    CHECK(fs::status(path).permissions() == (fs::perms::owner_read | fs::perms::owner_write));

    fs::create_directory(directory + "/taken");
    CHECK(base::replace_file(directory + "/taken", "x") == EISDIR);
    CHECK(base::replace_file(directory + "/absent/file", "x") == ENOENT);
    CHECK(fs::remove_all(directory) == 3);
}

TEST_CASE("a fallback variable for the temporary directory counts only if it names one") {
    const std::string before = base::temporary_directory();
    ::unsetenv("TMPDIR");
    ::setenv("TMP", "/does/not/exist", 1);
    ::setenv("TEMP", "/", 1);
    CHECK(base::temporary_directory() == "/");
    ::setenv("TMPDIR", before.c_str(), 1);
    CHECK(base::temporary_directory() == before);
}

TEST_CASE("FNV-1a gives the published values, also in parts") {
    CHECK(base::fnv1a("") == 0xcbf29ce484222325);
    CHECK(base::fnv1a("foobar") == 0x85944171f73967e8);
    CHECK(base::fnv1a("bar", base::fnv1a("foo")) == 0x85944171f73967e8);
    CHECK(base::fnv1a("\xff") == 0xaf64724c8602eb6e);
}
