import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/**
 * The position of the names in a frame of the Raft transport: after header, magic, version, kind
 * and group.
 */
const NAMES_OFFSET = 8 + 4 + 1 + 1 + 4;

/**
 * The name of the dialling server, from the first frame of a connection; undefined until the whole
 * name has arrived.
 */
function diallerOf(bytes) {
  const clusterEnd = textEnd(bytes, NAMES_OFFSET);
  const end = clusterEnd === undefined ? undefined : textEnd(bytes, clusterEnd);
  return end === undefined ? undefined : bytes.toString('utf8', clusterEnd + 2, end);
}

function textEnd(bytes, start) {
  if (bytes.length < start + 2) return undefined;
  const end = start + 2 + bytes.readUInt16LE(start);
  return bytes.length < end ? undefined : end;
}

/**
 * A proxy in front of each server. The servers announce the addresses of their proxies. A link such
 * as `a>b` is one direction between two servers, over all their connections. Each link can be cut
 * while the reverse direction works.
 */
export class LinkProxies {
  #listeners = [];
  /** The links that hold back all data, and the links whose connections are broken. */
  #held = new Set();
  #broken = new Set();
  #connections = new Set();

  /**
   * Opens a proxy for a server.
   *
   * @returns the port to announce.
   */
  async open(id, target) {
    const listener = createServer((incoming) => this.#accept(incoming, { id, ...target }));
    this.#listeners.push(listener);
    listener.listen(0, target.host);
    await once(listener, 'listening');
    return listener.address().port;
  }

  /**
   * Cuts links. If `isBroken` is true, their connections are broken. Otherwise their data is held
   * back, and is delivered when the links are restored.
   */
  cut(links, isBroken) {
    for (const link of links) (isBroken ? this.#broken : this.#held).add(link);
    for (const connection of this.#connections) this.#apply(connection);
  }

  mend() {
    this.#held.clear();
    this.#broken.clear();
    for (const connection of this.#connections) this.#apply(connection);
  }

  close() {
    for (const listener of this.#listeners) listener.close();
    for (const { end } of this.#connections) end();
  }

  #accept(incoming, target) {
    let bytes = Buffer.alloc(0);
    incoming.on('error', () => incoming.destroy());
    const onData = (chunk) => {
      bytes = Buffer.concat([bytes, chunk]);
      const from = diallerOf(bytes);
      if (from === undefined) return;
      incoming.pause();
      incoming.off('data', onData);
      incoming.unshift(bytes);
      this.#connect(incoming, from, target);
    };
    incoming.on('data', onData);
  }

  #connect(incoming, from, target) {
    const outgoing = connect(target.port, target.host);
    const end = () => {
      incoming.destroy();
      outgoing.destroy();
      this.#connections.delete(connection);
    };
    const flows = [
      new Flow(`${from}>${target.id}`, incoming, outgoing),
      new Flow(`${target.id}>${from}`, outgoing, incoming),
    ];
    const connection = { flows, end };
    this.#connections.add(connection);
    for (const socket of [incoming, outgoing]) socket.on('error', end).on('close', end);
    this.#apply(connection);
  }

  #apply({ flows, end }) {
    if (flows.some(({ link }) => this.#broken.has(link))) end();
    else for (const flow of flows) flow.hold(this.#held.has(flow.link));
  }
}

/** One direction of a connection. */
class Flow {
  #source;
  #sink;
  #isHeld = true;

  constructor(link, source, sink) {
    this.link = link;
    this.#source = source.pause();
    this.#sink = sink;
    source.on('data', (bytes) => {
      if (!sink.write(bytes)) source.pause();
    });
    source.on('end', () => sink.end());
    sink.on('drain', () => this.hold(this.#isHeld));
  }

  hold(isHeld) {
    this.#isHeld = isHeld;
    if (isHeld) this.#source.pause();
    else if (!this.#sink.writableNeedDrain) this.#source.resume();
  }
}
