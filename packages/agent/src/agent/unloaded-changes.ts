import { isDeepStrictEqual } from 'node:util';
import type { Cancel, Clock } from '@konsul/runtime';
import type { AgentConfig } from '../config/agent-config.js';
import { changedKeys } from '../config/changed-keys.js';
import type { AgentSettings } from '../config/settings.js';
import type { Conditions, Failure } from '../telemetry/conditions.js';

const LOOK_INTERVAL_MS = 30_000;

interface WatchedFiles {
  readonly clock: Clock;
  readonly conditions: Conditions;
  readonly loadChangedConfig: () => Promise<AgentConfig | undefined>;
  /** The settings of the start, or of the last successful reload. */
  readonly loaded: () => AgentSettings;
}

/** Raises `reload-needed` while the configuration files differ from what the agent has loaded. */
export function watchUnloadedChanges(parts: WatchedFiles): Cancel {
  const { clock, conditions, loadChangedConfig, loaded } = parts;
  const look = async (): Promise<void> => {
    cancel = plan();
    const failures = await loadChangedConfig().then(
      (config) => config && differences(loaded(), config.settings),
      // The error can quote the configuration, which holds secrets.
      () => [{ evidence: 'the files cannot be used; "konsul validate" prints the reason' }],
    );
    if (failures !== undefined) conditions.replace('reload-needed', failures);
  };
  const plan = (): Cancel => clock.schedule(clock.nowMs() + LOOK_INTERVAL_MS, () => void look());
  let cancel = plan();
  return () => cancel();
}

function differences(loaded: AgentSettings, written: AgentSettings): readonly Failure[] {
  const { reloaded, needRestart } = changedKeys(loaded, { ...written, services: loaded.services });
  const keys = [...reloaded, ...needRestart];
  const failures: Failure[] = keys.length === 0 ? [] : [{ evidence: keys.join(', ') }];
  const [before, after] = [servicesById(loaded), servicesById(written)];
  for (const [id, { name }] of new Map([...before, ...after])) {
    if (isDeepStrictEqual(before.get(id), after.get(id))) continue;
    const change = after.has(id) ? 'new or changed' : 'removed';
    failures.push({
      subject: `service ${id}`,
      service: name,
      evidence: `its definition is ${change}`,
    });
  }
  return failures;
}

function servicesById({ services }: AgentSettings): ReadonlyMap<string, { readonly name: string }> {
  return new Map(services.map((one) => [one.id || one.name, one]));
}
