// Runs mqbridge routes, publishers and consumers inside a Node program.
export type {
  InputConfig,
  InputMiddlewareConfig,
  OutputConfig,
  OutputMiddlewareConfig,
  RouteConfig,
  RouteFileConfig,
  StepConfig,
} from "./config";
export { Consumer, Publisher, type EndpointOptions } from "./direct";
export { BridgeError, ConfigError, IncompleteError, NonRetryableError, RetryableError } from "./errors";
export {
  registerEndpoint,
  registerMiddleware,
  unregisterEndpoint,
  unregisterMiddleware,
  type CustomEndpoint,
  type CustomMiddleware,
  type Factory,
} from "./extensions";
export type { BatchHandler, Handler, HandlerResult } from "./handling";
export type { LargeIntegers } from "./json";
export { Message, type Metadata, type Payload } from "./message";
export { Route, type RouteStatus } from "./route";
export { configure, type LogEntry, type Options } from "./runtime";
