import { createFederationRouter } from '@konsul/federation-router';
import { commandCodec, messageCodec, sealedCodec } from '@konsul/replicator/wire/internal';
import type { ConnectionPool } from '@konsul/rpc';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { defaultSettings } from '../src/config/defaults.js';
import { instanceOf } from '../src/features/data/agentless/server/definitions.js';
import { kvApply } from '../src/features/data/kv/endpoints.js';
import { globalValue } from '../src/features/data/kv/global-keys.js';
import { globalRequestCodec } from '../src/features/global/federation/requests/messages.js';
import { requestedWrite } from '../src/features/governance/rollouts/requested-writes.js';
import { allEndpoints } from '../src/features/registry.js';
import type { Endpoint } from '../src/request/endpoint.js';
import { requestEnvelopeCodec } from '../src/request/envelope-codec.js';
import { RequestError } from '../src/request/request-error.js';
import { RequestPath } from '../src/request/request-path.js';
import type { ServerRole } from '../src/request/server-role.js';
import { ClosedDatacenter } from './support/closed-datacenter.js';
import { checkWith, queryWith, serviceWith } from './support/definitions.js';
import { allBut, only } from './support/spelled-rights.js';

const UNKNOWN = '66666666-6666-4666-8666-666666666666';
const ID = '55555555-5555-4555-8555-555555555555';

/**
 * How an endpoint treats a caller that lacks the rights. `nothing` means that nothing is withheld.
 * `open` means the same, and that even a token that does not exist is accepted.
 */
type Fate = 'refused' | 'shown less' | 'nothing' | 'open';

interface Rights {
  /** All of these rights are needed, each on the object that the request names. */
  readonly needs: readonly string[];
  readonly without: Fate;
  /** Fields of the request that differ from an empty one. */
  readonly asks?: unknown;
  /**
   * The error that the endpoint returns whatever the caller's rights are. It is set for an endpoint
   * that needs a token from a login, which the test's tokens are not.
   */
  readonly refusal?: string;
}

const refused =
  (...needs: readonly string[]) =>
  (asks?: unknown): Rights => ({ needs, without: 'refused', asks });
const less =
  (...needs: readonly string[]) =>
  (asks?: unknown): Rights => ({ needs, without: 'shown less', asks });
const open: Rights = { needs: [], without: 'open' };
/** Open to all callers, with or without a token. A token that does not exist is refused. */
const anybody: Rights = { needs: [], without: 'nothing' };

const [aclRead, aclWrite] = [refused('acl:read')(), refused('acl:write')()];
const [operatorRead, operatorWrite] = [refused('operator:read')(), refused('operator:write')()];
const instances = less('node:read', 'service:read');

const node = { node: 'n1', id: '', address: '10.0.0.1', datacenter: '' };
const registration = {
  type: 'register',
  node: { ...node, taggedAddresses: {}, meta: {} },
  skipNodeUpdate: false,
  service: serviceWith({ id: 'web', service: 'web', isConnectNative: true }),
  checks: [checkWith({ checkId: 'c', serviceId: 'web' })],
} as const;
const failing = {
  ...registration,
  node: { ...registration.node, node: 'n2' },
  service: serviceWith({ id: 'db', service: 'db' }),
  checks: [
    checkWith({ checkId: 'd', serviceId: 'db', status: 'critical' }),
    checkWith({ checkId: 'serfHealth', status: 'critical' }),
  ],
} as const;
const instance = instanceOf(
  {
    caller: '',
    service: serviceWith({ service: 'far', address: '10.7.0.1' }),
    checks: [{ ttlMs: 1000, status: 'passing' }],
    replacesChecks: false,
  },
  () => undefined,
);
const agentless = {
  type: 'agentless-change',
  datacenter: 'dc1',
  changes: [{ type: 'restore', instance }],
} as const;
const position = { vector: [0, 0, 0, 0, 0, 0, 0, 0], error: 1, adjustment: 0, height: 0 };
const coordinates = {
  type: 'coordinates',
  coordinates: [{ node: 'n1', segment: '', position }],
} as const;
const session = {
  type: 'session-create',
  id: ID,
  name: '',
  node: 'n1',
  nodeChecks: [],
  serviceChecks: [],
  olderChecks: [],
  lockDelayNs: 0,
  isDeletingKeys: false,
  ttl: '',
} as const;
const query = queryWith({ id: ID, name: 'q' });
const making = { type: 'query-set', query, isNew: true, isCalledLocal: false } as const;
const intention = {
  type: 'intention-set',
  source: 'x',
  destination: 'x',
  action: 'allow',
  permissions: {},
  description: '',
  id: '',
  meta: {},
} as const;
const entry = { kind: 'service-defaults', name: 'x', content: {} };
const key = { type: 'kv-set', key: 'x', value: new Uint8Array(), flags: 0n } as const;
const operation = (verb: string): object => ({
  operations: [{ verb, kv: { ...key, lockIndex: 0, session: '', createIndex: 0, modifyIndex: 0 } }],
});
const autopilot = {
  type: 'autopilot-configure',
  ...defaultSettings.autopilot,
  isConditional: false,
  expectedIndex: 0,
};
const joining = sealedCodec.encode({ content: messageCodec.encode({ type: 'join' }), seals: [] });
const globalWrite = commandCodec.encode({
  action: {
    type: 'write',
    claim: undefined,
    id: 'x',
    operations: [{ type: 'set', key: 'global/x', kind: 0, value: globalValue(0n, key.value) }],
  },
  random: '0123456789abcdef',
  pool: [],
});
const globalRequest = globalRequestCodec.encode({
  id: 'x',
  claim: { cuts: 0, epoch: 1, primary: 'dc1' },
  endpoint: kvApply.name,
  request: kvApply.request.encode({ ...key, key: 'global/x' }),
  versions: [],
});
const area = {
  type: 'area-create',
  id: 'x',
  datacenter: 'dc1',
  peerDatacenter: 'dc2',
  retryJoin: [],
  useTls: false,
};

