import { methodError } from '@konsul/rpc';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { isMalformed } from '../../../../store/codec.js';
import { flag, messageCodec, text, texts } from '../../../../store/message.js';
import { membersOf } from '../../../federation-members.js';
import { isByMember, proveMember } from '../../../global/federation/server/member-proof.js';
import { roleOf } from '../../../global/federation/table.js';
import { isTenant } from '../../../links/areas/trust.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import { hasHistory, type NameRecord } from '../record.js';
import type { Report } from '../report.js';
import type { Node } from './cluster-servers.js';
import type { Names } from './names.js';
import { ADMITTING_COUNT_MAX, parseRecords, parseReport } from './record-json.js';

interface Message {
  /** The receiver's node id, since another cluster may have got its address or its name. */
  readonly nodeId: string;
  readonly json: string;
  /** Proofs of membership, in Base64. */
  readonly seals: readonly string[];
  /** Asks for all records. Otherwise the answer has only those of the sent names. */
  readonly wantsAll: boolean;
  /** JSON. */
  readonly report: string;
  readonly reportSeals: readonly string[];
  /** Asks for a full report and no records. */
  readonly isQuestion: boolean;
}

const codec = messageCodec<Message>({
  json: text(1),
  seals: texts(2),
  wantsAll: flag(3),
  nodeId: text(4),
  report: text(5),
  reportSeals: texts(6),
  isQuestion: flag(7),
});

/** A rebuilt primary that others still check founds a federation of its own, for a short time. */
const REBUILD_MS = 60_000;

export interface Wants {
  readonly wantsAll: boolean;
  readonly isQuestion: boolean;
}

export interface Received extends Wants {
  readonly records: readonly NameRecord[];
  readonly believed: readonly NameRecord[];
  readonly report: Report;
  /** Whether the receiver has dialled the sender, or the sender has proven its membership. */
  readonly isReportBelieved: boolean;
}

/** Writes and reads the messages about names, with the rules on who may learn and say what. */
export class RecordMessages {
  readonly #server: ServerParts;
  readonly #names: Names;
  readonly #own: string;

  constructor(server: ServerParts, names: Names) {
    this.#server = server;
    this.#names = names;
    this.#own = server.context.config.datacenter;
  }

  /** Members know of each other. A hub hides other datacenters that it does not relay to. */
  mayLearn(peer: string, name: string): boolean {
    const { holder, use } = this.#server;
    const members = isTenant(holder.state, peer) ? [] : membersOf(holder.state);
    const areMembers = members.includes(peer) && members.includes(name);
    return peer === this.#own || areMembers || use(reachServer).mayLearn(peer, name);
  }

  /** The records that a datacenter may learn, and cannot get from its own gossip. */
  recordsFor(peer: string): readonly NameRecord[] {
    const { holder, use } = this.#server;
    const members = membersOf(holder.state);
    // Only a member that a spoke knows can vouch for its hub there.
    const isSpoke = members.includes(peer) && !use(reachServer).reach.isInWanPool(peer);
    return this.#names.core.names.records.filter((record) => {
      const { datacenter } = record;
      if (peer === this.#own || hasHistory(record)) return this.mayLearn(peer, datacenter);
      if (datacenter === this.#own || datacenter === peer) return false;
      return this.#isRelayed(peer, datacenter) || (isSpoke && members.includes(datacenter));
    });
  }

  /** A string that changes whenever messages that either side has ignored may have begun to count. */
  trustIn(node: Node): string {
    if (node.datacenter === this.#own) return String(this.#server.group.contact.periodCount);
    const { members = [], secrets = [] } = roleOf(this.#server.holder.state).record ?? {};
    return `${this.#names.isAdmitted(node)} ${members.includes(node.datacenter) && secrets[0]}`;
  }

  write(
    { datacenter: to, nodeId }: Node,
    records: readonly NameRecord[],
    wants: Wants,
  ): Uint8Array {
    const json = JSON.stringify(records);
    const report = JSON.stringify(this.#reportFor(to, wants.isQuestion));
    const seal = (subject: string): readonly string[] =>
      proveMember(this.#server.holder.state, { from: this.#own, to, subject }).map((proof) =>
        Buffer.from(proof).toString('base64'),
      );
    const seals = records.length === 0 ? [] : seal(`names ${json}`);
    const reportSeals = seal(`report ${report}`);
    return codec.encode({ nodeId, json, seals, report, reportSeals, ...wants });
  }

  /** Throws if the bytes are malformed. */
  read({ datacenter }: Node, bytes: Uint8Array, isDialled: boolean): Received {
    const { holder, context } = this.#server;
    const message = codec.decode(bytes);
    if (isMalformed(message)) throw methodError('INVALID', message.reason);
    if (message.nodeId !== context.nodeId)
      throw methodError('INVALID', 'the records are meant for another server');
    const { wantsAll, isQuestion } = message;
    const records = parseRecords(message.json);
    const report = parseReport(message.report);
    const isProven = (subject: string, seals: readonly string[]): boolean => {
      const proofs = seals.map((seal) => Buffer.from(seal, 'base64'));
      return isByMember(holder.state, { from: datacenter, to: this.#own, subject }, proofs);
    };
    const read = { records, report, wantsAll, isQuestion };
    // Any client agent can call in a server's name. Only a dial checks the server's certificate.
    if (datacenter === this.#own)
      return { believed: isDialled ? records : [], isReportBelieved: isDialled, ...read };
    const isOpen = context.config.acl.isEnabled !== true;
    const isReportBelieved =
      isDialled || isOpen || isProven(`report ${message.report}`, message.reportSeals);
    if (isTenant(holder.state, datacenter)) {
      const own = { ...report, view: undefined };
      return { ...read, believed: [], report: own, isReportBelieved };
    }
    // A mere link gives no say about the members of a federation, or about third parties.
    const isOutsider = !membersOf(holder.state).includes(datacenter);
    const isSealed = isProven(`names ${message.json}`, message.seals);
    const believed = records.filter(
      (record) => isOpen || isSealed || (isOutsider && record.datacenter === datacenter),
    );
    return { believed, isReportBelieved, ...read };
  }

  #reportFor(peer: string, isFull: boolean): Report {
    const { clusterId, consensus, group, context, holder } = this.#server;
    const { core, facts } = this.#names;
    const { clock } = context;
    const { period } = group.contact;
    const isSettled = facts.federation() !== undefined || (period?.beganAgoMs ?? 0) > REBUILD_MS;
    const admittedBy = () =>
      core.own
        .admittedBy(clock.nowMs())
        .filter(({ datacenter }) => datacenter !== peer && this.mayLearn(peer, datacenter))
        .slice(0, ADMITTING_COUNT_MAX);
    return {
      clusterId: clusterId() ?? '',
      federationId:
        isTenant(holder.state, peer) || !isSettled ? '' : (roleOf(holder.state).record?.id ?? ''),
      hasLeader: consensus.isLeaderKnown,
      period: isFull || peer === this.#own ? period : undefined,
      admittedBy: isFull ? admittedBy() : undefined,
      isCopy: core.own.isCopy || undefined,
      view: peer === this.#own ? undefined : core.names.get(peer).viewAt(clock.wallMs()),
    };
  }

  #isRelayed(peer: string, datacenter: string): boolean {
    return datacenter !== peer && this.#server.use(reachServer).reach.mayRelay(peer, datacenter);
  }
}
