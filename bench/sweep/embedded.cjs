// embedded.cjs handle|publish|consume FILE COUNT: the sweep's works through the Node package. FILE has COUNT lines.
const { createReadStream } = require("node:fs");
const { createInterface } = require("node:readline");
const { Consumer, Publisher, Route, configure } = require("mqbridge");

const BATCH = 256;
const [action, path, count] = process.argv.slice(2);

async function handle() {
  const route = Route.fromConfig({ input: { file: { path } }, output: { null: {} }, exit_on_empty: true }, "r");
  await route.withHandler((message) => ({ ...message.json(), seen: true })).run();
}

async function publish() {
  const publisher = await Publisher.fromConfig({ null: {} });
  const batch = [];
  for await (const line of createInterface({ input: createReadStream(path) })) {
    if (batch.push(line) === BATCH) await publisher.sendBatch(batch.splice(0));
  }
  if (batch.length > 0) await publisher.sendBatch(batch);
  await publisher.close();
}

async function consume() {
  const consumer = await Consumer.fromConfig({ file: { path, resume: false } });
  for (let left = Number(count); left > 0; await consumer.commit()) {
    left -= (await consumer.poll(BATCH)).map((message) => message.text()).length;
  }
  await consumer.close();
}

configure({ stateDir: "state" });
({ handle, publish, consume })[action]();
