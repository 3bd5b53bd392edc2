import { createSilentListener, eventually } from '@konsul/runtime/testing';
import { createNetworkTransport, type SwimTransport } from '@konsul/swim';
import { type SwimTransportSubject, swimTransportContract } from '@konsul/swim/testing';

const host = '127.0.0.1';
let sentCount = 0;

/** Our own transport: UDP and TCP, with a count of the datagrams. */
function createCountingTransport(): SwimTransport {
  const { datagrams, streams } = createNetworkTransport({ host, port: 0 });
  const send: typeof datagrams.send = (to, bytes) => {
    sentCount += 1;
    datagrams.send(to, bytes);
  };
  return { datagrams: { ...datagrams, send }, streams };
}

/** Gives a contract case what it needs: transports, an endpoint that never answers, and time. */
function makeSubject(): SwimTransportSubject {
  const made: { close(): Promise<void> }[] = [];
  return {
    create: () => {
      const transport = createCountingTransport();
      made.push(transport.datagrams, transport.streams);
      return transport;
    },
    silentEndpoint: async () => {
      const silent = await createSilentListener(host);
      made.push(silent);
      return silent.endpoint;
    },
    until: eventually,
    close: async () => {
      await Promise.all(made.map((part) => part.close()));
    },
  };
}

// In a test file, write: test(name, () => run(makeSubject), 90_000). A failing case takes long.
for (const { name, run } of swimTransportContract) {
  console.log(`must hold: ${name}`);
  await run(makeSubject);
}
if (sentCount === 0) throw new Error('the contract sends datagrams');
