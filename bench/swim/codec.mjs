import { JsonLinesProcess } from '../harness/json-lines-process.mjs';
import { report, takePairs } from '../harness/pairs.mjs';
import { mapSides } from './life.mjs';

const CASES = ['ping', 'indirect-ping', 'ack', 'nack', 'suspect', 'dead', 'alive', 'compound'];
const OPERATIONS = ['encode', 'decode'];

/** Measures how fast both codecs write and read every message. Both must produce the same bytes. */
export async function measureCodec({ commands, settings }) {
  const processes = Object.fromEntries(
    Object.entries(commands)
      .filter(([, command]) => command !== undefined)
      .map(([side, command]) => [side, new JsonLinesProcess(command, {})]),
  );
  const bytes = new Map();
  const differing = new Set();
  const samples = { ours: {}, peer: {} };
  const measure = (child, op, name) => async () => {
    const { rate, hex } = await child.ask({ cmd: 'measure', case: name, op, ms: settings.codecMs });
    if ((bytes.get(name) ?? hex) !== hex) differing.add(name);
    bytes.set(name, hex);
    return { [`${op} ${name}`]: rate / 1e6 };
  };
  try {
    for (const [op, name] of OPERATIONS.flatMap((op) => CASES.map((name) => [op, name]))) {
      report(`codec: ${op} ${name}`);
      // Measure both sides within a second, since a machine's speed changes over time.
      const { ours, peer } = await takePairs({
        name: `${op} ${name}`,
        runCount: settings.codecRuns,
        sides: mapSides(processes, (child) => measure(child, op, name)),
        isPaired: true,
        progress: () => undefined,
      });
      Object.assign(samples.ours, ours);
      Object.assign(samples.peer, peer);
    }
    // Speeds cannot be compared when the codecs produce different bytes.
    if (differing.size > 0) throw new Error(`the bytes differ: ${[...differing].join(', ')}`);
    return OPERATIONS.map((op) => section(op, samples));
  } finally {
    await Promise.all(Object.values(processes).map((child) => child.stop()));
  }
}

function section(op, { ours, peer }) {
  return {
    id: op,
    title: op === 'encode' ? 'Messages written' : 'Messages read',
    text:
      'Millions of messages per second of CPU time, including garbage collection. Konsul and memberlist produce ' +
      'the same bytes. A compound message contains nine alive messages. The ratio is the median of the ratios ' +
      'of all pairs of runs.',
    rows: CASES.map((name) => ({
      measure: name,
      ours: ours[`${op} ${name}`] ?? [],
      peer: peer[`${op} ${name}`] ?? [],
      isPaired: true,
    })),
  };
}
