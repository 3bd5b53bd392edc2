// Changes tokens, roles, policies, data and leaders, over HTTP.
import type { SimulatedAgent } from '../../../src/testing/index.js';
import {
  CATALOG_RULES,
  INSTANCES,
  type Instance,
  KEY_RULES,
  KEYS,
  type Question,
  READS_EVERYTHING,
} from './fleet.js';
import type { TokensRun } from './tokens-run.js';

export interface Token {
  readonly name: string;
  readonly accessor: string;
  readonly secret: string;
}

const uuid = (group: number, at: number): string => `0000000${group}-0000-4000-8000-${1e11 + at}`;
const tokenAt = (at: number): Token => ({
  name: `token${at}`,
  accessor: uuid(1, at),
  secret: uuid(2, at),
});

/** A token keeps its secret when it is created again. */
export const TOKENS: readonly Token[] = [0, 1, 2, 3, 4, 5, 6].map(tokenAt);
export const DEFAULT_TOKEN = TOKENS.at(-1) as Token;
export const UNKNOWN_TOKEN: Token = tokenAt(7);
export const ANONYMOUS_TOKEN: Token = {
  name: 'anonymous',
  accessor: '00000000-0000-0000-0000-000000000002',
  secret: '',
};

const PRIMARY = 'dc1';
const EVERYTHING = 'everything';
const PARTS = ['part0', 'part1', 'part2'];
const ROLES = ['role0', 'role1'];
const LIFETIME_MS = 60_000;

interface Link {
  readonly ID?: string;
  readonly Name: string;
}

interface Grants {
  readonly Policies?: readonly Link[] | null;
  readonly Roles?: readonly Link[] | null;
}

/** It reads what exists before each change, so it stays right after a restore. */
export class Operator {
  readonly #run: TokensRun;
  #backup: Uint8Array = new Uint8Array();
  #version = 0;
  #expiresAtMs = 0;
  #skippedMs = 0;

  constructor(run: TokensRun) {
    this.#run = run;
  }

