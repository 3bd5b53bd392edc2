import { createHash } from 'node:crypto';
import type { AgentConfig } from '../config/agent-config.js';
import type { ConfigHost } from '../config/config-host.js';
import { listConfigFiles } from '../config/document.js';
import type { ConfigSources } from '../config/load-config.js';
import { CERTIFICATE_DIRECTORY } from '../config/security-file.js';

/**
 * Reports that files have changed, but only once they stay the same for a while: programs often
 * write a file in several pieces, or several files one after the other.
 */
export class SettledChange {
  #inForce: string;
  #last: string;

  constructor(inForce: string) {
    this.#inForce = inForce;
    this.#last = inForce;
  }

  /**
   * Records the files' current digest.
   *
   * @returns true if the digest differs from that of the configuration in use, and has not changed
   * since the previous call. Each change is reported once.
   */
  look(now: string): boolean {
    const isSettled = now === this.#last && now !== this.#inForce;
    this.#last = now;
    if (isSettled) this.#inForce = now;
    return isSettled;
  }
}

/** A digest of all files that a reload reads. */
export function digestOf(
  { paths = [], format }: ConfigSources,
  { tls, securityFile, dataDirectory }: AgentConfig,
  host: ConfigHost,
): string {
  const options = format === undefined ? { host } : { host, format };
  const named = [tls.internalRpc, tls.https].flatMap(({ caFile, certFile, keyFile }) => [
    caFile,
    certFile,
    keyFile,
  ]);
  // Leave out the certificate files that the agent writes: the agent reloads those on its own.
  const isOwn = (file: string): boolean =>
    dataDirectory !== undefined && file.startsWith(`${dataDirectory}/${CERTIFICATE_DIRECTORY}/`);
  const hash = createHash('sha256');
  const files = [...named, securityFile].filter((file) => file !== undefined && !isOwn(file));
  for (const file of new Set([...listed(paths, options), ...files])) {
    hash.update(JSON.stringify([file, textOf(file ?? '', host)]));
  }
  return hash.digest('hex');
}

function listed(
  paths: readonly string[],
  options: Parameters<typeof listConfigFiles>[1],
): readonly string[] {
  try {
    return paths.flatMap((path) => listConfigFiles(path, options));
  } catch {
    return [];
  }
}

/**
 * Returns the text of a file, or undefined if it cannot be read. A file that becomes unreadable
 * also counts as changed.
 */
function textOf(file: string, host: ConfigHost): string | undefined {
  try {
    return host.readText(file);
  } catch {
    return undefined;
  }
}
