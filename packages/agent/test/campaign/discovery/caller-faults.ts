import type { Fleet } from './fleet.js';
import { PORT } from './layout.js';
import { type Answer, lookUp } from './lookups.js';
import { BOUNDS_MS, NO_FALSE_ALARM, NO_FALSE_WORKS } from './promises.js';
import { type Lookup, overlaps } from './truth.js';
import { askAbout, type Said } from './verdicts.js';

/** These faults leave all checks passing. They hit a service of their own, which has one instance. */
const SERVICE = 'pay';
const ADDRESS = '10.9.9.9';

type Play = (fleet: Fleet, node: string, durationMs: number) => Promise<void>;

/** A resolver sends callers to a misspelt name. */
export const redirect: Play = (fleet, node, durationMs) =>
  withFault(fleet, node, durationMs, async () => {
    const body = { Kind: 'service-resolver', Name: SERVICE, Redirect: { Service: 'paymnets' } };
    await fleet.insist(node, 'PUT /v1/config', { body });
    return () => fleet.insist(node, `DELETE /v1/config/service-resolver/${SERVICE}`);
  });

export const loopback: Play = (fleet, node, durationMs) =>
  withFault(fleet, node, durationMs, async () => {
    await register(fleet, node, '127.0.0.1');
    return () => register(fleet, node, ADDRESS);
  });

/** The agent's DNS finds nothing, while HTTP works. */
export const noDnsToken: Play = (fleet, node, durationMs) =>
  withFault(fleet, node, durationMs, async () => {
    const { datacenters, federation } = fleet.context;
    const give = (Token: string) =>
      fleet.insist(node, 'PUT /v1/agent/token/dns', { body: { Token } });
    const affects = (lookup: Lookup & Partial<Answer>): boolean =>
      lookup.agent === node && lookup.call?.method === 'DNS';
    const reason = 'DNS without a token';
    const end = fleet.note(
      ...datacenters.flatMap((place) => [
        { kind: 'missing' as const, reason, place, affects },
        { kind: 'unanswered' as const, reason, place, affects },
        { kind: 'warned' as const, reason, place },
      ]),
    );
    await give('');
    return () => give(federation.token).then(() => end(BOUNDS_MS.spread));
  });

/** Compares verdicts with real lookups during a fault, and after its repair. */
async function withFault(
  fleet: Fleet,
  node: string,
  durationMs: number,
  inflict: () => Promise<() => Promise<unknown>>,
): Promise<void> {
  const { nowMs } = fleet.context;
  await register(fleet, node, ADDRESS);
  const repair = await inflict();
  for (const untilMs = nowMs() + durationMs; nowMs() < untilMs;) await compare(fleet, node);
  await repair();
  for (let count = 0; count < 3; count += 1) await compare(fleet, node);
}

function register(fleet: Fleet, node: string, Address: string): Promise<unknown> {
  const body = { Name: SERVICE, Address, Port: PORT, Check: { TTL: '10h', Status: 'passing' } };
  return fleet.insist(node, 'PUT /v1/agent/service/register', { body });
}

/** Judges one verdict, if callers have got the same for the bound before it and after it. */
async function compare(fleet: Fleet, node: string): Promise<void> {
  const { nowMs, sleep, count } = fleet.context;
  const fromMs = nowMs();
  const before = await usableWays(fleet, node);
  await sleep(BOUNDS_MS.spread);
  const said = await askAbout(fleet, node, SERVICE);
  await sleep(BOUNDS_MS.spread);
  const after = await usableWays(fleet, node);
  const isDisturbed = fleet.facts.some(
    (fact) =>
      ['late', 'unanswered'].includes(fact.kind) &&
      [node, said.datacenter].includes(fact.place) &&
      fact.affects?.(said) !== false &&
      overlaps(fact, { fromMs, untilMs: nowMs() }),
  );
  if (before === undefined || before !== after || isDisturbed) return count('verdicts excused');
  const promise = before === 'HTTP DNS' ? NO_FALSE_ALARM : NO_FALSE_WORKS;
  count(`verdicts judged by lookups that work by: ${before || 'no way'}`);
  if (isTrue(said, before)) return;
  const detail = `callers get a usable address by: ${before || 'no way'}; the list says ${said.listed}`;
  fleet.violations.push({ promise, detail, calls: said.calls });
}

function isTrue({ explanation, listed }: Said, ways: string): boolean {
  if (ways === '') return explanation?.Working !== true && (listed ?? 'critical') === 'critical';
  if (explanation === undefined) return false;
  const { Working, Headline = '', Verdicts = [] } = explanation;
  if (ways === 'HTTP DNS') return Working && !Headline.includes(' not ') && listed !== 'critical';
  const isAgreed = Verdicts[0]?.Status === listed && Working === (listed !== 'critical');
  return /not (?:work )?by DNS/.test(Headline) && listed !== 'passing' && isAgreed;
}

/** The ways by which a caller gets an address that other machines can use; undefined if one fails. */
async function usableWays({ context }: Fleet, node: string): Promise<string | undefined> {
  const questions = {
    HTTP: `/v1/health/service/${SERVICE}?passing`,
    DNS: `${SERVICE}.service.consul`,
  };
  const ways: string[] = [];
  for (const [name, question] of Object.entries(questions)) {
    const path = { name, question, finds: 'own' } as const;
    const { addresses } = await lookUp(context, context.client('caller', node), path);
    if (addresses === undefined) return undefined;
    if (addresses.includes(ADDRESS)) ways.push(name);
  }
  return ways.join(' ');
}
