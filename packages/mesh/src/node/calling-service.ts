import type { Calling } from '../core/mesh-plan.js';
import type { PlanAnswers, PlanSource } from '../core/plan-source.js';
import type { MeshWorld } from './mesh-world.js';
import { ServiceIdentity } from './service-identity.js';

type Entries = PlanAnswers['GET /v1/config/:kind'];

/**
 * The state that all outgoing calls of one service share: its certificate, and the config entries
 * that route the calls.
 */
export class CallingService {
  readonly world: MeshWorld;
  readonly calling: Calling;
  readonly identity: ServiceIdentity;
  resolvers: Entries = [];

  constructor(world: MeshWorld, service: string, datacenter: string) {
    this.world = world;
    this.calling = { service, datacenter, proxy: 'built-in' };
    this.identity = new ServiceIdentity(world, service);
  }

  /** Rejects if the certificate or the entries cannot be read. The plans of calls share these reads. */
  async start(): Promise<void> {
    const entries = this.identity.plans.follow(readEntries, {
      ...{ input: undefined, failsFast: true },
      onPlan: (resolvers) => {
        this.resolvers = resolvers;
      },
    });
    await Promise.all([this.identity.start(), entries.started]);
  }

  stop(): void {
    this.identity.stop();
  }
}

/** Gives the resolvers, once the splitters are read as well. */
function readEntries(source: PlanSource): Entries | undefined {
  const resolvers = source.read('GET /v1/config/:kind', { kind: 'service-resolver' });
  const splitters = source.read('GET /v1/config/:kind', { kind: 'service-splitter' });
  return splitters && resolvers && (resolvers.value ?? []);
}
