import { shuffle } from '@konsul/runtime/core/internal';
import { isJoinQuery } from '../config/join-query.js';
import { AgentError } from '../errors.js';
import { refuseDashes } from './attempt.js';
import type { CommandContext } from './command.js';

/**
 * Maximum number of addresses to join from one cloud provider query. The other members are
 * discovered through gossip.
 */
const ADDRESS_COUNT_MAX = 16;

/**
 * Resolves the arguments of a join command to addresses. The command queries a cloud provider
 * directly, with its user's credentials, so that no secret is sent to the agent.
 *
 * @throws AgentError INVALID_USAGE if there is no argument, or a provider finds nothing.
 */
export async function addressesToJoin({
  positionals,
  host,
}: CommandContext): Promise<readonly string[]> {
  if (positionals.length === 0) {
    throw new AgentError('INVALID_USAGE', 'At least one address to join must be specified.');
  }
  refuseDashes(positionals);
  const find = async (text: string): Promise<readonly string[]> => {
    if (!isJoinQuery(text)) return [text];
    const { findAddresses, ownMachine } = await import('../clouds/find-addresses.js');
    const found = await findAddresses(text, ownMachine(host.env)).catch((error: Error) => {
      throw new AgentError('INVALID_USAGE', error.message);
    });
    return shuffle(host.rng, found).slice(0, ADDRESS_COUNT_MAX);
  };
  return (await Promise.all(joinedQueries(positionals).map(find))).flat();
}

/**
 * Reassembles a cloud provider query that the shell has split into words because it was typed
 * without quotes.
 */
function joinedQueries(words: readonly string[]): readonly string[] {
  const texts: string[] = [];
  for (const word of words) {
    const isParameter = isJoinQuery(word) && !/\bprovider\s*=/i.test(word);
    if (!isParameter || !isJoinQuery(texts.at(-1) ?? '')) texts.push(word);
    else texts.push(`${texts.pop()} ${word.replace(/^([\w-]+=)([^"'=]*\s[^"=]*)$/, '$1"$2"')}`);
  }
  return texts;
}
