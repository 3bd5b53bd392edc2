import { expect, test } from 'vitest';
import { RELEASES, recordedConnections } from '../../../../test/support/release-recordings.js';
import { ByteWriter } from '../../src/wire/byte-writer.js';
import { FrameDecoder } from '../../src/wire/frame.js';
import { decodeHello } from '../../src/wire/hello-codec.js';
import { decodeMessage, encodeMessage } from '../../src/wire/message-codec.js';

test.each(RELEASES.slice(-1))(
  'messages between agents of %s are decoded, and encoded in the same way',
  async (release) => {
    const types = new Set<string>();
    for (const { dialled } of await recordedConnections(release, 'raft')) {
      const bodies: Uint8Array[] = [];
      const decoder = new FrameDecoder(1_000_000, (body) => bodies.push(new Uint8Array(body)));
      expect(decoder.push(dialled.rest)).toBeUndefined();
      const [hello, ...messages] = bodies;
      const opening = decodeHello(hello as Uint8Array);
      expect(opening).toMatchObject({ kind: 'messages', clusterId: 'dc1' });
      for (const body of messages) {
        const group = opening?.group ?? 0;
        const decoded = decodeMessage(body, group);
        if (decoded.type !== 'message') throw new Error(`a message was not read: ${decoded.type}`);
        types.add(decoded.message.type);
        const writer = new ByteWriter(64);
        encodeMessage(writer, decoded.message, group);
        expect(Buffer.from(writer.view())).toEqual(Buffer.from(body));
      }
    }
    expect([...types]).toContain('append-request');
  },
);
