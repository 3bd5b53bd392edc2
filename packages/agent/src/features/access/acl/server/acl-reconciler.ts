import { type Clock, type Logger, type Rng, randomUuid } from '@konsul/runtime/internal';
import { LeaderWork } from '../../../../cluster/leader-work.js';
import type { AclSettings, AclTokenSettings } from '../../../../config/access-settings.js';
import type { SecurityFile } from '../../../../config/security-file-fields.js';
import { entryOf } from '../../../../store/command-set.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import { type Conditions, conditionOf } from '../../../../telemetry/conditions.js';
import { otherHome } from '../../../global/federation/home.js';
import { primaryOfTokens } from '../../../global/federation/server/federation-report.js';
import {
  type GlobalLog,
  writeEverywhere,
} from '../../../global/federation/server/write-everywhere.js';
import { roleOf } from '../../../global/federation/table.js';
import type { TokenDefinition } from '../model.js';
import { builtInsWrite, reapingWrite } from '../own-writes.js';
import { reapTokens } from '../token-commands.js';
import { agentToken, dnsToken, expiredTokens, initialToken, missingBuiltIns } from '../upkeep.js';

const INTERVAL_MS = 10_000;
/** The most expired tokens that one log entry deletes. */
const ENTRY_COUNT_MAX = 256;

export interface AclReconcilerOptions extends GlobalLog {
  readonly config: {
    readonly datacenter: string;
    readonly settings: { readonly primaryDatacenter?: string | undefined };
    readonly security?: Pick<SecurityFile, 'dns_token'> | undefined;
    readonly acl: Pick<AclSettings, 'isEnabled'> & {
      readonly tokens: Pick<AclTokenSettings, 'initialManagement'> &
        Partial<Pick<AclTokenSettings, 'initialAgent'>>;
    };
  };
  readonly holder: Pick<StateHolder, 'state' | 'onChanged'>;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions?: Conditions;
}

/** While this server leads, creates the built-in policies and tokens and deletes expired tokens. */
export class AclReconciler {
  readonly #options: AclReconcilerOptions;
  readonly #work: LeaderWork;
  readonly #stopListening: () => void;

  constructor(options: AclReconcilerOptions) {
    this.#options = options;
    const { clock, rng, logger, holder } = options;
    this.#work = new LeaderWork({
      intervalMs: INTERVAL_MS,
      condition: conditionOf(options.conditions, 'task-failing', 'the upkeep of access control'),
      clock,
      rng,
      task: () => this.#keep(),
      onError: (error) => logger.warn('failed to maintain access control', { error }),
    });
    // Run the task again after a backup was restored (`touched` is undefined then): the backup may
    // lack the built-in policies and tokens.
    this.#stopListening = holder.onChanged((touched) => {
      if (touched === undefined) this.#work.trigger();
    });
  }

  begin(): void {
    this.#work.begin();
  }

  end(): void {
    this.#work.end();
  }

  stop(): void {
    this.#stopListening();
    this.#work.stop();
  }

  async #keep(): Promise<void> {
    const { acl } = this.#options.config;
    if (!this.#work.isLeading || acl.isEnabled !== true) return;
    await this.#ensureBuiltIns();
    await this.#reap();
  }

  /**
   * The primary datacenter whose global tokens apply here, even if this datacenter has not joined
   * its federation yet. It may be this datacenter itself. Undefined if this datacenter is in no
   * federation and makes its own global tokens; see `primaryOfTokens`.
   */
  get #primary(): string | undefined {
    const { config, holder } = this.#options;
    return primaryOfTokens(holder.state, config.settings.primaryDatacenter);
  }

  async #ensureBuiltIns(): Promise<void> {
    const { config, holder, logger } = this.#options;
    // In a secondary datacenter, do nothing: the primary writes the built-in policies and tokens,
    // and they are replicated here.
    if (this.#primary !== undefined && this.#primary !== config.datacenter) return;
    // An election must not turn the secrets in another datacenter's files into global tokens.
    const isHome = otherHome(holder.state, config.datacenter) === undefined;
    const configured = isHome ? this.#configuredTokens() : [];
    const missing = missingBuiltIns(holder.state, configured);
    if (missing === undefined) return;
    await writeEverywhere(this.#options, builtInsWrite, missing);
    const policies = missing.policies.map(({ name }) => name);
    const accessorIds = missing.tokens.map(({ accessorId }) => accessorId);
    logger.info('built-in policies and tokens written', { policies, accessorIds });
  }

  #configuredTokens(): readonly TokenDefinition[] {
    const { config, clock, rng } = this.#options;
    const { acl, security } = config;
    // Only the file's DNS token is created: `acl.tokens.dns` names one that an operator has made.
    const named = [
      [initialToken, acl.tokens.initialManagement],
      [agentToken, acl.tokens.initialAgent],
      [dnsToken, security?.dns_token],
    ] as const;
    const createTimeMs = clock.wallMs();
    return named.flatMap(([tokenOf, secret]) =>
      secret ? [tokenOf(secret, { accessorId: randomUuid(rng), createTimeMs })] : [],
    );
  }

  async #reap(): Promise<void> {
    const { config, holder, clock } = this.#options;
    const isMember = roleOf(holder.state).record !== undefined;
    for (const isLocal of [true, false]) {
      if (!isLocal && isMember && this.#primary !== config.datacenter) return;
      for (;;) {
        const nowMs = clock.wallMs();
        const accessorIds = expiredTokens(holder.state, nowMs, {
          isLocal,
          countMax: ENTRY_COUNT_MAX,
        });
        if (accessorIds.length === 0 || !this.#work.isLeading) break;
        const input = { accessorIds, nowMs };
        if (isLocal) await this.#options.consensus.propose(entryOf(reapTokens, input));
        else await writeEverywhere(this.#options, reapingWrite, input);
      }
    }
  }
}
