// Whatever a row_layout accepts, the general path accepts with the same bytes.
#include "core/middlewares/transform/row_comparison_test.hpp"

#include <doctest/doctest.h>

#include <array>
#include <random>

namespace {

using mqb::core::row_comparison;

class row_generator {
public:
    std::size_t below(std::size_t limit) { return random_() % limit; }

    // Also chooses the keys and the spacing of the next rows.
    std::string schema() {
        std::string text = R"({"properties":{"absent":)" + pick(rules);
        prefixes_.clear();
        for (std::size_t count = 1 + below(4); count > 0; --count) {
            const std::string key = '"' + pick(keys) + std::string(below(2) * below(40), 'k') + '"';
            if (below(4) != 0) text += ',' + key + ':' + pick(rules);
            prefixes_.push_back(key + (below(8) == 0 ? " :\t\"" : ":\""));
        }
        ending_ = below(8) == 0 ? " }" : "}";
        return text + (below(8) == 0 ? R"(},"type":"object","required":["a"]})" : "}}");
    }

    std::string row() {
        std::string text;
        for (const std::string& prefix : prefixes_) {
            text += text.empty() ? '{' : ',';
            text += prefix;
            text += cell();
            text += '"';
        }
        text += ending_;
        const std::size_t place = below(text.size());
        switch (below(16)) {
            case 0: text[place] = static_cast<char>(below(256)); break;
            case 1: text.insert(place + 1, pick(pieces)); break;
            case 2: text.resize(place); break;
            default: break;
        }
        return text;
    }

private:
    static constexpr std::array keys{"a", "b", "", "\\u0061", "é", "a\\\"b"};
    static constexpr std::array rules{R"({"type":"integer"})",
                                      R"({"type":"number"})",
                                      R"({"type":"boolean"})",
                                      R"({"type":"string"})",
                                      R"({"type":["boolean","integer"]})",
                                      R"({"type":["integer","number","null"]})",
                                      R"({"type":["string","number"]})",
                                      R"({"type":"boolean","nullable":true})",
                                      R"({"type":["array","null"]})",
                                      R"({"enum":["1",0,"true"]})",
                                      R"({"type":"number","enum":[1,0.0,"0"]})",
                                      R"({"default":{"x":[1]}})",
                                      R"({"contentMediaType":"application/json"})",
                                      "true"};
    static constexpr std::array numerals{"0", "0", "1", "90", ".", ".", "-", "1234567"};
    static constexpr std::array pieces{"true",
                                       "false",
                                       "1",
                                       "+",
                                       "e",
                                       " ",
                                       "/",
                                       ":",
                                       "\\\"",
                                       "\\\\",
                                       "\\n",
                                       "\\",
                                       "\"",
                                       "\n",
                                       "\x7f",
                                       "\\u0031",
                                       "\\u0000",
                                       "\\ud83d",
                                       "\\ude00",
                                       "\\ud83d\\ude00",
                                       "é",
                                       "😀",
                                       "\xc3",
                                       "\xed\xa0\x80",
                                       "thirteen char",
                                       "}"};

    template <class List>
    std::string pick(const List& list) {
        return list[below(list.size())];
    }

    std::string cell() {
        if (below(2) == 0) return below(2) == 0 ? "0" : "1";
        const bool is_numeric = below(2) == 0;
        std::string text;
        for (std::size_t count = below(is_numeric ? 7 : 4); count > 0; --count) text += is_numeric ? pick(numerals) : pick(pieces);
        return text;
    }

    std::mt19937_64 random_{1};
    std::vector<std::string> prefixes_;
    std::string ending_;
};

}  // namespace

TEST_CASE("a row layout agrees with the general path on seeded schemas and rows") {
    row_generator generator;
    int accepted = 0;
    for (int round = 0; round < 600; ++round) {
        const std::string schema = generator.schema();
        row_comparison comparison{schema, {generator.below(8) != 0, generator.below(4) != 0, generator.below(2) != 0, false}};
        for (int count = 0; count < 100; ++count) {
            const std::string row = generator.row();
            const row_comparison::verdict verdict = comparison.compare(row);
            if (verdict == row_comparison::verdict::different) FAIL(schema << " on " << row);
            if (verdict == row_comparison::verdict::same) ++accepted;
        }
    }
    CHECK(accepted > 10'000);
}

TEST_CASE("a row layout takes the usual cells of a CSV file, also when every one grows") {
    row_comparison comparison{R"({"properties":{"n":{"type":["number","null"]},"b":{"type":"boolean"},"d":{"default":1}}})",
                              {.empty_is_null = true}};
    for (const std::string row : {R"({"n":"","b":"0","s":""})", R"({"n":"-3.50","b":"true","s":"Chloé said \"ok\"\n"})",
                                  R"({"n":" +1e3","b":"false","s":"{\"a\":1}"})"})
        CHECK_MESSAGE(comparison.compare(row) == row_comparison::verdict::same, row);
}
