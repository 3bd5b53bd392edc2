import { writeFileAtomically } from '@konsul/runtime';
import { type Call, isDone, jsonOf } from '../call.js';
import { type End, type Fleet, serverOf } from './fleet.js';
import { type Instance, type InstanceEvent, SERVICE, sha256, TIMEOUT_MS } from './layout.js';
import { reload, whileDown } from './machine-faults.js';
import { BOUNDS_MS, STAYS_REGISTERED } from './promises.js';
import { fullHeap } from './server-limits.js';
import { overlaps, type Span } from './truth.js';

/** The shortest life that a token can be given. */
export const TOKEN_LIFE_MS = 60_000;
const DEFAULT_TIMEOUT_MS = 10_000;

type Play = (fleet: Fleet, instance: Instance, durationMs: number) => Promise<void>;

/** Each event lasts for its step's duration, and then repairs what it broke. */
export const instanceEvents: Readonly<Record<InstanceEvent, Play>> = {
  fail: outage('fail'),
  hang: outage('hang'),

  /** The program ends and is deregistered. Later it starts, and is registered anew. */
  async stop(fleet, instance, durationMs) {
    const { id, node, kind } = instance;
    const start = fleet.beginOutage(instance, 'stop');
    const end = fleet.note({ kind: 'missing', reason: 'not registered yet', place: id });
    if (kind === 'tcp') {
      const { services } = await reload(fleet, node, { services: [] });
      await fleet.context.sleep(durationMs);
      start();
      await reload(fleet, node, { services });
    } else {
      await fleet.insist(node, `PUT /v1/agent/service/deregister/${id}`, { accepts: [404] });
      await fleet.context.sleep(durationMs);
      start();
      await fleet.register(instance);
    }
    end();
  },

  async 'delete-token'(fleet, instance, durationMs) {
    const end = await withoutToken(fleet, instance, durationMs, () =>
      fleet.deleteToken(instance.id),
    );
    await registerWithNewToken(fleet, instance);
    end();
  },

  /** The duration counts from the end of the token. */
  async 'expire-token'(fleet, instance, durationMs) {
    const { nowMs, sleep } = fleet.context;
    const earliestMs = nowMs() + TOKEN_LIFE_MS;
    await fleet.replaceToken(instance.id, { ExpirationTTL: `${TOKEN_LIFE_MS}ms` });
    const expired = sleep(TOKEN_LIFE_MS);
    await fleet.register(instance);
    await sleep(Math.max(0, earliestMs - nowMs()));
    const end = await withoutToken(fleet, instance, durationMs, () => expired);
    await registerWithNewToken(fleet, instance);
    end();
  },

  async 'revoke-rights'(fleet, instance, durationMs) {
    const { id } = instance;
    const end = await withoutToken(fleet, instance, durationMs, () => fleet.setRights(id, false));
    await fleet.setRights(id, true);
    end(BOUNDS_MS.rights);
  },

  /** The agent may refuse this check. If it accepts it, it must still run it after a restart. */
  async 'negative-timeout'(fleet, instance, durationMs) {
    const { nowMs, sleep } = fleet.context;
    const change = async (odd?: object): Promise<Call> => {
      const end = fleet.note({ kind: 'late', reason: 'a changed check', place: instance.id });
      return await fleet.register(instance, odd).finally(end);
    };
    const fromMs = nowMs();
    if (!isDone(await change({ Timeout: '-1s' }))) return;
    await sleep(durationMs);
    await change();
    allowDefaultTimeout(fleet, instance, { fromMs, untilMs: nowMs() });
  },

  'full-heap': fullHeap,

  'damage-service': unreadable('services', (text) => text.slice(0, text.length / 2)),
  'damage-check': unreadable('checks', (text) => text.slice(0, text.length / 2)),
  /** The stored check becomes a script, which the agent's settings do not allow. */
  'forbid-check': unreadable('checks', (text) =>
    text.replace(/"http": "[^"]*"/, '"args": ["true"]'),
  ),
};

