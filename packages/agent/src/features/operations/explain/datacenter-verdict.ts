import { type BrokenLink, describeLinks, type ServerReport } from '../autopilot/endpoints.js';
import { type Cause, causeTable, causeText } from './causes.js';
import { type LostServer, lostServerCause } from './lost-servers.js';
import { countOf, type Verdict, type VerdictStep } from './verdict.js';

type Server = Pick<ServerReport, 'name' | 'address' | 'status' | 'isVoter' | 'isHealthy'> &
  Partial<Pick<ServerReport, 'isStandby'>> & { readonly isDiskStalled?: boolean };

/** The part of autopilot's report that a verdict depends on. */
export interface RaftGroup {
  readonly servers: readonly Server[];
  readonly warnings: readonly string[];
  readonly placementWarnings?: readonly string[];
  readonly brokenLinks?: readonly BrokenLink[];
  /** Broken links make it lower than the number of healthy voters suggests. */
  readonly failureTolerance?: number;
  /** The failed servers that autopilot has removed, and so does not report. */
  readonly lost?: readonly LostServer[];
}

const RECOVER: VerdictStep = {
  text: 'Only if they are permanently lost, run this on one remaining server. Writes that it has not received are lost, and if the others still run behind a broken link, you get two clusters.',
  command: 'konsul cluster recover',
};

/**
 * Judges whether a datacenter has a leader, and how many more servers may fail.
 *
 * @param hasLeader undefined if no server answers.
 * @param group undefined if the caller may not see the servers, or their report is missing.
 */
export function datacenterVerdict(hasLeader: boolean | undefined, group?: RaftGroup): Verdict {
  if (hasLeader === undefined) {
    return verdict('critical', 'No server answers', 'Reads and writes from here probably fail.', [
      step('Start the servers, or repair the connection between them and this agent.'),
    ]);
  }
  const voters = votersOf(group);
  if (!hasLeader) return leaderless(voters);
  const led = withLost(withLeader(voters, standbysOf(group)), group?.lost ?? []);
  if (group?.brokenLinks?.length && spareAmong(voters) > 0) return withBrokenLinks(led, group);
  if (led.status !== 'passing' || group === undefined) return led;
  const warned = (reason: string): Verdict => ({
    ...led,
    status: 'warning',
    title: `${led.title}, but ${reason}`,
  });
  if (group.warnings.length > 0) return warned('the leader changes often');
  return group.placementWarnings?.length ? warned('zones or versions need attention') : led;
}

/** The verdict on a datacenter without a leader, in which starting or recovering servers would not help. */
export function blockedVerdict(obstacles: readonly Cause[]): Verdict {
  const detail = `There is no leader, because ${obstacles.map(causeText).join(', and ')}.`;
  const fixes = new Set(obstacles.map(({ cause }) => causeTable[cause].cure));
  return verdict('critical', 'Nothing can be written', detail, [...fixes].map(step));
}

/** The verdict of a datacenter whose leader is refused by most of the former voters. */
export function splitVerdict(): Verdict {
  const detail = 'The leader lacks committed writes of most servers, so answers can miss data.';
  const fix = step(causeTable['leader-lacks-writes'].cure);
  return verdict('critical', 'The servers have different data', detail, [fix]);
}

/** How many more voters may fail before writes stop; undefined if no voter is known. */
export function spareCountOf(group: RaftGroup | undefined): number | undefined {
  const voters = votersOf(group);
  return voters.length === 0 ? undefined : (group?.failureTolerance ?? spareAmong(voters));
}

/**
 * The causes behind a warning of {@link datacenterVerdict} about a datacenter with a leader.
 *
 * @param found the causes that probes have found. Their servers get no second cause.
 */
export function groupCauses(
  datacenter: string,
  group: RaftGroup | undefined,
  found: readonly Cause[],
): readonly Cause[] {
  const voters = votersOf(group);
  const explained = new Set(found.map(({ subject }) => subject));
  const causes = [...voters, ...standbysOf(group)]
    .filter(({ isHealthy }) => !isHealthy)
    .filter(({ name }) => !explained.has(name) && !explained.has(`${name}.${datacenter}`))
    .map(
      ({ name, address, status }): Cause => ({
        cause: 'server-unhealthy',
        subject: name || address,
        evidence: [`its status in the gossip pool is ${status}`],
      }),
    );
  causes.push(...(group?.lost ?? []).map(lostServerCause));
  if (voters.length > 1 && spareAmong(voters) === 0)
    causes.push({ cause: 'no-spare-server', subject: datacenter, evidence: [quorumText(voters)] });
  if (group?.brokenLinks?.length) {
    const evidence = group.brokenLinks.map(
      ({ from, to, failure }) => `${from} cannot call ${to} at ${failure}`,
    );
    causes.push({ cause: 'servers-cut', subject: datacenter, evidence });
  }
  if (group !== undefined && group.warnings.length > 0)
    causes.push({ cause: 'frequent-elections', subject: datacenter, evidence: group.warnings });
  if (group?.placementWarnings?.length)
    causes.push({
      cause: 'server-placement',
      subject: datacenter,
      evidence: group.placementWarnings,
    });
  return causes;
}

