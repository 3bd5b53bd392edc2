// The parts of the client that need nothing of Node, for browsers and for own transports.
export { Answer } from '../calls/answer.js';
export { ApiClient, type JsonRouteName } from '../calls/api-client.js';
export type {
  AnswerOptions,
  CallOptions,
  OptionsArgument,
  OrUndefined,
  QueryOf,
  RequestOptions,
  UntypedOptions,
} from '../calls/call-options.js';
export type { HttpRequest, HttpResponse, QueuePlace, Transport } from '../calls/transport.js';
export type { Position } from '../core/query-pace.js';
export { ApiError, type ApiErrorCode, isApiError } from '../errors.js';
export { type FetchTransportOptions, fetchTransport } from './fetch-transport.js';