function outage(kind: 'fail' | 'hang'): Play {
  return async (fleet, instance, durationMs) => {
    const end = fleet.beginOutage(instance, kind);
    await fleet.context.sleep(durationMs);
    end();
  };
}

/** A negative timeout counts as not set, so probes notice the start and the end of a hang later. */
function allowDefaultTimeout({ facts }: Fleet, { id: place }: Instance, span: Span): void {
  const edges = facts
    .filter((fact) => fact.place === place && fact.reason === 'hang' && overlaps(fact, span))
    .flatMap(({ fromMs, untilMs }) => [Math.max(fromMs, span.fromMs), untilMs]);
  for (const fromMs of edges.filter((atMs) => atMs < span.untilMs)) {
    const untilMs = Math.min(span.untilMs, fromMs + DEFAULT_TIMEOUT_MS - TIMEOUT_MS);
    facts.push({ kind: 'late', reason: 'the default timeout', place, fromMs, untilMs });
  }
}

export async function registerWithNewToken(fleet: Fleet, instance: Instance): Promise<void> {
  await fleet.replaceToken(instance.id);
  await fleet.register(instance);
}

/** Ends an instance's token, and waits. The caller ends the exception after its repair. */
export async function withoutToken(
  fleet: Fleet,
  { id, kind }: Instance,
  durationMs: number,
  endToken: () => Promise<void>,
): Promise<End> {
  const { nowMs, sleep } = fleet.context;
  const certain = { fromMs: Number.POSITIVE_INFINITY, untilMs: Number.POSITIVE_INFINITY };
  const end = fleet.note(
    kind === 'ttl'
      ? { kind: 'missing', reason: 'heartbeats without a token', place: id }
      : { kind: 'capped', reason: 'the token ended', place: id, certain },
  );
  await endToken();
  certain.fromMs = nowMs();
  await sleep(durationMs);
  certain.untilMs = nowMs();
  return end;
}

/** Changes an instance's file during a restart of its agent. */
function unreadable(folder: 'services' | 'checks', change: (text: string) => string): Play {
  return async (fleet, instance, durationMs) => {
    const { id, node } = instance;
    const { world } = fleet.context.federation;
    const end = fleet.note({ kind: 'missing', reason: 'an unreadable registration', place: id });
    await whileDown(fleet, node, async () => {
      world.crash(node, { type: 'process' });
      const disk = world.disk(node);
      const name = `${sha256(folder === 'checks' ? `service:${id}` : id)}.json`;
      const text = Buffer.from(await disk.readFile(`/data/${folder}/${name}`)).toString();
      await writeFileAtomically(disk, `/data/${folder}`, name, Buffer.from(change(text)));
      world.restart(node);
    });
    await fleet.context.sleep(durationMs);
    await demandCritical(fleet, instance);
    await fleet.register(instance);
    end();
  };
}

async function demandCritical(fleet: Fleet, { id, node, datacenter }: Instance): Promise<void> {
  const call = await fleet.insist(serverOf(node), `GET /v1/health/service/${SERVICE}`);
  const span = { fromMs: call.calledAtMs, untilMs: call.returnedAtMs };
  const isLate = fleet.facts.some(
    (fact) =>
      fact.kind === 'late' &&
      !fact.affects &&
      [node, datacenter].includes(fact.place) &&
      overlaps(fact, span),
  );
  type Entry = { Service: { ID: string }; Checks: { Status: string }[] };
  const entry = jsonOf<Entry[]>(call)?.find(({ Service }) => Service.ID === id);
  fleet.context.count(`unreadable registrations ${isLate ? 'excused' : 'judged'}`);
  if (entry && (isLate || entry.Checks.some(({ Status }) => Status === 'critical'))) return;
  const detail = `${id} is ${entry ? 'passing' : 'deregistered'}`;
  fleet.violations.push({ promise: STAYS_REGISTERED, detail, calls: [call] });
}
