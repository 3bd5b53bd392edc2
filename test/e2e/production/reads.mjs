// Every route that reads, with what a manager, the narrow token and a caller without a token get.
import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { eventually } from '../../support/processes/agent-process.mjs';

const REFUSED = { status: 403 };
const MISSING = { status: 404 };
const GONE = { status: 410 };
/** An answer that shows nothing of the test's data, whatever its status. */
const NOTHING = {};

/**
 * A read. An expected value is the number of the test's items in the answer, a pattern that the
 * answer matches, or a status. `options.items` finds the list in the answer; `options.isOfAgent`
 * says that the agent answers for itself, so that other datacenters cannot ask;
 * `options.shows` matches classified names that the answer may contain.
 */
const read = (path, manager, narrow, nobody, options = {}) => ({
  path,
  expected: { manager, narrow, nobody },
  ...options,
});
const forManagers = (path, expected, options) => read(path, expected, REFUSED, REFUSED, options);
const forOperators = (path, expected, options) => read(path, expected, expected, REFUSED, options);
const forAll = (path, expected, options) => read(path, expected, expected, expected, options);
const classified = (path, expected, options) => read(path, expected, NOTHING, NOTHING, options);
const ofAgent = { isOfAgent: true };
/** An operator sees every rollout and prefix, with the names of its items, but not their values. */
const ofRollouts = { shows: /classified-(?:rollout|waves)|global\/classified\/0/g };
const itemsOf = (field) => ({ items: (body) => body?.[field] ?? [] });

