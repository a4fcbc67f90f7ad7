"""The forms in which a text file can be saved, and which of them a reader must read."""

import itertools
from dataclasses import dataclass

# The name for the option `encoding`, with Python's codec and a word that no other encoding of the table reads from the same bytes.
ENCODINGS = {
    "utf-8": ("utf-8", "Zoë表😀"),
    "utf-16le": ("utf-16-le", "Zoë表😀"),
    "utf-16be": ("utf-16-be", "Zoë表😀"),
    "utf-32le": ("utf-32-le", "Zoë表😀"),
    "utf-32be": ("utf-32-be", "Zoë表😀"),
    "windows-1250": ("cp1250", "Łódź"),
    "windows-1251": ("cp1251", "Москва"),
    "windows-1252": ("cp1252", "Zoë€"),
    "shift_jis": ("cp932", "表ｿ"),
    "ibm037": ("cp037", "Zoë"),
}


@dataclass(frozen=True)
class Form:
    encoding: str
    is_marked: bool  # an encoding without a mark of its own gets that of UTF-8, which contradicts it
    is_configured: bool

    @property
    def word(self):
        return ENCODINGS[self.encoding][1]

    @property
    def is_unicode(self):
        return self.encoding.startswith("utf-")

    @property
    def options(self):
        """With a mark of its own, a file is configured wrongly on purpose, because the mark must win."""
        if not self.is_configured:
            return {}
        return {"encoding": "windows-1251" if self.is_marked and self.is_unicode else self.encoding}

    @property
    def is_readable(self):
        return self.is_unicode if self.is_marked else self.is_configured or self.encoding == "utf-8"

    def save(self, template):
        """The bytes of the template, with this form's word in place of WORD."""
        codec = ENCODINGS[self.encoding][0]
        mark = "\ufeff".encode(codec if self.is_unicode else "utf-8") if self.is_marked else b""
        return mark + template.replace("WORD", self.word).encode(codec)


def forms(has_option):
    return [Form(*cell) for cell in itertools.product(ENCODINGS, (False, True), (False, True) if has_option else (False,))]
