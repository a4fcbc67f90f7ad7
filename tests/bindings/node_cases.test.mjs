// The Node package as its users see it. packages_test.py installs it and runs this file.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import { test } from "node:test";
import * as mqbridge from "mqbridge";

const { Consumer, Message, Publisher, Route } = mqbridge;
let source, sink, sinkRoute;
mqbridge.registerEndpoint("source", () => source);
mqbridge.registerEndpoint("sink", async (name) => ((sinkRoute = name), sink));

function route(name, values, keys = {}) {
  source = {
    commits: [],
    receiveBatch: async () => (values.length ? values.splice(0, 3) : { done: true }),
    commit: async (dispositions) => source.commits.push(...dispositions),
    close: () => (source.isClosed = true),
  };
  sink = { got: [], sendBatch: async (messages) => sink.got.push(...messages), texts: () => sink.got.map((one) => one.text()) };
  return Route.fromConfig({ input: { source: {} }, output: { sink: {} }, ...keys }, name);
}

const runIncomplete = (incomplete) => assert.rejects(incomplete.run(), mqbridge.IncompleteError);

function deadLetters(name) {
  return JSON.parse(execFileSync(process.env.MQB_BINARY, ["dlq", "list", "--json", "--route", name])).map((one) => one.error);
}

test("results are published in order, and messages outlive their batch", async () => {
  const results = { a: Buffer.from("bytes"), b: "text", c: { n: [1] }, d: null, e: [new Message("x"), new Message("y")] };
  const kept = [];
  const inputs = Object.keys(results).map((key, n) => new Message(key, { trace: key, old: "1" }, `${n + 1}`));
  await route("results", inputs)
    .withHandler(async (message) => {
      kept.push(message);
      delete message.metadata.old;
      return results[message.text()];
    })
    .run();
  assert.deepEqual(sink.texts(), ["bytes", "text", '{"n":[1]}', "x", "y"]);
  assert.deepEqual({ ...sink.got[0].metadata }, { trace: "a", correlation_id: "1".padStart(32, "0") });
  assert.deepEqual([kept[0].text(), kept[0].id], ["a", "00000000-0000-0000-0000-000000000001"]);
  assert.deepEqual([source.commits, source.isClosed], [Array(5).fill("ack"), true]);
});

test("the text of a payload that is not UTF-8 is an error", () => {
  assert.throws(() => new Message(Buffer.from("café", "latin1")).text(), TypeError);
});

function program(stateDir, text) {
  const script = `import { Consumer, Publisher, Route, configure } from "mqbridge"; ${text}`;
  const options = { env: { ...process.env, MQB_STATE_DIR: stateDir }, encoding: "utf8", timeout: 60_000 };
  return spawnSync(process.execPath, ["--input-type=module", "-e", script], options);
}

test("options have the defaults of the manual, unless a mark or configure selects mq-bridge's dialect", async () => {
  await route("defaults", ["a"], { output: { file: { path: "defaults.txt" } } }).run();
  assert.equal(fs.readFileSync("defaults.txt", "utf8"), "a\n");
  await route("marked", ["a"], { output: { file: { path: "marked.txt" }, middlewares: [] } }).run();
  program("dialect", `configure({ dialect: "mq-bridge" }); await (await Publisher.fromStr("file: {path: dialect.txt}")).send("a");`);
  for (const file of ["marked.txt", "dialect.txt"]) assert.ok("message_id" in JSON.parse(fs.readFileSync(file)));
});

