import { seededRng, silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { defaultSettings } from '../../src/config/defaults.js';
import type { CheckRegistration } from '../../src/config/definitions.js';
import { Findings } from '../../src/config/findings.js';
import { resolveTls } from '../../src/config/resolve-tls.js';
import type { ServiceRegistration } from '../../src/features/data/catalog/local-services.js';
import { createLocalServices } from '../../src/machine/local-services.js';
import type {
  LocalServicesConfig,
  LocalServicesOptions,
  LocalServicesRuntime,
} from '../../src/machine/local-services-options.js';
import { openAuthorizer } from '../../src/request/authorizer.js';
import { AgentConditions } from '../../src/telemetry/conditions.js';
import { serviceWith } from '../support/definitions.js';
import { CatalogRequester } from './catalog-requester.js';

export const localConfig: LocalServicesConfig = {
  ...defaultSettings,
  nodeName: 'n1',
  advertiseAddress: '10.0.0.1',
  taggedAddresses: {
    lan: '10.0.0.1',
    wan: '192.0.2.1',
    lan_ipv4: '10.0.0.1',
    wan_ipv4: '192.0.2.1',
  },
  nodeMeta: { rack: 'r1' },
  segment: '',
  tls: resolveTls(defaultSettings, new Findings(new Map())),
};

/** A registration of a service. Missing fields get default values. */
export function registrationOf(
  parts: Parameters<typeof serviceWith>[0],
  checks: readonly CheckRegistration[] = [],
): ServiceRegistration {
  return { service: serviceWith(parts), checks, token: '', replaceExistingChecks: false };
}

/** Lets all promises settle that do not wait for a timer or for I/O. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < 60; turn += 1) await Promise.resolve();
}

/** A machine with virtual time, a virtual disk and its own catalogue. */
export class LocalRig {
  readonly clock: VirtualClock = new VirtualClock();
  readonly conditions: AgentConditions = new AgentConditions({
    clock: this.clock,
    logger: silentLogger,
  });
  readonly requester: CatalogRequester = new CatalogRequester();
  readonly disk: VirtualDisk = new VirtualDisk({ rng: seededRng(7) });

  create(parts: Partial<LocalServicesOptions> = {}): LocalServicesRuntime {
    return createLocalServices({
      config: localConfig,
      nodeId: 'id-1',
      requester: this.requester,
      authorizer: openAuthorizer,
      clusterSize: () => 1,
      clock: this.clock,
      rng: seededRng(1),
      logger: silentLogger,
      metrics: silentMetrics,
      conditions: this.conditions,
      ...parts,
    });
  }

  /** Starts the local services. The first comparison with the catalogue is done, unless the requester fails. */
  async start(parts: Partial<LocalServicesOptions> = {}): Promise<LocalServicesRuntime> {
    const local = this.create(parts);
    await local.start();
    await this.pass(1);
    return local;
  }

  /** Advances the clock, and runs everything that is due in that time, promises included. */
  async pass(durationMs: number): Promise<void> {
    const endMs = this.clock.nowMs() + durationMs;
    await settle();
    for (;;) {
      const nextMs = this.clock.nextEventMs();
      if (nextMs === undefined || nextMs > endMs) break;
      this.clock.runNext();
      await settle();
    }
    this.clock.moveTo(endMs);
  }
}
