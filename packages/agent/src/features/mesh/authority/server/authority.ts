import { type Clock, type Logger, type Rng, randomUuid } from '@konsul/runtime';
import type { KeyedCertificate } from '../../../../certificates/agent-certificates.js';
import { withLibrary } from '../../../../certificates/load-library.js';
import { createRepeater, type Repeater } from '../../../../cluster/repeater.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { RequestError } from '../../../../request/request-error.js';
import type { Requester } from '../../../../request/requester.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import { entryOf } from '../../../../store/command-set.js';
import { type State, treeOf } from '../../../../store/state.js';
import type { Conditions } from '../../../../telemetry/conditions.js';
import type { OwnWrite } from '../../../global/federation/requests/own-write.js';
import { accepted, type GlobalLog } from '../../../global/federation/server/write-everywhere.js';
import { isFederated, roleOf } from '../../../global/federation/table.js';
import { activateRoot, configureAuthority, forgetRoots, replaceSigner } from '../commands.js';
import { caFound } from '../endpoints.js';
import { forgettingWrite, rootWrite } from '../global-roots.js';
import type { AuthorityChange, SigningRequest } from '../messages.js';
import {
  authoritySettings,
  defaultAuthority,
  settingsProblem,
  testSettingsProblem,
} from '../settings.js';
import { type AuthoritySettings, signerTable } from '../table.js';
import { activeRoot, trustedRoots } from '../trusted-roots.js';
import { refuseDisabled, SigningHandler } from './signing-handler.js';

const LOOK_INTERVAL_MS = 60_000;
/**
 * How many times a waiting request checks whether data from the primary has arrived, and the
 * interval between the checks.
 */
const ARRIVAL_TURNS = 50;
const ARRIVAL_TURN_MS = 100;

export interface AuthorityOptions {
  readonly config: Pick<
    AgentConfig,
    'datacenter' | 'primaryDatacenter' | 'connect' | 'acl' | 'autoEncrypt' | 'domain'
  >;
  readonly state: () => State;
  readonly isLeading: () => boolean;
  /** Proposes an entry to the datacenter's own log. */
  readonly propose: (entry: Uint8Array) => Promise<CommandResult>;
  /** Writes data that all datacenters of a federation share. */
  readonly writeGlobally: GlobalLog['writeGlobally'];
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly conditions: Conditions;
}

/**
 * The certificate authority of a datacenter, as it runs on each of its servers. All its data is
 * replicated by the log: the leader makes roots, and every server signs with the key in its state.
 *
 * The authority is only created at the first request for a certificate or root. A cluster that
 * needs no certificates therefore holds no data that an older release could not read.
 */
export class Authority {
  readonly #options: AuthorityOptions;
  /** Issues certificates to services and client agents. */
  readonly signing: SigningHandler;
  readonly #looks: Repeater;
  #requester: Requester | undefined;
  /** Changes run one at a time, since each new root depends on the one before it. */
  #changing: Promise<unknown> = Promise.resolve();

