import { connect } from 'node:net';

/**
 * The receive buffer that all connections share. Each connection is done with it before the next
 * read.
 */
const received = Buffer.allocUnsafe(65_536);
const HEAD_BYTES_MAX = 1024;

/** The text of an HTTP request. */
export function requestText({ method = 'GET', path, body = '', token = '' }) {
  const headers = [
    'Host: 127.0.0.1',
    ...(token === '' ? [] : [`X-Consul-Token: ${token}`]),
    ...(body === '' ? [] : [`Content-Length: ${body.length}`]),
  ];
  return `${method} ${path} HTTP/1.1\r\n${headers.join('\r\n')}\r\n\r\n${body}`;
}

/**
 * Opens an HTTP connection that counts the bytes of response bodies without parsing them, so that
 * the load generator uses less CPU than a bare server. It calls `onResponse` with the head of each
 * complete response, and `onFailure` when the connection breaks or a status is not 200.
 */
export function openLean(endpoint, { onResponse, onFailure }) {
  let head = '';
  let missingBytes = 0;
  const callback = (length) => {
    if (missingBytes === 0) {
      head = received.toString('latin1', 0, Math.min(length, HEAD_BYTES_MAX));
      const bodyBytes = Number(/Content-Length: (\d+)/.exec(head)?.[1]);
      if (!head.startsWith('HTTP/1.1 200') || Number.isNaN(bodyBytes)) onFailure(new Error(head));
      missingBytes = head.indexOf('\r\n\r\n') + 4 + bodyBytes;
    }
    missingBytes -= length;
    if (missingBytes === 0) onResponse(head);
    return true;
  };
  const socket = connect({ ...endpoint, noDelay: true, onread: { buffer: received, callback } });
  return socket.on('error', onFailure).on('end', () => onFailure(new Error('the server hung up')));
}
