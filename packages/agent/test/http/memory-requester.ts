import { createFederationRouter } from '@konsul/federation-router';
import type { ConnectionPool } from '@konsul/rpc';
import { type Clock, seededRng } from '@konsul/runtime';
import { updateOrder } from '../../src/features/access/acl/server/update-order.js';
import { intentionServer } from '../../src/features/mesh/intentions/server/intention-server.js';
import { stateEndpoints } from '../../src/features/registry.js';
import { stateSchema } from '../../src/features/state-machine.js';
import type { Authorizer } from '../../src/request/authorizer.js';
import type { CacheValidator } from '../../src/request/cache/cache-validator.js';
import type {
  Endpoint,
  ReadEndpoint,
  ServerEndpoint,
  WriteEndpoint,
} from '../../src/request/endpoint.js';
import { RequestError } from '../../src/request/request-error.js';
import { RequestPath } from '../../src/request/request-path.js';
import type {
  ReadAnswer,
  ReadOptions,
  Requester,
  RequestOptions,
} from '../../src/request/requester.js';
import type { RequestCaller, ServerRole } from '../../src/request/server-role.js';
import { type Codec, isMalformed } from '../../src/store/codec.js';
import { StateHolder } from '../../src/store/state-holder.js';

type Handler = (request: never, token: string, may: RequestCaller['may']) => unknown;

/** The leader of a Raft group of one server. It commits every command at once. */
class LoneLeader implements ServerRole {
  readonly callRules: ServerRole['callRules'];
  readonly holder: StateHolder;
  readonly isReadyLeader = true;
  readonly isLeaderKnown = true;
  readonly leaderEndpoint: undefined = undefined;
  readonly lastContactMs = 0;
  /** How many watches on the state belong to cached answers, as opposed to waiting reads. */
  keptCount = 0;
  readonly #served: ReadonlyMap<string, Handler>;

  constructor(served: ReadonlyMap<string, Handler>, holder: StateHolder) {
    this.#served = served;
    this.holder = holder;
    this.callRules = [
      updateOrder({ holder }).callRule,
      intentionServer({ holder, consensus: this }).callRule,
    ];
  }

  get state(): ServerRole['state'] {
    return this.holder.state;
  }
  createWatchSet(owner?: 'cache'): ReturnType<ServerRole['createWatchSet']> {
    const set = this.holder.createWatchSet();
    if (owner !== 'cache') return set;
    const onFire = set.onFire.bind(set);
    set.onFire = (callback) => {
      let isCounted = true;
      const end = (): void => {
        if (isCounted) this.keptCount -= 1;
        isCounted = false;
      };
      this.keptCount += 1;
      const cancel = onFire(() => {
        end();
        callback();
      });
      return () => {
        end();
        cancel();
      };
    };
    return set;
  }
  async propose(command: Uint8Array): Promise<ReturnType<StateHolder['apply']>> {
    return this.holder.apply(command, this.holder.appliedIndex + 1);
  }
  async verifyLeadership(): Promise<void> {}
  onLeaderChanged(): () => void {
    return () => undefined;
  }
  async serve(name: string, request: unknown, { token, may }: RequestCaller): Promise<unknown> {
    const answer = this.#served.get(name);
    if (answer === undefined) throw new RequestError('INTERNAL', `nothing serves ${name}`);
    return answer(request as never, token, may);
  }
}

/** Two datacenters in memory, each with a real request path. */
export class MemoryRequester implements Requester {
  /**
   * Handlers for the endpoints that do not use the replicated state, by endpoint name. Tests set
   * them.
   */
  readonly served: Map<string, Handler> = new Map();
  /** The options of the last request. */
  lastOptions: ReadOptions = {};
  /** If set, every request fails with this error. */
  failure: Error | undefined;
  readonly #leaders: ReadonlyMap<string, LoneLeader>;
  readonly #paths: ReadonlyMap<string, RequestPath>;
  #followedCount = 0;

