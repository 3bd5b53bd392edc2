import { methodError } from '@konsul/rpc';
import { backoffMs } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { treeOf } from '../../../../store/state.js';
import { membersOf } from '../../../federation-members.js';
import { areaTable } from '../../../links/areas/table.js';
import { NAMES_METHOD } from '../../../links/tenants/server/tenant-port-guard.js';
import type { Confirmations } from '../endpoints.js';
import { isSameRecord, mergeRecords, type NameRecord } from '../record.js';
import type { Report, TimedReport } from '../report.js';
import {
  type Announced,
  announcedBy,
  linkedServers,
  type Node,
  peerOf,
} from './cluster-servers.js';
import type { Names } from './names.js';
import { PROBE_TIMEOUT_MS } from './probe.js';
import type { Received, RecordMessages } from './record-messages.js';

const DEADLINE_MS = 30_000;
const RETRY = { minMs: 500, maxMs: 10_000 };
/** A server that no pool lists is told of changes for this long. It repeats its join sooner. */
const UNLISTED_MS = 90_000;
const UNLISTED_COUNT_MAX = 1024;
const QUESTION = { wantsAll: true, isQuestion: true };

interface Contact {
  announced: Announced;
  /** For a server that no pool lists. */
  keptUntilMs: number;
  /** The version of each record that it has been sent, or has sent. */
  readonly offered: Map<string, NameRecord>;
  /** The time of the operator's choice that it holds for each name. */
  readonly choices: Map<string, number | undefined>;
  trust: string | undefined;
  wantsAll: boolean;
  /** Whether a report of it was believed. It gets no records before that. */
  hasReported: boolean;
  /** While a call or the pause after a failure lasts. */
  isBusy: boolean;
  failureCount: number;
  /** The inputs for which it was last found to lack nothing. */
  upToDateFor?: readonly unknown[];
}

/**
 * Exchanges records with the servers of this datacenter and of linked ones: all at the first contact,
 * and then each change. Each message has a report. Nothing is sent while nothing changes.
 */
export class RecordExchange {
  readonly #server: ServerParts;
  readonly #names: Names;
  readonly #messages: RecordMessages;
  readonly #reviewSoon: () => void;
  readonly #contacts = new Map<string, Contact>();
  #listedCount = 0;
  /** The inputs that decide which records a server gets; replaced when one of them changes. */
  #inputs: readonly unknown[] = [];

  constructor(server: ServerParts, names: Names, messages: RecordMessages, reviewSoon: () => void) {
    this.#server = server;
    this.#names = names;
    this.#messages = messages;
    this.#reviewSoon = reviewSoon;
  }

