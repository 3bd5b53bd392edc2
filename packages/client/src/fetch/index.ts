// The parts of the client that need nothing of Node, for browsers and for own transports.
export {
  type AgentAddress,
  type AgentVariables,
  agentVariables,
  type NamedValue,
  parseAgentAddress,
  readVariable,
} from '../calls/agent-settings.js';
export { Answer } from '../calls/answer.js';
export { ApiClient, type JsonRouteName } from '../calls/api-client.js';
export {
  type Attempt,
  type BlockingParameters,
  type BlockingQueryOptions,
  blockingQuery,
} from '../calls/blocking-query.js';
export { buildRequest } from '../calls/build-request.js';
export type {
  AnswerOptions,
  CallOptions,
  OptionsArgument,
  OrUndefined,
  QueryOf,
  RequestOptions,
  UntypedOptions,
} from '../calls/call-options.js';
export type { Timers } from '../calls/timers.js';
export type { HttpRequest, HttpResponse, QueuePlace, Transport } from '../calls/transport.js';
export type { Position } from '../core/query-pace.js';
export {
  ApiError,
  type ApiErrorCode,
  errorCodeOf,
  errorCodeOfStatus,
  errorCodeOfText,
  isApiError,
  isRefusal,
} from '../errors.js';
export { type FetchTransportOptions, fetchTransport } from './fetch-transport.js';
