import { Buffer } from 'node:buffer';
import type { AclPolicy, AclToken, RouteName } from '@konsul/client/api';
import type {
  AccessBody,
  TakenAccess,
} from '../../../features/operations/snapshots/consul/access.js';
import type { CommandClient } from '../../http-client.js';

interface Kind {
  readonly key: keyof TakenAccess;
  readonly plural: string;
  readonly word: string;
  readonly route: Extract<RouteName, `PUT /v1/acl/import/${string}`>;
}

/**
 * The kinds of objects, in the order in which they are written. An object comes after those that it
 * refers to.
 */
const KINDS: readonly Kind[] = [
  { key: 'policies', plural: 'policies', word: 'policy', route: 'PUT /v1/acl/import/policy' },
  { key: 'roles', plural: 'roles', word: 'role', route: 'PUT /v1/acl/import/role' },
  {
    key: 'authMethods',
    plural: 'auth methods',
    word: 'auth method',
    route: 'PUT /v1/acl/import/auth-method',
  },
  {
    key: 'bindingRules',
    plural: 'binding rules',
    word: 'binding rule',
    route: 'PUT /v1/acl/import/binding-rule',
  },
  { key: 'tokens', plural: 'tokens', word: 'token', route: 'PUT /v1/acl/import/token' },
];

/** The result of importing access control. */
export interface WrittenAccess {
  /** The number of imported objects, by the plural name of their kind. */
  readonly written: ReadonlyMap<string, number>;
  /**
   * The number of objects that were not sent because the agent accepts no ACL objects. The keys are
   * the plural names of the kinds.
   */
  readonly untried: ReadonlyMap<string, number>;
  /** The reason why the agent accepts no objects. */
  readonly refusal?: string;
  /**
   * Whether the agent refuses because access control is off. That case is not reported as a
   * problem.
   */
  readonly isOff?: boolean;
  /** Differences between the snapshot and the imported objects. */
  readonly notes: readonly string[];
  /** Objects that cannot be used in this cluster, with the reasons. */
  readonly problems: readonly string[];
}

/**
 * Returns the result that an import would have if nothing were refused. The command prints it for
 * `-dry-run`.
 */
export function promisedAccess(access: TakenAccess): WrittenAccess {
  const written = new Map(KINDS.map(({ key, plural }) => [plural, access[key].length]));
  return { written, untried: new Map(), notes: [], problems: [] };
}

/**
 * Writes the access control objects of a snapshot, one after the other. An invalid object is
 * reported and skipped. Stops if the agent accepts no such objects at all, for example because
 * access control is off.
 */
export async function writeAccess(
  client: CommandClient,
  access: TakenAccess,
): Promise<WrittenAccess> {
  const untried = new Map(promisedAccess(access).written);
  const written = new Map<string, number>();
  const notes: string[] = [];
  const problems: string[] = [];
  for (const kind of KINDS) {
    for (const body of access[kind.key]) {
      const result = await writeOne(client, kind, body);
      if (result.type === 'refusal') {
        const { reason: refusal, isOff } = result;
        return { written, untried, refusal, isOff, notes, problems };
      }
      add(untried, kind.plural, -1);
      if (result.type === 'problem') problems.push(result.text);
      else if (result.note !== undefined) notes.push(result.note);
      if (result.type === 'written') add(written, kind.plural, 1);
    }
  }
  return { written, untried, notes, problems };
}

type Result =
  | { readonly type: 'written' | 'known'; readonly note?: string }
  | { readonly type: 'problem'; readonly text: string }
  | { readonly type: 'refusal'; readonly reason: string; readonly isOff: boolean };

async function writeOne(
  client: CommandClient,
  { word, route }: Kind,
  body: AccessBody,
): Promise<Result> {
  const accepts = [400, 401, 403, 404, 413];
  const answer = await client.request(route, { body: Buffer.from(JSON.stringify(body)), accepts });
  const { status } = answer;
  const text = answer.text().trim();
  if (status === 404) {
    return { type: 'refusal', reason: 'the agent does not know how', isOff: false };
  }
  if (status === 401 || status === 403)
    return { type: 'refusal', reason: text, isOff: status === 401 };
  const wanted = nameOf(body);
  const name = JSON.stringify(wanted);
  if (status !== 200) return { type: 'problem', text: `Left out ${word} ${name}: ${text}` };
  const given = nameOf(answer.json());
  if (given === '' || given.toLowerCase() === wanted.toLowerCase()) return { type: 'written' };
  const other = JSON.stringify(given);
  if (word !== 'token') {
    const note = `The ${word} ${name} is called ${other} here, where another one has its name`;
    return { type: 'written', note };
  }
  const note = `Left out token ${name}: token ${other} has its secret here, and stays as it is`;
  return { type: 'known', note };
}

function add(counts: Map<string, number>, what: string, count: number): void {
  counts.set(what, (counts.get(what) ?? 0) + count);
}

type NameField = keyof Pick<AclToken & AclPolicy, 'AccessorID' | 'Name' | 'ID'>;

/** The name of an object in messages. For tokens it is the accessor id, which is no secret. */
function nameOf({ AccessorID, Name, ID }: Partial<Record<NameField, unknown>>): string {
  return String(AccessorID ?? Name ?? ID ?? '');
}