/**
 * The rights that each endpoint demands from callers at the server port. Several HTTP routes may use the
 * same endpoint, and some endpoints have no route.
 */
const endpointRights: Readonly<Record<string, Rights>> = {
  'ACL.PolicyRead': aclRead,
  'ACL.PolicyList': aclRead,
  'ACL.PolicyCreate': aclWrite,
  'ACL.PolicyUpdate': aclWrite,
  'ACL.PolicyCas': aclWrite,
  'ACL.PolicyDelete': aclWrite,
  'ACL.PolicyImport': aclWrite,
  'ACL.RoleRead': aclRead,
  'ACL.RoleList': aclRead,
  'ACL.RoleCreate': aclWrite,
  'ACL.RoleUpdate': aclWrite,
  'ACL.RoleCas': aclWrite,
  'ACL.RoleDelete': aclWrite,
  'ACL.RoleImport': aclWrite,
  'ACL.TokenRead': aclRead,
  'ACL.TokenExpansion': aclRead,
  'ACL.TokenList': aclRead,
  'ACL.TokenCreate': aclWrite,
  'ACL.TokenUpdate': aclWrite,
  'ACL.TokenCas': aclWrite,
  'ACL.TokenDelete': aclWrite,
  'ACL.TokenImport': aclWrite,
  // A caller that knows a token's secret may read the rights of that token.
  'ACL.TokenSelf': anybody,
  'ACL.TokenRights': anybody,
  'ACL.RemoteRights': anybody,
  'ACL.Authorize': anybody,
  'ACL.AuthMethodRead': aclRead,
  'ACL.AuthMethodList': aclRead,
  'ACL.AuthMethodSet': aclWrite,
  'ACL.AuthMethodDelete': aclWrite,
  'ACL.BindingRuleRead': aclRead,
  'ACL.BindingRuleList': aclRead,
  'ACL.BindingRuleCreate': aclWrite,
  'ACL.BindingRuleUpdate': aclWrite,
  'ACL.BindingRuleDelete': aclWrite,
  'ACL.BindingRuleImport': aclWrite,
  'ACL.BootstrapTokens': anybody,
  'ACL.ReplicationStatus': open,
  'ACL.TokenChanges': open,
  'ACL.WaitingChanges': operatorRead,
  'ACL.Login': anybody,
  'ACL.Logout': { ...anybody, refusal: "Permission denied: token wasn't created via login" },
  'Agent.Certify': refused('node:write')({ name: 'x' }),
  'Agentless.Edit': refused('service:write')({ edit: { type: 'deregister', id: 'far' } }),
  'Agentless.Get': refused('service:read')({ id: 'far' }),
  'Agentless.Heartbeat': refused('service:write')({ checkId: 'service:far' }),
  'Agentless.List': less('service:read')({ by: 'all' }),
  'Agentless.Register': refused('service:write')({ service: instance.service }),
  'AutoEncrypt.Sign': refused('node:write')({ name: 'x' }),
  'Area.Apply': { ...operatorWrite, asks: area },
  'Area.CheckTls': operatorWrite,
  'Area.Get': operatorRead,
  'Area.List': operatorRead,
  'Area.Join': operatorWrite,
  'Area.Members': operatorRead,
  'Catalog.AddressOwner': less('node:read')({ name: '10.0.0.1' }),
  'Catalog.ConnectNodes': instances({ service: 'web' }),
  'Catalog.Datacenters': open,
  'Catalog.Deregister': refused('node:write')({
    ...{ type: 'deregister', node: 'n1', serviceId: '', checkId: '', datacenter: '' },
  }),
  'Catalog.ListNodes': less('node:read')(),
  'Catalog.FilterServices': less('service:read')(),
  'Catalog.ListServices': less('service:read')(),
  'Catalog.NodeServices': instances({ name: 'n1' }),
  'Catalog.Register': refused(
    'node:write',
    'service:write',
  )({
    ...registration,
    node: { ...registration.node, node: 'new' },
  }),
  'Catalog.ServiceNodes': instances({ service: 'web' }),
  'ConfigEntry.Get': refused('service:read')(entry),
  'ConfigEntry.List': less('service:read')(entry),
  'ConfigEntry.Apply': refused('service:write')({ entry }),
  'ConfigEntry.Delete': refused('service:write')(entry),
  'ConnectCA.Roots': open,
  'ConnectCA.ConfigurationGet': operatorRead,
  'ConnectCA.ConfigurationSet': operatorWrite,
  'ConnectCA.Found': open,
  'ConnectCA.Sign': refused('service:write')({ name: 'x' }),
  'ConnectCA.SignForMember': open,
  'ConnectCA.SignIntermediate': operatorWrite,
  'ConnectCA.SignWithRoot': open,
  'Coordinate.Datacenters': open,
  'Coordinate.ListNodes': less('node:read')(),
  'Coordinate.Node': refused('node:read')({ name: 'n1' }),
  'Coordinate.Update': refused('node:write')(coordinates),
  'Clusters.Admit': operatorWrite,
  'Clusters.List': operatorRead,
  'Federation.Act': operatorWrite,
  'Federation.Call': { ...aclWrite, asks: { message: joining } },
  'Federation.ForgetSetAside': {
    ...operatorWrite,
    asks: { type: 'forget-set-aside', upToIndex: 1 },
  },
  'Federation.Preview': aclWrite,
  'Federation.Revoke': anybody,
  'Federation.SetAside': aclWrite,
  'Federation.Status': operatorRead,
  'Federation.Trial': operatorWrite,
  'Federation.Execute': refused('key:write')({ command: globalRequest }),
  'Federation.Write': refused('key:write')({ command: globalWrite }),
  'Federation.WriteBack': aclWrite,
  'GlobalBounds.Usage': operatorRead,
  'GlobalHistory.Get': refused('key:write')({ entry: 'global/x' }),
  'GlobalHistory.Undo': refused('key:write')({ entry: 'global/x' }),
  'GlobalLock.Apply': refused('key:write')({ action: 'renew', key: 'global/x' }),
  'GlobalLock.Decide': refused('key:write')({ request: { action: 'renew', key: 'global/x' } }),
  // Each output has a token of its own; sim/large-datacenter.test.ts tests their rights.
  'Health.CheckOutputs': anybody,
  'Health.ChecksInState': instances({ name: 'any' }),
  'Health.ConnectNodes': refused('service:read')({ service: 'x' }),
  'Health.NodeChecks': instances({ name: 'n1' }),
  'Health.NodeReport': refused('node:write')({ node: registration.node }),
  'Health.ServiceChecks': instances({ name: 'web' }),
  'Health.ServiceNodes': instances({ service: 'web' }),
  'Intention.Apply': refused('intention:write')(intention),
  'Intention.Check': refused('service:read')({ source: 'x', destination: 'x' }),
  'Intention.Edit': refused('intention:write')({ command: intention, condition: 'new' }),
  'Intention.List': less('intention:read')(),
  'Intention.Access': refused('service:write')({ service: 'x', datacenter: 'dc1' }),
  'Intention.Match': refused('intention:read')({ by: 'destination', names: ['x'] }),
  'Internal.EventFire': refused('event:write')({ name: 'x' }),
  'Conditions.List': operatorRead,
  // Its answer is filtered by the right to read each service.
  'Conditions.Refusing': anybody,
  'Conditions.Report': refused('node:write')({ node: 'n1', conditions: [] }),
  'Sidecars.List': refused('service:read')({ service: 'web', node: '' }),
  'Sidecars.Report': refused('node:write')({ node: 'n1', sidecars: [] }),
  'Internal.Explain': operatorRead,
  'Internal.ExplainRelay': operatorRead,
  'Internal.FailedNodes': less('node:read')(),
  // Its answer is filtered by the permissions to read each node and service.
  'Internal.LostServers': anybody,
  'Internal.NodeDump': instances(),
  'Keyring.Operate': refused('keyring:write')({ operation: 'use' }),
  'KVS.Apply': refused('key:write')(key),
  'KVS.Changes': refused('key:read')({ prefix: 'x/' }),
  'KVS.DeleteUnlocked': anybody,
  'KVS.Get': refused('key:read')({ key: 'x' }),
  'KVS.ListKeys': less('key:read')(),
  'KVS.List': less('key:read')(),
  'Operator.AutopilotApply': { ...operatorWrite, asks: autopilot },
  'Operator.AutopilotSettings': operatorRead,
  'Operator.AutopilotState': operatorRead,
  'Operator.RaftConfiguration': operatorRead,
  'Operator.RaftRemovePeer': operatorWrite,
  'Operator.RaftTransferLeader': operatorWrite,
  'Machine.Allow': aclWrite,
  'Machine.CheckRoots': operatorRead,
  'Machine.Enrol': open,
  'Machine.List': operatorRead,
  'Machine.ListServices': aclWrite,
  'Machine.ReplaceSecret': aclWrite,
  'Machine.Revoke': aclWrite,
  'Machine.RotateSecret': aclWrite,
  'Machine.Services': operatorRead,
  'Machine.Status': anybody,
  'Mirror.Accept': operatorWrite,
  'Mirror.Adopt': refused('operator:write', 'key:write')({ to: 'x/' }),
  'Mirror.Create': refused('operator:write', 'key:write')({ to: 'x/' }),
  'Mirror.Delete': operatorWrite,
  'Mirror.List': operatorRead,
  'Mirror.Update': operatorWrite,
  'Operator.Segments': operatorRead,
  'Operator.Load': operatorRead,
  'Operator.Top': operatorRead,
  'Operator.Usage': operatorRead,
  'PreparedQuery.Apply': refused('query:write')(making),
  // Everybody may run a query. The rights are checked where its instances are read.
  'PreparedQuery.Execute': anybody,
  'PreparedQuery.Explain': refused('query:read')({ idOrName: 'q' }),
  'PreparedQuery.Get': refused('query:read')({ name: ID }),
  'PreparedQuery.Instances': instances({ service: { ...query.service, service: 'web' } }),
  'PreparedQuery.List': less('query:read')(),
  'Reach.List': operatorRead,
  'Region.Apply': operatorWrite,
  'Region.Check': operatorWrite,
  'Region.Exit': anybody,
  'Region.ForbiddenPlaces': anybody,
  'Region.List': operatorRead,
  'Region.Pin': operatorWrite,
  'Region.Write': operatorWrite,
  // A caller with rights on a rollout's items does not need operator rights: see
  // `rollouts/rights.test.ts`.
  'Rollout.Get': operatorRead,
  'Rollout.List': anybody,
  'Rollout.Overview': operatorRead,
  'Rollout.PrefixApply': operatorWrite,
  'Rollout.PrefixList': anybody,
  'Rollout.Report': open,
  'Rollout.Start': refused('key:write')({ writes: [requestedWrite(kvApply, key)] }),
  'Rollout.Steer': operatorWrite,
  'Rollout.Survey': open,
  'Session.Apply': refused('session:write')(session),
  'Session.Get': less('session:read')({ name: ID }),
  'Session.List': less('session:read')(),
  'Session.Renew': refused('session:write')({ name: ID }),
  'Snapshot.Check': aclWrite,
  'Snapshot.Import': aclWrite,
  'Snapshot.Plan': aclWrite,
  'Snapshot.Restore': aclWrite,
  'Snapshot.RestoreIsolated': aclWrite,
  'Snapshot.Save': aclWrite,
  'Status.FarServers': open,
  'Status.Condition': open,
  'Status.Membership': open,
  'Status.Opinion': open,
  'Status.Leader': open,
  'Status.Peers': open,
  'Status.Ready': open,
  'Status.Ping': open,
  // A caller does not need these rights if it proves that it is a member of the federation.
  'Status.Summary': refused('node:read', 'service:read')(),
  // Everybody may call these three endpoints. `summary/endpoints.test.ts` checks what their answers
  // reveal.
  'Summary.Instances': anybody,
  'Summary.Places': anybody,
  'Summary.Services': anybody,
  'Txn.Apply': refused('key:write')(operation('set')),
  'Txn.Read': less('key:read')(operation('get')),
  'Ui.Causes': instances(),
  'Ui.Changes': anybody,
  'Ui.InstanceSearch': instances({ name: 'web' }),
  'Ui.Instances': instances({ name: 'web' }),
  'Ui.Keys': less('key:read')(),
  'Ui.Node': instances({ name: 'n1' }),
  'Ui.Nodes': instances(),
  'Ui.Opinions': operatorRead,
  // The handler applies the caller's rights to each instance; `http/route-rights.test.ts` tries that.
  'Ui.Service': anybody,
  'Ui.Services': instances(),
  'Ui.SummedServices': instances(),
};

