import { createHash } from 'node:crypto';
import { type Cancel, type Clock, type Logger, within } from '@konsul/runtime/internal';
import type { DataDirectory } from '../../config/data-directory.js';
import { isRunning } from '../../features/data/catalog/local-services.js';
import { CONNECT_PROXY } from '../../features/data/catalog/mesh.js';
import { SIDECAR_CLOSED_PREFIX } from '../../features/data/catalog/reserved-names.js';
import {
  type OwnSidecars,
  type SidecarLink,
  tokenRefusal,
} from '../../features/operations/sidecars/agent/own-sidecars.js';
import type { SidecarStatus } from '../../features/operations/sidecars/endpoints.js';
import type { OwnProxiesOptions } from './own-proxies.js';
import { type KeptSidecar, SidecarFile } from './sidecar-file.js';
import { type Contact, type Presence, SidecarPresence } from './sidecar-presence.js';

const CHECK_TTL_MS = 365 * 24 * 3_600_000;
/** A built-in proxy calls every 10 s. */
const HEARTBEAT_LIFETIME_MS = 25_000;
/** Registrations are compared at most this often, since each result of a check is a change. */
const COMPARE_MS = 250;
/** The longest time for which a proxy stays open while its closure is written to the disk. */
const SAVE_WAIT_MS_MAX = 250;
const REASON_LENGTH_MAX = 300;
const SILENT_LISTENER =
  "a program listens on its port but has never called the agent, such as an Envoy with Consul's bootstrap";

export interface SidecarStatesOptions extends Pick<OwnProxiesOptions, 'local'> {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly dataDirectory: Pick<DataDirectory, 'path' | 'disk' | 'writes'> | undefined;
}

interface Entry {
  readonly presence: SidecarPresence;
  shown: Presence;
  sinceWallMs: number;
  cancelTimer: Cancel | undefined;
}

/**
 * Knows the state of each sidecar proxy of this machine. A closed one gets a critical check, which
 * takes it out of the lists of every caller and release. Like any check, that reaches the catalogue
 * with the agent's token if the service's own is refused.
 */
export class SidecarStates implements OwnSidecars {
  readonly #options: SidecarStatesOptions;
  readonly #file: SidecarFile;
  readonly #entries = new Map<string, Entry>();
  readonly #listeners = new Set<() => void>();
  #stopListening: Cancel | undefined;
  #cancelComparison: Cancel | undefined;
  #saving: Promise<void> | undefined;
  #isStopped = false;

  constructor(options: SidecarStatesOptions) {
    this.#options = options;
    this.#file = new SidecarFile(options.dataDirectory, options.logger);
  }

