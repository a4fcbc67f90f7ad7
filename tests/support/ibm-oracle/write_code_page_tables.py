"""Prints sdk/lib/code_page/code_page_tables.inc, by comparing glibc's iconv with IBM's Java classes and with IBM's tables in ICU.

A page that release 0.1.0 converted keeps glibc's reading of a code unless Java and ICU agree on another. Other pages follow Java.
"""
import ctypes
import ctypes.util
import re
import subprocess
import textwrap
import unicodedata

import ibm_oracle

LIBC = ctypes.CDLL(None)
LIBC.iconv_open.restype = ctypes.c_void_p
ICU_FILE = ctypes.util.find_library("icuuc")
ICU_CONVERT = getattr(ctypes.CDLL(ICU_FILE), "ucnv_convert_" + ICU_FILE.rpartition(".")[2])
PLANE = [chr(point) for point in range(1, 0xFFFE) if not 0xD800 <= point < 0xE000]

RELEASED_NAMES = {923: "ISO-8859-15", 950: "BIG5", 954: "EUC-JP", 970: "EUC-KR", 1051: "HP-ROMAN8", 1383: "EUC-CN", 1386: "GBK",
                  5488: "GB18030"} | {page + euro: f"CP{page}" for page in range(1250, 1259) for euro in (0, 4096)}
# The closest table of glibc, if there is one.
ADDED_NAMES = {737: "CP737", 833: "", 838: "IBM9030", 878: "KOI8-R", 913: "ISO-8859-3", 936: "GBK", 942: "IBM932", 949: "EUC-KR",
               964: "EUC-TW", 1006: "ASCII", 1098: "ASCII", 1275: "MACINTOSH", 1280: "ASCII", 1281: "ASCII",
               1282: "MAC-CENTRALEUROPE", 1283: "MAC-CYRILLIC", 1284: "MACINTOSH", 1285: "MACINTOSH", 1381: "EUC-CN", 5050: "EUC-JP"}
# Code points that vendors' tables use for one and the same character of a page.
VARIANTS = ["\u2013\u2014\u2015", "\u2016\u2225", "\u02dc\u223c\u301c\uff5e", "\u2212\uff0d", "\xaf\u203e", "~\u203e", "\\\xa5",
            "\xd0\u0110", "\xb7\u2022\u2027\u30fb", "\xad\u2010", "\u2299\u25c9", "\u2116\uf86f", "\u2223\uff5c", "\xb4\u02ca\uff07",
            "%\u066a", ",\u066b", ".\u066c", "*\u066d", *(chr(0x660 + digit) + chr(0x6F0 + digit) for digit in range(10))]


def iconv(source: str, target: str, items: list[bytes]) -> list[bytes]:
    """Converts each item alone. An item that fails becomes empty."""
    table = ctypes.c_void_p(LIBC.iconv_open(target.encode(), source.encode()))
    buffer = ctypes.create_string_buffer(8 * max(map(len, items)) + 8)
    results = []
    for item in items:
        room = ctypes.c_size_t(len(buffer))
        output = ctypes.byref(ctypes.c_void_p(ctypes.addressof(buffer))), ctypes.byref(room)
        status = LIBC.iconv(table, ctypes.byref(ctypes.c_char_p(item)), ctypes.byref(ctypes.c_size_t(len(item))), *output)
        LIBC.iconv(table, None, None, *output)
        results.append(buffer[:len(buffer) - room.value] if status == 0 or target.endswith("//IGNORE") else b"")
    LIBC.iconv_close(table)
    return results


def glibc_tables(name: str, more_codes: list[bytes]) -> tuple[dict[bytes, str], dict[str, bytes]]:
    if not name:
        return {}, {}
    (encoded,) = iconv("WCHAR_T", name + "//IGNORE", ["\0".join(PLANE).encode("utf-32le")])
    written = {character: code for character, code in zip(PLANE, encoded.split(b"\0"), strict=True) if code} | {"\0": b"\0"}
    codes = sorted({*written.values(), *more_codes, *(bytes([byte]) for byte in range(256))})
    return {code: text.decode() for code, text in zip(codes, iconv(name, "UTF-8", codes), strict=True) if text}, written


def icu_reading(ccsid: int, code: bytes) -> str:
    buffer = ctypes.create_string_buffer(32)
    size = ICU_CONVERT(b"UTF-8", b"ibm-%d" % ccsid, buffer, len(buffer), code, len(code), ctypes.byref(ctypes.c_int()))
    return buffer[:size].decode()


def is_private(text: str) -> bool:
    return "\ue000" <= text < "\uf900"


def are_variants(first: str, second: str) -> bool:
    if len(second) != 1 or first == second:
        return False
    forms = {unicodedata.normalize("NFKC", character).lstrip(" \u0640") for character in (first, second)}
    return len(forms) == 1 or any(first in group and second in group for group in VARIANTS)