let closed: ClosedDatacenter;
let path: RequestPath;

beforeEach(() => {
  const clock = new VirtualClock();
  const rng = seededRng(1);
  closed = new ClosedDatacenter(() => clock);
  const { holder, authorizer } = closed;
  const there = { type: 'config-set', entry, isConditional: false, expectedIndex: 0 } as const;
  const all = [registration, failing, coordinates, session, making, key, intention, there];
  for (const command of [...all, agentless]) closed.apply(command);
  const role: ServerRole = {
    callRules: [],
    isReadyLeader: true,
    isLeaderKnown: true,
    leaderEndpoint: undefined,
    lastContactMs: 0,
    get state() {
      return holder.state;
    },
    onLeaderChanged: () => () => undefined,
    createWatchSet: () => holder.createWatchSet(),
    propose: async (command) => holder.apply(command, holder.appliedIndex + 1),
    verifyLeadership: async () => undefined,
    serve: () => Promise.reject(new RequestError('INVALID', 'whoever gets here was let in')),
  };
  const ping = async (): Promise<boolean> => true;
  path = new RequestPath({
    datacenter: 'dc1',
    endpoints: allEndpoints,
    router: createFederationRouter({ localDatacenter: 'dc1', ping, clock, rng }),
    connections: {} as ConnectionPool,
    holdTimeoutMs: 7000,
    callTimeoutMs: () => 60_000,
    usesTls: false,
    clock,
    rng,
    role,
    authorizer,
  });
});

