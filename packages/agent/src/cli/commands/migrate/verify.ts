import { FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { decodeText } from '@konsul/runtime/internal';
import { AgentError } from '../../../errors.js';
import { GLOBAL_PREFIX } from '../../../features/data/kv/global-keys.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { CommandClient } from '../../http-client.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { oneLine } from '../../printable.js';
import { readBytes } from '../snapshot/read-image.js';
import {
  CANNOT_RUN,
  type Fingerprint,
  type Inventory,
  type Objects,
  readInventory,
} from './inventory.js';
import { expectProgram } from './program-of.js';

const RECORD_FORMAT = 'konsul-migrate-record-1';
/** The most differences of one kind that the text names. */
const SHOWN_COUNT_MAX = 20;

/** `migrate record`. */
export const migrateRecord: CliCommand = {
  usage: '[options] FILE',
  help: 'Reads all data of a running Consul over HTTP, and saves the names of its objects with hashes of their fields. "konsul migrate verify" compares Konsul with this file, for a move on the same machines, where both programs cannot run at once. Needs a management token.',
  flags: serverFlags,
  async run({ client, host, positionals, say }) {
    const [path, ...more] = positionals;
    if (path === undefined || more.length > 0) {
      throw new AgentError('INVALID_USAGE', 'Missing FILE argument, or more than one');
    }
    // The guide saves the snapshot just before, and Consul may be gone when the slip is noticed.
    const existing = await host.readFile(path).catch(() => new Uint8Array());
    if (existing.length > 0 && recordIn(existing) === undefined) {
      throw new AgentError(
        'INVALID_USAGE',
        `${path} exists and was not written by "konsul migrate record"; name another file`,
      );
    }
    const { inventory, isSecondary } = await sideOf(client, 'Consul');
    await host.writeSecret(
      path,
      JSON.stringify({ Format: RECORD_FORMAT, IsSecondary: isSecondary, Objects: inventory }),
    );
    const count = Object.values(inventory).reduce((sum, { length }) => sum + length, 0);
    say(`Recorded ${count} objects of Consul in ${path}`);
    return 0;
  },
};

/** `migrate verify`. */
export const migrateVerify: CliCommand = {
  usage: '[options] [FILE]',
  help: 'Compares the data of Konsul with that of Consul: keys with their indexes and locks, the catalog with its health, sessions, prepared queries, intentions, config entries, root certificates and access control. Consul\'s side is a file of "konsul migrate record", or the agent that -consul-addr names. Exits with 1 if an object of Consul is missing or differs, or if an agent cannot run one of its checks; objects that only Konsul has are counted. In a secondary, differences in the data of the primary are named, and do not count as failures. Needs a management token.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...valueFlags({
      'consul-addr': 'Address of a running Consul agent. It gets the same token and TLS options.',
    }),
  ],
  async run(context) {
    const { client, flags, say } = context;
    const isJson = wantsJson(flags);
    const consul = await consulSide(context);
    const konsul = await sideOf(client, 'Konsul');
    const hasCopies = consul.isSecondary && konsul.isSecondary;
    const results = Object.entries(konsul.inventory).map(([kind, own]) => {
      const expected = consul.inventory[kind] ?? [];
      const result = compare(kind, expected, own);
      return hasCopies ? withoutCopies(result, new Map(expected)) : result;
    });
    const count = results.reduce((sum, { Differences }) => sum + Differences.length, 0);
    if (isJson) {
      sayJson(say, results);
    } else {
      for (const line of results.flatMap(linesOf)) say(oneLine(line));
      const total = results.reduce((sum, { Equal }) => sum + Equal, 0);
      const hasOthers = results.some(({ OfPrimary = [] }) => OfPrimary.length > 0);
      const objects = hasOthers ? 'other objects' : 'objects';
      say(
        count === 0 ? `All ${total} ${objects} of Consul are equal here.` : `Differences: ${count}`,
      );
    }
    return count === 0 ? 0 : 1;
  },
};

/** The data of one program's datacenter. */
interface Side {
  readonly inventory: Inventory;
  /** Whether its configuration names another datacenter as the primary. */
  readonly isSecondary: boolean;
}

async function sideOf(client: CommandClient, program: 'Consul' | 'Konsul'): Promise<Side> {
  const { datacenter, primary } = await expectProgram(client, program);
  const inventory = await attempt(`Error reading ${program}'s data`, readInventory(client));
  return { inventory, isSecondary: primary !== '' && primary !== datacenter };
}