def corrections_of(ccsid: int, name: str, java: dict[str, bytes], variants: set[tuple[str, str]]) -> list[tuple[bytes, str, str]]:
    """Returns code, character and direction. Adds the one-way mappings that the converter may use to `variants`."""
    glibc_read, written = glibc_tables(name, list(java.values()))
    java = {character: code for character, code in java.items() if character not in "\n\x85" or code not in (b"\x15", b"\x25")}
    read = dict(glibc_read)
    for character, code in java.items():
        current = read.get(code)
        if current == character or (current and ccsid not in ADDED_NAMES and is_private(character) and not is_private(current)):
            continue
        if not current or ccsid in ADDED_NAMES or icu_reading(ccsid, code) == character:
            read[code] = character
    if not name:
        read |= {b"\x15": "\x85", b"\x25": "\n"}
    corrections = []
    for character, code in ({text: code for code, text in read.items() if len(code) == 1} | java).items():
        corrects_reading = read[code] != glibc_read.get(code)
        is_exact = read[code] == character
        is_misread = read.get(written.get(character)) != character
        if not is_misread and character in java and written[character] != code:
            is_misread = ccsid in ADDED_NAMES or icu_reading(ccsid, written[character]) != character
        corrects_writing = is_misread if is_exact else character not in written and are_variants(character, read[code])
        if corrects_writing:
            written[character] = code
            corrections.append((code, character, "both" if corrects_reading else "write"))
        elif corrects_reading:
            corrections.append((code, character, "both" if written[character] == code else "read"))
    for character, code in written.items():
        text = read.get(code, "")
        are_ideographs = text != character and all("\u4e00" <= each <= "\u9fff" for each in (character, text))
        if are_variants(character, text) or (are_ideographs and text == glibc_read.get(code)):
            variants.add((character, text))
    return corrections


def ranges_of(corrections: list[tuple[bytes, str, str]]) -> list[str]:
    ranges = []
    for code, point, direction in sorted((int.from_bytes(code), ord(character), way) for code, character, way in corrections):
        if ranges and ranges[-1] == [code - ranges[-1][2], point - ranges[-1][2], ranges[-1][2], direction]:
            ranges[-1][2] += 1
        else:
            ranges.append([code, point, 1, direction])
    return [f"{{0x{code:X},0x{point:X},{count},{way}}}".replace(",1,both", "") for code, point, count, way in ranges]


def print_array(declaration: str, items: list[str]) -> None:
    lines = textwrap.fill(", ".join(items), 140, initial_indent="    ", subsequent_indent="    ", break_on_hyphens=False)
    print(f"constexpr {declaration}[] = {{\n{lines}}};")


def main() -> None:
    oracle = ibm_oracle.shared()
    charsets = oracle.code_pages()
    listed = re.findall(r"^IBM(\d+)/", subprocess.check_output(["iconv", "-l"], text=True), re.M)
    names = {int(number): "IBM" + number for number in listed} | RELEASED_NAMES | ADDED_NAMES
    print("// Generated by tests/support/ibm-oracle/write_code_page_tables.py; see docs/components/ibm-mq.md. Do not edit.")
    pages = {1208: 'utf8,"UTF-8","UTF-8"', 1201: 'utf16,"UTF-16BE","UTF-16BE"', 1202: 'utf16,"UTF-16LE","UTF-16LE"'}
    pages |= dict.fromkeys((1200, 13488, 17584), pages[1202])
    variants = set()
    for ccsid, name in sorted(names.items()):
        is_compared = ccsid in charsets and name != "GB18030"  # whose editions differ between versions of both glibc and Java
        corrections = corrections_of(ccsid, name, oracle.characters(ccsid) if is_compared else {}, variants)
        charset = charsets[ccsid] if ccsid in ADDED_NAMES or ccsid == 819 else re.sub("^CP", "windows-", name)
        family = "ebcdic" if not name or iconv("UTF-8", name, [b" "]) == [b"\x40"] else "ascii"
        pages[ccsid] = f'{family},"{name}","{charset}"'
        if corrections:
            print_array(f"correction corrections_{ccsid}", ranges_of(corrections))
            pages[ccsid] += f",corrections_{ccsid}"
    # Further CCSIDs share the page of their Java charset. Only 5050 reads 0x5C as Java does, so 954 is no model.
    by_charset = {charsets[ccsid]: pages[ccsid] for ccsid in sorted(pages, reverse=True) if ccsid in charsets and ccsid != 954}
    pages = {ccsid: by_charset[charset] for ccsid, charset in charsets.items() if ccsid and charset in by_charset} | pages
    print_array("page pages", [f"{{{ccsid},{fields}}}" for ccsid, fields in sorted(pages.items())])
    print_array("int pages_with_lf", [str(ccsid) for ccsid in charsets if ccsid in pages and oracle.encode("\n", ccsid) == b"\x25"])
    print_array("variant variants", [f"{{0x{ord(first):X},0x{ord(second):X}}}" for first, second in sorted(variants)])


if __name__ == "__main__":
    main()
