"""order_by in a route: with several sends at a time the messages of each key arrive once and in their order."""
import collections
import json
import random

import bridge

MESSAGES = 20_000
KEYS = 500

ROUTE = """
r:
  exit_on_empty: true
  concurrency: 8
  batch_size: 64
  order_by: "${payload:key}"
  input: {file: {path: in.jsonl}}
  output: {scripted: {script: answers.json, log: out.log, ordered: %s}}
"""


class OrderBy(bridge.Case):
    def run_route(self, answers, ordered=True):
        """What was sent, in order, and the most messages under way at a time."""
        rng = random.Random(7)
        count = collections.Counter()
        with (self.folder / "in.jsonl").open("w") as file:
            for _ in range(MESSAGES):
                key = rng.randrange(KEYS)
                file.write(json.dumps({"key": key, "n": count[key]}) + "\n")
                count[key] += 1
        self.write("answers.json", json.dumps(answers))
        self.write_routes(ROUTE % json.dumps(ordered))
        running = self.start("run", "routes.yaml")
        self.assert_ended(running)
        self.assert_delivered(running.ledgers()["r"], MESSAGES)
        lines = [line.split(" ", 2)[1:] for line in (self.folder / "out.log").read_text().splitlines()]
        return count, [json.loads(words[1]) for words in lines if words[0] == "send"], lines

    def test_the_messages_of_each_key_arrive_once_and_in_order(self):
        count, sent, lines = self.run_route([{"delay_ms": 10}] * MESSAGES)
        self.assertEqual(len(sent), MESSAGES)
        came = collections.Counter()
        for one in sent:
            self.assertEqual(one["n"], came[one["key"]], one)
            came[one["key"]] += 1
        self.assertEqual(came, count)
        # They did run side by side.
        open_now = most = 0
        for word, *what in lines:
            open_now += 1 if word == "send" else -int(what[0]) if word == "answered" else 0
            most = max(most, open_now)
        self.assertGreater(most, 64)
        # And what waited for one of the eight went together: a share of a batch has eight messages.
        self.assertLess(sum(1 for words in lines if words[0] == "answered"), MESSAGES // 16)

    def test_a_key_goes_on_when_what_came_before_has_been_sent_again(self):
        # Every hundredth message fails once: nothing is missing, and what is not sent again keeps its order.
        answers = [{"delay_ms": 1, "answer": "again" if i % 100 == 0 else "done"} for i in range(MESSAGES)]
        count, sent, _ = self.run_route(answers)
        self.assertEqual(len(sent), MESSAGES + MESSAGES // 100)
        per_key, between = collections.defaultdict(list), []
        for one in sent:
            per_key[one["key"]].append(one["n"])
        for key, numbers in per_key.items():
            self.assertEqual(sorted(set(numbers)), list(range(count[key])))
            first = list(dict.fromkeys(numbers))
            self.assertEqual(first, sorted(first))
            for n in {n for n in numbers if numbers.count(n) > 1}:
                at = numbers.index(n)
                between.append(numbers.index(n, at + 1) - at - 1)
        # While it waits to be sent again nothing more of its key is begun: only what was on the way already comes before it.
        self.assertGreater(len(between), MESSAGES // 200)
        self.assertLess(sum(between) / len(between), 6)

    def test_W18_an_output_without_order_gets_no_message_before_the_retry_of_its_predecessor(self):
        answers = [{"delay_ms": 1, "answer": "again" if i % 200 == 0 else "done"} for i in range(MESSAGES)]
        count, sent, lines = self.run_route(answers, ordered=False)
        per_key = collections.defaultdict(list)
        for message in sent:
            per_key[message["key"]].append(message["n"])
        for key, numbers in per_key.items():
            self.assertEqual((numbers, len(set(numbers))), (sorted(numbers), count[key]))
        self.assertLess(sum(1 for words in lines if words[0] == "answered"), MESSAGES // 2, "keys share sends")


if __name__ == "__main__":
    bridge.main()
