import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, it } from 'vitest';
import { lifeFrom } from '../../../../certificates/certificate-life.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { entryOf } from '../../../../store/command-set.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { silentConditions } from '../../../../telemetry/conditions.js';
import { stateSchema } from '../../../state-machine.js';
import { activateRoot } from '../commands.js';
import { ServedLeaves } from '../leaves/served-leaves.js';
import { raiseCertificateConditions } from './certificate-conditions.js';
import { reportCertificates } from './certificate-reports.js';

const DAY_MS = 86_400_000;

describe('the reports about certificates', () => {
  it.each([
    ['cert-file', 365, 74, []],
    ['cert-file', 365, 72, ['cert-file-expiring']],
    ['cert-file', 365, 0, ['cert-file-expired']],
    ['service-root', 3650, 729, ['service-root-expiring']],
    ['authority', 3650, 31, []],
    ['authority', 3650, 29, ['authority-expiring']],
  ] as const)('a %s for %i days with %i days left raises %j', (kind, days, left, expected) => {
    const raised: string[] = [];
    raiseCertificateConditions(
      {
        ...silentConditions,
        replace: (name, failures) => raised.push(...failures.map(() => name)),
      },
      {
        certificates: [{ name: 'a', kind, notBeforeMs: 0, notAfterMs: days * DAY_MS }],
        leaves: [],
      },
      (days - left) * DAY_MS,
    );
    expect(raised).toEqual(expected);
  });

  it('cover the certificates of services and the authorities that sign them, while these are in use', async () => {
    const clock = new VirtualClock();
    const startMs = clock.wallMs();
    const holder = new StateHolder(stateSchema);
    const servedLeaves = new ServedLeaves();
    const gauges = new Map<string, number>();
    const role = { isReadyLeader: true, state: holder.state };
    const files = { certFile: undefined, caFile: undefined };
    const stop = reportCertificates({
      config: {
        tls: { internalRpc: files, https: files },
        listeners: { https: [] },
      } as unknown as AgentConfig,
      role,
      servedLeaves,
      clock,
      rng: seededRng(1),
      logger: silentLogger,
      conditions: silentConditions,
      onReloaded: () => undefined,
      metrics: {
        increment: () => undefined,
        sample: () => undefined,
        gauge: (name, value, labels) =>
          void gauges.set(`${name} ${labels?.['service'] ?? ''}`.trim(), value),
      },
    });
    const nextRound = async (): Promise<void> => {
      clock.advanceBy(30_000);
      await new Promise((resolve) => setImmediate(resolve));
    };
    await nextRound();
    expect(gauges.size).toBe(0);

    const root = {
      ...{
        id: 'a',
        trustDomain: 'x.consul',
        serial: '',
        certificatePem: 'pem',
        intermediatePems: [],
      },
      ...{ keyType: 'ec', keyBits: 256, notBeforeMs: startMs, notAfterMs: startMs + 1_000_000 },
    };
    const signer = { rootId: 'a', certificatePem: 'pem', privateKeyPem: '', keyId: '' };
    holder.apply(entryOf(activateRoot, { formerId: '', root, signer, atMs: startMs }), 1);
    role.state = holder.state;
    const leaf = { service: 'web', notBeforeMs: startMs, notAfterMs: startMs + 63_000 };
    servedLeaves.note(leaf, clock.nowMs());
    await nextRound();
    expect(Object.fromEntries(gauges)).toEqual({
      'leaf-certs.cert_expiry web': 3,
      'mesh.active-root-ca.expiry': 940,
      'mesh.active-signing-ca.expiry': 940,
    });

    const wallMs = clock.wallMs() + 30_000;
    const due = { service: 'web', ...lifeFrom(wallMs - 900_000, 1_000_000) };
    servedLeaves.note(due, clock.nowMs());
    await nextRound();
    expect(gauges.get('leaf-certs.cert_expiry web')).toBe(100);

    // Simulate that another server has become the leader, and that the service has stopped asking
    // for its certificate.
    role.isReadyLeader = false;
    clock.advanceBy(900_000);
    await nextRound();
    await nextRound();
    expect([...gauges.values()]).toEqual([Number.NaN, Number.NaN, Number.NaN]);
    stop();
    expect(clock.pendingCount).toBe(0);
  });
});
