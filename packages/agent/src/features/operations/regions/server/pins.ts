import type { Cancel } from '@konsul/runtime';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { waitForFire } from '../../../../request/local-read.js';
import { entryOf } from '../../../../store/command-set.js';
import { isSame } from '../../../../store/structural-equality.js';
import { conditionOf } from '../../../../telemetry/conditions.js';
import { REGION_KIND } from '../../../mesh/config-entries/region-entry.js';
import { configTable, entryKey } from '../../../mesh/config-entries/table.js';
import { type PinChange, pinRegion, versionsAfter } from '../commands.js';
import type { EnforcedRegion, PinRequest } from '../endpoints.js';
import { isInside, looseningRefusal, loosens } from '../region.js';
import { declaredRegion, declaredRegions, enforcedRegions, pinnedVersions } from '../table.js';

/** The leader repeats its warnings about regions this often. */
const LOOK_INTERVAL_MS = 60_000;
/** The longest wait for a loosened entry to be copied into this datacenter. */
const COPY_MS_MAX = 5000;

/** Pins each region whose entry names this datacenter, and releases one for callers inside. */
export class Pins {
  readonly #server: ServerParts;
  readonly #datacenter: string;
  readonly #repeater: Repeater;
  readonly #stopListening: Cancel;

  constructor(server: ServerParts) {
    const { context, holder } = server;
    this.#server = server;
    this.#datacenter = context.config.datacenter;
    this.#repeater = createRepeater({
      ...context,
      intervalMs: LOOK_INTERVAL_MS,
      condition: conditionOf(context.conditions, 'task-failing', 'enforcing regions'),
      task: () => this.#look(),
      onError: (error) => context.logger.warn('failed to pin a region', { error }),
    });
    this.#stopListening = holder.onChanged((touched) => {
      const isOfEntries = touched?.some(({ table }) => table === configTable.name) ?? true;
      if (isOfEntries && this.#unpinned().length > 0) this.#repeater.trigger();
    });
  }

  get enforced(): readonly EnforcedRegion[] {
    const { state } = this.#server.holder;
    return enforcedRegions(state, this.#datacenter).map((region) => ({
      region,
      isDeclared: !loosens(declaredRegion(state, region.name), region),
    }));
  }

  begin(): void {
    if (this.enforced.length > 0) this.#repeater.trigger();
  }

  stop(): void {
    this.#stopListening();
    this.#repeater.stop();
  }

  /**
   * Pins a region as it was written, and releases the versions that the caller is inside of.
   *
   * @returns why a stricter version is still enforced; empty: none is.
   */
  async replace({ name, wanted, origin }: PinRequest, came: readonly string[]): Promise<string> {
    const route = [...origin, ...came];
    await this.#awaitEntry({ name, wanted, origin });
    await this.#apply({ name, datacenter: this.#datacenter, wanted, isReleasing: true, route });
    const versions = pinnedVersions(this.#server.holder.state, name);
    const stricter = versions.find((version) => loosens(wanted, version));
    if (stricter === undefined) return '';
    return looseningRefusal(stricter, route) ?? 'its copy of the config entry is another one';
  }

  /** Waits while this datacenter's copy of the entry is stricter, since it would be pinned again. */
  async #awaitEntry({ name, wanted }: PinRequest): Promise<void> {
    const { holder, context } = this.#server;
    const { clock } = context;
    const untilMs = clock.nowMs() + COPY_MS_MAX;
    for (;;) {
      const declared = declaredRegion(holder.state, name);
      if (!declared || !isInside(declared, this.#datacenter) || !loosens(wanted, declared)) return;
      const watch = holder.createWatchSet();
      watch.addPrefix(configTable.name, entryKey(REGION_KIND));
      if (!(await waitForFire(watch, { untilMs, signal: undefined, clock }))) return;
    }
  }

  async #look(): Promise<void> {
    const { consensus, context } = this.#server;
    if (!consensus.isLeading) return;
    for (const change of this.#unpinned()) await this.#apply(change);
    for (const { region, isDeclared } of this.enforced) {
      if (isDeclared) continue;
      context.logger.warn(
        'a region is enforced more strictly than its config entry says; write or delete the entry in this datacenter',
        { region: region.name },
      );
    }
  }

  #unpinned(): readonly PinChange[] {
    const datacenter = this.#datacenter;
    return declaredRegions(this.#server.holder.state, datacenter)
      .map(({ name }) => ({ name, datacenter, wanted: undefined, isReleasing: false, route: [] }))
      .filter((change) => this.#hasEffect(change));
  }

  #hasEffect(change: PinChange): boolean {
    const { state } = this.#server.holder;
    return !isSame(versionsAfter(state, change), pinnedVersions(state, change.name));
  }

  async #apply(change: PinChange): Promise<void> {
    if (this.#hasEffect(change)) await this.#server.consensus.propose(entryOf(pinRegion, change));
  }
}
