import { formatEndpoint, silentLogger } from '@konsul/runtime/internal';
import { isClusterError } from '../errors.js';
import { type OpenClient, openClient } from '../store/clients/connect-store.js';
import type { WaitOptions } from '../wait-options.js';
import { CommandError, type Context } from './context.js';
import { inCommandTerms, readSettings } from './settings.js';

/** Runs a command's calls on a client of the store, and closes that. Ctrl-C ends them. */
export async function withStore(
  context: Context,
  work: (client: OpenClient, limits: WaitOptions) => Promise<number>,
): Promise<number> {
  const {
    clusterName: name,
    peers,
    firstPort: port,
    tls,
    timeoutMs,
    hints,
  } = await readSettings(context);
  const { clock, network, lookup } = context;
  const place = { name, peers: peers.map((peer) => formatEndpoint(peer)), port, tls };
  const client = openClient({ clock, network, lookup, logger: silentLogger, drainMs: 0, ...place });
  const interrupted = new AbortController();
  const stopListening = context.onSignal(() => interrupted.abort());
  try {
    return await work(client, { timeoutMs, signal: interrupted.signal });
  } catch (error) {
    if (!isClusterError(error)) throw error;
    const isAbsent = client.store.status().version === undefined;
    throw new CommandError(
      error.code === 'ABORTED' ? 'interrupted' : inCommandTerms(error.detail),
      ...(error.mayHaveRun ? ['the write may have happened'] : []),
      ...(isAbsent ? hints : []),
    );
  } finally {
    stopListening();
    await client.store.close();
  }
}

/** @throws CommandError unless there is one argument for each name. */
export function argumentsOf<const Names extends readonly string[]>(
  { positionals }: Context,
  ...names: Names
): { readonly [Place in keyof Names]: string } {
  if (positionals.length === names.length) return positionals as never;
  const wanted = names.length === 0 ? 'no arguments' : names.join(' ');
  const advice =
    positionals.length > names.length ? '. Put quotes around a string with spaces' : '';
  throw new CommandError(`it takes ${wanted}, and has got ${positionals.length}${advice}`);
}
