import { createHash } from 'node:crypto';
import { randomUuid } from '@konsul/runtime/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { SecurityFile } from '../../../../config/security-file-fields.js';
import { isSameSecret } from '../../../../kit/same-secret.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { foldCase, tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { tokensOf } from '../../../access/acl/lookup.js';
import { nodeTable } from '../../../data/catalog/table.js';
import { certifyClient } from '../../../mesh/authority/server/authority-server.js';
import { confirmMachine, enrolMachine } from '../commands.js';
import type { EnrolmentAnswer, EnrolmentRequest, RefusalKind } from '../messages.js';
import {
  enrolmentOf,
  type Machine,
  machineNamed,
  machineWithId,
  machineWithToken,
} from '../table.js';
import { digestOfName, markName } from './certificate-mark.js';
import { type FormerCertificate, formerCertificateOf } from './former-certificate.js';
import { requireFile, write, writeEnrolment } from './machine-log.js';
import type { NameKeeper } from './name-keeper.js';

/** A name becomes part of an access rule, in which these characters have a meaning. */
export const NODE_NAME: RegExp = /^[^"\\$%\p{Cc}]{1,255}$/u;
const NODE_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
const ADDRESS = /^[0-9a-z.:%_-]{1,255}$/i;
const SEED_LENGTH_MIN = 32;

const WRONG_SECRET =
  'the enrolment_secret in the security file of this agent is not the current one of the datacenter; give it the client file that "konsul machine replace-secret" has updated, and restart it or send it SIGHUP';

export function hashOfSecret(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

/** Answers the requests of machines for their tokens and certificates. */
export class Enroller {
  readonly #server: ServerParts;
  readonly #names: NameKeeper;

  constructor(server: ServerParts, names: NameKeeper) {
    this.#server = server;
    this.#names = names;
  }

  /** Rejects with a RequestError if the request is malformed, or needs a leader and there is none. */
  async answer(given: EnrolmentRequest, caller: RequestCaller): Promise<EnrolmentAnswer> {
    const file = requireFile(this.#server);
    const request = { ...given, nodeId: given.nodeId.toLowerCase() };
    const problem =
      caller.neighbour === undefined ? problemOf(request) : 'it is of another datacenter';
    if (problem !== undefined)
      throw new RequestError('INVALID', `the agent cannot enrol: ${problem}`);
    const newToken = newTokenOf(request);
    for (const token of [request.token, newToken]) {
      const machine = holderOf(this.#server.holder.state, token, request);
      if (machine !== undefined) return await this.#renew(machine, token, request);
    }
    if (!this.#server.consensus.isReadyLeader)
      throw new RequestError('NO_LEADER', 'No cluster leader');
    await writeEnrolment(this.#server);
    const refused = await this.#enrol(request, { file, caller, newToken });
    if (refused !== undefined) return refused;
    const machine = holderOf(this.#server.holder.state, newToken, request);
    if (machine === undefined) return refusal('name', `"${request.name}" has just been taken`);
    return await this.#granted(machine, newToken, request);
  }

  async #renew(
    machine: Machine,
    token: string,
    request: EnrolmentRequest,
  ): Promise<EnrolmentAnswer> {
    const { name, address } = request;
    const { accessorId } = machine;
    if (address !== machine.address && this.#names.isSeen(machine)) {
      const text = `an agent with the token of "${name}" runs at ${machine.address}. If this data directory is a copy, empty it; a machine that has only moved is admitted automatically`;
      return refusal('name', text);
    }
    if (machine.askedAtMs !== 0 || address !== machine.address || name !== machine.name) {
      const nowMs = this.#server.context.clock.wallMs();
      await write(this.#server, confirmMachine, { accessorId, name, address, nowMs });
    }
    return await this.#granted(machine, token, request);
  }

  /** @returns the refusal, or undefined once the machine has its record. */
  async #enrol(
    request: EnrolmentRequest,
    by: { readonly file: SecurityFile; readonly caller: RequestCaller; readonly newToken: string },
  ): Promise<EnrolmentAnswer | undefined> {
    const { context, holder } = this.#server;
    const { config, clock, rng, logger } = context;
    const { name, nodeId, address } = request;
    const { state } = holder;
    const node = treeOf(state, nodeTable).get(tableKey(name));
    const former = formerCertificateOf(request, {
      file: by.file,
      datacenter: config.datacenter,
      domain: config.domain,
      address: node?.address ?? address,
      nowMs: clock.wallMs(),
    });
    const hasSecret = isValidSecret(request.enrolmentSecret, state, by.file, clock.wallMs());
    const isLetIn = hasSecret || (isForgotten(former, state) && !isReplacedHere(state));
    // Only a former holder learns of a bar without the secret.
    const bar = isLetIn || former !== undefined ? this.#names.barOf(name) : undefined;
    if (bar !== undefined) return refusal('name', bar);
    if (!isLetIn) return refusal('secret', WRONG_SECRET);
    if (treeOf(state, nodeTable, 'id').get(tableKey(name)) && tableKey(name) !== tableKey(nodeId))
      return refusal('name', `"${name}" is the id of another node; choose another node_name`);
    const known = machineNamed(state, name);
    const isHolder =
      known === undefined
        ? [nodeId, ''].includes(node?.id.toLowerCase() ?? '') &&
          ownsUnenrolled(request, { former, state, caller: by.caller })
        : former?.mark?.accessorId === known.accessorId && known.nodeId === nodeId;
    const obstacle =
      (await this.#claimId(request)) ??
      (isHolder ? undefined : await this.#names.claim(name, nodeId, address));
    if (obstacle !== undefined) return refusal('name', obstacle);
    await write(this.#server, enrolMachine, {
      name,
      seenIndex: isHolder ? (known?.modifyIndex ?? 0) : 0,
      nodeId,
      address,
      datacenter: config.datacenter,
      accessorId: randomUuid(rng),
      secretId: by.newToken,
      nowMs: clock.wallMs(),
    });
    logger.info('a machine has enrolled', { node: name, address });
    return undefined;
  }

  /** The catalogue renames the node that has a newcomer's id, so that node must be gone, too. */
  async #claimId({ name, nodeId, address }: EnrolmentRequest): Promise<string | undefined> {
    const { state } = this.#server.holder;
    const other =
      machineWithId(state, nodeId)?.name ??
      treeOf(state, nodeTable, 'id').get(tableKey(nodeId))?.node;
    if (other === undefined || tableKey(other) === tableKey(name)) return undefined;
    const obstacle = await this.#names.claim(other, nodeId, address);
    return obstacle && `this agent has the node id of another node: ${obstacle}`;
  }

  async #granted(
    { name, accessorId, createIndex: index }: Machine,
    token: string,
    request: EnrolmentRequest,
  ): Promise<EnrolmentAnswer> {
    const server = this.#server;
    const dnsToken = requireFile(server).dns_token ?? '';
    const answer = { refusal: '', reason: '', token, dnsToken, certificatePem: '' };
    if (token === request.token && !request.isCertificateDue) return answer;
    await writeEnrolment(server);
    const generation = enrolmentOf(server.holder.state)?.generation ?? '';
    const mark = { accessorId, index, generation, nameDigest: digestOfName(name) };
    const signing = { name: request.name, requestPem: request.requestPem };
    const marks = [markName(mark, server.context.config)];
    return { ...answer, certificatePem: await certifyClient(server, signing, marks) };
  }
}

function refusal(kind: RefusalKind, reason: string): EnrolmentAnswer {
  return { refusal: kind, reason, token: '', dnsToken: '', certificatePem: '' };
}

function problemOf({ name, nodeId, address, seed }: EnrolmentRequest): string | undefined {
  if (!NODE_NAME.test(name))
    return 'its node_name must have 1 to 255 characters, and none of " \\ $ % or a control character';
  if (!NODE_ID.test(nodeId)) return 'its node id is not a UUID';
  if (!ADDRESS.test(address)) return 'its address is malformed';
  return seed.length < SEED_LENGTH_MIN ? 'the seed of its token is too short' : undefined;
}

/**
 * A digest, so that a machine cannot choose the secret of another token as its own. It covers the
 * node, since copies of one disk may send the same seed.
 */
function newTokenOf({ name, nodeId, seed }: EnrolmentRequest): string {
  const digits = hashOfSecret(`machine token ${JSON.stringify([foldCase(name), nodeId, seed])}`);
  return digits.replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
}

/** The machine of a token, if the request names its node. */
function holderOf(state: State, secret: string, request: EnrolmentRequest): Machine | undefined {
  const token = tokensOf(state).bySecret(secret);
  const machine = token && machineWithToken(state, token.accessorId);
  if (machine === undefined || machine.nodeId !== request.nodeId) return undefined;
  return tableKey(machine.name) === tableKey(request.name) ? machine : undefined;
}

function isValidSecret(secret: string, state: State, file: SecurityFile, nowMs: number): boolean {
  const { secretHash = '', formerSecrets = [] } = enrolmentOf(state) ?? {};
  if (secretHash === '') return isSameSecret(secret, file.enrolment_secret ?? '');
  const kept = formerSecrets.filter(({ untilMs }) => nowMs < untilMs).map(({ hash }) => hash);
  const shown = hashOfSecret(secret);
  return [secretHash, ...kept].some((hash) => isSameSecret(shown, hash));
}

/** Whether a certificate is that of a machine which enrolled before the datacenter lost its data. */
function isForgotten(former: FormerCertificate | undefined, state: State): boolean {
  return former?.mark !== undefined && former.mark.generation !== enrolmentOf(state)?.generation;
}

function isReplacedHere(state: State): boolean {
  return enrolmentOf(state)?.isReplacedHere === true;
}

/** Whether the caller has spoken for a node that has no record, by its certificate or by a token. */
function ownsUnenrolled(
  { name, formerToken }: EnrolmentRequest,
  by: {
    readonly former: FormerCertificate | undefined;
    readonly state: State;
    readonly caller: RequestCaller;
  },
): boolean {
  const { former, state, caller } = by;
  if (former !== undefined && (former.mark === undefined || isForgotten(former, state)))
    return true;
  const known = treeOf(state, nodeTable).get(tableKey(name));
  if (known === undefined) return false;
  try {
    const may = caller.permissionsOf?.(formerToken);
    return may?.({ resource: 'node', name: known.node, access: 'write' }) === true;
  } catch (error) {
    if (error instanceof RequestError) return false;
    throw error;
  }
}
