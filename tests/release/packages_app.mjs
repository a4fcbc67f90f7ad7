// An application of the npm package. It reads settings.json, which packages_test.py writes.
import assert from "node:assert";
import { once } from "node:events";
import fs from "node:fs";
import https from "node:https";
import { buffer } from "node:stream/consumers";
import { Publisher, Route } from "mqbridge";

const settings = JSON.parse(fs.readFileSync("settings.json"));
const publisher = await Publisher.fromConfig(settings.publisher);
for (const number of [1, 2, 3]) await publisher.sendJson({ number });
await publisher.close();
await Route.fromConfig(settings.route).withHandler((message) => ({ square: message.json().number ** 2 })).run();

// The package's OpenSSL at one end of a connection, and Node's at the other.
const bodies = [];
const server = https.createServer({ key: fs.readFileSync("server.key"), cert: fs.readFileSync("server.pem") }, async (request, response) => {
  bodies.push(String(await buffer(request)));
  response.end();
});
await once(server.listen(0, "127.0.0.1"), "listening");
const client = await Publisher.fromConfig({ http: { url: `https://localhost:${server.address().port}/`, tls: { ca_file: "ca.pem" } } });
await client.send("hello");
await client.close();
server.close();
assert.deepEqual(bodies, ["hello"]);
