import { Buffer } from 'node:buffer';
import { Duplex } from 'node:stream';

/** Bounds all heads of one answer together, those of status 1xx included. */
export const HEAD_BYTES_MAX: number = 1024 * 1024;
const LINE_FEED = 0x0a;
const STATUS_LINE = /^HTTP\/\d+\.\d+ +(\d{3})(?: (.*))?$/s;
/** The headers that a probe reads. All others are dropped, so their form does not matter. */
const READ_HEADERS = ['content-length', 'transfer-encoding', 'content-encoding', 'location'];

/**
 * Wraps the connection of one request, and rewrites the head of its answer into the strict form that
 * Node's parser demands. Health endpoints are often a line of shell, written against Go's lenient
 * client. Leniency is safe here only because the connection is not reused and nothing is passed on.
 */
export function lenientConnection(socket: Duplex, headBytesMax?: number): Duplex {
  const rewriter = new HeadRewriter(headBytesMax);
  const connection = new Duplex({
    read: () => void socket.resume(),
    // Node ends a request with an empty part. Written by itself, it could meet a server that has
    // already answered and closed.
    writev: (parts, done) =>
      void socket.write(Buffer.concat(parts.map(({ chunk }) => chunk)), () => done()),
    destroy(error, done) {
      socket.destroy();
      done(error);
    },
  });
  // Node ends the connection after a whole answer, and the server may never close its side.
  connection.once('finish', () => connection.destroy());
  socket.on('data', (chunk: Buffer) => {
    try {
      const bytes = rewriter.take(chunk);
      if (bytes.length > 0 && !connection.push(bytes)) socket.pause();
    } catch (error) {
      connection.destroy(error as Error);
    }
  });
  socket.on('error', (error) => connection.destroy(error));
  for (const event of ['end', 'close']) socket.once(event, () => connection.push(null));
  return connection;
}

/** Rewrites the head of an answer that arrives in parts, and passes its body on unchanged. */
export class HeadRewriter {
  readonly #headBytesMax: number;
  #headBytes = 0;
  #line = '';
  #status: { readonly code: string; readonly phrase: string } | undefined;
  #fields: string[] = [];
  #isInBody = false;

  constructor(headBytesMax: number = HEAD_BYTES_MAX) {
    this.#headBytesMax = headBytesMax;
  }

  /** @throws Error if Go's client would refuse the head, too, or if it is too long. */
  take(chunk: Buffer): Buffer {
    if (this.#isInBody) return chunk;
    for (let at = 0; at < chunk.length;) {
      const end = chunk.indexOf(LINE_FEED, at) + 1 || chunk.length;
      this.#headBytes += end - at;
      if (this.#headBytes > this.#headBytesMax) {
        throw new Error(`the headers exceed ${this.#headBytesMax} bytes`);
      }
      this.#line += chunk.toString('latin1', at, end);
      at = end;
      const head = chunk[end - 1] === LINE_FEED ? this.#endLine() : undefined;
      if (head === undefined) continue;
      this.#isInBody = true;
      return Buffer.concat([Buffer.from(head, 'latin1'), chunk.subarray(at)]);
    }
    return Buffer.alloc(0);
  }

  /** @returns the rewritten head, if this line ends it. */
  #endLine(): string | undefined {
    const line = this.#line.replace(/\r?\n$/, '');
    this.#line = '';
    if (this.#status === undefined) {
      // Node's parser skips empty lines before the status.
      if (line === '') return undefined;
      const [, code, phrase = ''] = STATUS_LINE.exec(line) ?? [];
      if (code === undefined) throw malformed('status line', line);
      this.#status = { code, phrase };
    } else if (line === '') {
      const { code, phrase } = this.#status;
      const fields = this.#fields.splice(0);
      this.#status = undefined;
      const isInterim = code.startsWith('1') && code !== '101';
      return isInterim ? undefined : strictHead(`HTTP/1.1 ${code} ${phrase}`, fields);
    } else if (/^[ \t]/.test(line) && this.#fields.length > 0) {
      this.#fields.push(`${this.#fields.pop()}${line}`);
    } else if (line.includes(':')) this.#fields.push(line);
    else throw malformed('header', line);
    return undefined;
  }
}

function strictHead(statusLine: string, fields: readonly string[]): string {
  const headers = new Map<string, string>();
  for (const field of fields) {
    const colon = field.indexOf(':');
    const name = field.slice(0, colon).toLowerCase();
    const value = field.slice(colon + 1);
    if (!READ_HEADERS.includes(name) || value.trim() === '') continue;
    const first = headers.get(name) ?? value;
    if (name === 'content-length' && first.trim() !== value.trim()) {
      throw malformed('second length', field);
    }
    headers.set(name, first);
  }
  const isChunked = /chunked/i.test(headers.get('transfer-encoding') ?? '');
  headers.delete(isChunked ? 'content-length' : 'transfer-encoding');
  const lines = [statusLine, ...Array.from(headers, (pair) => pair.join(':')), '', ''];
  return lines.map((line) => line.replace(/[^ -~\x80-\xff]/g, ' ')).join('\r\n');
}

function malformed(what: string, line: string): Error {
  return new Error(`the answer has a malformed ${what}: ${JSON.stringify(line.slice(0, 80))}`);
}