  /** Needs the registrations to be loaded. */
  async start(): Promise<void> {
    const { local } = this.#options;
    const kept = await this.#file.read();
    if (this.#isStopped) return;
    for (const former of kept) this.#entryOf(former.id, former);
    this.#stopListening = local.onChange(() => this.#compareSoon());
    this.#compare();
  }

  /** Comes before the end of the streams, so that the states stay as they are. */
  async stop(): Promise<void> {
    if (this.#cancelComparison !== undefined) this.#save();
    this.#isStopped = true;
    this.#stopListening?.();
    this.#cancelComparison?.();
    for (const { cancelTimer } of this.#entries.values()) cancelTimer?.();
    await this.#file.settled();
  }

  list(): readonly SidecarStatus[] {
    const { local } = this.#options;
    const listening = new Set<string>();
    for (const { type, status, serviceId } of local.checks().values())
      if (type === 'tcp' && status === 'passing') listening.add(serviceId);
    return Array.from(this.#entries, ([proxyId, { presence, shown, sinceWallMs }]) => {
      const service = local.services().get(proxyId)?.proxy?.destinationServiceName ?? '';
      const isStranger = presence.tokenHash === undefined && listening.has(proxyId);
      const state = isStranger ? { state: 'unknown', reason: SILENT_LISTENER } : shown;
      return { proxyId, service, sinceWallMs, ...state };
    });
  }

  hear(proxyId: string, token: string, refusal: string | undefined): void {
    const tokenHash = hashOf(token);
    const untilMs = this.#options.clock.nowMs() + HEARTBEAT_LIFETIME_MS;
    const reason = refusal === undefined ? undefined : tokenRefusal(refusal);
    this.#put(proxyId, tokenHash, { tokenHash, refusal: reason, isProven: !reason, untilMs });
  }

  link(proxyId: string, token: string): SidecarLink {
    const tokenHash = hashOf(token);
    const link: SidecarLink = {
      set: (state) => this.#put(proxyId, link, { ...state, tokenHash, untilMs: Infinity }),
      whenSaved: () => this.#saving,
      end: () => {
        this.#entries.get(proxyId)?.presence.end(link, this.#options.clock.nowMs());
        this.#update(proxyId);
      },
    };
    return link;
  }

  onChanged(listener: () => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  #put(id: string, key: unknown, contact: Contact): void {
    // An Envoy is refused at its deregistration, before the comparison has removed its entry.
    if (!this.#isProxy(id)) return;
    const presence = this.#entryOf(id)?.presence;
    const before = presence?.tokenHash;
    presence?.put(key, { ...contact, refusal: contact.refusal?.slice(0, REASON_LENGTH_MAX) });
    if (presence?.tokenHash !== before) this.#compareSoon();
    this.#update(id);
  }

  #isProxy(id: string): boolean {
    return this.#options.local.services().get(id)?.kind === CONNECT_PROXY;
  }

  #entryOf(id: string, former?: KeptSidecar): Entry | undefined {
    const { clock } = this.#options;
    if (this.#entries.has(id) || !this.#isProxy(id)) return this.#entries.get(id);
    const facts = former && { tokenHash: former.tokenHash, refusal: former.closed?.reason };
    const presence = new SidecarPresence(clock.nowMs(), facts);
    const sinceWallMs = former?.closed?.sinceWallMs ?? Math.round(clock.wallMs());
    const shown = presence.at(clock.nowMs());
    const entry: Entry = { presence, shown, sinceWallMs, cancelTimer: undefined };
    this.#entries.set(id, entry);
    this.#update(id);
    this.#changed();
    return entry;
  }

  #update(id: string): void {
    const { clock, logger } = this.#options;
    const entry = this.#entries.get(id);
    if (entry === undefined || this.#isStopped) return;
    const { presence, shown: before } = entry;
    const { state, reason } = presence.at(clock.nowMs());
    const { deadlineMs } = presence;
    entry.cancelTimer?.();
    entry.cancelTimer =
      deadlineMs === Infinity ? undefined : clock.schedule(deadlineMs, () => this.#update(id));
    // The first reason stays, so that a proxy which is refused again and again writes nothing.
    if (state === before.state) return;
    entry.shown = { state, reason };
    entry.sinceWallMs = Math.round(clock.wallMs());
    if (state === 'closed')
      logger.warn('a sidecar admits nobody, and leaves the mesh', { proxy: id, reason });
    else if (before.state === 'closed')
      logger.info('a sidecar is not closed', { proxy: id, state });
    if (state === 'closed') this.#saveClosure();
    this.#showCheck(id, entry.shown);
    this.#compareSoon();
    this.#changed();
  }

  #saveClosure(): void {
    const { clock } = this.#options;
    this.#save();
    const written = this.#file.written;
    if (written === undefined) return;
    const saving = within(clock, SAVE_WAIT_MS_MAX, written).then(() => {
      if (this.#saving === saving) this.#saving = undefined;
    });
    this.#saving = saving;
  }

  #compareSoon(): void {
    const { clock } = this.#options;
    if (this.#isStopped) return;
    this.#cancelComparison ??= clock.schedule(clock.nowMs() + COMPARE_MS, () => this.#compare());
  }

  /** Follows the registrations, and restores a check that a new registration has replaced. */
  #compare(): void {
    this.#cancelComparison?.();
    this.#cancelComparison = undefined;
    for (const id of this.#options.local.services().keys()) this.#entryOf(id);
    for (const [id, { shown, cancelTimer }] of this.#entries) {
      if (this.#isProxy(id)) {
        this.#showCheck(id, shown);
        continue;
      }
      cancelTimer?.();
      this.#entries.delete(id);
      this.#showCheck(id, { state: 'absent', reason: '' });
      this.#changed();
    }
    this.#save();
  }

  #save(): void {
    const kept = [...this.#entries].flatMap(([id, entry]): KeptSidecar | [] => {
      const { presence, shown, sinceWallMs } = entry;
      const { tokenHash } = presence;
      const closed = { reason: shown.reason, sinceWallMs };
      if (tokenHash === undefined) return [];
      return shown.state === 'closed' ? { id, tokenHash, closed } : { id, tokenHash };
    });
    this.#file.write(kept);
  }

  #showCheck(serviceId: string, { state, reason }: Presence): void {
    const { local, logger } = this.#options;
    const id = SIDECAR_CLOSED_PREFIX + serviceId;
    const known = local.checks().get(id);
    const changes: Promise<void>[] = [];
    if (state !== 'closed') {
      if (known?.serviceId === serviceId) changes.push(local.deregisterCheck(id));
    } else if (!isRunning(known) || known?.status !== 'critical') {
      const check = { id, serviceId, name: 'Sidecar closed by the agent', ttlMs: CHECK_TTL_MS };
      changes.push(
        local.registerCheck(check, local.tokenOf(serviceId) ?? ''),
        local.updateTtl(id, { status: 'critical', output: reason, isNews: true }),
      );
    }
    if (changes.length === 0) return;
    Promise.all(changes).catch((error: unknown) =>
      logger.warn('the check of a proxy was not updated', { proxy: serviceId, error }),
    );
  }

  #changed(): void {
    for (const listener of this.#listeners) listener();
  }
}

function hashOf(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}
