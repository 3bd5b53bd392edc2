import { type Endpoint, pick } from '@konsul/runtime';
import {
  parseDescription,
  runSimulation,
  type SimulatedProtocol,
  summaryLines,
} from '@konsul/simulation';

/** The latest heartbeat of a member. If its count stops growing, the member is gone. */
interface Beat {
  readonly endpoint: Endpoint;
  readonly count: number;
}

const REPORT_EVERY_MS = 200;
const SILENT_MS = 3_000;
const LEFT = Number.MAX_SAFE_INTEGER;

/** Gossips heartbeats: a member sends all counts it knows to one other, five times a second. */
export const protocol: SimulatedProtocol = {
  name: 'heartbeats',
  start({ name, clock, rng, datagrams, endpoint, seeds, observe, fail }) {
    const beats = new Map<string, Beat>([[name, { endpoint, count: 0 }]]);
    const heardAtMs = new Map<string, number>();
    const live = new Set([name]);
    observe({ type: 'joined', member: name }); // members() contains it, so report it.

    const remove = (member: string, type: 'failed' | 'left'): void => {
      if (live.delete(member)) observe({ type, member });
    };
    const hear = (member: string, beat: Beat): void => {
      if (member === name || beat.count <= (beats.get(member)?.count ?? -1)) return;
      beats.set(member, beat);
      heardAtMs.set(member, clock.nowMs());
      if (beat.count === LEFT) remove(member, 'left');
      else if (!live.has(member)) {
        live.add(member);
        observe({ type: 'joined', member });
      }
    };
    const report = (): void => {
      const { count } = beats.get(name) as Beat;
      if (count < LEFT) beats.set(name, { endpoint, count: count + 1 });
      for (const [member, atMs] of heardAtMs) {
        if (clock.nowMs() - atMs > SILENT_MS) remove(member, 'failed');
      }
      const others = [...live].filter((member) => member !== name);
      const met = others.map((member) => (beats.get(member) as Beat).endpoint);
      const peer = pick(rng, [...met, ...seeds]);
      if (peer !== undefined) datagrams.send(peer, Buffer.from(JSON.stringify([...beats])));
      clock.schedule(clock.nowMs() + REPORT_EVERY_MS, report);
    };
    datagrams
      .listen((_from, bytes) => {
        const heard = JSON.parse(Buffer.from(bytes).toString()) as [string, Beat][];
        for (const [member, beat] of heard) hear(member, beat);
      })
      .then(report, fail);
    return {
      members: () => [...live],
      leave: () => beats.set(name, { endpoint, count: LEFT }),
    };
  },
};

const description = parseDescription(`
title Heartbeats
members 20 join within 2s
duration 30s
at 10s kill m-3
at 20s leave m-4
`);
const result = await runSimulation(description, { protocol });
console.log(summaryLines([result]).join('\n'));
if (result.falsePositives.length > 0) throw new Error('a member that ran was declared failed');
if (result.views.at(-1)?.correctRatio !== 1) throw new Error('not all views are right in the end');
