/**
 * How far a server has come in its group:
 *
 * - `new`: no leader has written to its log, so no leader counts on its disk.
 * - `led`: a leader has written to its log.
 * - `working`: also, the group has begun to take commands.
 */
export type Stage = 'new' | 'led' | 'working';

export const STAGES: readonly Stage[] = ['new', 'led', 'working'];

/** The facts that a member announces of its server in one group. */
export interface Server {
  /** Lives and dies with the server's directory. */
  readonly id: string;
  /** The number of starts from this directory. */
  readonly startCount: number;
  readonly expect: number;
  /** The ids of the group's first voters, joined by dots. Undefined until it has entered a group. */
  readonly group: string | undefined;
  readonly stage: Stage;
  /** The last recovery of the group that this server has followed. */
  readonly recovery: Recovery | undefined;
  /** With `restoreFrom`, until it has entered a group: the start of its file's checksum. */
  readonly backup?: string | undefined;
}

/** The `expect` of a server with the role `copy`. */
export const COPY_EXPECT = 0;

/** The `backup` of a server that has the option, but not the file. */
export const NO_BACKUP_FILE = 'none';

/** The group that a server announces while it waits for a restore. */
export const AWAITED_GROUP = 'restore';

/** The facts that a server keeps in its directory. */
export interface OwnServer extends Server {
  /** The last values of `recover` that it has used or refused. */
  readonly spentRecovers: readonly string[];
  /** The end of its log when it began a recovery that `recovery` does not record yet. */
  readonly recoveringFrom: LogPosition | undefined;
  readonly hasBeenReady: boolean;
  /** The newest commands that the group has skipped, by their values of `recover`. */
  readonly skipped: readonly string[];
  /** The group whose log it has begun to make from a backup, and has not entered. */
  readonly preparedGroup?: string | undefined;
  /** Set from its part in a restore until the program calls `finishRestore`. */
  readonly isRestorePending?: true | undefined;
}

/** A server that has entered a group. */
export type GroupedServer = OwnServer & { readonly group: string };

/** The last entry of a log. */
export interface LogPosition {
  readonly term: number;
  readonly index: number;
}

/** The advice for a server that must give up its log. It destroys nothing. */
export const START_ANEW = 'move its directory aside, and restart it';

/** A restart of a group from the log of one server, after the loss of its majority. */
export interface Recovery {
  /** The server whose log was taken. */
  readonly id: string;
  /** 1 for the group's first recovery. */
  readonly count: number;
  /** Every entry of this or a later term comes after the recovery. */
  readonly term: number;
  /** The end of the log that was taken. Directories of release 0.4 lack it. */
  readonly from?: LogPosition | undefined;
  /** The group has had enough voters since, so it may have taken commands. */
  readonly isComplete?: boolean | undefined;
}

/** One process, as gossip shows it. `server`, `failedAt` and `hasWatchers` are those of one group. */
export interface Member {
  /** The address, as `host:port`. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** Tells this process from earlier ones at the same address. */
  readonly run: string;
  readonly status: 'alive' | 'left' | 'failed';
  readonly server: Server | undefined;
  /** The value of `recover` for a command at which it has failed. It outlives `server`. */
  readonly failedAt?: string | undefined;
  /** It has opened the store, and its copy has stopped for a fault. */
  readonly hasStopped?: boolean;
  /** It has opened the store with the role `copy`. This outlives `server`. */
  readonly isCopy?: boolean | undefined;
  /** With a server in the store: the newest version of its commands that it applies. */
  readonly storeVersion?: number | undefined;
  /** Its program has turned the typed codec on. */
  readonly isTyped?: boolean;
  /** It runs `konsul-cluster serve`, so it owns no keys, has no methods, and never calls `replicate`. */
  readonly isStoreOnly?: boolean;
  /** It needs to learn of commits at once. */
  readonly hasWatchers?: boolean;
}

/** A member that has opened the group. */
export type ServerMember = Member & { readonly server: Server };

export function isServer(member: Member): member is ServerMember {
  return member.server !== undefined;
}

/** A copy has no directory, so no rule of founding, votes or recovery counts it. */
export function isCopy({ expect }: Server): boolean {
  return expect === COPY_EXPECT;
}

export function withoutCopies(members: readonly Member[]): readonly Member[] {
  return members.filter((member) => member.isCopy !== true);
}

export function isAlive(member: Member): boolean {
  return member.status === 'alive';
}

/**
 * Names the machine of a member. A machine gets one vote, or the workers of one machine could found
 * a group alone. On loopback each process counts, so that a group can be tried on one computer.
 */
export function machineOf(member: Member): string {
  return isOnLoopback(member) ? member.name : member.host;
}

export function isOnLoopback({ host }: Member): boolean {
  return host === '127.0.0.1' || host === '::1';
}

/**
 * The servers of a group by their ids. Of two members with one id the living one counts, and
 * otherwise the later start, since gossip shows a killed process for some seconds.
 */
export function serversOf(members: readonly Member[], group: string): Map<string, ServerMember> {
  const servers = new Map<string, ServerMember>();
  const replaces = (one: ServerMember, other: ServerMember): boolean =>
    isAlive(one) === isAlive(other)
      ? one.server.startCount > other.server.startCount
      : isAlive(one);
  for (const member of members.filter(isServer)) {
    if (member.server.group !== group) continue;
    const other = servers.get(member.server.id);
    if (other === undefined || replaces(member, other)) servers.set(member.server.id, member);
  }
  return servers;
}

/** The servers with which `own` shares a log, itself included. */
export function serversWith(members: readonly Member[], own: Server): Map<string, ServerMember> {
  const servers = own.group === undefined ? [] : [...serversOf(members, own.group)];
  return new Map(servers.filter(([, { server }]) => !isRivalRecovery(own, server)));
}

/** The number of its group's recoveries that a server has followed. */
export function recoveryCountOf({ recovery }: Pick<Server, 'recovery'>): number {
  return recovery?.count ?? 0;
}

/** Whether two servers have followed recoveries that did not know of each other. */
export function isRivalRecovery({ recovery: one }: Server, { recovery: other }: Server): boolean {
  return one?.count === other?.count && one?.id !== other?.id;
}

/** Positive if the first log is newer, by Raft's rule for elections. */
export function compareLogs(one: LogPosition, other: LogPosition): number {
  return one.term - other.term || one.index - other.index;
}

/** Lists a few names for a message. */
export function someOf(names: readonly string[]): string {
  const shown = names.slice(0, 3).join(', ');
  return names.length > 3 ? `${shown} and ${names.length - 3} more` : shown;
}
