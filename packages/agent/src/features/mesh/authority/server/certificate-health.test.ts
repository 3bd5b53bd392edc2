import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, it } from 'vitest';
import { lifeFrom } from '../../../../certificates/certificate-life.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { entryOf } from '../../../../store/command-set.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { silentConditions } from '../../../../telemetry/conditions.js';
import type { TtlReport } from '../../../data/catalog/local-services.js';
import { stateSchema } from '../../../state-machine.js';
import { activateRoot } from '../commands.js';
import { ServedLeaves } from '../leaves/served-leaves.js';
import { certificateHealth, reportCertificates } from './certificate-health.js';

const life = { name: 'tls.https.cert_file', notBeforeMs: 0, notAfterMs: 100_000 };

describe('the check of the certificates', () => {
  it.each([
    [50_000, 'passing', 'expires on'],
    [85_000, 'warning', 'expires soon, on'],
    [100_000, 'warning', 'has expired on'],
  ])('at %i of 100,000 ms is %s', (nowMs, status, words) => {
    const report = certificateHealth([life], nowMs);
    expect(report).toEqual({
      status,
      output: `tls.https.cert_file ${words} 1970-01-01T00:01:40.000Z`,
    });
  });

  it.each([
    [365, 'passing'],
    [29, 'warning'],
  ])('with %i days left of an authority for ten years is %s', (days, status) => {
    const authority = { ...life, kind: 'authority', notAfterMs: 3650 * 86_400_000 } as const;
    expect(certificateHealth([authority], (3650 - days) * 86_400_000).status).toBe(status);
  });

  it('covers the certificates of services and the authorities that sign them, while these are in use', async () => {
    const clock = new VirtualClock();
    const startMs = clock.wallMs();
    const holder = new StateHolder(stateSchema);
    const servedLeaves = new ServedLeaves();
    const gauges = new Map<string, number>();
    const checks = new Map<string, unknown>();
    const reports: TtlReport[] = [];
    const role = { isReadyLeader: true, state: holder.state };
    const files = { certFile: undefined, caFile: undefined };
    const stop = reportCertificates({
      config: {
        tls: { internalRpc: files, https: files },
        listeners: { https: [] },
      } as unknown as AgentConfig,
      role,
      servedLeaves,
      local: {
        checks: () => checks as never,
        registerCheck: async ({ id = '' }) => void checks.set(id, {}),
        updateTtl: async (_id, report) => void reports.push(report),
      },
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
    expect([reports, checks.size]).toEqual([[], 0]);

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
    expect(reports.at(-1)?.status).toBe('warning');
    expect(reports.at(-1)?.output).toMatch(
      /^root of services expires on .*\ncertificate of service web expires soon, on [^\n]*$/,
    );

    // A service's certificate may be renewed as late as this, so the check must still pass.
    const wallMs = clock.wallMs() + 30_000;
    const due = { service: 'web', ...lifeFrom(wallMs - 900_000, 1_000_000) };
    servedLeaves.note(due, clock.nowMs());
    await nextRound();
    expect(gauges.get('leaf-certs.cert_expiry web')).toBe(100);
    expect(reports.at(-1)?.status).toBe('passing');

    // Simulate that another server has become the leader, and that the service has stopped asking
    // for its certificate.
    role.isReadyLeader = false;
    clock.advanceBy(900_000);
    await nextRound();
    await nextRound();
    expect([...gauges.values()]).toEqual([Number.NaN, Number.NaN, Number.NaN]);
    expect(reports.at(-1)).toEqual({ status: 'passing', output: '' });
    stop();
    expect(clock.pendingCount).toBe(0);
  });
});