function accessReads(ids) {
  const legacy = ['clone/x', 'create', 'destroy/x', 'info/x', 'list', 'update'];
  return [
    forManagers('acl/auth-method/classified-method', /JWTValidationPubKeys/),
    forManagers('acl/auth-methods', 1),
    forManagers(`acl/binding-rule/${ids.rule}`, /classified-role-0/),
    forManagers('acl/binding-rules', 1),
    forManagers('acl/policies', 20),
    forManagers(`acl/policy/${ids.policy}`, /classified\//),
    forManagers('acl/policy/name/classified-policy-1', /classified\/1/),
    forAll('acl/replication', /"Enabled"/),
    forManagers(`acl/role/${ids.role}`, /classified-policy/),
    forManagers('acl/role/name/classified-role-1', /classified-policy-1/),
    forManagers('acl/roles', 20),
    forManagers('acl/templated-policies', /builtin\/dns/),
    forManagers('acl/templated-policy/name/builtin/dns', /node_prefix/),
    forManagers(`acl/token/${ids.token}?expanded`, /classified\//),
    read('acl/token/self', /global-management/, /"narrow"/, NOTHING),
    forManagers('acl/tokens', 2000),
    ...legacy.map((path) => forAll(`acl/${path}`, GONE)),
  ];
}

function agentReads() {
  return [
    read('agent/checks', 2, 1, 0),
    forManagers('agent/connect/ca/leaf/open-svc-1', /PrivateKeyPEM/),
    forAll('agent/connect/ca/roots', /BEGIN CERTIFICATE/),
    forOperators('agent/health/service/id/open-local', /"passing"/),
    classified('agent/health/service/id/classified-local', /"passing"/),
    forOperators('agent/health/service/name/open-local', /"passing"/),
    classified('agent/health/service/name/classified-local', /"passing"/),
    forOperators('agent/host', /"Memory"/),
    read('agent/members', /(?:"Addr".*){4}/s, /^\[\]/, /^\[\]/),
    forManagers('agent/metrics', /"Gauges"/),
    forManagers('agent/metrics/prometheus', /^# TYPE/m),
    forManagers('agent/monitor', /\[INFO\]/),
    forManagers('agent/self', /"dc1-client-10"/),
    forOperators('agent/service/open-local', /"open-local"/),
    classified('agent/service/classified-local', /"classified-local"/),
    read('agent/services', 2, 1, 0),
    forAll('agent/version', /"HumanVersion"/),
    read('event/list', 2, 1, 0),
  ].map((one) => ({ ...one, ...ofAgent }));
}

function catalogueReads() {
  return [
    read('catalog/connect/open-svc-2', 100, 50, 0),
    forAll('catalog/datacenters', /"dc1".*"dc2"|"dc2".*"dc1"/s),
    read('catalog/gateway-services/open-svc-1', 0, 0, 0),
    read('catalog/node-services/open-node-1', 50, 25, 0, itemsOf('Services')),
    read('catalog/node-services/classified-node-1', 50, 0, 0, itemsOf('Services')),
    read('catalog/node/open-node-1', 50, 25, 0, itemsOf('Services')),
    read('catalog/node/classified-node-1', 50, 0, 0, itemsOf('Services')),
    read('catalog/nodes', 100, 50, 0),
    read('catalog/service/open-svc-1', 100, 50, 0),
    read('catalog/service/classified-svc-1', 100, 0, 0),
    read('catalog/service/open-svc-1?tag=on-classified-node', 50, 0, 0),
    read('catalog/services', 52, 26, 0),
    read('catalog/services?dc=*', 52, 26, 0),
    read('catalog/services?filter=ServicePort==8000', 50, 25, 0),
    forAll('coordinate/datacenters', /"Coordinates"/),
    forOperators('coordinate/node/open-node-1', 1),
    classified('coordinate/node/classified-node-1', 1),
    read('coordinate/nodes', 10, 5, 0),
    read('health/checks/open-svc-1', 100, 50, 0),
    read('health/connect/open-svc-2', 100, 50, REFUSED),
    forOperators('health/ingress/open-svc-1', 0),
    read('health/node/open-node-1', 51, 26, 0),
    read('health/node/classified-node-1', 51, 0, 0),
    read('health/service/open-svc-1', 100, 50, 0),
    read('health/service/open-svc-1?passing&cached', 90, 45, 0),
    read('health/service/open-svc-1?dc=*', 103, 51, 0, ofAgent),
    read('health/service/classified-svc-1', 100, 0, 0),
    read('health/state/any', 5102, 1300, 0),
    read('health/state/critical', 510, 130, 0),
  ];
}

function ruleReads(ids) {
  const pair = (one) => `source=${one}-svc-1&destination=${one}-svc-2`;
  return [
    read('config/service-defaults', 50, 25, 0),
    read('config/service-intentions', 50, 25, 0),
    forAll('exported-services', /^\[\]/),
    forAll('peerings', /^\[\]/),
    forOperators('config/service-defaults/open-svc-1', /"tcp"/),
    forManagers('config/service-intentions/classified-svc-1', /"deny"/),
    forOperators('connect/ca/configuration', /"LeafCertTTL"/),
    forAll('connect/ca/roots', /BEGIN CERTIFICATE/),
    forManagers('connect/access/classified-svc-1', /"deny"/),
    forAll('connect/region/open-svc-1?target=dc2', /"Allowed": ?true/),
    read('connect/intentions', 500, 250, 0),
    forOperators(`connect/intentions/check?${pair('open')}`, /"Allowed": ?false/),
    classified(`connect/intentions/check?${pair('classified')}`, /"Allowed": ?false/),
    read(`connect/intentions/exact?${pair('open')}`, /"deny"/, /"deny"/, NOTHING),
    classified(`connect/intentions/exact?${pair('classified')}`, /"deny"/),
    classified(`connect/intentions/${ids.intention}`, /classified-source/),
    forOperators(
      'connect/intentions/match?by=destination&name=open-svc-1',
      10,
      itemsOf('open-svc-1'),
    ),
    forManagers(
      'connect/intentions/match?by=source&name=classified-svc-1',
      25,
      itemsOf('classified-svc-1'),
    ),
    read('query', 10, 5, 0),
    // The id of a query is a secret that lets its holder run it, so a refusal may name the query.
    forManagers(`query/${ids.query}`, 1, { shows: /classified-query-\d/ }),
    read('query/open-query-1/execute', 90, 45, 0, itemsOf('Nodes')),
    forOperators('query/open-query-1/explain', /"open-svc-1"/),
    forManagers('query/classified-query-1/explain', /"classified-svc-1"/),
    read(`session/info/${ids.session}`, 1, 0, 0),
    read('session/list', 10, 5, 0),
    read('session/node/open-node-1', 1, 1, 0),
  ];
}

function keyReads() {
  return [
    read('kv/?recurse', 20_000, 10_000, MISSING),
    read('kv/?keys', 20_000, 10_000, NOTHING),
    read('kv/global/?recurse&stale', 2000, 1000, MISSING),
    forOperators('kv/open/999?consistent', /"Value": ?"[^"]{533336}"/),
    forManagers('kv/classified/1', 1),
    forManagers('global/history/global/app/0', /"Revision"/),
    forManagers('global/history/global/classified/0', /"Revision"/),
    forOperators('global/lock/global/app/0', /"Held"/),
    forOperators('global/usage', /"Items"/),
    forOperators('mirror', /^\[\]/),
    read('rollout-prefixes', 2, 2, 0, ofRollouts),
    read('rollout/open-rollout', /"After"/, /^(?!.*"(?:Before|After)").*global\/app\/0/s, REFUSED),
    forOperators('rollout/open-rollout/datacenters', /"dc2"/),
    read('rollouts', 2, /open-rollout/, 0, ofRollouts),
  ];
}

function operatorReads(ids) {
  return [
    forOperators('internal/explain/', /"Working": ?true/),
    forOperators('internal/explain/open-svc-1', /open-svc-1 on open-node-0/),
    classified('internal/explain/classified-svc-1', /classified-svc-1 on open-node-0/),
    classified('internal/explain/classified-node-0', /disk is critical/),
    read('internal/sidecars/open-svc-2', /^\[/, /^\[/, REFUSED),
    read('internal/ui/all-services', /classified-svc-1/, /open-svc-1/, NOTHING),
    read('internal/ui/changes', /classified/, /^\[/, 0, ofRollouts),
    forOperators('internal/ui/datacenters', /"dc2"/),
    read(
      'internal/ui/instance-search?search=open-svc-1',
      /classified-node-/,
      /open-node-/,
      /"Nodes": ?\[\]/,
    ),
    read('internal/ui/instances/open-svc-1', 100, 50, 0),
    read('internal/ui/keys?search=99', /"classified\/99"/, /"open\/99"/, NOTHING),
    forOperators('internal/ui/map', /"dc2"/),
    read('internal/ui/node/open-node-1', 50, 25, MISSING, itemsOf('Services')),
    read('internal/ui/nodes', 100, 50, 0, {
      items: (nodes) => nodes.map(({ Node }) => Node),
    }),
    read('internal/ui/now', /classified-node-0/, /open-node-0/, NOTHING, ofRollouts),
    forOperators('internal/ui/servers', /dc1-server-3/),
    read(
      'internal/ui/service/open-svc-1',
      /"InstanceCount": ?100/,
      /"InstanceCount": ?50/,
      /"InstanceCount": ?0/,
    ),
    read('internal/ui/services', 52, 26, 0),
    read('internal/ui/short-node/open-node-1', 50, 25, 0, itemsOf('Instances')),
    read('internal/ui/short-nodes', 100, 50, 0),
    read('internal/ui/short-services', 52, 26, 0),
    forOperators('operator/area', /"dc2"/),
    forOperators(`operator/area/${ids.area}`, /"dc2"/),
    forOperators(`operator/area/${ids.area}/members`, /dc2-server-1/),
    forOperators('operator/autopilot/configuration', /"CleanupDeadServers"/),
    forOperators('operator/autopilot/health', /"FailureTolerance": ?1/),
    forOperators('operator/autopilot/state', /"FailureTolerance": ?1/),
    forOperators('operator/federation', /"Role": ?"primary"/),
    forManagers('operator/federation/check?action=switch&name=dc9', /"Refusal": ?"\w/),
    forManagers('operator/federation/set-aside', /^\[\]/),
    forManagers('operator/keyring', /"WAN": ?true/),
    forOperators('operator/machines', /^\[/),
    forOperators('operator/machines/services', /^\[\]/),
    forOperators('operator/raft/configuration', /(?:"Voter": ?true.*){3}/s),
    forOperators('operator/raft/recover', /leader/, { ...ofAgent, isOfServer: true }),
    forOperators('operator/clusters', /"dc2"/),
    forOperators('operator/reach', /"dc2"/),
    forOperators('operator/regions', /^\[\]/),
    forOperators('operator/segment', /^\[\s*""\s*\]/),
    forOperators('operator/top', /"AccessorID": ?"[0-9a-f-]{36}"/),
    forOperators('operator/usage', /"Nodes": ?104/),
    forManagers('snapshot', { status: 200 }),
    forManagers('snapshot/check', { status: 200 }),
    forAll('status/leader', /127\.0\.201\.\d:8300/),
    forAll('status/ready', { status: 200 }, { ...ofAgent, isOfServer: true }),
    forAll('status/peers', /(?::8300.*){3}/s),
  ];
}

/** The ids of objects that the reads name. */
async function idsAt(caller) {
  const first = async (path) =>
    (await caller.get(path)).find((one) => /classified/.test(JSON.stringify(one)));
  const intention = {
    SourceName: 'classified-source',
    DestinationName: 'unlisted',
    Action: 'deny',
  };
  return {
    rule: (await first('acl/binding-rules')).ID,
    policy: (await first('acl/policies')).ID,
    role: (await first('acl/roles')).ID,
    token: (await first('acl/tokens')).AccessorID,
    query: (await first('query')).ID,
    session: (await first('session/list')).ID,
    area: (await caller.get('operator/area'))[0].ID,
    intention: (await caller.ok('POST connect/intentions', intention)).ID,
  };
}

function countIn(body) {
  const items = Array.isArray(body) ? body : Object.entries(body ?? {});
  const isCounted = (text) =>
    /open[-/]|classified|global\/app/.test(text) && !text.includes('unlisted');
  return items.filter((item) => isCounted(JSON.stringify(item))).length;
}

/** @param firstToken - given if the caller may see neither it nor classified data. */
function checkAnswer({ path, items = (body) => body, shows }, expected, answer, firstToken) {
  const { status, text } = answer;
  const start = `${status} ${text.slice(0, 300)}`;
  if (expected === NOTHING) assert.ok(status < 500, start);
  else assert.equal(status, expected.status ?? 200, start);
  if (expected instanceof RegExp) assert.ok(expected.test(text), `no ${expected} in ${start}`);
  if (typeof expected === 'number') assert.equal(countIn(items(JSON.parse(text))), expected);
  if (firstToken === undefined) return;
  // A refusal may repeat the names in the request.
  const asked = path.match(/classified(?:\/\d+|[\w-]*)/g) ?? [];
  const isEcho = status !== 200 || path.startsWith('internal/explain');
  const rest = asked.reduce((shown, name) => (isEcho ? shown.replaceAll(name, '') : shown), text);
  const checked = shows === undefined ? rest : rest.replace(shows, '');
  for (const secret of ['classified', firstToken]) {
    const at = checked.indexOf(secret);
    assert.equal(at, -1, `the answer shows ${checked.slice(Math.max(0, at - 80), at + 80)}`);
  }
  if (expected === NOTHING) assert.ok(!/open-\w+-\d.*Index/s.test(text), start);
}

/** Runs every read with three tokens, at the client agent of dc1 and at that of dc2. */
export async function readCases(fleet, check) {
  const { dc1, dc2, coverage } = fleet;
  const ids = await idsAt(dc1.client);
  const groups = [accessReads, agentReads, catalogueReads, ruleReads, keyReads, operatorReads];
  const reads = groups.flatMap((group) => group(ids));
  const tokens = { manager: fleet.token, narrow: fleet.narrowToken, nobody: '' };
  await eventually('the servers are healthy', () => dc1.client.get('operator/autopilot/health'));
  await check('every route that reads has a case', () => {
    const covered = new Set(reads.map(({ path }) => coverage.routeOf(`GET /v1/${path}`)));
    // A preview needs a datacenter outside of the federation; `datacenter federate` asks for one.
    covered.add('GET /v1/operator/federation/preview');
    // No mirror exists yet; the cases of writes read theirs.
    covered.add('GET /v1/mirror/:id');
    assert.deepEqual(
      coverage.routes.filter((one) => one.startsWith('GET') && !covered.has(one)),
      [],
    );
  });
  for (const one of reads) {
    const { path, expected, isOfAgent, isOfServer } = one;
    const abroad = path.includes('dc=') ? path : `${path}${path.includes('?') ? '&' : '?'}dc=dc1`;
    const places = [
      [isOfServer ? dc1.server : dc1.client, path],
      ...(isOfAgent ? [] : [[dc2.client, abroad]]),
    ];
    for (const [caller, asked] of places) {
      for (const [who, token] of Object.entries(tokens)) {
        await check(`GET ${asked} by ${who} at ${caller.agent.name}`, async () => {
          const answer = await caller.withToken(token).ask(`GET ${asked}`);
          checkAnswer(one, expected[who], answer, who === 'manager' ? undefined : fleet.token);
        });
      }
    }
  }
  await dc1.client.ok(`DELETE connect/intentions/${ids.intention}`);
}

/** A resolver that asks an agent. */
export function resolverAt({ agent }) {
  const resolver = new Resolver({ timeout: 10_000, tries: 2 });
  resolver.setServers([`${agent.host}:8600`]);
  return resolver;
}

/** DNS answers with the rights of the agent's token for DNS. */
export async function dnsCases(fleet, check) {
  for (const { client, name } of [fleet.dc1, fleet.dc2]) {
    const resolver = resolverAt(client);
    const targets = (service) =>
      resolver.resolveSrv(`${service}.dc1.consul`).then(
        (records) => records.map((record) => record.name),
        (error) => error.code,
      );
    await check(`DNS at ${name}`, async () => {
      assert.equal(await targets('open-svc-1.service'), 'ENOTFOUND');
      await client.konsul('acl set-agent-token dns', fleet.narrowToken);
      for (const service of ['open-svc-1.service', 'open-query-1.query']) {
        const found = await targets(service);
        assert.ok(
          found.length > 0 && found.every((one) => /^open-node-\d*[1-9]\.node\.dc1\./.test(one)),
          String(found),
        );
      }
      assert.equal(await targets('classified-svc-1.service'), 'ENOTFOUND');
      await assert.rejects(resolver.resolve4('classified-node-1.node.dc1.consul'), {
        code: 'ENOTFOUND',
      });
    });
  }
}
