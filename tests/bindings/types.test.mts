// The declarations accept typical use and refuse mistakes.
import { Consumer, Message, Publisher, Route, type RouteConfig, registerEndpoint } from "mqbridge";

registerEndpoint("sink", async () => ({ sendBatch: async (messages) => messages.map((one) => one.text()) }));
const route = Route.fromFile("routes.yaml", "orders").addHandler("order", (order: { id: number }) => ({ id: order.id }));
await route.withHandler(async (message) => message.withJson(message.json())).run();
const publisher: Publisher = await Publisher.fromConfig({ memory: { topic: "t" } });
const messages: Message[] = await (await Consumer.fromStr("memory: {topic: t}")).poll();
await publisher.sendBatch(messages);
// @ts-expect-error A payload is a string or bytes.
await publisher.send(5);
// @ts-expect-error Metadata values are strings.
await publisher.send(new Message("x", { n: 1 }));

for await (const message of await Consumer.fromConfig({ third_party: {} })) message.json({ largeIntegers: "bigint" });
Route.fromConfig({ input: { file: { path: "a" } }, output: { custom: { name: "mine" } }, batch_size: "${SIZE}" } satisfies RouteConfig);
// @ts-expect-error A key is misspelt.
Route.fromConfig({ inptu: { file: { path: "a" } } } satisfies RouteConfig);
// @ts-expect-error An option is misspelt.
Route.fromConfig({ input: { file: { path: "a", fromat: "raw" } } } satisfies RouteConfig);
// @ts-expect-error A choice is misspelt.
Route.fromConfig({ input: { file: { path: "a", format: "rwa" } } } satisfies RouteConfig);