test("errors name the calls of the package", async () => {
  await assert.rejects(route("plugins", [], { plugins: ["a.so"] }).run(), /use configure\(\{pluginDirs\}\)/);
  await assert.rejects(route("old", [], { reconnect_interval_ms: 1000 }).run(), /write "reconnect_interval: 1s".*configure\(\{dialect/);
  assert.match(program(process.env.MQB_STATE_DIR, `await Publisher.fromStr("null: {}");`).stderr, /with configure\(\{stateDir\}\)/);
});

test("a route that an earlier release has run needs the edition once, and edition 1 is an error that names the step", () => {
  const run = `await Route.fromStr("{input: {static: {body: a, count: 1}}, output: {file: {path: earlier.txt}}}").run();`;
  assert.equal(program("earlier", run).status, 0);
  fs.rmSync("earlier/route-origins", { recursive: true }); // an earlier release leaves no marks
  assert.match(program("earlier", run).stderr, /an earlier release has run it.*configure\(\{edition: 2\}\)/);
  assert.match(program("earlier", `configure({ edition: 1 }); ${run}`).stderr, /edition 1 is no longer supported.*0\.5\.0/);
  for (const first of ["configure({ edition: 2 });", ""]) assert.equal(program("earlier", first + run).status, 0);
  assert.equal(fs.readFileSync("earlier.txt", "utf8"), "a\n".repeat(3));
});

test("a route fails if it waits for the reader of a channel and the program can no longer poll", () => {
  const start = `const queue = { memory: { topic: "unread" } };
    const consumer = await Consumer.fromConfig(queue);
    const route = Route.fromConfig({ input: { static: { body: "a", count: 1 } }, output: queue, shutdown_timeout: "100ms" });`;
  const stuck = program("unread", `${start} await route.run(); await consumer.poll();`);
  assert.equal(stuck.status, 1);
  assert.match(stuck.stderr, /BridgeError: route has failed: .*memory channel "unread".*ack: false/);
  const late = program("unread", `${start} setTimeout(() => consumer.poll().then(() => consumer.commit()), 2500); await route.run();`);
  assert.deepEqual([late.status, late.stderr], [0, ""]);
  const slow = program("unread", `${start} route.handlerTimeoutMs = 2500; await route.withHandler(() => new Promise(() => {})).run();`);
  assert.match(slow.stderr, /IncompleteError: route: not everything arrived: 1 dead letter/);
});

test("a send to a channel waits for the commit, unless it sets ack to false", async () => {
  const queue = (options) => ({ memory: { topic: "awaited", ...options } });
  const consumer = await Consumer.fromConfig(queue());
  const waiting = await Publisher.fromConfig(queue(), { timeoutMs: 1500 });
  await assert.rejects(waiting.sendJson(1), /no reader has settled it.*ack: false/);
  const publisher = await Publisher.fromConfig(queue({ ack: false }));
  await publisher.sendJson(2);
  assert.deepEqual((await consumer.poll()).map((one) => one.json()), [2]);
  await consumer.commit();
  await Promise.all([waiting.close(), publisher.close(), consumer.close()]);
});

test("failures are retried or dead-lettered with the stack", async () => {
  let tries = 0;
  const failing = route("failures", ["throw", "hang", "good", "type", "later"]).withHandler(function troubled(message) {
    if (message.text() === "throw") throw new Error("boom");
    if (message.text() === "later" && tries++ === 0) return Promise.reject(new mqbridge.RetryableError("not yet"));
    return { hang: new Promise(() => undefined), type: new Map() }[message.text()] ?? message;
  });
  failing.handlerTimeoutMs = 1000;
  await assert.rejects(failing.run(), /IncompleteError: failures: not everything arrived: 3 dead letters$/);
  assert.deepEqual(sink.texts(), ["good", "later"]);
  const [thrown, hung, wrongType] = deadLetters("failures");
  assert.match(thrown, /Error: boom.*troubled/s);
  assert.match(hung, /has not returned within 1000 ms/);
  assert.match(wrongType, /expected a Message, bytes, a string or a JSON value/);
});

test("an I/O error is retried", async () => {
  let tries = 0;
  const cause = Object.assign(new Error("refused"), { code: "ECONNREFUSED" });
  const fetching = route("outage", ["a"]).withHandler((message) => (++tries < 4 ? new TypeError("fetch failed", { cause }) : message));
  await fetching.run();
  assert.deepEqual(sink.texts(), ["a"]);
});

test("a missing file is the fault of its message", async () => {
  const missing = Object.assign(new Error("missing"), { code: "ENOENT", syscall: "open" });
  await runIncomplete(route("missing", ["a"]).withHandler(() => missing));
  assert.deepEqual(sink.texts(), []);
});

test("handlers by kind and by batch", async () => {
  const kinds = ["add", "other"].map((kind) => Message.fromJson({ n: 1 }, { kind }));
  await runIncomplete(route("kinds", kinds).addHandler("add", (data) => data.n + 1));
  assert.deepEqual(sink.texts(), ["2"]);
  assert.match(deadLetters("kinds")[0], /no handler for the kind "other"/);
  const handleBatch = async (batch) => (batch.length === 3 ? ["A", new Error("no b"), null] : []);
  await runIncomplete(route("batches", [..."abcd"]).withBatchHandler(handleBatch));
  assert.deepEqual(sink.texts(), ["A"]);
  assert.match(deadLetters("batches").join(), /no b.*one item for each of the 1 messages, not 0/s);
});

test("results that JSON would change are dead-lettered, and a replay calls the handler", async () => {
  const results = { a: NaN, b: [Buffer.from("b")], c: [new Message("c"), null] };
  await runIncomplete(route("replayed", [..."abc"]).withHandler((message) => results[message.text()]));
  assert.match(deadLetters("replayed").join(), /not NaN.*bytes inside JSON.*cannot hold null/s);
  const status = await route("replayed", []).withHandler((message) => message.text().toUpperCase()).replay();
  assert.deepEqual([status.delivered, sink.texts(), deadLetters("replayed"), sinkRoute], [3, [..."ABC"], [], "replayed"]);
});

test("an output's promises are awaited, and each can fail its message", async () => {
  const sending = route("promises", [..."abc"]);
  const failures = { a: [new mqbridge.NonRetryableError("no a")], c: [new Error("down")] };
  const tries = [];
  sink.sendBatch = (messages) =>
    messages.map(async (one) => {
      tries.push(one.text());
      await new Promise(setImmediate);
      if (failures[one.text()]?.length) throw failures[one.text()].pop();
    });
  await runIncomplete(sending);
  assert.deepEqual([tries, deadLetters("promises").length], [[..."abcc"], 1]);
  await assert.rejects(Consumer.fromConfig({ memory: { topic: "t" } }, { until_empty: true }), /unknown option until_empty/);
});

test("a middleware on each side", async () => {
  mqbridge.registerMiddleware("marker", (_, { mark }) => ({
    onReceive: async (messages) => messages.map((one) => (one.text() === "drop" ? null : one.text() + mark)),
    onSend: (messages) => messages.map((one) => new Message(one.payload, { mark })),
  }));
  const steps = [{ marker: { mark: "!" } }];
  const marking = route("marks", ["a", "drop"], { input: { source: {}, steps }, output: { sink: {}, steps } });
  await marking.run();
  assert.deepEqual([sink.texts(), sink.got[0].metadata.mark, marking.status().filtered], [["a!"], "!", 1]);
});

test("nothing is acknowledged while the output fails", async () => {
  const failing = route("outage", [..."abc"]);
  sink.sendBatch = async () => {
    failing.stop();
    throw new Error("down");
  };
  await failing.run();
  assert.deepEqual(source.commits, ["nack", "nack", "nack"]);
});

test("a file is read by its byte order mark, or else as UTF-8", async () => {
  const text = "exit_on_empty: true\ninput: {file: {path: marked.txt}}\noutput: {file: {path: grüße.txt}}\n";
  fs.writeFileSync("marked.txt", "a\n");
  fs.writeFileSync("marked.yaml", `\ufeff${text}`, "utf16le");
  await Route.fromFile("marked.yaml").run();
  assert.equal(fs.readFileSync("grüße.txt", "utf8"), "a\n");
  fs.writeFileSync("legacy.yaml", text, "latin1");
  await assert.rejects(Route.fromFile("legacy.yaml").start(), { name: "ConfigError", message: /legacy.yaml:3: .* not valid UTF-8/ });
});

test("mistakes are clear errors", async () => {
  fs.writeFileSync("routes.yaml", "routes:\n  one: {input: {static: x}, output: {null: {}}}\n  two: {input: {file: {pth: x}}}\n");
  await assert.rejects(Route.fromFile("routes.yaml").start(), /name one of the routes: one, two/);
  await assert.rejects(Route.fromFile("routes.yaml", "two").start(), { name: "ConfigError", message: /routes.yaml:3:\d+: .*pth/ });
  await assert.rejects(Publisher.fromStr("fil: {}"), mqbridge.ConfigError);
  await assert.rejects(route("backwards", [], { input: { sink: {} } }).run(), /has no method receiveBatch/);
});

test("through a real broker, while timers keep running", async () => {
  const [input, output] = JSON.parse(process.env.MQB_TEST_ENDS);
  const numbers = (count) => [...Array(count).keys()];
  await route("broker", numbers(100), { output }).withHandler((message) => ({ n: message.json() })).run();
  const [publisher, consumer] = [await Publisher.fromConfig(output), await Consumer.fromConfig(input)];
  const received = [];
  while (received.length < 100) received.push(...(await consumer.poll()));
  setTimeout(() => publisher.sendJson({ n: 100 }), 10);
  received.push(...(await consumer.poll()));
  await consumer.commit();
  await Promise.all([publisher.close(), consumer.close()]);
  assert.deepEqual(received.map((one) => one.json().n), numbers(101));
});

test("an exit while a handler hangs neither acknowledges nor dead-letters its message", () => {
  fs.writeFileSync("in.txt", "x\n");
  const program = `
    const { Route } = require("mqbridge");
    const input = { file: { path: "in.txt" } };
    const exit = (message) => new Promise(() => setImmediate(process.exit, message.payload.length + 6));
    Route.fromConfig({ input, output: { null: {} }, max_deliveries: 1, exit_on_empty: true }, "exit").withHandler(exit).start();`;
  for (const run of ["first", "redelivered"]) {
    const done = spawnSync(process.execPath, ["-e", program], { env: { ...process.env, MQB_STATE_DIR: "exit" }, timeout: 60_000 });
    assert.equal(done.status, 7, `${run}: ${done.stderr}`);
  }
});

test("a retry loop ends once the output works again", { timeout: 60_000 }, async () => {
  fs.mkdirSync("blocked.txt");
  const publisher = await Publisher.fromConfig({ file: { path: "blocked.txt" } });
  await assert.rejects(publisher.send("early"), { name: "RetryableError", message: /the endpoint has failed/ });
  fs.rmdirSync("blocked.txt");
  for (let attempt = 0; attempt < 1000; ++attempt) {
    if (await publisher.send("x").then(() => true, () => false)) break;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  await publisher.close();
  assert.equal(fs.readFileSync("blocked.txt", "utf8"), "x\n");
});

test("large integers are exact on request, and a BigInt is written as a number", async () => {
  const text = String.raw`{"id":9007199254740993,"n":[-18446744073709551617,0.12345678901234568],"s":"\" 9007199254740993\\"}`;
  await route("bigint", [text]).withHandler((message) => message.json({ largeIntegers: "bigint" })).run();
  assert.deepEqual(sink.texts(), [text]);
  assert.deepEqual(new Message("[9007199254740991,9007199254740992]").json({ largeIntegers: "bigint" }), [2 ** 53 - 1, 2n ** 53n]);
  assert.throws(() => new Message("{ 9007199254740993:1}").json({ largeIntegers: "bigint" }), SyntaxError);
  assert.throws(() => new Message("1").json({ largeIntegers: true }), /must be "bigint" or "number"/);
});

test("JSON can start with a byte order mark", () => {
  assert.deepEqual(new Message("\uFEFF[1]").json(), [1]);
});

test("a large integer throws only where it is read", () => {
  const order = new Message('{"id":9007199254740993,"parts":[1,9007199254740993],"name":"Ada"}').json();
  assert.deepEqual([order.name, order.parts[0]], ["Ada", 1]);
  for (const read of [() => order.id, () => order.parts[1], () => JSON.stringify(order)]) assert.throws(read, RangeError);
  order.id = 7;
  delete order.parts;
  assert.equal(JSON.stringify(order), '{"id":7,"name":"Ada"}');
});

test("a large integer throws, unless largeIntegers is set", () => {
  assert.throws(() => new Message("9007199254740993").json(), /RangeError: .*largeIntegers/);
  for (const [largeIntegers, digit] of [["number", 2], ["bigint", 3]]) {
    const script = `const { configure, Message } = require("mqbridge");
      configure(${JSON.stringify({ largeIntegers })});
      console.log(String(new Message("9007199254740993").json()));`;
    assert.equal(spawnSync(process.execPath, ["-e", script], { encoding: "utf8" }).stdout, `900719925474099${digit}\n`);
  }
});

test("a commit in a loop covers only what the loop has seen, and close ends the loop", async () => {
  const queue = { memory: { topic: "iterated", ack: false } };
  const publisher = await Publisher.fromConfig(queue);
  const consumer = await Consumer.fromConfig(queue);
  await publisher.sendBatch(["a", "b", "c"]);
  const seen = [];
  for await (const message of consumer) {
    seen.push(message.text());
    await consumer.commit();
    break;
  }
  for await (const batch of consumer.batches()) {
    seen.push(...batch.map((message) => message.text()));
    await consumer.commit();
    if (seen.length === 3) setImmediate(() => consumer.close());
  }
  assert.deepEqual(seen, ["a", "b", "c"]);
  await publisher.close();
});

test("an input that does not acknowledge is at most once", async () => {
  mqbridge.registerEndpoint("lossy", () => ({ receiveBatch: () => ({ done: true }) }), { acknowledges: false });
  await assert.rejects(route("lossy", [], { input: { lossy: {} }, require: ["at_least_once"] }).run(), /does not acknowledge/);
});

test("an addon with a second copy of SQLite is reported", () => {
  const script = `require.cache["/addons/better_sqlite3.node"] = {};
    require("mqbridge").Publisher.fromConfig({ memory: { topic: "sqlite" } }).then((publisher) => publisher.close());`;
  const child = spawnSync(process.execPath, ["-e", script], { env: { ...process.env, MQB_STATE_DIR: "sqlite-state" } });
  assert.match(String(child.stderr), /better_sqlite3.node has its own copy of SQLite/);
});
