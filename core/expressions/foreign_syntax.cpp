#include "core/expressions/foreign_syntax.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::core::expressions {

namespace {

struct foreign_function {
    std::string_view names;  // separated by spaces
    std::string_view equivalent;
};

constexpr foreign_function foreign_functions[] = {
    {"del delete delpaths remove unset without", "omit($root, \"a\", \"b.c\")"},
    {"deleted drop abort empty", "omit($root, \"a\") to remove a field, or a filter step to drop the message"},
    {"with", "pick($root, \"a\", \"b.c\")"},
    {"getpath json", "get($root, \"a.b\")"},
    {"setpath put", "set($root, \"a.b\", value)"},
    {"exists hasKey", "has($root, \"a.b\")"},
    {"assign squash", "merge(a, b) or mergeDeep(a, b)"},
    {"toEntries keyValues items", "entries(x)"},
    {"withEntries", "fromEntries(map(entries(x), …))"},
    {"objectFromArray", "fromEntries(x)"},
    {"keysUnsorted", "keys(x)"},
    {"mapEach forEach", "map(array, x => …) or mapValues(object, x => …)"},
    {"mapEachKey", "mapKeys(x, key => …)"},
    {"enumerate enumerated", "map(array, (x, i) => …)"},
    {"collapse paths leafPaths", "flattenKeys(x)"},
    {"unflatten", "unflattenKeys(x)"},
    {"compact", "removeNulls(x) or removeEmpty(x)"},
    {"unnest", "explode(x, \"path\")"},
    {"recurse", "walk(x, item => …)"},
    {"select where", "filter(array, x => …)"},
    {"any", "some(array, x => …)"},
    {"every", "all(array, x => …)"},
    {"fold", "reduce(array, 0, (total, x) => total + x)"},
    {"add", "sum(array), concat(a, b) or merge(a, b)"},
    {"unique uniq", "distinct(x)"},
    {"uniqueBy", "distinctBy(x, #.key)"},
    {"orderBy", "sortBy(x, #.key)"},
    {"group", "groupBy(x, #.key)"},
    {"tally", "countBy(x, #)"},
    {"findBy", "findIndex(array, x => …)"},
    {"push", "append(array, x)"},
    {"transpose", "zip(a, b)"},
    {"limit take substr substring", "slice(x, start, end)"},
    {"index nth", "x[i] or indexOf(x, part)"},
    {"includes inside", "contains(x, part)"},
    {"length size strlen", "len(x)"},
    {"catch", "try(x, fallback)"},
    {"throw raise fail", "error(\"reason\")"},
    {"assert", "condition ? x : error(\"reason\")"},
    {"notNull", "required(x)"},
    {"or coalesce default ifNull", "x ?? fallback"},
    {"if iif", "condition ? a : b"},
    {"isNull", "x == null"},
    {"isNullish", "isEmpty(x)"},
    {"isBoolean", "isBool(x)"},
    {"typeOf", "type(x)"},
    {"toString str", "string(x)"},
    {"toNumber toFloat parseFloat float float64", "number(x)"},
    {"toInt int int64", "trunc(number(x))"},
    {"toBool toBoolean", "bool(x)"},
    {"toArray", "array(x)"},
    {"content payload", "$text or $bytes"},
    {"meta metadata", "meta.key or $meta"},
    {"getEnvVar getenv", "env(\"NAME\")"},
    {"uppercase upcase asciiUpcase toUpper toUpperCase", "upper(x)"},
    {"lowercase downcase asciiDowncase toLower toLowerCase", "lower(x)"},
    {"strip stripWhitespace", "trim(x)"},
    {"ltrimstr", "trimPrefix(x, prefix)"},
    {"rtrimstr", "trimSuffix(x, suffix)"},
    {"ltrim", "trimStart(x)"},
    {"rtrim", "trimEnd(x)"},
    {"implode", "fromCodePoints(x)"},
    {"escapeHtml", "htmlEscape(x)"},
    {"unescapeHtml", "htmlUnescape(x)"},
    {"encodeLogfmt encodeKeyValue", "toKeyValue(x)"},
    {"sha3 sha224 sha384", "hash(x, algorithm)"},
    {"slug", "kebabCase(x)"},
    {"ln", "log(x)"},
    {"toFixed", "formatNumber(x, digits)"},
    {"hasPrefix", "startsWith(x, prefix)"},
    {"hasSuffix", "endsWith(x, suffix)"},
    {"replaceAll", "replace(x, old, new)"},
    {"sub gsub reReplaceAll regexReplace replaceRegex redact", "replacePattern(x, pattern, new)"},
    {"test match reMatch", "matches(x, pattern)"},
    {"parseRegex reFindObject parseGrok", "capture(x, pattern)"},
    {"scan reFindAll parseRegexAll", "findAll(x, pattern)"},
    {"splits", "splitPattern(x, pattern)"},
    {"pad padLeft lpad", "padStart(x, width, fill)"},
    {"padRight rpad", "padEnd(x, width, fill)"},
    {"format printf", "sprintf(format, …) or formatDate(x, format)"},
    {"encode encodeBase64 base64Encode toBase64 btoa encodeBase16 encodeHex", "base64(x) or hex(x)"},
    {"decode base64d base64Decode fromBase64 atob decodeBase16", "decodeBase64(x) or decodeHex(x)"},
    {"encodePercent escapeUrlQuery", "urlEncode(x)"},
    {"decodePercent unescapeUrlQuery", "urlDecode(x)"},
    {"fromJson", "parseJson(x)"},
    {"encodeJson formatJson stringify", "toJson(x)"},
    {"parseQueryString parseFormUrlEncoded", "parseQuery(x)"},
    {"parseLogfmt", "parseKeyValue(x)"},
    {"parseApacheLog parseNginxLog", "parseCommonLog(x)"},
    {"parseXml formatXml", "an xml step"},
    {"gzip gunzip compress decompress encodeGzip decodeGzip", "a compression step"},
    {"ipCidrContains", "inCidr(address, network)"},
    {"sha2", "sha256(x) or hmac(x, key)"},
    {"uuidV4", "uuid()"},
    {"parseTimestamp tsParse tsStrptime strptime fromdate", "parseDate(x, format)"},
    {"formatTimestamp tsFormat tsStrftime strftime todate", "formatDate(x, format)"},
    {"toUnixTimestamp tsUnix timestampUnix mktime", "toEpoch(x, \"s\")"},
    {"fromUnixTimestamp gmtime", "fromEpoch(x, \"s\")"},
};

// 0 at the end of the name.
int take_folded_letter(std::string_view& name) noexcept {
    while (name.starts_with('_')) name.remove_prefix(1);
    if (name.empty()) return 0;
    const int letter = static_cast<unsigned char>(base::to_lower(name.front()));
    name.remove_prefix(1);
    return letter;
}

}  // namespace

