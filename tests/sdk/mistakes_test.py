"""What the compiler prints for a mistake in a plugin on the batch interfaces, in the generated project."""

import json
import re
import shlex
import shutil
from pathlib import Path

import bridge
import installed_sdk

OUTPUT_PROMISE = "static sdk::promises promise(const config&) { return sdk::promises().ordered(); }"
PROMISE_FIX = "`static sdk::promises promise(const config&)`"
INPUT_CONNECT = "    void connect() {\n        in ="
BLOCKING = {"struct consumer : sdk::consumer": "struct consumer : sdk::blocking_consumer", ": sdk::consumer(": ": sdk::blocking_consumer("}
SLICE = {"receive_call& call)": "receive_call& call, std::chrono::milliseconds)"}
OPTIONS = "return sdk::options("

# The replacements in plugin.cpp, and the fix that the message must name.
IGNORED_METHODS = {
    "promise without static": ({OUTPUT_PROMISE: OUTPUT_PROMISE.removeprefix("static ")}, PROMISE_FIX),
    "promises": ({OUTPUT_PROMISE: OUTPUT_PROMISE.replace("promise(", "promises(")}, PROMISE_FIX),
    "no promise": ({OUTPUT_PROMISE: ""}, PROMISE_FIX),
    "settled": ({"void settle(": "void settled(", r"\bsettled(?!\()": "stored"}, "`void settle(sdk::settle_call& call)`"),
    "free_batches": ({"void free_batch(": "void free_batches("}, "`void free_batch(void* batch)`"),
    "connect(int)": ({INPUT_CONNECT: INPUT_CONNECT.replace("()", "(int)")}, "`void connect()`"),
    "private control": (
        {INPUT_CONNECT: "private:\n    void control(sdk::control_call&) {}\npublic:\n" + INPUT_CONNECT},
        "public `sdk::status control(sdk::control_call& call)`",
    ),
    "idle without a thread": ({INPUT_CONNECT: "    void idle() {}\n" + INPUT_CONNECT}, "derive from sdk::blocking_consumer"),
    "idle of a publisher": (
        BLOCKING | SLICE | {INPUT_CONNECT: "    void idle() {}\n" + INPUT_CONNECT},
        "`void idle(std::uint32_t unsettled)`",
    ),
}
FATAL_MISTAKES = {
    "receive without slice": (BLOCKING, "receive(sdk::receive_call& call, std::chrono::milliseconds slice)"),
    "constructor": (
        {"publisher(const sdk::context& context, const config& c)": "publisher(const config& c, const sdk::context& context)"},
        "constructor that takes (const sdk::context&, const config&)",
    ),
    "type of an option": (
        {"struct config {": "struct config {\n    const char* name;", OPTIONS: OPTIONS + 'sdk::option("name", &config::name), '},
        "an option must be a bool, a number, a std::string",
    ),
}
DURATION = {
    "struct config {": "struct config {\n    std::chrono::milliseconds timeout;",
    OPTIONS: OPTIONS + 'sdk::option("timeout", &config::timeout).by_default("5s"), ',
}


class Mistakes(installed_sdk.Case):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.succeed("mqbridge", "new", "plugin", "demo")
        cls.project = cls.home / "demo"
        cls.succeed("cmake", "-B", "build", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", cwd=cls.project)
        entries = json.loads((cls.project / "build/compile_commands.json").read_text())
        [command] = [entry["command"] for entry in entries if "plugin_demo.dir/plugin.cpp" in entry["command"]]
        cls.command = [*shlex.split(command.partition(" -o ")[0]), "-Wall"]
        cls.source = Path(__file__).with_name("batch_plugin.txt").read_text()
        # Only the standard library is precompiled, so that the messages have the same chain of includes as without it.
        headers = ("chrono", "condition_variable", "fstream", "functional", "map", "memory", "mutex", "optional", "random", "set", "thread")
        (cls.project / "standard.hpp").write_text("".join(f"#include <{name}>\n" for name in headers))
        cls.succeed(*cls.command, "-x", "c++-header", "standard.hpp", cwd=cls.project)

    def compile(self, replacements, *options, compiler=None):
        source = self.source
        for old, new in replacements.items():
            source, count = re.subn(old if old.startswith("\\") else re.escape(old), new, source)
            self.assertGreater(count, 0, old)
        (self.project / "plugin.cpp").write_text(source)
        command = [compiler, *self.command[1:]] if compiler else [*self.command, "-include", "standard.hpp"]
        return self.attempt(*command, *options, "-fsyntax-only", "plugin.cpp", cwd=self.project)

    def assert_one_short_message(self, report, kind, fix):
        self.assertLessEqual(len(report.splitlines()), 10, report)
        [message] = re.findall(r"(?m)^\S+ (?:error|warning): .*", report)
        self.assertRegex(message, rf"^plugin\.cpp:\d+:\d+: {kind}: ")
        self.assertIn(fix, message)

    def test_each_mistake_gives_one_short_error_with_the_fix(self):
        for name, (replacements, fix) in (IGNORED_METHODS | FATAL_MISTAKES).items():
            with self.subTest(name):
                done = self.compile(replacements)
                self.assertNotEqual(done.returncode, 0)
                self.assert_one_short_message(done.stdout, "error", fix)

    def test_clang_prints_the_same_error(self):
        clang = shutil.which("clang++-22") or self.skipTest("needs clang++-22")
        done = self.compile(FATAL_MISTAKES["receive without slice"][0], compiler=clang)
        self.assert_one_short_message(done.stdout, "error", "std::chrono::milliseconds slice")

    def test_without_the_strict_mode_an_ignored_method_is_a_warning_even_under_werror(self):
        done = self.compile(IGNORED_METHODS["promise without static"][0], "-UMQB_SDK_STRICT", "-Werror")
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assert_one_short_message(done.stdout, "warning", PROMISE_FIX)

    def test_a_correct_plugin_with_a_duration_compiles_without_a_message(self):
        done = self.compile(BLOCKING | SLICE | DURATION)
        self.assertEqual((done.returncode, done.stdout), (0, ""))


if __name__ == "__main__":
    bridge.main()
