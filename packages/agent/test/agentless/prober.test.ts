import { silentLogger, silentMetrics } from '@konsul/runtime';
import { type SimulatedHost, World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { CheckRegistration } from '../../src/config/definitions.js';
import {
  type Lookup,
  NameLookups,
} from '../../src/features/data/agentless/server/probes/name-lookups.js';
import type { Opinion } from '../../src/features/data/agentless/server/probes/opinions.js';
import { Prober } from '../../src/features/data/agentless/server/probes/prober.js';
import { VirtualTime } from '../../src/testing/virtual-time.js';
import { addTarget, type Target } from './simulated-target.js';

// Only plain HTTP and TCP travel on the simulated network, so no check here has TLS or gRPC.

interface Scene {
  readonly world: World;
  readonly time: VirtualTime;
  readonly web: Target;
  readonly prober: Prober;
  probe(definition: CheckRegistration): Promise<Opinion>;
}

const rule = {
  checkTargets: ['0.0.0.0/1', '169.0.0.0/8'],
  servers: [{ hosts: ['10.1.0.2'], ports: [80] }],
};

/** The lookup of this name waits for other names. */
const isWaiting = (name: string): boolean => name === 'waiting';

async function play(lookup: Lookup, work: (scene: Scene) => Promise<void>): Promise<void> {
  const world = new World({ seed: 1, warnsOfRealIo: false });
  const time = new VirtualTime(world);
  const { clock, network } = await new Promise<SimulatedHost>((resolve) => {
    world.addNode('server', resolve, { address: '10.1.0.1' });
  });
  const context = { clock, probeNetwork: network, logger: silentLogger, metrics: silentMetrics };
  const prober = new Prober(context, () => rule, new NameLookups(lookup, isWaiting));
  const web = addTarget(world, '10.7.0.1');
  const probe: Scene['probe'] = (definition) => prober.probe({ definition, address: '10.7.0.1' });
  await time.run(() => work({ world, time, web, prober, probe }));
}

const noNames: Lookup = () =>
  Promise.reject(Object.assign(new Error('secret'), { code: 'ENOTFOUND' }));

test('outputs hold fixed words and the status code', () =>
  play(noNames, async ({ web, probe }) => {
    const check = { http: 'http://localhost/secret', header: { Key: ['secret'] }, timeoutMs: 3000 };
    for (const [answer, kind, status, output] of [
      ['200 secret', 'answer', 'passing', 'HTTP status 200'],
      ['429 secret', 'answer', 'warning', 'HTTP status 429'],
      ['503 secret', 'answer', 'critical', 'HTTP status 503'],
      ['secret', 'failure', 'critical', 'No valid answer'],
      ['302 \r\nLocation: /secret', 'failure', 'critical', 'No valid answer'],
      [undefined, 'silence', 'critical', 'No answer within 3s'],
    ]) {
      web.answer = answer;
      expect(await probe(check)).toEqual({ kind, status, output });
    }
    expect(web.requests[0]?.text).toMatch(/^GET \/secret .*Key: secret/s);
    expect(await probe({ tcp: ':80' })).toMatchObject({ kind: 'answer', status: 'passing' });
    expect(await probe({ tcp: ':81' })).toMatchObject({
      kind: 'silence',
      output: 'Connection refused',
    });
    expect(await probe({ tcp: 'gone:80' })).toMatchObject({
      kind: 'silence',
      output: 'The host name has no address',
    });
  }));

test.each(['192.0.2.1', '169.254.169.254', '10.1.0.2'])(
  'neither a redirect nor a name leads to %s',
  (address) =>
    play(
      async () => [address],
      async ({ world, web, probe }) => {
        const forbidden = addTarget(world, address);
        const failed = {
          kind: 'failure',
          status: 'critical',
          output: expect.stringContaining('leads to a target'),
        };
        for (const host of [address, `[::ffff:${address}]`, 'name.example']) {
          web.answer = `302 Found\r\nLocation: http://${host}/`;
          expect(await probe({ http: 'http://localhost/' })).toEqual(failed);
        }
        expect(await probe({ tcp: 'name.example:80' })).toEqual(failed);
        expect((await probe({ tcp: `${address}:80` })).kind).toBe('none');
        expect(forbidden.connectionCount).toBe(0);
      },
    ),
);

test('a name is tested at each dial, and the tested address is dialled', () => {
  const answers = [['192.0.2.1', '10.7.0.1'], ['192.0.2.1']];
  return play(
    async () => answers.shift() ?? [],
    async ({ world, web, probe }) => {
      const forbidden = addTarget(world, '192.0.2.1');
      web.answer = '307 Again\r\nLocation: /next';
      expect((await probe({ http: 'http://web.example/' })).kind).toBe('failure');
      expect(web.requests.map(({ text }) => /Host: \S+/.exec(text)?.[0])).toEqual([
        'Host: web.example',
      ]);
      expect(forbidden.connectionCount).toBe(0);
    },
  );
});

test('a pause of the server does not count towards the timeout', () =>
  play(noNames, async ({ world, time, probe }) => {
    world.degrade({ latency: { type: 'uniform', minMs: 50, maxMs: 50 } });
    const opinion = probe({ http: 'http://localhost/', timeoutMs: 1000 });
    await time.sleep(10);
    world.pause('server');
    await time.sleep(30_000);
    world.resume('server');
    expect((await opinion).status).toBe('passing');
  }));

test('silent names delay no other, and a name that waits for a thread does not fail', () => {
  const hanging: Lookup = (name) =>
    new Promise((resolve) => name === 'web' && resolve(['10.7.0.1']));
  return play(hanging, async ({ probe }) => {
    const opinions = await Promise.all(
      ['a', 'b', 'web', 'waiting'].map((name) => probe({ tcp: `${name}:80` })),
    );
    expect(opinions.map(({ kind }) => kind)).toEqual(['silence', 'silence', 'answer', 'none']);
  });
});

test('a server that stops ends its probes without an opinion', () =>
  play(noNames, async ({ web, time, prober, probe }) => {
    web.answer = undefined;
    const opinion = probe({ http: 'http://localhost/' });
    await time.sleep(100);
    prober.stop();
    expect((await opinion).kind).toBe('none');
  }));

test('a server reads no more than 64 KiB of headers', () =>
  play(noNames, async ({ web, probe }) => {
    web.answer = `200 OK\r\nA: ${'a'.repeat(60_000)}`;
    expect((await probe({ http: 'http://localhost/' })).status).toBe('passing');
    web.answer = `200 OK${'\r\nA:'.repeat(20_000)}`;
    expect((await probe({ http: 'http://localhost/' })).output).toBe('No valid answer');
  }));