  /** Includes a server that no pool may list. */
  meet(announced: Announced, wantsAll: boolean = false): void {
    const isNew = !this.#contacts.has(keyOf(nodeOf(announced)));
    if (isNew && this.#contacts.size - this.#listedCount >= UNLISTED_COUNT_MAX) return;
    const contact = this.#contactOf(announced);
    contact.keptUntilMs = this.#server.context.clock.nowMs() + UNLISTED_MS;
    contact.wantsAll ||= wantsAll;
    if (isNew || wantsAll) this.#reviewSoon();
  }

  /** Calls each server that lacks a record. */
  review(): void {
    const { context, lanServers, holder } = this.#server;
    const own = lanServers()
      .flatMap((member) => announcedBy(member) ?? [])
      .filter(({ server }) => server.id !== context.nodeId)
      .map((one) => ({ ...one, server: { ...one.server, gateways: [], isDialOnly: false } }));
    const all = [...own, ...linkedServers(this.#server)];
    const listed = new Set(all.map((announced) => this.#contactOf(announced)));
    this.#listedCount = listed.size;
    const { state } = holder;
    const inputs = [
      this.#names.core.names.records,
      treeOf(state, areaTable),
      membersOf(state).join(),
      listed.size,
    ];
    if (inputs.some((input, at) => input !== this.#inputs[at])) this.#inputs = inputs;
    for (const [key, contact] of this.#contacts) {
      if (listed.has(contact) || context.clock.nowMs() < contact.keptUntilMs) this.#offer(contact);
      else this.#contacts.delete(key);
    }
  }

  /** Asks one server of a cluster for its report. Rejects if it gives none for that cluster. */
  async ask(announced: Announced): Promise<TimedReport> {
    const { connections, context } = this.#server;
    const { datacenter, server, clusterId = '' } = announced;
    const node = nodeOf(announced);
    const peer = peerOf(this.#server, datacenter, server);
    const limits = { timeoutMs: PROBE_TIMEOUT_MS };
    const body = this.#messages.write(node, [], QUESTION);
    const answer = await connections.call(peer, NAMES_METHOD, body, limits);
    const report = this.#take(node, this.#messages.read(node, answer, true), clusterId);
    if (report.clusterId !== clusterId) throw new Error('the server has another cluster');
    const receivedMs = context.clock.nowMs();
    // No pool may list this server, and it must still hear of an operator's choice.
    if (this.#names.core.names.get(datacenter).statusOf(clusterId)) this.meet(announced);
    return { receivedMs, ...report };
  }

  /** Answers a call of {@link NAMES_METHOD}. */
  answer(node: Node, body: Uint8Array): Uint8Array {
    const { datacenter, nodeId } = node;
    const contact = this.#contacts.get(keyOf(node));
    const received = this.#messages.read(node, body, false);
    const { isQuestion } = received;
    // A datacenter that refuses this cluster is in none of its pools, and must be able to ask it.
    if (contact === undefined && !isQuestion) {
      this.#reviewSoon();
      if (this.#names.core.names.get(datacenter).clusterOfNode(nodeId) === undefined)
        throw methodError('NOT_READY', 'gossip has not announced the caller', { isNotRun: true });
    }
    this.#take(node, received);
    const isOwn = datacenter === this.#server.context.config.datacenter;
    if (isOwn && contact !== undefined && received.records.some((one) => this.#isNews(one))) {
      contact.wantsAll = true;
      this.#reviewSoon();
    }
    const sent = new Set(received.records.map((record) => record.datacenter));
    const records = (isQuestion ? [] : this.#messages.recordsFor(datacenter)).filter(
      (record) => received.wantsAll || sent.has(record.datacenter),
    );
    return this.#messages.write(node, records, { wantsAll: false, isQuestion });
  }

  /** Which of these datacenters hold the present choice for a name, in their admitted cluster. */
  confirmations(name: string, datacenters: readonly string[]): Confirmations {
    const chosenMs = this.#names.core.names.get(name).record.choice?.atMs;
    const holding = [...this.#contacts.values()]
      .filter(({ choices }) => choices.get(name) === chosenMs)
      .map(({ announced }) => announced)
      .filter((announced) => this.#names.isAdmitted(nodeOf(announced)))
      .map(({ datacenter }) => datacenter);
    return {
      confirmed: datacenters.filter((one) => holding.includes(one)),
      unconfirmed: datacenters.filter((one) => !holding.includes(one)),
    };
  }

  #contactOf(announced: Announced): Contact {
    const key = keyOf(nodeOf(announced));
    const contact = this.#contacts.get(key) ?? {
      announced,
      keptUntilMs: 0,
      offered: new Map(),
      choices: new Map(),
      trust: undefined,
      wantsAll: false,
      hasReported: false,
      isBusy: false,
      failureCount: 0,
    };
    contact.announced = announced;
    this.#contacts.set(key, contact);
    return contact;
  }

  #offer(contact: Contact): void {
    const { announced, offered } = contact;
    if (contact.isBusy) return;
    const trust = this.#messages.trustIn(nodeOf(announced));
    // A datacenter that has never met another one has nothing to ask for.
    if (trust !== contact.trust && this.#names.core.names.records.length > 0) {
      Object.assign(contact, { trust, wantsAll: true });
      offered.clear();
    }
    if (!contact.wantsAll && contact.upToDateFor === this.#inputs) return;
    const all = contact.hasReported ? this.#messages.recordsFor(announced.datacenter) : [];
    const records = all.filter((record) => offered.get(record.datacenter) !== record);
    if (records.length > 0 || contact.wantsAll) void this.#call(contact, records);
    else contact.upToDateFor = this.#inputs;
  }

  async #call(contact: Contact, records: readonly NameRecord[]): Promise<void> {
    const { connections, context } = this.#server;
    const { announced, wantsAll, offered } = contact;
    const { datacenter, server } = announced;
    Object.assign(contact, { isBusy: true, wantsAll: false });
    for (const record of records) offered.set(record.datacenter, record);
    let pauseMs = 0;
    try {
      const node = nodeOf(announced);
      const body = this.#messages.write(node, records, { wantsAll, isQuestion: false });
      const peer = peerOf(this.#server, datacenter, server);
      const answer = await connections.call(peer, NAMES_METHOD, body, { timeoutMs: DEADLINE_MS });
      const received = this.#messages.read(node, answer, true);
      this.#take(node, received, wantsAll ? announced.clusterId : undefined);
      contact.failureCount = 0;
    } catch (error) {
      context.logger.debug('failed to exchange the known clusters', { server: server.name, error });
      for (const record of records) offered.delete(record.datacenter);
      contact.wantsAll ||= wantsAll;
      contact.failureCount += 1;
      pauseMs = backoffMs(contact.failureCount, RETRY);
    } finally {
      this.#names.after(pauseMs, () => {
        contact.isBusy = false;
        this.#reviewSoon();
      });
    }
  }

  /** @param askedId - the sender's cluster, if it was asked for all its records. */
  #take(node: Node, received: Received, askedId?: string): Report {
    const { names } = this.#names.core;
    const contact = this.#contacts.get(keyOf(node));
    const isOwn = node.datacenter === this.#names.facts.datacenter;
    if (contact && !contact.hasReported && received.isReportBelieved) {
      Object.assign(contact, { hasReported: true, upToDateFor: undefined });
      contact.offered.clear();
      this.#reviewSoon();
    }
    const senderId = askedId ?? names.get(node.datacenter).clusterOfNode(node.nodeId);
    const { report } = received;
    this.#takeReport(node, report, received.isReportBelieved);
    const isAdmitted = this.#names.isAdmitted(node);
    const isRecorded = isOwn || names.get(node.datacenter).statusOf(senderId) !== undefined;
    for (const record of isRecorded ? received.believed : []) {
      const isOfCopy = record.datacenter === node.datacenter && report.isCopy === true;
      if (isOwn) this.#names.step({ type: 'learned', record });
      else this.#names.step({ type: 'heard', record, isAdmitted, isOfCopy });
      const merged = names.get(record.datacenter).record;
      if (isSameRecord(merged, record)) contact?.offered.set(record.datacenter, merged);
    }
    for (const { datacenter, choice } of received.records) {
      const isChosen = names.get(datacenter).record.choice !== undefined;
      if (isChosen) contact?.choices.set(datacenter, choice?.atMs);
    }
    return report;
  }

  #takeReport({ datacenter, nodeId }: Node, report: Report, isBelieved: boolean): void {
    const { clusterId, group } = this.#server;
    const { period, view } = report;
    if (datacenter === this.#names.facts.datacenter) {
      if (isBelieved && period && report.clusterId === clusterId()) group.contact.addPeriod(period);
      return;
    }
    // A server speaks only for the cluster with which gossip has announced it.
    const cluster = this.#names.core.names.get(datacenter).find(report.clusterId);
    if (!cluster?.servers.some(({ id }) => id === nodeId)) return;
    if (isBelieved) this.#names.step({ type: 'reported', datacenter, report });
    else if (view && this.#names.isAdmitted({ datacenter, nodeId })) {
      const hasConflict = view.holderId !== clusterId() || view.isContested;
      if (hasConflict) this.#names.step({ type: 'doubted', datacenter });
    }
  }

  /** Each server has its own record of its own name, so only a decision in it is news. */
  #isNews(record: NameRecord): boolean {
    const known = this.#names.core.names.get(record.datacenter).record;
    if (record.datacenter !== this.#names.facts.datacenter || known.clusters.length === 0)
      return !isSameRecord(mergeRecords(known, record), known);
    return (record.choice?.atMs ?? 0) > (known.choice?.atMs ?? 0);
  }
}

function nodeOf({ datacenter, server }: Announced): Node {
  return { datacenter, nodeId: server.id };
}

function keyOf({ datacenter, nodeId }: Node): string {
  return `${datacenter} ${nodeId}`;
}
