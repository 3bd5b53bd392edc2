import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';

/** The names of this machine in its network. */
export interface MachineNames {
  readonly names: readonly string[];
  /**
   * The DNS search domains of this machine. They belong to its own network, so no foreign web page
   * has a name in them.
   */
  readonly domains: readonly string[];
}

/** Reads the machine's own name, and the search domains in its DNS configuration. */
export function readMachineNames(): MachineNames {
  const name = hostname();
  return {
    names: [name],
    domains: [domainOf(name), ...searchDomains(resolverFile())].filter(isOwn),
  };
}

/**
 * The search domains in the text of a resolv.conf.
 *
 * Source: resolv.conf(5): the last of the lines `domain` and `search` counts.
 */
export function searchDomains(text: string): readonly string[] {
  const lines = [...text.matchAll(/^[ \t]*(?:search|domain)[ \t]+(.+)$/gm)];
  return (lines.at(-1)?.[1] ?? '').split(/\s+/).filter((domain) => domain !== '');
}

function domainOf(name: string): string {
  return name.replace(/^[^.]*\.?/, '');
}

/**
 * Whether a domain can be the private domain of this machine's network. A top-level domain such as
 * `com` cannot.
 */
function isOwn(domain: string): boolean {
  return /[^.]\.[^.]/.test(domain);
}

function resolverFile(): string {
  try {
    return readFileSync('/etc/resolv.conf', 'utf8');
  } catch {
    return '';
  }
}
