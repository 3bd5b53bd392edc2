/**
 * How far a server has come in its group:
 *
 * - `new`: no leader has written to its log, so no leader counts on its disk.
 * - `led`: a leader has written to its log.
 * - `working`: also, the group has begun to take commands.
 */
export type Stage = 'new' | 'led' | 'working';

export const STAGES: readonly Stage[] = ['new', 'led', 'working'];

/** The facts that a member announces once it has called `replicate`. */
export interface Server {
  /** Lives and dies with the server's directory. */
  readonly id: string;
  /** The number of starts from this directory. Of two members with one id, the later start counts. */
  readonly startCount: number;
  readonly expect: number;
  /** The ids of the group's first voters, joined by dots. Undefined until it has entered a group. */
  readonly group: string | undefined;
  readonly stage: Stage;
  /** The last recovery of the group that this server has followed. */
  readonly recovery: Recovery | undefined;
}

/** A restart of a group from the log of one server, after the loss of its majority. */
export interface Recovery {
  /** The server whose log was taken. */
  readonly id: string;
  /** 1 for the group's first recovery. */
  readonly count: number;
  /** Every entry of this or a later term comes after the recovery. */
  readonly term: number;
}

/** One process, as gossip shows it. */
export interface Member {
  /** The address, as `host:port`. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** Tells this process from earlier ones at the same address. */
  readonly run: string;
  readonly status: 'alive' | 'left' | 'failed';
  readonly server: Server | undefined;
}

/** A member that has called `replicate`. */
export type ServerMember = Member & { readonly server: Server };

export function isServer(member: Member): member is ServerMember {
  return member.server !== undefined;
}

export function isAlive(member: Member): boolean {
  return member.status === 'alive';
}

/**
 * Names the machine of a member. A machine gets one vote, or the workers of one machine could found
 * a group alone. On loopback each process counts, so that a group can be tried on one computer.
 */
export function machineOf({ host, name }: Member): string {
  return host === '127.0.0.1' || host === '::1' ? name : host;
}

/** The servers of a group by their ids. A restarted server replaces its earlier process. */
export function serversOf(members: readonly Member[], group: string): Map<string, ServerMember> {
  const servers = new Map<string, ServerMember>();
  for (const member of members.filter(isServer)) {
    const { id, startCount } = member.server;
    if (member.server.group !== group) continue;
    if (startCount > (servers.get(id)?.server.startCount ?? 0)) servers.set(id, member);
  }
  return servers;
}

/** Lists a few names for a message. */
export function someOf(names: readonly string[]): string {
  const shown = names.slice(0, 3).join(', ');
  return names.length > 3 ? `${shown} and ${names.length - 3} more` : shown;
}
