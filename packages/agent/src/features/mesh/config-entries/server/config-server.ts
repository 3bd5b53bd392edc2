import type { Clock, Logger, Rng } from '@konsul/runtime';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerModule, ServerParts } from '../../../../cluster/server-module.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { treeOf } from '../../../../store/state.js';
import { type Conditions, conditionOf } from '../../../../telemetry/conditions.js';
import { otherHome } from '../../../global/federation/home.js';
import { primaryOfTokens } from '../../../global/federation/server/federation-report.js';
import { globalLogOf } from '../../../global/federation/server/federation-server.js';
import {
  type GlobalLog,
  writeEverywhere,
} from '../../../global/federation/server/write-everywhere.js';
import { firstEntryWrite } from '../global-entries.js';
import { configTable, entryKey } from '../table.js';
import { firstEntries } from './first-entry-rule.js';

/** The longest time between two attempts to write the entries. */
const RETRY_MS = 60_000;

export interface FirstEntriesOptions extends GlobalLog {
  readonly config: Pick<AgentConfig, 'datacenter' | 'configEntries'> & {
    readonly settings: { readonly primaryDatacenter?: string | undefined };
  };
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions?: Conditions;
}

/**
 * Writes the missing entries of `config_entries.bootstrap`, once each time this server becomes the
 * leader. Only a primary that is also the home writes them. An entry that an operator deletes is
 * not written again until the next change of the leader.
 */
export class FirstEntries {
  readonly #options: FirstEntriesOptions;
  readonly #repeater: Repeater;
  #isDue = false;

  constructor(options: FirstEntriesOptions) {
    this.#options = options;
    const { clock, rng, logger } = options;
    this.#repeater = createRepeater({
      intervalMs: RETRY_MS,
      condition: conditionOf(
        options.conditions,
        'task-failing',
        'writing config_entries.bootstrap',
      ),
      clock,
      rng,
      task: () => this.#write(),
      onError: (error) => {
        if (this.#isDue) logger.warn('failed to write config_entries.bootstrap', { error });
      },
    });
  }

  begin(): void {
    this.#isDue = this.#options.config.configEntries.bootstrap.length > 0;
    if (this.#isDue) this.#repeater.trigger();
  }

  end(): void {
    this.#isDue = false;
  }

  stop(): void {
    this.end();
    this.#repeater.stop();
  }

  async #write(): Promise<void> {
    const { config, holder, logger } = this.#options;
    const primary = primaryOfTokens(holder.state, config.settings.primaryDatacenter);
    // Config entries are shared by the whole federation, so only the files of a primary that an
    // operator has chosen count.
    if (primary !== undefined && primary !== config.datacenter) return;
    if (otherHome(holder.state, config.datacenter) !== undefined) return;
    for (const entry of firstEntries(config)) {
      if (!this.#isDue) return;
      const { kind, name } = entry;
      if (treeOf(holder.state, configTable).get(entryKey(kind, name)) !== undefined) continue;
      const isWritten = await writeEverywhere(this.#options, firstEntryWrite, {
        entry,
        isConditional: true,
        expectedIndex: 0,
      });
      if (isWritten) logger.info('config entry written, as the configuration asks', { kind, name });
    }
    this.#isDue = false;
  }
}

/**
 * The part of config entries that runs only on servers: writes the entries of
 * `config_entries.bootstrap`.
 */
export function configServer(server: ServerParts): ServerModule {
  const entries = new FirstEntries({ ...server.context, ...globalLogOf(server) });
  return {
    begin: () => entries.begin(),
    end: () => entries.end(),
    stop: () => entries.stop(),
  };
}
