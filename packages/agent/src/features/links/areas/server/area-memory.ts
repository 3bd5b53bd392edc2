import {
  type Disk,
  type Endpoint,
  formatEndpoint,
  type Logger,
  parseEndpoint,
  writeFileAtomically,
} from '@konsul/runtime/internal';
import { gatewaysOf, isDialOnly } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';

/**
 * Remembers, for each network area, the addresses of servers in the other datacenter. With them,
 * the two datacenters find each other again after both were down.
 */
export interface AreaMemory {
  /** Reads what an earlier process saved. An unreadable file is only logged, and its addresses are lost. */
  load(): Promise<void>;
  /** Addresses to join; empty if no server of the area's peer datacenter was ever seen. */
  recall(areaId: string): readonly string[];
  /** Whether any server of the peer datacenter is remembered, also one without an address. */
  knowsPeer(areaId: string): boolean;
  /**
   * Whether a server of the peer datacenter was dial-only (it accepted no incoming connections)
   * when it was last seen.
   */
  wasDialOnly(areaId: string, name: string): boolean;
  /** The gateways of the peer datacenter when it was last seen. */
  gatewaysOf(areaId: string): readonly Endpoint[];
  /** Updates the stored addresses from the current members of the peer datacenter. */
  observe(areaId: string, others: readonly PoolMember[]): void;
  forget(areaId: string): void;
  /** Resolves when everything is on disk. */
  settled(): Promise<void>;
}

export interface AreaMemoryOptions {
  /** Where the addresses are stored. Without a directory, they are lost when the process ends. */
  readonly directory: { readonly path: string; readonly disk: Disk } | undefined;
  readonly logger: Logger;
}

const FILE = 'areas.json';
/** The key in the stored file for the servers that accept no incoming connections. */
const DIAL_ONLY_KEY = 'dial_only';
/** The key in the stored file for the addresses of gateways. */
const GATEWAYS_KEY = 'gateways';
/** The most addresses kept for each area. One reachable address is enough to find all members. */
const ADDRESS_COUNT_MAX = 16;

/**
 * Chooses which addresses of an area's peer datacenter to store: those of its living and failed members
 * that accept connections, or of their gateways. Returns none once all members have left, and
 * keeps the previous addresses while none lives.
 */
export function rememberedAddresses(
  known: readonly string[],
  others: readonly PoolMember[],
): readonly string[] {
  const addressesOf = (member: PoolMember): readonly string[] => {
    const { host, port } = member.endpoint;
    const gateways = gatewayAddresses(member);
    return gateways.length > 0 ? gateways : [`${member.name}/${formatEndpoint({ host, port })}`];
  };
  const dialled = others.filter(canBeDialled);
  const ofFailed = dialled.filter(({ status }) => status === 'failed').flatMap(addressesOf);
  const all = new Set([...remembered(known, dialled, addressesOf), ...ofFailed]);
  return [...all].slice(0, ADDRESS_COUNT_MAX).sort();
}

function gatewayAddresses({ tags }: PoolMember): readonly string[] {
  return gatewaysOf(tags).map(formatEndpoint);
}

function canBeDialled({ tags }: PoolMember): boolean {
  return !isDialOnly(tags);
}

function remembered(
  known: readonly string[],
  others: readonly PoolMember[],
  textsOfMember: (member: PoolMember) => readonly string[],
): readonly string[] {
  const living = others.filter(({ status }) => status === 'alive');
  if (living.length > 0) return [...new Set(living.flatMap(textsOfMember))].sort();
  const haveLeft = others.length > 0 && others.every(({ status }) => status === 'left');
  return haveLeft ? [] : known;
}

/** Addresses or names of members, by the id of their area. */
type Texts = Map<string, readonly string[]>;

/** Makes an empty memory. Call `load` before joining areas. */
export function createAreaMemory({ directory, logger }: AreaMemoryOptions): AreaMemory {
  const addresses: Texts = new Map();
  const dialOnly: Texts = new Map();
  const gateways: Texts = new Map();
  let writing: Promise<void> = Promise.resolve();
  const keep = async (): Promise<void> => {
    if (directory === undefined) return;
    const under = (key: string, texts: Texts): object =>
      texts.size === 0 ? {} : { [key]: Object.fromEntries(texts) };
    const content = {
      ...Object.fromEntries(addresses),
      ...under(DIAL_ONLY_KEY, dialOnly),
      ...under(GATEWAYS_KEY, gateways),
    };
    const text = `${JSON.stringify(content, undefined, 2)}\n`;
    try {
      await writeFileAtomically(directory.disk, directory.path, FILE, Buffer.from(text));
    } catch (error) {
      logger.warn('the members of a network area cannot be saved', { file: FILE, error });
    }
  };
  const put = (texts: Texts, areaId: string, value: readonly string[]): void => {
    if (String(texts.get(areaId) ?? []) === String(value)) return;
    if (value.length === 0) texts.delete(areaId);
    else texts.set(areaId, value);
    // Run one write at a time; each stores the newest addresses.
    writing = writing.then(keep);
  };
  return {
    async load() {
      if (directory === undefined) return;
      try {
        const content = await readMemory(directory);
        for (const [id, value] of textsOf(content)) addresses.set(id, value);
        for (const [id, value] of textsOf(content[DIAL_ONLY_KEY])) dialOnly.set(id, value);
        for (const [id, value] of textsOf(content[GATEWAYS_KEY])) gateways.set(id, value);
      } catch (error) {
        logger.warn('the members of network areas are not saved', { file: FILE, error });
      }
    },
    recall: (areaId) => addresses.get(areaId) ?? [],
    knowsPeer: (areaId) => addresses.has(areaId) || dialOnly.has(areaId),
    wasDialOnly: (areaId, name) => dialOnly.get(areaId)?.includes(name) === true,
    gatewaysOf: (areaId) =>
      (gateways.get(areaId) ?? []).flatMap((address) => parseEndpoint(address, 0) ?? []),
    observe(areaId, others) {
      put(addresses, areaId, rememberedAddresses(addresses.get(areaId) ?? [], others));
      const hidden = others.filter((member) => !canBeDialled(member));
      const names = remembered(dialOnly.get(areaId) ?? [], hidden, ({ name }) => [name]);
      put(dialOnly, areaId, names);
      put(gateways, areaId, remembered(gateways.get(areaId) ?? [], others, gatewayAddresses));
    },
    forget(areaId) {
      for (const texts of [addresses, dialOnly, gateways]) put(texts, areaId, []);
    },
    settled: () => writing,
  };
}

async function readMemory({
  path,
  disk,
}: {
  readonly path: string;
  readonly disk: Disk;
}): Promise<Readonly<Record<string, unknown>>> {
  if (!(await disk.list(path)).includes(FILE)) return {};
  const text = new TextDecoder().decode(await disk.readFile(`${path}/${FILE}`));
  const content: unknown = JSON.parse(text);
  if (typeof content !== 'object' || content === null) throw new Error('it is not an object');
  return { ...content };
}

/** The properties of an object that are lists of strings; all others are skipped. */
function textsOf(content: unknown): [string, readonly string[]][] {
  return Object.entries(content ?? {}).flatMap(([id, value]): [string, readonly string[]][] => {
    if (!Array.isArray(value)) return [];
    return [[id, value.filter((text) => typeof text === 'string')]];
  });
}
