import { nodeDisk, silentLogger } from '@konsul/runtime';
import { aclAuthorizer } from '../../src/features/access/acl/authorizer.js';
import { anonymousToken, builtInPolicies } from '../../src/features/access/acl/built-in.js';
import { aclBootstrap } from '../../src/features/access/acl/endpoints.js';
import type { TokenDefinition } from '../../src/features/access/acl/model.js';
import { bootstrap } from '../../src/features/access/acl/server/acl-bootstrap.js';
import type { GlobalLog } from '../../src/features/global/federation/server/write-everywhere.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { StateHolder } from '../../src/store/state-holder.js';
import { encodeCommand } from '../support/commands.js';
import { defaultConfig, type HttpAnswer, HttpHarness, parse } from './http-harness.js';

type Json = Readonly<Record<string, unknown>>;

/** The HTTP API with access control enabled, a default policy of `deny`, and a first token. */
export class AclHarness {
  readonly holder: StateHolder = new StateHolder(stateSchema);
  readonly api: HttpHarness;
  /** A stand-in for the leader's Raft log, which applies each command at once. */
  readonly log: GlobalLog = {
    consensus: {
      propose: async (command) => this.holder.apply(command, this.holder.appliedIndex + 1),
    },
    holder: this.holder,
    writeGlobally: () => Promise.reject(new Error('there is no federation')),
  };
  /** The secret of the token that may do everything. */
  root = '';

  constructor() {
    const tokens = [anonymousToken];
    const builtIns = { type: 'acl-built-ins', policies: builtInPolicies, tokens } as const;
    this.holder.apply(encodeCommand(builtIns), 1);
    const authorizer = aclAuthorizer({
      datacenter: 'dc1',
      defaultPolicy: 'deny',
      state: () => this.holder.state,
      wallMs: () => this.api.clock.wallMs(),
    });
    const acl = { ...defaultConfig.acl, isEnabled: true };
    this.api = new HttpHarness({ holder: this.holder, authorizer, config: { acl } });
  }

  /** Like {@link start}, but without the first token. */
  async open(): Promise<this> {
    await this.api.start();
    const facts = {
      datacenter: 'dc1',
      primaryDatacenter: undefined,
      disk: nodeDisk,
      dataDirectory: undefined,
    };
    this.api.requester.served.set(aclBootstrap.name, (token: TokenDefinition) =>
      bootstrap({ ...this.log, ...facts, logger: silentLogger }, token),
    );
    return this;
  }

  async start(): Promise<this> {
    await this.open();
    this.root = String((parse(await this.api.put('/v1/acl/bootstrap')) as Json)['SecretID']);
    return this;
  }

  stop(): Promise<void> {
    return this.api.stop();
  }

  call(
    method: string,
    path: string,
    body?: unknown,
    token: string = this.root,
  ): Promise<HttpAnswer> {
    const headers: Record<string, string> = token === '' ? {} : { 'X-Consul-Token': token };
    const sent = body === undefined ? {} : { body: JSON.stringify(body) };
    return this.api.send(method, path, { headers, ...sent });
  }

  /** Sends a request that must succeed. @returns its JSON answer. */
  async made(path: string, body: unknown, method = 'PUT'): Promise<Json> {
    const answer = await this.call(method, path, body);
    if (answer.status !== 200)
      throw new Error(`${method} ${path}: ${answer.status} ${answer.body}`);
    return parse(answer) as Json;
  }

  /** Sends a request. @returns the status and text of the answer. */
  async said(
    method: string,
    path: string,
    body?: unknown,
    token?: string,
  ): Promise<readonly [number, string]> {
    const answer = await this.call(method, path, body, token);
    return [answer.status, answer.body];
  }
}
