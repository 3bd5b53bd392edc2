import type { IncomingMessage, ServerResponse } from 'node:http';
import type { ResponseErrorCode } from '@konsul/client/api';
import { ERROR_HEADER, errorHeader } from '../../kit/http/http-error.js';

/** A violation of HTTP. */
interface Breach {
  /** The label in the metric `http.requests_malformed`. */
  readonly reason: string;
  /** The bytes of the final response. */
  readonly answer: string;
}

function breach(reason: string, status: string, code: ResponseErrorCode, body = ''): Breach {
  const answer = `HTTP/1.1 ${status}\r\nConnection: close\r\n${ERROR_HEADER}: ${code}\r\n\r\n${body}`;
  return { reason, answer };
}

const BREACHES: Readonly<Record<string, Breach>> = {
  ERR_HTTP_REQUEST_TIMEOUT: breach('timeout', '408 Request Timeout', 'INVALID'),
  HPE_HEADER_OVERFLOW: breach('headers', '431 Request Header Fields Too Large', 'TOO_LARGE'),
  HPE_CHUNK_EXTENSIONS_OVERFLOW: breach('chunks', '413 Payload Too Large', 'TOO_LARGE'),
  // Consul takes unescaped UTF-8 in a URL, so scripts send it. Node's parser cannot.
  HPE_INVALID_URL: breach(
    'malformed',
    '400 Bad Request',
    'INVALID',
    'Invalid URL: percent-encode every character that is not printable ASCII',
  ),
};
const MALFORMED = breach('malformed', '400 Bad Request', 'INVALID');

/** The violation that an error code of Node's parser stands for. */
export function breachOf(parserCode: string): Breach {
  return BREACHES[parserCode] ?? MALFORMED;
}

/** Refuses an unknown `Expect` header. Node's own refusal would lack the error code. */
export function refuseExpectation(_message: IncomingMessage, response: ServerResponse): void {
  response.writeHead(417, errorHeader('INVALID')).end();
}

/**
 * Refuses a request of HTTP/1.1 without `Host`. Node's own refusal would lack the error code.
 *
 * @returns whether the request was refused.
 */
export function refuseWithoutHost(message: IncomingMessage, response: ServerResponse): boolean {
  if (message.httpVersion !== '1.1' || message.headers.host !== undefined) return false;
  response.writeHead(400, { Connection: 'close', ...errorHeader('INVALID') }).end();
  return true;
}
