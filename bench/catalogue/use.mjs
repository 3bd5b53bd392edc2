// The CPU time and the traffic of other processes, as Linux reports them.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

const QUIET_WINDOW_MS = 20;
/** Agents are quiet while they use less than this share of a core together. */
const QUIET_SHARE = 0.1;
const QUIET_MS_MAX = 120_000;

function threadFiles(pid, name) {
  return readdirSync(`/proc/${pid}/task`).flatMap((thread) => {
    try {
      return [readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'latin1')];
    } catch {
      // The thread has ended since the listing.
      return [];
    }
  });
}

const msOf = (schedstat) => Number.parseInt(schedstat, 10) / 1e6;

/** The CPU time of all threads, finer than the 10 ms of `useOf`. */
export const cpuMsOf = (pid) =>
  threadFiles(pid, 'schedstat').reduce((ms, one) => ms + msOf(one), 0);

export const mainThreadMsOf = (pid) => msOf(readFileSync(`/proc/${pid}/schedstat`, 'latin1'));

export function peakResidentMbOf(pid) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return (Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) * 1_024) / 1e6;
}

/** On a busy machine, a process with work may get no CPU time for a while. */
const isRunnable = (pid) => threadFiles(pid, 'stat').some((stat) => stat.includes(') R '));

/** Waits until the agents have done their work, which may give no answer to wait for. */
export async function untilQuiet(agents, windowMs = QUIET_WINDOW_MS) {
  const usedMs = () => agents.reduce((ms, { pid }) => ms + cpuMsOf(pid), 0);
  const endAtMs = performance.now() + QUIET_MS_MAX;
  while (performance.now() < endAtMs) {
    const beforeMs = usedMs();
    await sleep(windowMs);
    const isCalm = usedMs() - beforeMs < windowMs * QUIET_SHARE;
    if (isCalm && !agents.some(({ pid }) => isRunnable(pid))) return;
  }
  throw new Error(`the agents are still busy after ${QUIET_MS_MAX / 1000} s`);
}

/** The bytes that each open connection of the server port has sent, by its other end. */
export function sentByConnection() {
  const text = execFileSync('ss', ['-tinHO', 'state', 'established', 'sport = :8300'], {
    encoding: 'utf8',
  });
  const lines = text.split('\n').filter(Boolean);
  return new Map(
    lines.map((line) => [line.split(/\s+/)[3], Number(/bytes_acked:(\d+)/.exec(line)?.[1] ?? 0)]),
  );
}

/** The bytes sent since `before`, a result of `sentByConnection`. */
export function sentSince(before) {
  const now = sentByConnection();
  if ([...before.keys()].some((peer) => !now.has(peer))) {
    throw new Error('a connection to the server has ended, so its bytes are unknown');
  }
  return [...now].reduce((sum, [peer, bytes]) => sum + bytes - (before.get(peer) ?? 0), 0);
}
