import { connect } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { RELEASES, ReleaseRecordings } from '../../../test/support/release-recordings.js';
import { Servers, until } from './area.js';

const servers = new Servers();
afterEach(() => servers.close());

test.each(RELEASES.slice(-1))(
  'a link that a server of %s opens carries its packets',
  async (release) => {
    const recordings = new ReleaseRecordings('rpc', release);
    const recorded =
      await recordings.readJson<{ protocol: string; dialled: string }[]>('connections.json.gz');
    for (const { dialled } of recorded.filter(({ protocol }) => protocol === 'gossip-packet')) {
      const { endpoint, transport, metrics } = await servers.start({
        datacenter: 'dc2',
        peerDatacenter: 'dc1',
      });
      const packets: Uint8Array[] = [];
      await transport.datagrams.listen((_, bytes) => packets.push(bytes));
      const socket = connect(endpoint.port, endpoint.host);
      socket.end(Buffer.from(dialled, 'base64'));
      await until(() => packets.length > 0);
      socket.destroy();
      expect(metrics.value('rpc.port.rejected')).toBe(0);
    }
  },
);
