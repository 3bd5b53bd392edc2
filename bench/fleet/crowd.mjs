// Stands in for thousands of members of a LAN pool. They share one address, and only answer probes.
import { randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createMemberlistCodec, Keyring, MsgpackWriter } from '@konsul/swim/internal';

const HOST = '127.5.0.1';
const TAGS_MAGIC = 0xff;
const VERSIONS = Uint8Array.of(1, 5, 2, 2, 5, 4);
const NO_BYTES = new Uint8Array(0);

export class Crowd {
  #codec;
  #tags;
  #prefix;
  #ids = [];
  #socket = createSocket('udp4');

  /** Each member gets `tags` with an id of its own, and `prefix` with its number as its name. */
  constructor({ gossipKey, tags, prefix = 'machine' }) {
    this.#prefix = prefix;
    const keyring = new Keyring([Buffer.from(gossipKey, 'base64')]);
    this.#codec = createMemberlistCodec({ keyring });
    this.#tags = tags;
  }

  async start() {
    this.#socket.on('message', (bytes, from) => {
      for (const message of this.#codec.decodePacket(bytes).messages) {
        if (message.type !== 'ping') continue;
        this.#send(from, { type: 'ack', seqNo: message.seqNo, payload: NO_BYTES });
      }
    });
    await once(this.#socket.bind(0, HOST), 'listening');
  }

  /** Tells an agent of the members with the numbers below `count`, in one exchange of state. */
  async introduce({ address, port }, count) {
    const nodes = Array.from({ length: count }, (_, number) => this.#member(number));
    const socket = connect(port, address);
    socket.write(
      this.#codec.encodeStream(
        { type: 'push-pull', isJoin: false, nodes, userState: NO_BYTES },
        { side: 'dialled' },
      ),
    );
    await once(socket.resume(), 'close');
  }

  /** Tells an agent of one new member by gossip. */
  announce(to, number) {
    const member = this.#member(number);
    this.#send(to, { ...member, type: 'alive', node: member.name });
  }

  close() {
    this.#socket.close();
  }

  #send({ address, port }, message) {
    const parts = [this.#codec.encodeMessage(message)];
    this.#socket.send(this.#codec.encodePacket(parts, { checksum: false }), port, address);
  }

  #member(number) {
    const writer = new MsgpackWriter();
    this.#ids[number] ??= randomUUID();
    const tags = Object.entries({ ...this.#tags, id: this.#ids[number] });
    writer.writeByte(TAGS_MAGIC);
    writer.writeMapHeader(tags.length);
    for (const text of tags.flat()) writer.writeString(text);
    return {
      name: `${this.#prefix}-${number}`,
      address: Uint8Array.from(HOST.split('.'), Number),
      port: this.#socket.address().port,
      meta: Uint8Array.from(writer.finish()),
      incarnation: 1,
      state: /** @type {const} */ ('alive'),
      versions: VERSIONS,
    };
  }
}
