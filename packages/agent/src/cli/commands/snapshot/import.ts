import { Buffer } from 'node:buffer';
import { booleanFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { registrationProblem } from '../../../features/data/catalog/catalog-registration.js';
import { consulRecords } from '../../../features/operations/snapshots/consul/consul-records.js';
import {
  type TakenKey,
  type TakenNode,
  type Takeover,
  takeoverOf,
} from '../../../features/operations/snapshots/consul/takeover.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { operationOf } from '../kv/key-writer.js';
import { readConsulImage } from './read-image.js';
import { promisedAccess, type WrittenAccess, writeAccess } from './write-access.js';
import { type WrittenQueries, writeQueries } from './write-queries.js';

/** The limits of one transaction: its number of keys, and the size of its body. */
const KEY_COUNT_MAX = 64;
const BODY_LENGTH_MAX = 256 * 1024;

/** `snapshot import`. */
export const snapshotImport: CliCommand = {
  usage: '[options] FILE',
  help: 'Imports keys, nodes, services, checks, prepared queries and access control from a snapshot of Consul. An imported object replaces an existing one with the same name or, for tokens, policies, roles and binding rules, with the same id. Existing objects that the snapshot does not have stay. Sessions and config entries are not imported. The whole file is read first, so a damaged file changes nothing; an import that fails later keeps what it has written, and can be repeated.',
  flags: [
    ...serverFlags,
    ...booleanFlags({ 'dry-run': 'Show what would be imported, and write nothing.' }),
  ],
  async run(context) {
    const { flags, host, positionals, say } = context;
    const [path, ...more] = positionals;
    if (path === undefined || more.length > 0) {
      throw new AgentError('INVALID_USAGE', 'Missing FILE argument, or more than one');
    }
    const { state } = await readConsulImage(host, path);
    const takeover = readTakeover(path, state, host.wallMs());
    const isDry = flags.isOn('dry-run');
    const { nodes, refused } = judged(takeover.nodes);
    const leftOut = new Map(takeover.leftOut);
    let access = promisedAccess(takeover.access);
    let queries: WrittenQueries = {
      count: takeover.queries.length,
      untriedCount: 0,
      problems: [],
    };
    if (!isDry) {
      const words = 'Error importing; what came before this is there, and importing again goes on';
      await attempt(words, writeKeys(context, takeover.keys));
      await attempt(words, writeNodes(context, nodes));
      queries = await attempt(words, writeQueries(context.client, takeover.queries));
      leftOut.set('prepared queries', queries.untriedCount);
      access = await attempt(words, writeAccess(context.client, takeover.access));
    }
    const serviceCount = nodes.reduce((sum, node) => sum + node.registrations.length - 1, 0);
    const counts = [
      counted(takeover.keys.length, 'keys'),
      counted(nodes.length, 'nodes'),
      counted(serviceCount, 'services'),
      counted(queries.count, 'prepared queries'),
    ];
    const verb = isDry ? 'Would import' : 'Imported';
    say(`${verb} ${counts.join(', ')}`);
    const rights = countedAll(access.written);
    if (rights !== '') say(`${verb} ${rights}`);
    const others = countedAll(leftOut);
    if (others !== '') say(`Left out ${others}`);
    const problems = [...refused, ...queries.problems, ...reportAccess(context, access)];
    for (const problem of problems) context.complain(problem);
    return problems.length > 0 ? 1 : 0;
  },
};

/**
 * Prints the notes about the import of access control.
 * @returns the problems that an operator must solve. Objects that were left out because access
 * control is off are only a note.
 */
function reportAccess(
  { say }: CommandContext,
  { untried, refusal, isOff, notes, problems }: WrittenAccess,
): readonly string[] {
  for (const note of notes) say(note);
  if (refusal === undefined) return problems;
  const text = `Left out ${countedAll(untried)}: ${refusal}`;
  if (isOff !== true) return [...problems, text];
  say(text);
  return problems;
}

/** Lists the counts, leaving out those that are 0. */
function countedAll(counts: ReadonlyMap<string, number>): string {
  const some = [...counts].filter(([, count]) => count > 0);
  return some.map(([what, count]) => counted(count, what)).join(', ');
}

function counted(count: number, what: string): string {
  return `${what}: ${count}`;
}

function readTakeover(path: string, state: Uint8Array, nowMs: number): Takeover {
  try {
    return takeoverOf(consulRecords(state), nowMs);
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw new AgentError('INVALID_USAGE', `${path}: state.bin is damaged: ${cause.message}`, {
      cause,
    });
  }
}

/**
 * Separates the registrations that Konsul accepts (`nodes`) from those that only Consul accepts,
 * such as one with a URL as address. `refused` has a message for each of the latter.
 */
function judged(nodes: readonly TakenNode[]): {
  readonly nodes: readonly TakenNode[];
  readonly refused: readonly string[];
} {
  const refused: string[] = [];
  const kept = nodes.flatMap((node) => {
    const registrations = node.registrations.filter((registration, at) => {
      const problem = registrationProblem(registration);
      if (problem !== undefined) {
        const what = at === 0 ? '' : `service ${at} on `;
        refused.push(`Left out ${what}node ${JSON.stringify(node.name)}: ${problem}`);
      }
      return problem === undefined;
    });
    // If the node itself was refused, leave out its services, too.
    return registrations[0] === node.registrations[0] ? [{ ...node, registrations }] : [];
  });
  return { nodes: kept, refused };
}

async function writeKeys({ client }: CommandContext, keys: readonly TakenKey[]): Promise<void> {
  for (const batch of batchesOf(keys)) {
    const [first] = batch;
    if (first === undefined) continue;
    if (isLarge(first)) {
      const { key, flags, value: body } = first;
      await client.call('PUT /v1/kv/*key', {
        params: { key },
        query: { flags: BigInt(flags) },
        body,
      });
      continue;
    }
    const body = batch.map((key) => ({ KV: operationOf({ ...key, flags: BigInt(key.flags) }) }));
    await client.request('PUT /v1/txn', { body });
  }
}

/**
 * Divides keys into batches, each for one request. Global keys and other keys are never in the same
 * batch. If a batch begins with a large key, it has no other key.
 */
function* batchesOf(keys: readonly TakenKey[]): Generator<readonly TakenKey[]> {
  let batch: TakenKey[] = [];
  let length = 0;
  const isGlobal = ({ key }: TakenKey): boolean => key.startsWith('global/');
  for (const key of keys) {
    const added = lengthOf(key.value) + 2 * key.key.length;
    const [first] = batch;
    const isFull = batch.length === KEY_COUNT_MAX || length + added > BODY_LENGTH_MAX;
    if (first !== undefined && (isFull || isLarge(first) || isGlobal(first) !== isGlobal(key))) {
      yield batch;
      batch = [];
      length = 0;
    }
    batch.push(key);
    length += added;
  }
  yield batch;
}

/**
 * Whether a value is large: over half the size limit of a transaction. If such a key begins a
 * batch, it is written alone, by a plain PUT.
 */
function isLarge({ value }: TakenKey): boolean {
  return value.length > BODY_LENGTH_MAX / 2;
}

function lengthOf(value: Buffer): number {
  return Math.ceil(value.length / 3) * 4;
}

async function writeNodes(
  { client, flags }: CommandContext,
  nodes: readonly TakenNode[],
): Promise<void> {
  const Datacenter = flags.text('datacenter') ?? '';
  for (const { registrations } of nodes) {
    for (const registration of registrations) {
      const body = Buffer.from(JSON.stringify({ ...registration, Datacenter }));
      await client.call('PUT /v1/catalog/register', { body });
    }
  }
}
