// The CPU time and the packets of a side's processes, as Linux reports them.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { useOf } from '../../test-support/load/machine.mjs';

const HAS_SCHEDSTAT = existsSync('/proc/self/schedstat');

/** The CPU time of a thread; NaN if the kernel does not tell it. */
export function threadCpuMs(pid, threadId) {
  if (!HAS_SCHEDSTAT) return Number.NaN;
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${threadId}/schedstat`, 'utf8'), 10) / 1e6;
}

/** Adds up a server's threads, since `useOf` counts in steps of 10 ms, too coarse for a short run. */
export function serverCpuS(pid) {
  if (!HAS_SCHEDSTAT) return useOf(pid).cpuS;
  const threadIds = readdirSync(`/proc/${pid}/task`);
  return threadIds.reduce((sum, threadId) => sum + threadCpuMs(pid, threadId), 0) / 1000;
}

/** The segments with data that each open TCP socket of the processes has sent. */
export function segmentsBySocket(pids) {
  const flags = ['--tcp', '--info', '--numeric', '--processes', '--no-header', '--oneline'];
  const segments = new Map();
  for (const line of execFileSync('ss', flags, { encoding: 'utf8', maxBuffer: 1e8 }).split('\n')) {
    if (!pids.includes(Number(/\bpid=(\d+)/.exec(line)?.[1]))) continue;
    const addresses = line.split(/\s+/).slice(3, 5).join(' ');
    const countOf = (pattern) => Number(pattern.exec(line)?.[1] ?? 0);
    // A busy machine acknowledges late, and the kernel then sends segments again.
    segments.set(addresses, countOf(/\bdata_segs_out:(\d+)/) - countOf(/\bretrans:\d+\/(\d+)/));
  }
  return segments;
}

export function segmentsBetween(before, after) {
  return [...after].reduce((sum, [socket, count]) => sum + count - (before.get(socket) ?? 0), 0);
}
