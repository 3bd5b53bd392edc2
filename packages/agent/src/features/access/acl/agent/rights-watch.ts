import { Cancellation, type Clock, sleep } from '@konsul/runtime/internal';
import type { LostRights, RightsSource } from '../../../../kit/http/cached-rights.js';
import type { AclPermissions } from '../../../../request/access-rule.js';
import { hasReason } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import { isSame } from '../../../../store/structural-equality.js';
import { permissionsFrom } from '../bearer-permissions.js';
import { rulesOfTexts } from '../caller-rules.js';
import { type DatacenterRights, remoteRights } from '../remote-rights.js';

/** A server checks the token again at the end of each wait. This is also the longest pause after a failure. */
const WAIT_MS = 30_000;
/** Changes that follow each other share a call. */
const PAUSE_MS = 1000;
/** A datacenter that lags may still answer by former rules, so several versions are kept. */
const VERSION_COUNT_MAX = 8;

export interface RightsWatchOptions {
  readonly requester: Requester;
  readonly clock: Clock;
  /** The agent's datacenter. */
  readonly datacenter: string;
  readonly token: string;
  /** The `latest` of the watch before a restart. */
  readonly former?: readonly DatacenterRights[] | undefined;
  readonly onChanged: () => void;
}

/**
 * Follows the rights of one token at the agent's own servers, so that old answers of an unreachable
 * datacenter end with them. Only a loss counts: a token or right that these servers never saw may come
 * from the other datacenter's own tokens or default policy.
 */
export class RightsWatch implements LostRights {
  readonly #options: RightsWatchOptions;
  /** The rights in each watched datacenter, the newest first. */
  readonly #versions = new Map<string, readonly DatacenterRights[]>();
  #latest: readonly DatacenterRights[] = [];
  #isUnknown = false;
  #running: Cancellation | undefined;

  constructor(options: RightsWatchOptions) {
    this.#options = options;
    this.#record(options.former ?? []);
  }

  get latest(): readonly DatacenterRights[] {
    return this.#latest;
  }

  /** Starts the watch, or makes it include a further datacenter. */
  cover(datacenter: string): void {
    if (!this.#versions.has(datacenter)) this.#versions.set(datacenter, []);
    else if (this.#running !== undefined) return;
    this.stop();
    const running = new Cancellation();
    this.#running = running;
    this.#options.clock.defer(() => void this.#run(running));
  }

  stop(): void {
    this.#running?.abort();
    this.#running = undefined;
  }

  /** Whether the token counted in a datacenter, and has since been deleted or has expired. */
  hasEnded(datacenter: string): boolean {
    return this.#isUnknown && this.#versions.get(datacenter)?.[0] !== undefined;
  }

  /** Allows all but the rights that the token has lost in a datacenter. Undefined if its rules are unchanged. */
  allButLost(datacenter: string): AclPermissions | undefined {
    const [present, ...former] = this.#versions.get(datacenter) ?? [];
    if (present === undefined || former.length === 0) return undefined;
    return (demand) =>
      permissionsOf(present)(demand) || !former.some((one) => permissionsOf(one)(demand));
  }

  async #run(signal: Cancellation): Promise<void> {
    const { requester, clock, datacenter: own, token } = this.#options;
    const request = { secretId: token, own, datacenters: [...this.#versions.keys()] };
    let [minIndex, pauseMs] = [0, PAUSE_MS];
    while (!signal.aborted) {
      try {
        const options = { token, consistency: 'stale', minIndex, waitMs: WAIT_MS, signal } as const;
        const { value, index } = await requester.read(remoteRights, request, options);
        [minIndex, pauseMs] = [index, PAUSE_MS];
        if (!signal.aborted) this.#update(value, false);
      } catch (error) {
        [minIndex, pauseMs] = [0, Math.min(2 * pauseMs, WAIT_MS)];
        if (!signal.aborted && hasReason(error, 'UNKNOWN_TOKEN')) this.#update(this.#latest, true);
      }
      await sleep(clock, pauseMs, signal);
    }
  }

  #update(all: readonly DatacenterRights[], isUnknown: boolean): void {
    if (isUnknown === this.#isUnknown && isSame(all, this.#latest)) return;
    this.#isUnknown = isUnknown;
    this.#record(all);
    this.#options.onChanged();
  }

  #record(all: readonly DatacenterRights[]): void {
    this.#latest = all;
    for (const rights of all) {
      const differs = ({ rules, allowsByDefault }: DatacenterRights): boolean =>
        allowsByDefault !== rights.allowsByDefault || !isSame(rules, rights.rules);
      for (const datacenter of rights.datacenters) {
        const former = this.#versions.get(datacenter)?.filter(differs) ?? [];
        this.#versions.set(datacenter, [rights, ...former].slice(0, VERSION_COUNT_MAX));
      }
    }
  }
}

export function rightsSource(
  agent: Pick<RightsWatchOptions, 'requester' | 'clock' | 'datacenter'>,
): RightsSource {
  return {
    datacenter: agent.datacenter,
    watch: (token, onChanged) => new RightsWatch({ token, onChanged, ...agent }),
  };
}

/** Rules are parsed only once they have changed, which those of most tokens never do. */
const parsed = new WeakMap<DatacenterRights, AclPermissions>();

function permissionsOf(rights: DatacenterRights): AclPermissions {
  const may =
    parsed.get(rights) ??
    permissionsFrom({
      rules: rulesOfTexts(rights.rules),
      defaultPolicy: rights.allowsByDefault ? 'allow' : 'deny',
      bearer: { accessorId: '', isAnonymous: false },
    });
  parsed.set(rights, may);
  return may;
}
