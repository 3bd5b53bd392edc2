// Measures the time and traffic until datacenters have equal data; see ../README.md.

import { machineReport, machineTimes } from '../../test-support/load/machine.mjs';
import { readOptions } from '../../test-support/load/options.mjs';
import { measureFanOut } from './fan-out.mjs';
import { measureGap } from './gap.mjs';

const options = readOptions({
  keys: 150_000,
  bytes: 256,
  writes: 1_000,
  secondaries: 12,
  rate: 500,
  secs: 10,
  delay: 25,
});

// Keep the process alive: the library's timers do not.
setInterval(() => undefined, 1_000);
const before = machineTimes();
const figures = { ...(await measureGap(options)), ...(await measureFanOut(options)) };
for (const [name, value] of Object.entries(figures)) console.log(`${name.padEnd(52)} ${value}`);
console.log(
  JSON.stringify({ bench: 'replicator', options, figures, machine: machineReport(before) }),
);
process.exit(0);
