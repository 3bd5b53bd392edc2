import { type BoundEndpoint, bind, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { tableKey } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import { barName, liftBar, listServices, rotateSecret } from '../commands.js';
import {
  machineAllow,
  machineCheckRoots,
  machineList,
  machineListServices,
  machineReplaceSecret,
  machineRevoke,
  machineRotateSecret,
  machineServices,
} from '../endpoints.js';
import type { ListedMachine } from '../messages.js';
import { isReserved, listedServices } from '../rights.js';
import { type Machine, machineNamed, machineTable } from '../table.js';
import { hashOfSecret, NODE_NAME } from './enroller.js';
import { lacksOwnFile, outdatedRows } from './file-tags.js';
import { enrollingFile, requireFile, write, writeEnrolment } from './machine-log.js';
import type { NameKeeper } from './name-keeper.js';
import type { RefusedMachines } from './refused-machines.js';
import { checkRoots } from './root-check.js';

const SECRET_LENGTH_MIN = 32;
/** The name of one service; `*` would suggest a pattern. */
const SERVICE_NAME = /^[^\s"*/\\\p{Cc}]{1,255}$/u;

/** Answers the commands `machine ...` on the leader. */
export function operatorAnswers(
  server: ServerParts,
  names: NameKeeper,
  refused: RefusedMachines,
): readonly BoundEndpoint[] {
  const { holder, context } = server;
  return [
    bind(machineList, () => {
      const rows = treeOf(holder.state, machineTable).entries();
      const known = Array.from(rows, ({ value }) => rowOf(value, names, server));
      return [...known, ...refused.list(), ...outdatedRows(server)];
    }),
    bind(machineRevoke, ({ name }) => revoke(server, names, name)),
    bind(machineAllow, ({ name }) => allow(server, name)),
    bind(machineReplaceSecret, async (secret) => {
      requireFile(server);
      await writeEnrolment(server, hashOfNewSecret(secret));
      context.logger.info('the enrolment secret was replaced');
      return {};
    }),
    bind(machineRotateSecret, async ({ secret, keepFormerMs }) => {
      const fileSecretHash = hashOfSecret(requireFile(server).enrolment_secret ?? '');
      const secretHash = hashOfNewSecret(secret);
      await writeEnrolment(server);
      const nowMs = Math.floor(context.clock.wallMs());
      const formerUntilMs = nowMs + keepFormerMs;
      await write(server, rotateSecret, { secretHash, fileSecretHash, formerUntilMs, nowMs });
      context.logger.info('the enrolment secret was replaced', { keepFormerMs });
      return {};
    }),
    bind(machineCheckRoots, (roots) => checkRoots(server, roots)),
    bind(machineServices, () =>
      listedServices({ state: holder.state, inFile: enrollingFile(server)?.services ?? [] }),
    ),
    bind(machineListServices, async (change) => {
      requireFile(server);
      for (const name of change.names) {
        if (!SERVICE_NAME.test(name))
          invalid(`${JSON.stringify(name)} is not an exact service name`);
        if (isReserved(name)) invalid(`only servers register the service "${name}"`);
      }
      await writeEnrolment(server);
      await write(server, listServices, change);
      return {};
    }),
  ];
}

function hashOfNewSecret(secret: string): string {
  if (secret.trim().length < SECRET_LENGTH_MIN)
    invalid(`an enrolment secret has at least ${SECRET_LENGTH_MIN} characters`);
  return hashOfSecret(secret);
}

async function revoke(server: ServerParts, names: NameKeeper, name: string): Promise<boolean> {
  const { clock, logger } = server.context;
  requireFile(server);
  if (!NODE_NAME.test(name)) invalid(`${JSON.stringify(name)} is not a valid machine name`);
  if (names.isServers(name))
    invalid(`"${name}" is a server, which has the key of the CA and cannot be revoked`);
  const known = machineNamed(server.holder.state, name);
  await writeEnrolment(server);
  const bar = { name: known?.name ?? name, kind: 'revoked', nowMs: clock.wallMs() };
  await write(server, barName, bar);
  logger.warn('a machine was revoked', { node: bar.name });
  return known?.kind === 'enrolled';
}

async function allow(server: ServerParts, name: string): Promise<boolean> {
  requireFile(server);
  if (server.lanServers().some((member) => tableKey(member.name) === tableKey(name))) {
    invalid(
      `gossip lists "${name}" as a server; if it is permanently gone, first run "konsul force-leave -prune" with its name`,
    );
  }
  const known = machineNamed(server.holder.state, name);
  if (known === undefined || known.kind === 'enrolled') return false;
  await write(server, liftBar, { name, seenIndex: known.modifyIndex });
  return true;
}

function rowOf(machine: Machine, names: NameKeeper, server: ServerParts): ListedMachine {
  const { name, kind, nodeId, address, accessorId, sinceMs, askedAtMs } = machine;
  const row = { name, status: kind, nodeId, address, accessorId, sinceMs, reason: '' };
  if (kind === 'server' && lacksOwnFile(server, name))
    return { ...row, reason: 'it has not loaded the security file of its datacenter' };
  if (askedAtMs === 0) return row;
  return { ...row, status: 'silent', sinceMs: askedAtMs, reason: names.whenFree(machine) };
}

function invalid(text: string): never {
  throw new RequestError('INVALID', text);
}
