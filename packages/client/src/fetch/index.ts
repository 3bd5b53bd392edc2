// The parts of the client that need nothing of Node, for browsers and for own transports.
export { Answer } from '../calls/answer.js';
export { ApiClient, type JsonRouteName } from '../calls/api-client.js';
export type {
  AnswerOptions,
  CallOptions,
  OptionsArgument,
  QueryOf,
  RequestOptions,
  UntypedOptions,
} from '../calls/call-options.js';
export type { HttpRequest, HttpResponse, Transport } from '../calls/transport.js';
export { ApiError, type ApiErrorCode, errorCodeOf, isApiError } from '../errors.js';
