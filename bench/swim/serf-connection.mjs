import { connect } from 'node:net';
import { MsgpackWriter } from '@konsul/swim/internal';

/**
 * A connection to the command port of a Serf agent, our own or HashiCorp's. It sends commands and
 * watches the answers for given texts.
 */
export class SerfConnection {
  #socket;
  #writer = new MsgpackWriter();
  #seq = 0;
  /** The end of the previous chunk, since a text may arrive in two chunks. */
  #tail = '';
  #watches = new Map();

  constructor(port, host = '127.0.0.1') {
    this.#socket = connect(port, host);
    this.opened = new Promise((resolve, reject) => {
      this.#socket.once('connect', resolve).once('error', reject);
    });
    this.#socket.on('error', () => undefined);
    this.#socket.on('data', (bytes) => this.#take(bytes.toString('latin1')));
    this.send('handshake', { Version: 1 });
  }

  send(command, body) {
    this.#seq += 1;
    this.#write({ Command: command, Seq: this.#seq });
    if (body !== undefined) this.#write(body);
    this.#socket.write(this.#writer.finish());
  }

  /** Resolves with the time at which the text next arrives. */
  watch(text) {
    return new Promise((resolve) => this.#watches.set(text, resolve));
  }

  close() {
    this.#socket.destroy();
  }

  #take(chunk) {
    const seen = this.#tail + chunk;
    for (const [text, resolve] of this.#watches) {
      if (!seen.includes(text)) continue;
      this.#watches.delete(text);
      resolve(performance.now());
    }
    this.#tail = seen.slice(-64);
  }

  #write(value) {
    const writer = this.#writer;
    if (typeof value === 'number') writer.writeUint(value);
    else if (typeof value === 'boolean') writer.writeBool(value);
    else if (typeof value === 'string') writer.writeString(value);
    else if (value instanceof Uint8Array) writer.writeBytes(value);
    else if (Array.isArray(value)) {
      writer.writeArrayHeader(value.length);
      for (const item of value) this.#write(item);
    } else {
      const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
      writer.writeMapHeader(entries.length);
      for (const [key, item] of entries) {
        writer.writeString(key);
        this.#write(item);
      }
    }
  }
}