async function consulSide({ flags, host, positionals }: CommandContext): Promise<Side> {
  const address = flags.text('consul-addr');
  const [path = ''] = positionals;
  if (positionals.length !== (address === undefined ? 1 : 0)) {
    throw new AgentError('INVALID_USAGE', 'Give either one FILE or -consul-addr');
  }
  if (address !== undefined) {
    const values = new Map([...flags.all(), ['http-addr', [address]]]);
    return await sideOf(new CommandClient(new FlagValues(values), host), 'Consul');
  }
  const record = recordIn(await readBytes(host, path));
  if (record !== undefined) return record;
  throw new AgentError(
    'INVALID_USAGE',
    `${path} was not written by "konsul migrate record", or not saved as UTF-8`,
  );
}

/** The objects in a file of `migrate record`; undefined for any other file. */
function recordIn(bytes: Uint8Array): Side | undefined {
  try {
    const { Format, Objects, IsSecondary } = JSON.parse(decodeText(bytes));
    return Format === RECORD_FORMAT
      ? { inventory: Objects, isSecondary: IsSecondary === true }
      : undefined;
  } catch {
    return undefined;
  }
}

interface Comparison {
  readonly Kind: string;
  readonly Equal: number;
  readonly OnlyInKonsul: number;
  /** `Fields` is empty for an object that is missing. */
  readonly Differences: readonly { readonly Name: string; readonly Fields: readonly string[] }[];
  /** In a secondary: the differences in the primary's data, which are no fault of this move. */
  readonly OfPrimary?: Comparison['Differences'];
}

function compare(Kind: string, consul: Objects, konsul: Objects): Comparison {
  const own = new Map(konsul);
  const Differences = consul.flatMap(([Name, expected]) => {
    const found = own.get(Name);
    if (found === undefined) return { Name, Fields: [] };
    const Fields = Object.keys({ ...expected, ...found }).filter(
      (one) => expected[one] !== found[one],
    );
    return Fields.length === 0 ? [] : { Name, Fields };
  });
  for (const [name] of consul) own.delete(name);
  const Equal = consul.length - Differences.length;
  for (const [Name, fields] of own) {
    if (!(CANNOT_RUN in fields)) continue;
    Differences.push({ Name, Fields: [CANNOT_RUN] });
    own.delete(Name);
  }
  return { Kind, Equal, OnlyInKonsul: own.size, Differences };
}

/** The kinds that a secondary of Consul copies from its primary. Its local tokens are its own. */
const COPIED_KINDS = ['policy', 'role', 'token', 'intention', 'config entry', 'root certificate'];

/** Sets apart the differences that a correct import into a secondary has. */
function withoutCopies(result: Comparison, consul: ReadonlyMap<string, Fingerprint>): Comparison {
  const { Kind, Equal, Differences: all } = result;
  if (Kind === 'key') {
    // Each datacenter gives its own indexes to a global key.
    const Differences = all.filter(
      ({ Name, Fields }) =>
        !Name.startsWith(GLOBAL_PREFIX) ||
        Fields.length === 0 ||
        Fields.some((one) => !/^(?:Create|Modify)Index$/.test(one)),
    );
    return { ...result, Equal: Equal + all.length - Differences.length, Differences };
  }
  if (!COPIED_KINDS.includes(Kind)) return result;
  const isOwn = ({ Name }: { readonly Name: string }): boolean =>
    'Local' in (consul.get(Name) ?? {});
  return { ...result, Differences: all.filter(isOwn), OfPrimary: all.filter((one) => !isOwn(one)) };
}

function linesOf({
  Kind,
  Equal,
  OnlyInKonsul,
  Differences,
  OfPrimary = [],
}: Comparison): readonly string[] {
  if (Equal + OnlyInKonsul + Differences.length + OfPrimary.length === 0) return [];
  const names = OfPrimary.slice(0, SHOWN_COUNT_MAX).map(({ Name }) => JSON.stringify(Name));
  const more =
    OfPrimary.length > SHOWN_COUNT_MAX ? ` and ${OfPrimary.length - SHOWN_COUNT_MAX} more` : '';
  const extra = OnlyInKonsul === 0 ? '' : `, ${OnlyInKonsul} only in Konsul`;
  const hiddenCount = Differences.length - SHOWN_COUNT_MAX;
  return [
    `${Kind}: ${Equal} of ${Equal + Differences.length} equal${extra}`,
    ...Differences.slice(0, SHOWN_COUNT_MAX).map(({ Name, Fields }) => {
      const how = Fields.length === 0 ? 'is missing' : `differs in ${Fields.join(', ')}`;
      const stuck = 'is critical because its agent cannot run it; its output has the reason';
      return `  ${JSON.stringify(Name)} ${Fields.includes(CANNOT_RUN) ? stuck : how}`;
    }),
    ...(hiddenCount > 0 ? [`  and ${hiddenCount} more; -format=json lists all`] : []),
    ...(names.length > 0
      ? [`  The primary lacks these, or has another version: ${names.join(', ')}${more}`]
      : []),
  ];
}
