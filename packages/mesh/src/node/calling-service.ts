import { ConfigEntries } from './config-entries.js';
import { GatewayDefaults } from './gateway-defaults.js';
import type { MeshWorld } from './mesh-world.js';
import { ResolverEntries } from './resolver-entries.js';
import { ServiceIdentity } from './service-identity.js';

/**
 * The state that all outgoing calls of one service share: its certificate, and the config entries
 * that route the calls.
 */
export class CallingService {
  readonly world: MeshWorld;
  readonly datacenter: string;
  readonly identity: ServiceIdentity;
  readonly resolvers: ResolverEntries;
  readonly splitters: ConfigEntries<'service-splitter'>;
  readonly defaults: GatewayDefaults;

  constructor(world: MeshWorld, service: string, datacenter: string) {
    this.world = world;
    this.datacenter = datacenter;
    this.identity = new ServiceIdentity(world, service);
    this.resolvers = new ResolverEntries(world);
    this.splitters = new ConfigEntries(world, 'service-splitter');
    this.defaults = new GatewayDefaults(world, service);
  }

  async start(): Promise<void> {
    await Promise.all([this.identity.start(), this.resolvers.start(), this.splitters.start()]);
  }

  stop(): void {
    for (const part of [this.identity, this.resolvers, this.splitters, this.defaults]) part.stop();
  }
}
