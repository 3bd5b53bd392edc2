import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { policyNames, roleNames } from '../../name-lists.js';

/** A kind of ACL object that commands can find by a prefix of its id. */
interface Kind {
  /** The name of the kind in messages. */
  readonly word: string;
  ids(client: CommandClient): Promise<readonly string[]>;
  /** Words that can be used instead of an id. */
  readonly aliases?: Readonly<Record<string, string>>;
}

const RESERVED = '00000000-0000-0000-0000-0000000000';

/** The kinds of objects that commands find by the first characters of their ids. */
export const kinds: Readonly<Record<'token' | 'policy' | 'role' | 'rule', Kind>> = {
  token: {
    word: 'token',
    ids: async (client) => (await client.call('GET /v1/acl/tokens')).map((one) => one.AccessorID),
    aliases: { anonymous: `${RESERVED}02` },
  },
  policy: {
    word: 'policy',
    ids: async (client) => (await client.call('GET /v1/acl/policies')).map((one) => one.ID),
    aliases: { 'global-management': `${RESERVED}01`, 'builtin/global-read-only': `${RESERVED}02` },
  },
  role: {
    word: 'role',
    ids: async (client) => (await client.call('GET /v1/acl/roles')).map((one) => one.ID),
  },
  rule: {
    word: 'binding rule',
    ids: async (client) => (await client.call('GET /v1/acl/binding-rules')).map((one) => one.ID),
  },
};

const ID_LENGTH = 36;

/** Completes an id: finds the only object whose id begins with this text. */
export async function fullId(
  { client }: Pick<CommandContext, 'client'>,
  kind: Kind,
  given: string,
): Promise<string> {
  const known = kind.aliases?.[given];
  if (known !== undefined) return known;
  if (given.length === ID_LENGTH) return given;
  const words = `Error determining ${kind.word} ID`;
  const ids = await attempt(words, kind.ids(client));
  const wanted = given.toLowerCase();
  const [found, ...more] = ids.filter((id) => id.toLowerCase().startsWith(wanted));
  if (found !== undefined && more.length === 0) return found;
  const reason =
    found === undefined
      ? `No such ${kind.word} ID with prefix: ${given}`
      : `Partial ${kind.word} ID is not unique: ${given} begins ${more.length + 1} of them`;
  throw new AgentError('UNEXPECTED_RESPONSE', `${words}: ${reason}`);
}

/** The id of the policy or role that `-id` or `-name` identifies. @throws AgentError */
export async function idOrName(context: CommandContext, word: 'policy' | 'role'): Promise<string> {
  const { flags, client } = context;
  const id = flags.text('id') ?? '';
  const name = flags.text('name') ?? '';
  if (id !== '') return await fullId(context, kinds[word], id);
  if (name === '') {
    throw new AgentError('INVALID_USAGE', 'Must specify either the -id or -name parameters');
  }
  context.suggestions.ifFailed(word === 'policy' ? policyNames : roleNames, name);
  const found = await attempt(
    `Error determining ${word} ID`,
    attempt(
      `Failed to find ${word} with name ${name}`,
      client.call(`GET /v1/acl/${word}/name/*name`, { params: { name } }),
    ),
  );
  return found.ID;
}
