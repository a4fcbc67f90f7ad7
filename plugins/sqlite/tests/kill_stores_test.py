"""kill -9 of a host that has a store, and a store that loses its connection: at every step, and at random in a long run."""
import contextlib
import functools
import itertools
import os
import random
import signal
import sqlite3

import bridge
import routes
from routes import file, numbers, route
from stateful import MORTAL, counted, counts, keyed, once, through


class Kills(routes.Case):
    def mortal(self, name, lines, make_step, real, **how):
        store = {"mortal": {"real": real} | how}
        return route(through(self.append(lines, f"in{name}"), make_step(store)), file(f"out{name}"), batch_size=1, send_window=1)

    def test_kill_before_and_behind_every_reserve_and_confirm(self):
        """A send stands between them, and the acknowledgement behind. The restarts run side by side: leases in a shared file take 5 s."""
        lines, again = list("1231451"), {}
        for scheme in ("sled", "sqlite"):
            for step in itertools.count(1):
                name = f"{scheme}{step}"
                real = f"{scheme}://{name}?table=t"
                running = self.host("--drain", *MORTAL, r=self.mortal(name, lines, once, real, step=step, kills=True))
                if running.end() == 0:
                    break
                self.assertEqual(running.process.returncode, -signal.SIGKILL, running.text)
                again[name] = self.mortal(name, [], once, real)
            self.assertGreater(step, 4 * 5)
        running = self.host("--drain", *MORTAL, **again)
        self.assertEqual(running.end(), 0, running.text)
        for name in again:
            with self.subTest(name):
                self.assert_all(self.lines(f"out{name}"), list("12345"), 1)
        self.assertEqual({len(self.lines(f"out{name}")) for name in again}, {5, 6})

    def test_kill_while_the_output_has_the_message(self):
        source = through(self.append("ab"), once("keys"))
        running = self.host(r=route(source, self.scripted({"answer": "never"})))
        self.until(self.sends)
        running.close()
        self.assertEqual(self.received(source), ["a", "b"])

    def test_a_connection_that_is_lost_at_any_step_loses_nothing(self):
        alone = functools.partial(counted, consistency="single_writer")
        plan = {f"d{step}": self.mortal(f"d{step}", "12312", once, "keys", step=step) for step in range(1, 13)}
        plan |= {f"a{step}": self.mortal(f"a{step}", keyed(3, 1), alone, "keys", step=step) for step in range(1, 9)}
        running = self.host("--drain", *MORTAL, **plan)
        self.assertEqual(running.end(), 0, running.text)
        for name, ledger in running.ledgers().items():
            with self.subTest(name):
                self.assertEqual(ledger["counts"]["failures"], 1)
                got = self.lines(f"out{name}")
                self.assertEqual(*(got, list("123")) if name[0] == "d" else (counts(got), [(0, 1), (0, 2), (0, 3)]))

    def test_a_million_messages_with_duplicates_and_20_kills(self):
        seed = int(os.environ.get("MQB_SEED", 0)) or random.SystemRandom().randrange(1, 1 << 32)
        print(f"MQB_SEED={seed}")
        chance, keys, lines = random.Random(seed), numbers(900_000, 1_000_000), []
        for n, key in enumerate(keys):
            lines.append(key)
            if n % 9 == 0:  # of a message that is in flight, or of any before
                lines.append(keys[chance.randint(chance.choice([0, max(n - 2000, 0)]), n)])
        self.assertEqual(len(lines), 1_000_000)
        source, out, ends = through(self.append(lines), once("keys")), self.write("out", ""), [0]
        for _ in range(20):
            running, size = self.host(r=route(source, file("out"))), 8 * (ends[-1] + chance.randrange(1, 35_000))
            while out.stat().st_size < min(size, 8 * len(keys)):
                running.wait_a_moment()
            running.close()
            ends.append(out.stat().st_size // 8)
        self.drain(source, file("out"))
        got, seen, repeats = self.lines(), set(), []
        for begin, end in itertools.pairwise(ends + [len(got)]):
            part = got[begin:end]
            self.assertEqual(len(set(part)), len(part), "one host has delivered a key twice")
            repeats.append(len(seen.intersection(part)))
            seen.update(part)
        print(f"{len(set(keys) - seen)} missing, {sum(repeats)} repeated, after each kill: {repeats[1:]}")
        self.assertTrue(seen == set(keys))
        self.assertLessEqual(max(repeats), 8 * 512, "send_window times batch_size")
        with contextlib.closing(sqlite3.connect(self.folder / "keys/store.sqlite")) as store:
            self.assertEqual(store.execute("SELECT *, (SELECT count(*) FROM mqb_entries) FROM pragma_integrity_check").fetchall(), [("ok", len(keys))])


if __name__ == "__main__":
    bridge.main()