  async populate(datacenter: string): Promise<void> {
    await this.resetPolicy();
    await Promise.all(PARTS.map((name) => this.#writePolicy(name, this.#drawRules())));
    await Promise.all(ROLES.map((name) => this.#writeRole(name)));
    await Promise.all([
      ...[...TOKENS, ANONYMOUS_TOKEN].map((token) => this.writeToken(token)),
      ...KEYS.map((key) => this.#writeKey(datacenter, key)),
      ...INSTANCES.map((instance) => this.#register(datacenter, instance)),
    ]);
    this.#backup = (await this.#run.must(PRIMARY, 'GET snapshot')).bytes;
  }

  /** Creates a token, or gives it other grants. */
  async writeToken(
    { name, accessor, secret }: Token,
    fields: object = this.#drawGrants(),
  ): Promise<void> {
    const run = this.#run;
    const body = { ...fields, ...(await this.#existing(fields)) };
    if (await this.#find(`token/${accessor}`))
      await run.must(PRIMARY, `PUT acl/token/${accessor}`, body);
    else
      await run.must(PRIMARY, 'PUT acl/token', { AccessorID: accessor, SecretID: secret, ...body });
    run.note(`${name} has ${JSON.stringify(body)}`);
  }

  /** Undoes the changes of the policy that `widen` grants. */
  async resetPolicy(): Promise<void> {
    const known = await this.#find<{ Rules: string }>(`policy/name/${EVERYTHING}`);
    if (known?.Rules !== READS_EVERYTHING) await this.#writePolicy(EVERYTHING, READS_EVERYTHING);
  }

  async widen(token: Token): Promise<void> {
    await this.writeToken(token, { Policies: [{ Name: EVERYTHING }] });
  }

  async deleteToken({ name, accessor }: Token): Promise<void> {
    if (!(await this.#find(`token/${accessor}`))) return;
    await this.#run.must(PRIMARY, `DELETE acl/token/${accessor}`);
    this.#run.note(`${name} is deleted`);
  }

  /**
   * Creates a token again, so that it expires after some time. The shortest lifetime is a minute, so
   * all wall clocks skip the rest, which costs less than a minute of gossip.
   */
  async limitLifetime(token: Token, leftMs: number): Promise<void> {
    const run = this.#run;
    await this.deleteToken(token);
    const grants = run.oneOf(this.#drawGrants(), {
      Policies: [{ Name: run.oneOf(EVERYTHING, ...PARTS) }],
    });
    await this.writeToken(token, { ...grants, ExpirationTTL: `${LIFETIME_MS}ms` });
    for (const { name } of run.federation.agents)
      run.federation.world.jumpWall(name, LIFETIME_MS - leftMs);
    this.#skippedMs += LIFETIME_MS - leftMs;
    this.#expiresAtMs = run.nowMs + leftMs;
  }

  async awaitExpiry(): Promise<void> {
    await this.#run.federation.sleep(Math.max(0, this.#expiresAtMs - this.#run.nowMs));
    this.#run.note('the token has expired');
  }

  /** Rewrites or deletes a policy, if possible one of this token. */
  async changePolicy({ accessor }: Token, isDeleted: boolean): Promise<void> {
    const run = this.#run;
    const { Policies } = (await this.#find<Grants>(`token/${accessor}`)) ?? {};
    const own = Policies?.map(({ Name }) => Name) ?? [];
    const name = run.oneOf(...own, ...own, run.oneOf(EVERYTHING, ...PARTS));
    if (isDeleted) return await this.#delete('policy', name);
    const base = name === EVERYTHING ? run.oneOf(READS_EVERYTHING, '') : '';
    await this.#writePolicy(name, base + this.#drawRules());
  }

  /** Rewrites or deletes a role, if possible that of this token. */
  async changeRole({ accessor }: Token, isDeleted: boolean): Promise<void> {
    const { Roles } = (await this.#find<Grants>(`token/${accessor}`)) ?? {};
    const name = Roles?.[0]?.Name ?? this.#run.oneOf(...ROLES);
    await (isDeleted ? this.#delete('role', name) : this.#writeRole(name));
  }

  async changeData(datacenter: string, { keys }: Question): Promise<void> {
    const run = this.#run;
    const isDeleted = run.oneOf(false, false, false, false, true);
    if (keys !== undefined) {
      const key = run.oneOf(...keys);
      if (isDeleted) await run.must(datacenter, `DELETE kv/${encodeURI(key)}`);
      else await this.#writeKey(datacenter, key);
      return run.note(`the key ${key} is ${isDeleted ? 'deleted' : 'written'}`);
    }
    const instance = run.oneOf(...INSTANCES);
    const { node: Node, service: ServiceID } = instance;
    if (isDeleted) await run.must(datacenter, 'PUT catalog/deregister', { Node, ServiceID });
    else await this.#register(datacenter, instance);
    run.note(`${ServiceID} on ${Node} is ${isDeleted ? 'deregistered' : 'registered'}`);
  }

  async restore(): Promise<void> {
    await this.#run.must(PRIMARY, 'PUT snapshot?force', this.#backup);
    this.#run.note('the backup is restored');
  }

  /** Ends the term of the primary's leader, without a crash of `spared`. */
  async changeLeader(spared: SimulatedAgent): Promise<void> {
    const run = this.#run;
    const { world, sleep } = run.federation;
    const leader = await run.leaderOf(PRIMARY);
    if (leader === spared || run.oneOf(true, false)) {
      await run.must(PRIMARY, 'POST operator/raft/transfer-leader');
      return run.note(`${leader.name} hands over`);
    }
    world.crash(leader.name, { type: 'process' });
    run.note(`${leader.name} crashes`);
    await sleep(1200);
    this.restart(leader);
    await run.must(leader.name, 'GET catalog/nodes');
  }

  restart({ name }: SimulatedAgent): void {
    const { world } = this.#run.federation;
    world.restart(name);
    // A restarted node has the world's wall clock again.
    world.jumpWall(name, this.#skippedMs);
  }

  #drawRules(): string {
    return this.#run.oneOf(...KEY_RULES) + this.#run.oneOf(...CATALOG_RULES);
  }

  #drawGrants(): object {
    const { oneOf } = this.#run;
    const [all, part] = [{ Name: EVERYTHING }, { Name: oneOf(...PARTS) }];
    const service = { ServiceName: oneOf('web', 'db'), Datacenters: oneOf([], ['dc1'], ['dc2']) };
    return oneOf<object>(
      { Policies: [all] },
      { Policies: [all], ServiceIdentities: [service] },
      { Policies: [all, part] },
      { Policies: [all, part] },
      { Policies: [part] },
      { Policies: [part], ServiceIdentities: [service] },
      { ServiceIdentities: [service] },
      { NodeIdentities: [{ NodeName: 'n1', Datacenter: oneOf('dc1', 'dc2') }] },
      { Roles: [{ Name: oneOf(...ROLES) }] },
      { Roles: [{ Name: oneOf(...ROLES) }], Policies: [oneOf(all, part)] },
    );
  }

  /** Leaves out the links to deleted policies and roles, which the API refuses. */
  async #existing({ Policies, Roles }: Grants): Promise<Grants> {
    const among = async (kind: string, links: Grants['Roles']): Promise<Link[]> => {
      const found = await Promise.all(
        (links ?? []).map(({ Name }) => this.#find(`${kind}/name/${Name}`)),
      );
      return (links ?? []).filter((_, at) => found[at] !== undefined);
    };
    return { Policies: await among('policy', Policies), Roles: await among('role', Roles) };
  }

  async #find<Found = Link>(path: string): Promise<Found | undefined> {
    const run = this.#run;
    const answer = await run.until('the operator is served', async () => {
      const found = await run.agent(PRIMARY).request('GET', `/v1/acl/${path}`);
      return found.status < 500 && found;
    });
    return answer.status === 200 ? answer.json<Found>() : undefined;
  }

  async #write(kind: string, Name: string, fields: object): Promise<void> {
    const known = await this.#find(`${kind}/name/${Name}`);
    const path = known === undefined ? kind : `${kind}/${known.ID}`;
    await this.#run.must(PRIMARY, `PUT acl/${path}`, { Name, ...fields });
    this.#run.note(`${Name} has ${JSON.stringify(fields)}`);
  }

  #writePolicy(name: string, Rules: string): Promise<void> {
    return this.#write('policy', name, { Rules });
  }

  async #writeRole(name: string): Promise<void> {
    const { oneOf } = this.#run;
    const names = oneOf([EVERYTHING], [EVERYTHING, oneOf(...PARTS)], [oneOf(...PARTS)]);
    const { Policies } = await this.#existing({ Policies: names.map((Name) => ({ Name })) });
    const ServiceIdentities = oneOf([], [], [{ ServiceName: 'web' }]);
    await this.#write('role', name, { Policies, ServiceIdentities });
  }

  async #delete(kind: string, name: string): Promise<void> {
    const known = await this.#find(`${kind}/name/${name}`);
    if (known === undefined) return;
    await this.#run.must(PRIMARY, `DELETE acl/${kind}/${known.ID}`);
    this.#run.note(`${name} is deleted`);
  }

  async #writeKey(datacenter: string, key: string): Promise<void> {
    await this.#run.must(datacenter, `PUT kv/${encodeURI(key)}`, `value ${this.#version++}`);
  }

  async #register(datacenter: string, { node, service, tag, destination }: Instance) {
    const version = this.#version++;
    const proxy = { Kind: 'connect-proxy', Proxy: { DestinationServiceName: destination } };
    await this.#run.must(datacenter, 'PUT catalog/register', {
      Node: node,
      Address: `192.0.2.${1 + (version % 200)}`,
      Service: {
        Service: service,
        Tags: [tag, `v${version}`],
        Port: 80,
        ...(destination && proxy),
      },
      Check: {
        CheckID: service,
        Name: service,
        ServiceID: service,
        Status: this.#run.oneOf('passing', 'passing', 'critical'),
      },
    });
  }
}