function leaderless(voters: readonly Server[]): Verdict {
  const title = 'Nothing can be written';
  if (voters.length === 0) {
    const steps = [step('Start the missing servers.'), RECOVER];
    return verdict('critical', title, 'The datacenter has no leader.', steps);
  }
  const lost = voters.filter(({ status }) => status !== 'alive');
  const upCount = voters.length - lost.length;
  const needed = majorityOf(voters);
  const counted = `${upCount} of ${countOf(voters.length, 'server')} ${upCount === 1 ? 'is' : 'are'} up`;
  if (upCount >= needed) {
    const detail = `${counted}, which is enough. They are choosing a leader; that takes some seconds.`;
    return verdict('critical', `${title} at the moment`, detail, [
      step('If this lasts, check whether the servers reach each other on their server port.'),
    ]);
  }
  const detail = `${counted}, and ${needed} are needed. Reads still work, but may be old.`;
  const steps = [step(`Start these servers again: ${namesOf(lost)}.`), RECOVER];
  return verdict('critical', title, detail, steps);
}

function withLeader(voters: readonly Server[], standbys: readonly Server[]): Verdict {
  // No write is tried, and a fault such as a full disk can refuse writes although there is a leader.
  const title = 'There is a leader';
  if (voters.length === 0)
    return verdict('passing', title, 'The health of the servers was not checked.');
  const steps = repairsOf([...voters, ...standbys].filter(({ isHealthy }) => !isHealthy));
  const isWhole = steps.length === 0;
  if (voters.length === 1) {
    const detail = `There is one ${standbys.length === 0 ? 'server' : 'voter'}. If it fails, nothing can be written.`;
    return verdict(isWhole ? 'passing' : 'warning', title, detail, steps);
  }
  if (healthyAmong(voters) < majorityOf(voters)) {
    // The leader steps down if they are lost, but gossip alone may be wrong about them.
    const detail = `A leader is still known, but only ${quorumText(voters)}.`;
    return verdict('warning', 'Writes may have stopped', detail, steps);
  }
  const spare = spareAmong(voters);
  if (spare === 0) {
    return verdict(
      'warning',
      'The next server failure stops all writes',
      `There is still a leader: ${quorumText(voters)}.`,
      isWhole ? [step('Add a server: three servers tolerate one failure.')] : steps,
    );
  }
  const detail = `The datacenter survives the loss of ${countOf(spare, isWhole ? 'server' : 'more server')}.`;
  const readyCount = healthyAmong(standbys);
  const reserve =
    readyCount === 0 ? '' : ` ${countOf(readyCount, 'standby server')} can replace failed voters.`;
  return verdict(isWhole ? 'passing' : 'warning', title, `${detail}${reserve}`, steps);
}

function withLost(led: Verdict, lost: readonly LostServer[]): Verdict {
  const missing = lost.filter(({ isReplaced }) => !isReplaced).map(({ name }) => name);
  if (missing.length === 0) return led;
  const names = missing.sort().join(', ');
  const detail = `Autopilot has removed ${names} after a failure. ${led.detail}`;
  return verdict('warning', led.title, detail, [step(`Start ${names} again.`), ...led.steps]);
}

function withBrokenLinks(led: Verdict, group: RaftGroup): Verdict {
  const pairs = describeLinks(group.brokenLinks ?? []).join('; ');
  const steps = [step('Let these servers reach each other on the server port.'), ...led.steps];
  const spare = spareCountOf(group) ?? 0;
  if (spare === 0) {
    const title = 'The next server failure can stop all writes';
    return verdict('warning', title, `There is still a leader, but ${pairs}.`, steps);
  }
  const detail = `The datacenter survives the loss of ${countOf(spare, 'server')}, but ${pairs}.`;
  return verdict('warning', led.title, detail, steps);
}

function repairsOf(unhealthy: readonly Server[]): readonly VerdictStep[] {
  const lost = namesOf(unhealthy.filter(({ status }) => status !== 'alive'));
  const alive = unhealthy.filter(({ status }) => status === 'alive');
  const stalled = namesOf(alive.filter(({ isDiskStalled }) => isDiskStalled));
  const trailing = namesOf(alive.filter(({ isDiskStalled }) => !isDiskStalled));
  return [
    ...(lost === '' ? [] : [step(`Start ${lost} again.`)]),
    ...(stalled === '' ? [] : [step(`Check the disk of ${stalled}.`)]),
    ...(trailing === '' ? [] : [step(`Restore the contact between the leader and ${trailing}.`)]),
  ];
}

function votersOf(group: RaftGroup | undefined): readonly Server[] {
  return group?.servers.filter(({ isVoter }) => isVoter) ?? [];
}

function standbysOf(group: RaftGroup | undefined): readonly Server[] {
  return group?.servers.filter(({ isStandby }) => isStandby) ?? [];
}

function majorityOf(voters: readonly Server[]): number {
  return Math.floor(voters.length / 2) + 1;
}

function healthyAmong(voters: readonly Server[]): number {
  return voters.filter(({ isHealthy }) => isHealthy).length;
}

function spareAmong(voters: readonly Server[]): number {
  return Math.max(0, healthyAmong(voters) - majorityOf(voters));
}

function quorumText(voters: readonly Server[]): string {
  return `${healthyAmong(voters)} of ${voters.length} servers are healthy, and ${majorityOf(voters)} are needed`;
}

function namesOf(servers: readonly Server[]): string {
  return servers
    .map(({ name, address }) => name || address)
    .sort()
    .join(', ');
}

function step(text: string): VerdictStep {
  return { text, command: '' };
}

function verdict(
  status: string,
  title: string,
  detail: string,
  steps: readonly VerdictStep[] = [],
): Verdict {
  return { kind: 'datacenter', status, title, detail, steps };
}
