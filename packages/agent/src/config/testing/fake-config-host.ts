import { decodeText } from '@konsul/runtime/internal';
import type { ConfigHost } from '../config-host.js';

/** A machine with two interfaces and the files in `files`. */
export class FakeConfigHost implements ConfigHost {
  readonly files: Record<string, string> = {};
  /** Directories that were created. */
  readonly prepared: string[] = [];
  /** Files that every user may read. */
  readonly open: Set<string> = new Set();
  /** Addresses by host name. */
  readonly names: Record<string, readonly string[]> = {};
  /** Environment variables. */
  readonly variables: Record<string, string> = {};

  constructor(files: Readonly<Record<string, string>> = {}) {
    Object.assign(this.files, files);
  }

  hostname = (): string => 'host-1';

  variable = (name: string): string | undefined => this.variables[name];

  addresses: ConfigHost['addresses'] = () => [
    { interfaceName: 'eth0', address: '10.1.2.3', isIpv6: false },
    { interfaceName: 'eth1', address: '8.8.4.4', isIpv6: false },
    { interfaceName: 'eth0', address: 'fe80::1', isIpv6: true },
  ];

  lookup = async (name: string): Promise<readonly string[]> => {
    const found = this.names[name];
    if (found === undefined) throw new Error(`getaddrinfo ENOTFOUND ${name}`);
    return found;
  };

  readText = (path: string): string => {
    const text = this.files[path];
    if (text !== undefined) return decodeText(new TextEncoder().encode(text));
    throw Object.assign(new Error('ENOENT: no such file'), { code: 'ENOENT' });
  };

  readBytes = (path: string): Uint8Array => new TextEncoder().encode(this.readText(path));

  isOpenToAll = (path: string): boolean => this.open.has(path);

  isDirectory = (path: string): boolean =>
    Object.keys(this.files).some((file) => file.startsWith(`${path.replace(/\/$/, '')}/`));

  list = (path: string): readonly string[] => {
    const folder = `${path.replace(/\/$/, '')}/`;
    const below = Object.keys(this.files).filter((file) => file.startsWith(folder));
    return [...new Set(below.map((file) => file.slice(folder.length).replace(/\/.*/, '')))].sort();
  };

  writeProblem = (path: string): string | undefined => {
    this.prepared.push(path);
    return path === '/readonly' ? 'EACCES: permission denied' : undefined;
  };
}
