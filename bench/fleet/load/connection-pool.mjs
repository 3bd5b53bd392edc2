import { HttpConnection } from '../../../test/support/load/http-connection.mjs';
import { range } from '../../agent/speed/data.mjs';

const CONNECTION_COUNT = 32;

/**
 * A fixed number of connections, used in turn; further requests wait. A pool that grew would answer
 * each pause of an agent with a burst of handshakes, and the bench would measure those.
 */
export class ConnectionPool {
  #all;
  #idle;
  #waiting = [];

  constructor(endpoint) {
    this.#all = range(CONNECTION_COUNT).map(() => new HttpConnection(endpoint));
    this.#idle = [...this.#all];
  }

  async open() {
    await Promise.all(this.#all.map((one) => one.request('GET', '/v1/status/leader')));
  }

  /** Takes the arguments of `HttpConnection.request`. */
  async request(method, path, body, token) {
    const connection =
      this.#idle.shift() ?? (await new Promise((take) => this.#waiting.push(take)));
    try {
      return await connection.request(method, path, body, token);
    } finally {
      const take = this.#waiting.shift();
      if (take === undefined) this.#idle.push(connection);
      else take(connection);
    }
  }

  /** Waiting requests are never sent, and never end. */
  close() {
    this.#waiting = [];
    for (const connection of this.#all) connection.close();
  }
}