bool is_same_name(std::string_view left, std::string_view right) noexcept {
    while (!left.empty() || !right.empty())
        if (take_folded_letter(left) != take_folded_letter(right)) return false;
    return true;
}

std::string_view equivalent_of(std::string_view function_name) noexcept {
    for (const foreign_function& row : foreign_functions) {
        for (std::size_t start = 0; start < row.names.size();) {
            const std::size_t end = std::min(row.names.find(' ', start), row.names.size());
            if (is_same_name(row.names.substr(start, end - start), function_name)) return row.equivalent;
            start = end + 1;
        }
    }
    return {};
}

std::string_view syntax_hint(std::string_view before, std::string_view after) noexcept {
    const std::string_view last_word = before.substr(before.find_last_of(" \t\n([{,:;") + 1);
    if (last_word == "if" || last_word == "match") return "; write a condition as c ? a : b";
    if (last_word == "let" || last_word == "var" || last_word == "const")
        return "; write a variable as name = value; followed by the result";
    const std::string_view next_word = after.substr(0, after.find_first_of(" \t\n(["));
    for (const std::string_view word : {"AND", "OR", "NOT", "IN"})
        if (next_word == word || last_word == word) return "; operators are in lower case: and, or, not, in";
    if (before.ends_with('-') && after.starts_with('>')) return "; write a closure as x => …";
    if (after.starts_with("=>")) return "; a closure can only be an argument of map, filter or a similar function";
    if (after.starts_with('=') && (last_word == "root" || last_word.starts_with("root.") || last_word.starts_with("$root.")))
        return "; the result of the expression is the new payload, so write set($root, \"field\", value)";
    if (after.starts_with("...")) return "; combine objects with merge(a, b), and arrays with concat(a, b)";
    if (after.starts_with('.') && before.ends_with('?')) return "; a.b is already null if a is missing";
    if (after.starts_with('.') && !after.starts_with("..")) return "; write a field without a leading dot, and the whole payload as $root";
    if (after.starts_with("!(")) return "; call the function without \"!\", and catch errors with try(x, fallback)";
    return {};
}

}  // namespace mqb::core::expressions
