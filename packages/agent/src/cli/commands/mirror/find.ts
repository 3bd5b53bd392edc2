import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { asFolder, isPattern } from '../../../features/data/mirrors/definition.js';
import { attempt, refuseMore } from '../../attempt.js';
import type { CommandContext } from '../../command.js';

/** A shorter word is too likely to be a mistyped folder. */
const ID_PREFIX_LENGTH_MIN = 8;

export interface Named {
  readonly mirror: api.Mirror;
  /** Set if the argument is the folder of one copy of a pattern. */
  readonly copy?: api.MirrorCopy;
}

export function listMirrors({ client }: CommandContext): Promise<readonly api.Mirror[]> {
  return attempt('Error listing mirrors', client.call('GET /v1/mirror'));
}

/** Finds the mirror that the only argument names: by its id, its destination, or the folder of a copy. */
export async function findMirror(context: CommandContext): Promise<Named> {
  refuseMore(context.positionals, 1);
  const [name = ''] = context.positionals;
  if (name === '') {
    throw new AgentError('INVALID_USAGE', 'Name a destination or an id of "konsul mirror list"');
  }
  const mirrors = await listMirrors(context);
  const folder = asFolder(name);
  const isId = ({ ID }: api.Mirror): boolean =>
    name.length >= ID_PREFIX_LENGTH_MIN && ID.startsWith(name.toLowerCase());
  const destinationsOf = ({ From, To, Copies }: api.Mirror): readonly string[] =>
    isPattern(From) ? [To] : [To, ...Copies.map((copy) => copy.To)];
  const whole = mirrors.filter((mirror) => destinationsOf(mirror).includes(folder) || isId(mirror));
  const copies = mirrors.flatMap((mirror) =>
    mirror.Copies.filter(({ To, State }) => To === folder && State !== 'blocked').map((copy) => ({
      mirror,
      copy,
    })),
  );
  const [found, ...others]: readonly Named[] =
    whole.length > 0 ? whole.map((mirror) => ({ mirror })) : copies;
  if (found !== undefined && others.length === 0) return found;
  const ids = whole.map(({ ID, From }) => `${ID} (from ${From})`).join(', ');
  throw new AgentError(
    'INVALID_USAGE',
    found === undefined
      ? `No mirror has the destination or the id ${JSON.stringify(name)}; "konsul mirror list" shows them`
      : `Several mirrors copy to ${JSON.stringify(name)}; name one by its id: ${ids}`,
  );
}