  /**
   * @param holder - the state of dc1; default: an empty state.
   * @param authorizer - of dc1; if absent, access control is off.
   */
  constructor(
    clock: Clock,
    holder: StateHolder = new StateHolder(stateSchema),
    authorizer?: Authorizer,
  ) {
    const holders = { dc1: holder, dc2: new StateHolder(stateSchema) };
    this.#leaders = new Map(
      Object.entries(holders).map(([name, of]) => [name, new LoneLeader(this.served, of)]),
    );
    this.#paths = new Map(
      [...this.#leaders].map(([datacenter, role]) => {
        const rng = seededRng(1);
        const ping = async (): Promise<boolean> => true;
        const router = createFederationRouter({ localDatacenter: datacenter, ping, clock, rng });
        const path = new RequestPath({
          datacenter,
          endpoints: stateEndpoints as ReadonlyMap<string, Endpoint>,
          router,
          connections: {} as ConnectionPool,
          holdTimeoutMs: 7000,
          callTimeoutMs: () => 60_000,
          usesTls: false,
          clock,
          rng,
          role,
          // Send every list item by item, so that the tests of each route also cover lists that travel in
          // parts.
          partWeightMax: 1,
          ...(authorizer === undefined || datacenter !== 'dc1' ? {} : { authorizer }),
        });
        return [datacenter, path];
      }),
    );
  }

  /** The state of a datacenter. */
  holderOf(datacenter: string): StateHolder {
    const leader = this.#leaders.get(datacenter);
    if (leader === undefined) throw new Error(`there is no ${datacenter}`);
    return leader.holder;
  }

  /** The number of reads that wait for a change. Reads that wait together count as one. */
  get waiterCount(): number {
    return [...this.#leaders.values()].reduce(
      (sum, { holder, keptCount }) => sum + holder.waiterCount - keptCount,
      this.#followedCount,
    );
  }

  read<Request, Response>(
    endpoint: ReadEndpoint<Request, Response, unknown>,
    request: Request,
    options: ReadOptions = {},
  ): Promise<ReadAnswer<Response>> {
    return this.#ask(options, async (path) => {
      const { onValidator } = options;
      const counted = onValidator && {
        onValidator: (validator: CacheValidator) => onValidator(this.#counted(validator)),
      };
      const asked = travelled(endpoint.request, request);
      const answer = await path.read(endpoint, asked, { ...options, ...counted });
      return { ...answer, value: travelled(endpoint.response, answer.value) };
    });
  }

  /**
   * Wraps the validator of a cached answer. The wrapper counts calls of `follow`, and reports the
   * answer as invalid while `failure` is set.
   */
  #counted(validator: CacheValidator): CacheValidator {
    return {
      validity: validator.validity,
      check: () => (this.failure === undefined ? validator.check() : undefined),
      confirm: () => validator.confirm(),
      admit: () => validator.admit(),
      release: () => validator.release(),
      follow: () => {
        this.#followedCount += 1;
        return () => {
          this.#followedCount -= 1;
        };
      },
    };
  }

  write<Request, Response>(
    endpoint: WriteEndpoint<Request, Response>,
    request: Request,
    options: RequestOptions = {},
  ): Promise<Response> {
    const datacenter = endpoint.datacenter?.(request) ?? options.datacenter ?? '';
    return this.#ask({ ...options, datacenter }, async (path) =>
      travelled(
        endpoint.response,
        await path.write(endpoint, travelled(endpoint.request, request), options),
      ),
    );
  }

  serve<Request, Response>(
    endpoint: ServerEndpoint<Request, Response>,
    request: Request,
    options: RequestOptions = {},
  ): Promise<Response> {
    return this.#ask(options, (path) => path.serve(endpoint, request, options));
  }

  async #ask<T>(options: ReadOptions, ask: (path: RequestPath) => Promise<T>): Promise<T> {
    this.lastOptions = options;
    if (this.failure !== undefined) throw this.failure;
    const path = this.#paths.get(options.datacenter || 'dc1');
    if (path === undefined) {
      throw new RequestError('NO_PATH_TO_DATACENTER', 'No path to datacenter');
    }
    return await ask(path);
  }
}

/** Encodes and decodes a value, as happens when it is sent to another agent. */
function travelled<T>(codec: Codec<T>, value: T): T {
  const arrived = codec.decode(codec.encode(value));
  if (isMalformed(arrived)) throw new Error(arrived.reason);
  return arrived;
}
