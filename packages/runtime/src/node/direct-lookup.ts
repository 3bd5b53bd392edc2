import dns, { type LookupAddress } from 'node:dns';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { hostname } from 'node:os';

/**
 * Finds addresses without Node's thread pool. The list is empty if only the system's resolver can
 * tell. `silent`: no name server has answered.
 */
export type DirectLookup = (
  name: string,
  family: number,
  signal: AbortSignal,
) => Promise<LookupAddress[] | 'silent'>;

/** The parts of a machine that decide how names resolve. */
export interface ResolverMachine {
  readonly platform: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly hostname: () => string;
  /** Empty if the file cannot be read. */
  readonly readText: (path: string) => string;
  readonly createResolver: (
    options: dns.ResolverOptions,
  ) => Pick<dns.promises.Resolver, 'cancel'> & Record<'resolve4' | 'resolve6', Resolve>;
}

type Resolve = (name: string) => Promise<string[]>;

const thisMachine: ResolverMachine = {
  platform: process.platform,
  env: process.env,
  hostname: () => hostname(),
  readText(path) {
    try {
      // An asynchronous read would wait for the thread pool.
      return readFileSync(path, 'utf8');
    } catch {
      return '';
    }
  },
  createResolver: (options) => new dns.promises.Resolver(options),
};

/** Follows hosts(5), nsswitch.conf(5) and resolv.conf(5), up to the first source that it cannot ask. */
export async function lookUpDirectly(
  name: string,
  family: number,
  signal: AbortSignal,
  machine: ResolverMachine = thisMachine,
): Promise<LookupAddress[] | 'silent'> {
  const lowerName = name.toLowerCase();
  for (const source of sourcesOf(machine)) {
    if (source === 'files') {
      const listed = listedAddresses(lowerName, machine);
      const found = listed.filter((one) => family === 0 || one.family === family);
      if (found.length > 0) return found;
    } else if (source === 'dns' || (source === 'resolve' && usesSystemdResolved(machine))) {
      return await askNameServers(name, family, signal, machine);
    } else if (mayKnow(source, lowerName, machine)) break;
  }
  return [];
}

/** The words of each line of a file, without comments. */
function linesOf(text: string): string[][] {
  return text.split('\n').map((line) => line.replace(/[#;].*/, '').match(/\S+/g) ?? []);
}

function sourcesOf({ platform, readText }: ResolverMachine): readonly string[] {
  // Other systems choose a name server by the domain, by rules that no file holds.
  if (platform !== 'linux') return ['files'];
  const line = /^\s*hosts:([^#\n]*)/m.exec(readText('/etc/nsswitch.conf'))?.[1] ?? 'files dns';
  return line.replace(/\[.*?\]/g, ' ').match(/\S+/g) ?? [];
}

/** Whether a source other than files and name servers may have a name. */
function mayKnow(source: string, name: string, machine: ResolverMachine): boolean {
  if (/^mdns[46]?_minimal$/.test(source)) return /\.local\.?$/.test(name);
  // It has the names of containers, which are single labels in practice.
  if (source === 'mymachines') return !name.includes('.') && name !== 'localhost';
  if (source !== 'myhostname') return true;
  return name === machine.hostname().toLowerCase() || /^_|(^|\.)localhost\b/.test(name);
}

function usesSystemdResolved({ readText }: ResolverMachine): boolean {
  return /^nameserver\s+127\.0\.0\.53\b/m.test(readText('/etc/resolv.conf'));
}

function listedAddresses(name: string, { platform, env, readText }: ResolverMachine) {
  const isWindows = platform === 'win32';
  const path = isWindows ? `${env['SystemRoot']}\\System32\\drivers\\etc\\hosts` : '/etc/hosts';
  // Windows knows this name without a line in the file.
  const text =
    readText(path).toLowerCase() + (isWindows ? '\n::1 localhost\n127.0.0.1 localhost' : '');
  // Lists that block advertising make the file large, so split only the lines that may match.
  const lines = text.split('\n').filter((line) => line.includes(name));
  const addresses = linesOf(lines.join('\n')).flatMap(([address = '', ...names]) =>
    isIP(address) !== 0 && names.includes(name) ? [address] : [],
  );
  return [...new Set(addresses)].map(withFamily);
}

function withFamily(address: string): LookupAddress {
  return { address, family: isIP(address) };
}

async function askNameServers(
  name: string,
  family: number,
  signal: AbortSignal,
  machine: ResolverMachine,
): Promise<LookupAddress[] | 'silent'> {
  const { domains, option } = resolverSettings(machine);
  const searched = name.endsWith('.') ? [] : domains.map((domain) => `${name}.${domain}`);
  const isTriedFirst = name.split('.').length > option('ndots', 1);
  const resolver = machine.createResolver({
    timeout: 1000 * Math.max(1, option('timeout', 5)),
    tries: Math.max(1, option('attempts', 2)),
  });
  signal.addEventListener('abort', () => resolver.cancel());
  for (const candidate of isTriedFirst ? [name, ...searched] : [...searched, name]) {
    signal.throwIfAborted();
    const answers = await Promise.allSettled([
      family === 6 ? [] : resolver.resolve4(candidate),
      family === 4 ? [] : resolver.resolve6(candidate),
    ]);
    const found = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
    if (found.length > 0) return found.map(withFamily);
    const codes = answers.flatMap((one) => (one.status === 'rejected' ? [one.reason.code] : []));
    if (codes.includes(dns.TIMEOUT)) return 'silent';
    // After any other failure, a later candidate might be another host than the system would find.
    if (codes.some((code) => code !== dns.NOTFOUND && code !== dns.NODATA)) break;
  }
  return [];
}

function resolverSettings({ env, hostname, readText }: ResolverMachine): {
  readonly domains: readonly string[];
  readonly option: (name: string, otherwise: number) => number;
} {
  const lines = linesOf(readText('/etc/resolv.conf'));
  const listed = lines
    .filter(([key]) => key === 'search' || key === 'domain')
    .at(-1)
    ?.slice(1);
  const ownDomain = /\.(.+)/.exec(hostname())?.slice(1);
  const domains = env['LOCALDOMAIN']?.match(/\S+/g) ?? listed ?? ownDomain ?? [];
  const options = [
    ...lines.filter(([key]) => key === 'options').flat(),
    ...(env['RES_OPTIONS']?.match(/\S+/g) ?? []),
  ];
  return {
    domains: domains.filter((domain) => domain !== '.'),
    option(name, otherwise) {
      const given = options.filter((word) => new RegExp(`^${name}:\\d+$`).test(word)).at(-1);
      return given === undefined ? otherwise : Number(given.slice(name.length + 1));
    },
  };
}
