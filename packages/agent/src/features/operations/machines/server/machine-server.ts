import { isLiving } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import {
  bind,
  type FeatureServices,
  type ServerModule,
  type ServerParts,
} from '../../../../cluster/server-module.js';
import { fromByteString, tableKey } from '../../../../store/byte-string.js';
import { catalogServer, type MemberRule } from '../../../data/catalog/server/catalog-server.js';
import { serveUnauthenticated } from '../../../mesh/authority/server/certificate-handler.js';
import { ENROLMENT_PROTOCOL, machineEnrol } from '../endpoints.js';
import { enrolmentTable, machineNamed, machineTable } from '../table.js';
import { ConnectionGuard } from './connection-guard.js';
import { Enroller } from './enroller.js';
import { announceFile, outdatedOf } from './file-tags.js';
import { enrollingFile } from './machine-log.js';
import { followedMember, isEnrolling } from './member-rule.js';
import { NameKeeper } from './name-keeper.js';
import { operatorAnswers } from './operator-answers.js';
import { RefusedMachines } from './refused-machines.js';

export interface MachineServer extends ServerModule, Pick<FeatureServices, 'callerGuard'> {
  /** Why machines with this name do not get in. Only the leader knows of any. */
  refusalsOf(name: string): readonly string[];
  /** When the name of a silent machine is free; undefined for any other name. */
  waitFor(name: string): string | undefined;
  /** Whether a member counts as no node, because it has not enrolled. */
  isShutOut(member: PoolMember): boolean;
}

/** Enrols machines, keeps their names, and shuts out those that have lost their record. */
export function machineServer(server: ServerParts): MachineServer {
  const { context, holder, listener } = server;
  const names = new NameKeeper(server);
  const enroller = new Enroller(server, names);
  const refused = new RefusedMachines(context);
  const callerGuard = new ConnectionGuard(() => holder.state, context.config);
  const catalog = server.use(catalogServer);
  // A backup can bring machines to servers that enrol none, and so would never free their names.
  const followed: MemberRule = (member) =>
    enrollingFile(server) === undefined && !isEnrolling(member)
      ? member
      : followedMember(member, holder.state, server.isBelieved);
  catalog.follow(followed);
  server.members.index(outdatedOf);
  const stopListening = holder.onChanged((touched) => {
    if (touched === undefined) names.startOver();
    if (touched?.some(({ table }) => table === enrolmentTable.name) ?? true)
      callerGuard.changed(undefined);
    const keys = touched?.find(({ table }) => table === machineTable.name)?.keys;
    if (keys === undefined) return;
    callerGuard.changed(keys);
    // Gossip has no news about a member that waited for its enrolment, so nothing else registers it.
    const changed = keys.map((key) => fromByteString(key).replace(/\0$/, ''));
    catalog.compare(changed.map((name) => machineNamed(holder.state, name)?.name ?? name));
  });
  return {
    callerGuard,
    refusalsOf: (name) =>
      refused
        .list()
        .filter((row) => tableKey(row.name) === tableKey(name))
        .map(({ address, reason }) => `the agent at ${address}: ${reason}`),
    waitFor(name) {
      const machine = machineNamed(holder.state, name);
      if (machine === undefined || machine.askedAtMs === 0) return undefined;
      return `the machine that enrolled at ${machine.address} is silent, and ${names.whenFree(machine)}`;
    },
    isShutOut: (member) => isLiving(member) && followed(member) !== member,
    answers: [
      bind(machineEnrol, async (request, caller) => {
        const answer = await enroller.answer(request, caller);
        refused.note(request, answer);
        return answer;
      }),
      ...operatorAnswers(server, names, refused),
    ],
    connect(requests) {
      const service = { protocol: ENROLMENT_PROTOCOL, endpoint: machineEnrol.name };
      if (context.config.security !== undefined)
        serveUnauthenticated(service, listener, requests, context);
    },
    reloaded() {
      announceFile(server).catch((error: unknown) =>
        context.logger.warn('the new security file is not announced; reload again', { error }),
      );
      if (enrollingFile(server) === undefined) return;
      listener.hearStrangers?.();
      names.membersChanged([]);
    },
    begin: () => names.begin(),
    end: () => names.end(),
    membersChanged: () => names.membersChanged([]),
    clientsChanged: (clients) => names.membersChanged(clients),
    stop() {
      stopListening();
      names.stop();
    },
  };
}