  constructor(options: AuthorityOptions) {
    this.#options = options;
    const { clock, rng, conditions } = options;
    this.signing = new SigningHandler({
      ...options,
      found: async (isHere) => {
        await this.#requester?.serve(caFound, {});
        await this.#until(isHere);
      },
    });
    this.#looks = createRepeater({
      intervalMs: LOOK_INTERVAL_MS,
      clock,
      rng,
      task: () => this.#look().then(() => conditions.clear('service-authority-failing')),
      onError: (evidence) => conditions.raise('service-authority-failing', { evidence }),
    });
  }

  /** Sets the request path, through which this datacenter reaches the primary one. */
  connect(requester: Requester): void {
    this.#requester = requester;
  }

  /** Starts all work that is due, for example after a change of the leader or the roots. */
  look(): void {
    this.#looks.trigger();
  }

  stop(): void {
    this.#looks.stop();
  }

  /**
   * Creates the certificate authority if there is none; a secondary datacenter asks the primary to
   * do so. Rejects with `NOT_READY` if this datacenter has yet to join its configured primary.
   */
  async found(): Promise<Record<string, never>> {
    refuseDisabled(this.#options.config);
    const awaited = this.#awaitedPrimary();
    if (!(await this.#until(() => this.#awaitedPrimary() === undefined))) {
      const text = `certificates are those of the primary datacenter "${awaited}", which this one has yet to join`;
      throw new RequestError('NOT_READY', text);
    }
    const primary = this.#otherPrimary();
    if (primary !== undefined) return await this.#foundBy(primary);
    if (activeRoot(this.#options.state()) !== undefined) return {};
    await this.#inTurn(async () => {
      if (activeRoot(this.#options.state()) !== undefined) return;
      const trustDomain = `${randomUuid(this.#options.rng)}.consul`;
      const settings = authoritySettings(this.#options.state());
      await this.#activate({ trustDomain, settings, own: undefined });
      this.#options.logger.info('the certificate authority is founded', { trustDomain });
    });
    return {};
  }

  /**
   * Asks the primary datacenter to create the certificate authority, unless its root is already
   * here. Waits until the root is replicated, then obtains this datacenter's intermediate
   * certificate.
   */
  async #foundBy(primary: string): Promise<Record<string, never>> {
    const { state, config } = this.#options;
    const token = config.acl.tokens.replication ?? '';
    if (activeRoot(state()) === undefined) {
      await this.#requester?.serve(caFound, {}, { datacenter: primary, token });
    }
    await this.#until(() => activeRoot(state()) !== undefined);
    await this.#inTurn(() => this.#takeIntermediate(primary));
    return {};
  }

  /**
   * The configured primary datacenter, if this datacenter has not joined its federation yet. Until
   * it has joined, this datacenter creates no root, since joining would discard that root.
   */
  #awaitedPrimary(): string | undefined {
    const { state, config } = this.#options;
    const isSettled = roleOf(state()).record !== undefined || activeRoot(state()) !== undefined;
    const { datacenter, primaryDatacenter } = config;
    return isSettled || primaryDatacenter === datacenter ? undefined : primaryDatacenter;
  }

  /** Waits up to 5 s until a condition is true. @returns whether it is true. */
  async #until(isHere: () => boolean): Promise<boolean> {
    const { clock } = this.#options;
    for (let turn = 0; turn < ARRIVAL_TURNS && !isHere(); turn += 1) {
      await new Promise<void>((resolve) => {
        clock.schedule(clock.nowMs() + ARRIVAL_TURN_MS, resolve);
      });
    }
    return isHere();
  }

  /**
   * Makes sure that this datacenter has a signing certificate that was issued by the active root
   * and is in the first half of its lifetime.
   */
  async #takeIntermediate(primary: string): Promise<void> {
    const { state, clock, config, logger } = this.#options;
    const root = activeRoot(state());
    const signer = treeOf(state(), signerTable).get('');
    if (root === undefined || this.#requester === undefined) return;
    const { isFoundBelow, isHalfOver, requestIntermediate } = await withLibrary(
      () => import('./intermediate.js'),
    );
    const isOwnRoot = signer?.certificatePem === root.certificatePem;
    const isInTime =
      signer?.rootId === root.id && (isOwnRoot || !isHalfOver(signer, clock.wallMs()));
    if (isInTime && (isOwnRoot || isFoundBelow(signer, root))) return;
    const { datacenter } = config;
    const token = config.acl.tokens.replication ?? '';
    const next = await requestIntermediate(this.#requester, root, { primary, datacenter, token });
    // A primary with an older release may issue a certificate that cannot be verified against the
    // root, and would do so on every request. In that case keep the current certificate until it is
    // due for renewal.
    if (isInTime && !isFoundBelow(next, root)) return;
    await this.#commit(entryOf(replaceSigner, next));
    logger.info('this datacenter signs with an intermediate of its own', { primary });
  }

  /** Issues the signing certificate of another datacenter. */
  async signIntermediate(request: SigningRequest): Promise<string> {
    const state = this.#options.state();
    const { signIntermediate } = await withLibrary(() => import('./intermediate.js'));
    return await signIntermediate(request, {
      root: activeRoot(state),
      signer: treeOf(state, signerTable).get(''),
      settings: authoritySettings(state),
      nowMs: this.#options.clock.wallMs(),
    });
  }

  #otherPrimary(): string | undefined {
    const { state, config } = this.#options;
    const { record } = roleOf(state());
    return record === undefined || record.primary === config.datacenter
      ? undefined
      : record.primary;
  }

  /**
   * Changes the settings, and makes a new root if the request demands one or the new settings need
   * one.
   */
  async configure(change: AuthorityChange): Promise<Record<string, never>> {
    const { settings, isTest } = change;
    const problem = (isTest ? testSettingsProblem : settingsProblem)(settings);
    if (problem !== undefined) throw new RequestError('INVALID', problem);
    const primary = this.#otherPrimary();
    const bringsRoot = change.privateKeyPem !== '' || change.rootPem !== '';
    if (primary !== undefined && (change.isRootWanted || bringsRoot)) {
      const text = `the root is made in the primary datacenter "${primary}": ask there, with -datacenter=${primary}`;
      throw new RequestError('INVALID', text);
    }
    await this.found();
    await this.#inTurn(async () => {
      if (this.#otherPrimary() === undefined) await this.#replaceRoot(change);
      if (!isSameSettings(authoritySettings(this.#options.state()), settings)) {
        await this.#commit(entryOf(configureAuthority, settings));
      }
    });
    return {};
  }

  /**
   * Makes a new root if the request demands one, supplies a different one, or names another type or
   * size of key.
   */
  async #replaceRoot(change: AuthorityChange): Promise<void> {
    const state = this.#options.state();
    const { settings, isForced } = change;
    const trustDomain = trustDomainOf(state);
    const own = await ownRoot(change, trustDomain, this.#options.clock.wallMs());
    const former = activeRoot(state);
    const { keyType, keyBits } = settings;
    const isOther =
      own === undefined
        ? former?.keyType !== keyType || former.keyBits !== keyBits
        : own.certificatePem !== former?.certificatePem;
    if (change.isRootWanted || isOther) {
      await this.#activate({ trustDomain, settings, own, isForced });
    }
  }

  async #activate(wanted: {
    readonly trustDomain: string;
    readonly settings: AuthoritySettings;
    readonly own: KeyedCertificate | undefined;
    readonly isForced?: boolean;
  }): Promise<void> {
    const state = this.#options.state();
    const { clock, logger } = this.#options;
    const former = activeRoot(state);
    const { makeRoot } = await withLibrary(() => import('./make-root.js'));
    const atMs = clock.wallMs();
    const signer = treeOf(state, signerTable).get('');
    const made = await makeRoot(wanted, { signer, roots: trustedRoots(state) }, atMs);
    const input = { ...made, formerId: former?.id ?? '', atMs };
    const isShared = await this.#share(rootWrite, input);
    await this.#commit(
      isShared ? entryOf(replaceSigner, made.signer) : entryOf(activateRoot, input),
    );
    if (former !== undefined) {
      logger.info('root certificate replaced', { former: former.id, root: made.root.id });
    }
  }

  async #look(): Promise<void> {
    const { state, clock, isLeading } = this.#options;
    const root = activeRoot(state());
    if (!isLeading() || root === undefined) return;
    const primary = this.#otherPrimary();
    if (primary !== undefined) {
      await this.#inTurn(() => this.#takeIntermediate(primary));
      return;
    }
    await this.#inTurn(() => this.#succeed());
    const { leafTtlMs } = authoritySettings(state());
    // Forget a former root two leaf lifetimes after it was replaced. Its certificates have expired
    // after one lifetime; the second allows for clocks that differ.
    const endMs = clock.wallMs() - 2 * leafTtlMs;
    const ids = trustedRoots(state())
      .filter(({ isActive, replacedAtMs }) => !isActive && replacedAtMs < endMs)
      .map(({ id }) => id);
    if (ids.length === 0) return;
    const isShared = await this.#share(forgettingWrite, { ids });
    if (!isShared) await this.#commit(entryOf(forgetRoots, { ids }));
  }

  /**
   * Makes a new root if this datacenter has become the primary and does not hold the key of the
   * active root.
   */
  async #succeed(): Promise<void> {
    const state = this.#options.state();
    const root = activeRoot(state);
    // The following check for the root's key is only correct after all earlier changes have
    // finished: while a new root is being made, the state already has the root, but not yet its
    // key.
    if (root === undefined) return;
    if (treeOf(state, signerTable).get('')?.certificatePem === root.certificatePem) return;
    const { trustDomain } = root;
    const settings = authoritySettings(state);
    await this.#activate({ trustDomain, settings, own: undefined, isForced: true });
  }

  /**
   * Writes a change of the roots as global data, which reaches all datacenters.
   * @returns false, without writing anything, if there is no federation.
   */
  async #share<Input, Value>(write: OwnWrite<Input, Value>, input: Input): Promise<boolean> {
    if (!isFederated(this.#options.state())) return false;
    accepted((await this.#options.writeGlobally(write, input)).answer);
    return true;
  }

  async #commit(entry: Uint8Array): Promise<void> {
    const result = await this.#options.propose(entry);
    if (result.type === 'failure') throw new RequestError('INTERNAL', result.message);
  }

  async #inTurn(change: () => Promise<void>): Promise<void> {
    const turn = this.#changing.then(change);
    this.#changing = turn.catch(() => undefined);
    await turn;
  }
}

function trustDomainOf(state: State): string {
  return activeRoot(state)?.trustDomain ?? '';
}

function isSameSettings(one: AuthoritySettings, other: AuthoritySettings): boolean {
  const names = Object.keys(defaultAuthority) as (keyof AuthoritySettings)[];
  return names.every((name) => one[name] === other[name]);
}

async function ownRoot(
  { privateKeyPem, rootPem, settings }: AuthorityChange,
  trustDomain: string,
  nowMs: number,
): Promise<KeyedCertificate | undefined> {
  if (privateKeyPem === '' && rootPem === '') return undefined;
  const { rootOf } = await withLibrary(() => import('./make-root.js'));
  return await rootOf(
    { privateKeyPem, rootPem, trustDomain },
    { nowMs, ttlMs: settings.rootTtlMs },
  );
}