function bodyOf({ request }: Endpoint, asks: unknown): Uint8Array {
  const nothing = request.decode(new Uint8Array()) as object;
  const isWhole = typeof asks !== 'object' || asks === null || 'type' in asks;
  return request.encode(asks === undefined ? nothing : isWhole ? asks : { ...nothing, ...asks });
}

/**
 * Sends a request to the server port with this token.
 *
 * @returns whether the request was refused, answered with filtered data, or answered in full.
 */
async function fateOf(endpoint: Endpoint, body: Uint8Array, token: string): Promise<Fate | string> {
  const others = { datacenter: '', minIndex: 0, waitMs: 0, maxStaleMs: 0 };
  const envelope = {
    endpoint: endpoint.name,
    token,
    consistency: 'default',
    body,
    ...others,
  } as const;
  try {
    const caller = { peer: { datacenter: 'dc1' }, signal: new AbortController().signal };
    const answer = await path.answerEnvelope(requestEnvelopeCodec.encode(envelope), caller);
    // A transaction lists the errors of its operations in a normal answer.
    if (Buffer.from(answer.body).includes('lacks permission')) return 'refused';
    return answer.isTrimmed === true ? 'shown less' : 'nothing';
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    if (error.detail === 'ACL not found') return 'unknown';
    if (error.code !== 'DENIED') return 'nothing';
    return error.detail.includes('lacks permission') ? 'refused' : error.detail;
  }
}

test('every endpoint of a server names the rights that it needs', () => {
  expect(Object.keys(endpointRights).sort()).toEqual([...allEndpoints.keys()].sort());
});

test.each(Object.entries(endpointRights))(
  '%s needs these rights and no others',
  async (name, { needs, without, asks, refusal = 'nothing' }) => {
    const endpoint = allEndpoints.get(name);
    if (endpoint === undefined) throw new Error(`there is no ${name}`);
    const body = bodyOf(endpoint, asks);
    const fate = (token: string): Promise<string> => fateOf(endpoint, body, token);
    for (const right of needs) {
      expect([right, await fate(closed.tokenWith(allBut(right)))]).toEqual([right, without]);
    }
    expect(await fate('')).toBe(without === 'refused' ? 'refused' : refusal);
    expect(await fate(UNKNOWN)).toBe(without === 'open' ? 'nothing' : 'unknown');
    expect(await fate(closed.tokenWith(only(needs)))).toBe(refusal);
  },
);
