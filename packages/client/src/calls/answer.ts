import type { Position } from '../core/query-pace.js';
import { ApiError, errorCodeOf } from '../errors.js';
import { parseJson } from './json.js';
import type { HttpResponse } from './transport.js';

const decoder = new TextDecoder();

/** An answer of the agent, whose JSON has the type `Body`. */
export class Answer<Body> implements HttpResponse {
  readonly status: number;
  readonly headers: HttpResponse['headers'];
  readonly body: Uint8Array;

  constructor({ status, headers, body }: HttpResponse) {
    this.status = status;
    this.headers = headers;
    this.body = body;
  }

  /** The index or hash at which the next blocking query waits. */
  get position(): Position {
    return { index: this.header('X-Consul-Index'), hash: this.header('X-Consul-Contenthash') };
  }

  /** The index of the data; 0 if the route has none. */
  get index(): number {
    return Number(this.header('X-Consul-Index')) || 0;
  }

  /** The first header with a name, in any letter case. */
  header(name: string): string | undefined {
    const value = this.headers[name.toLowerCase()];
    return typeof value === 'string' ? value : value?.[0];
  }

  text(): string {
    return decoder.decode(this.body);
  }

  /** @throws ApiError `UNEXPECTED_RESPONSE` if the body is neither empty nor JSON. */
  json(): Body {
    const text = this.text();
    try {
      return (text.trim() === '' ? undefined : parseJson(text)) as Body;
    } catch (cause) {
      throw new ApiError('UNEXPECTED_RESPONSE', 'the agent answered with malformed JSON', {
        cause,
      });
    }
  }

  /** The error for an answer whose status the caller does not accept. */
  toError(): ApiError {
    const { status } = this;
    const text = this.text().trim();
    const code = errorCodeOf({ status, text, code: this.header('X-Konsul-Error') });
    return new ApiError(code, text, { status });
  }
}
