import type { Clock } from '@konsul/runtime';
import { AgentError } from '../../../errors.js';
import type { HttpTransport } from '../../http-transport.js';

/**
 * Wraps a transport so that each request has a time limit. When the limit is reached, the promise
 * rejects; the request keeps running, but its result is ignored.
 */
export function boundedHttp(http: HttpTransport, clock: Clock, timeoutMs: number): HttpTransport {
  return (request) =>
    new Promise((resolve, reject) => {
      const cancel = clock.schedule(clock.nowMs() + timeoutMs, () =>
        reject(
          new AgentError(
            'UNREACHABLE',
            `no answer from ${request.url.host} within ${timeoutMs} ms`,
          ),
        ),
      );
      http(request).then(resolve, reject).finally(cancel);
    });
}
