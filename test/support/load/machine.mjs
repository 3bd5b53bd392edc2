import {
  closeSync,
  fdatasyncSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { rounded } from './statistics.mjs';

const CALIBRATION_MS = 300;

/** The CPU time of the whole machine so far, where the system reports it. */
export function machineTimes() {
  const totals = { busy: 0, idle: 0 };
  for (const { times } of cpus()) {
    totals.idle += times.idle;
    totals.busy += times.user + times.nice + times.sys + times.irq;
  }
  return totals;
}

/**
 * Describes the machine during a measurement: the share of all CPUs in use since `before`,
 * including the bench itself, and the present speed of a simple loop and of small durable writes.
 */
export function machineReport(before) {
  const after = machineTimes();
  const busy = after.busy - before.busy;
  const idle = after.idle - before.idle;
  return {
    cpus: cpus().length,
    cpuModel: cpus()[0]?.model,
    node: process.version,
    busyShare: rounded(busy / (busy + idle)),
    load: rounded(loadavg()[0]),
    loopMops: rounded(loopRate()),
    durableWritesPerSecond: rounded(durableWriteRate()),
  };
}

function loopRate() {
  const startedAtMs = performance.now();
  let value = 1;
  let rounds = 0;
  while (performance.now() - startedAtMs < CALIBRATION_MS) {
    for (let i = 0; i < 100_000; i += 1) value = (Math.imul(value, 1_664_525) + 1_013_904_223) | 0;
    rounds += 1;
  }
  // Use the value, so that the compiler does not remove the loop.
  return (rounds * 0.1 * 1_000) / (performance.now() - startedAtMs) + (value === 0 ? 1e-9 : 0);
}

function durableWriteRate() {
  const path = join(tmpdir(), `konsul-bench-${process.pid}`);
  const file = openSync(path, 'w');
  writeSync(file, Buffer.alloc(1 << 20));
  fsyncSync(file);
  const block = Buffer.alloc(512, 1);
  const startedAtMs = performance.now();
  let count = 0;
  while (performance.now() - startedAtMs < CALIBRATION_MS) {
    writeSync(file, block, 0, block.length, (count % 2_048) * block.length);
    fdatasyncSync(file);
    count += 1;
  }
  const rate = (count * 1_000) / (performance.now() - startedAtMs);
  closeSync(file);
  rmSync(path);
  return rate;
}

/** CPU seconds and resident MB of another process, as the Linux kernel reports them. */
export function useOf(pid) {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    const pages = Number(readFileSync(`/proc/${pid}/statm`, 'utf8').split(' ')[1]);
    // Assume the usual Linux values: 100 ticks per second and pages of 4,096 bytes.
    return { cpuS: (Number(fields[11]) + Number(fields[12])) / 100, rssMb: (pages * 4_096) / 1e6 };
  } catch {
    return { cpuS: Number.NaN, rssMb: Number.NaN };
  }
}

/** The CPU time of another process in ms: that of its main thread, and that of all its threads. */
export function threadTimesOf(pid) {
  const folder = `/proc/${pid}/task`;
  const msOf = (id) => Number.parseInt(readFileSync(`${folder}/${id}/schedstat`, 'utf8'), 10) / 1e6;
  return { mainMs: msOf(pid), allMs: readdirSync(folder).reduce((sum, id) => sum + msOf(id), 0) };
}

/**
 * The memory of another process in MB. Its private memory leaves out the pages of files, such as
 * the program itself, which processes share and which the kernel can drop.
 */
export function memoryOf(pid) {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  const megabytes = (field) => (Number(status.match(`${field}:\\s+(\\d+)`)?.[1]) * 1_024) / 1e6;
  return { resident: megabytes('VmRSS'), private: megabytes('RssAnon') };
}
