// Tests that the commands and pages say what is true, at a hub and at its tenants.
import { Resolver } from 'node:dns/promises';
import { expect, test, vi } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { createAgentCertificate } from '../../src/certificates/agent-certificates.js';
import { Answer } from '../../src/request/answer.js';
import { start, stopAgentsAfterEach, tlsFiles } from './agents.js';
import { Caller, ROOT } from './global-pair.js';
import { createRoot, konsul, link, type Site, spyOnTls, startSite } from './tenant-hub.js';

stopAgentsAfterEach();

const NEW_KEY = Buffer.alloc(32, 'k').toString('base64');

const at = (site: Site, line: string) => konsul(site.server, site.token, line);

async function startPair(hubFlags = '-tenant'): Promise<[Site, Site]> {
  const root = await createRoot();
  const pair = await Promise.all([startSite(root, 'hub'), startSite(root, 'acme')]);
  await link(...pair, hubFlags);
  return pair;
}

async function verdictOf({ caller }: Site, name: string): Promise<unknown> {
  const all = await caller.ok<{ Datacenter: string; Verdict: object }[]>(
    'GET internal/ui/datacenters',
  );
  return all.find(({ Datacenter }) => Datacenter === name)?.Verdict;
}

test('a tenant is told that the link works, and leaves the hub out', async () => {
  const heardBy = spyOnTls();
  const [hub, acme] = await startPair();
  for (const line of ['explain hub', 'explain -datacenter=hub']) {
    const { code, stdout } = await at(acme, line);
    expect(stdout).toContain(
      'hub is reached.\nThe link works. This datacenter is a tenant of hub.',
    );
    expect(stdout).toContain('Not checked: everything inside of hub');
    expect(code).toBe(0);
  }
  const { stdout } = await konsul(acme.server, hub.token, 'explain vault.service.hub.consul');
  expect(stdout).toContain('(hub-hidden)');

  for (const isIncluded of [false, true]) {
    await at(acme, `operator area update -peer-datacenter=hub -token-in-overviews=${isIncluded}`);
    for (const line of [
      'datacenter list',
      'cluster status -all-datacenters',
      'keyring -list',
      'explain vault',
    ]) {
      // An overview waits only 2 s for the hub to say that it is one.
      const said = await eventually(async () => {
        const result = await at(acme, line);
        expect(result.stdout + result.stderr, line).toMatch(/is a tenant (there|of)/);
        return result;
      });
      expect(said.stdout + said.stderr, line).not.toContain('-token-in-overviews');
      expect(said.code, line).toBe(line === 'explain vault' ? 1 : 0);
    }
    await eventually(async () => {
      expect((await at(acme, 'datacenter list')).stdout).toMatch(/^hub +hub +left-out/m);
      expect(await verdictOf(acme, 'hub')).toMatchObject({ Status: 'unknown' });
    });
  }
  expect(await at(acme, `keyring -install=${NEW_KEY}`)).toMatchObject({
    code: 0,
    stderr: 'Left out, since this datacenter is a tenant there: hub.\n',
  });
  expect(heardBy('hub')).not.toContain(NEW_KEY);

  const advised = 'explain -datacenter=acme -token=TOKEN';
  expect((await at(hub, 'datacenter list')).stdout).toContain(`konsul ${advised}`);
  expect(await at(hub, advised.replace('TOKEN', acme.token))).toMatchObject({ code: 0 });
  expect(await at(hub, 'explain acme')).toMatchObject({ code: 0 });

  const resolver = new Resolver({ tries: 1, timeout: 10_000 });
  resolver.setServers([acme.server.at('dns')]);
  for (const name of ['a', 'b'])
    await expect(resolver.resolve4(`${name}.service.hub.consul`)).rejects.toThrow();
  expect(acme.server.log().match(/dns_by_datacenter\.hub/g)).toHaveLength(1);
});

test('a tenant locks no key, and puts no text into a header', async () => {
  const [hub, acme] = await startPair();
  const { ID } = await hub.caller.ok<{ ID: string }>('PUT session/create', { NodeChecks: [] });
  await hub.caller.ok(`PUT kv/held?acquire=${ID}`);
  const tenant = new Caller(acme.server, hub.token);
  for (const query of [`free?acquire=${ID}`, `held?release=${ID}`])
    expect((await tenant.ask(`PUT kv/${query}&dc=hub`)).text).toContain('a lock is closed');

  const { through } = Answer.prototype;
  const spy = vi.spyOn(Answer.prototype, 'through').mockImplementation(function (
    this: Answer,
    name,
  ) {
    Object.assign(this.metadata, { rolloutId: 'a\r\nb' });
    return through.call(this, name);
  });
  const answer = await fetch(`http://${hub.server.at('http')}/v1/kv/a?dc=acme`, {
    method: 'PUT',
    headers: { 'X-Consul-Token': acme.token },
  }).finally(() => spy.mockRestore());
  expect([answer.status, answer.headers.get('X-Konsul-Rollout')]).toEqual([200, null]);
});

test.each([
  ['its tenant', '-tenant', true],
  ['its hub', '-tenant', false],
  ['an ordinary peer', '', true],
])('a datacenter reports that %s does not answer', async (_, flags, isAtHub) => {
  const [hub, acme] = await startPair(flags);
  const [here, lost] = isAtHub ? [hub, acme] : [acme, hub];
  await lost.server.stop();
  await eventually(async () => {
    expect((await at(here, 'explain')).stdout).toMatch(
      new RegExp(`^${lost.name} .*link-down`, 'm'),
    );
  });
  expect((await at(here, 'explain')).stdout).toMatch(new RegExp(`^${here.name} works`));
  expect((await at(here, 'datacenter list')).stdout).toMatch(
    new RegExp(`^${lost.name} +\\w+ +unreachable`, 'm'),
  );
  expect(await verdictOf(here, lost.name)).toMatchObject({ Status: 'critical' });
  expect(await at(here, 'keyring -list')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`unreachable: ${lost.name}.`),
  });
});

test('an operator who forgets -tenant is led to it', async () => {
  const root = await createRoot();
  const [hub, acme] = await Promise.all([startSite(root, 'hub'), startSite(root, 'acme')]);
  await at(
    acme,
    `operator area create -peer-datacenter=hub -retry-join=${hub.server.at('server')}`,
  );
  await eventually(async () => {
    expect((await at(acme, 'explain hub')).stdout).toContain('Add -tenant');
    expect(acme.server.log()).toContain('with -tenant if hub does not trust acme');
  });
  await at(hub, 'operator area create -peer-datacenter=acme');
  const update = 'operator area update -peer-datacenter=acme -tenant';
  const again = 'operator area create -peer-datacenter=acme -tenant';
  expect((await at(hub, again)).stderr).toContain(update);
  expect(await at(hub, update)).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/Replace those tokens and keys.\n$/),
  });
  expect((await at(hub, again)).stderr).not.toContain(update);
});

test('a tenant whose certificate comes straight from the root is reported', async () => {
  const { certificate, key } = await createRoot();
  const signer = { certificatePem: certificate, privateKeyPem: key };
  const [hub, acme] = await Promise.all(
    ['hub', 'acme'].map(async (datacenter) => {
      const identity = { role: 'server', datacenter, domain: 'consul' } as const;
      const own = await createAgentCertificate(identity, signer, { nowMs: Date.now(), days: 1 });
      const hcl = `${await tlsFiles({ ...own, authorityPem: certificate })}
        verify_incoming = true
        verify_outgoing = true
        verify_server_hostname = true
        acl { enabled = true, default_policy = "deny", tokens { initial_management = "${ROOT}", agent = "${ROOT}" } }`;
      const server = await start({ datacenter, hcl });
      await eventually(() => new Caller(server).ok('GET acl/token/self'));
      return server;
    }),
  ).then(([first, second]) => [first ?? expect.fail(), second ?? expect.fail()] as const);
  expect(
    await konsul(hub, ROOT, 'operator area create -peer-datacenter=acme -tenant'),
  ).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/^Warning: acme is a tenant, but .* has no security file/),
  });
  await konsul(
    acme,
    ROOT,
    `operator area create -peer-datacenter=hub -retry-join=${hub.at('server')}`,
  );
  await eventually(async () => {
    const { stdout } = await konsul(hub, ROOT, 'explain acme');
    expect(stdout).toMatch(/tenant-unbound.*is not from a CA of acme alone/s);
  });
});

test('a tenant whose area was deleted is not told that the hub has stopped', async () => {
  const root = await createRoot();
  const [hub, acme] = await Promise.all([startSite(root, 'hub'), startSite(root, 'acme')]);
  const create = 'operator area create -peer-datacenter=acme -tenant';
  const join = async (): Promise<void> => {
    await at(acme, `operator area join -peer-datacenter=hub ${hub.server.at('server')}`);
    expect(await at(acme, 'explain hub')).toMatchObject({ code: 0 });
  };
  await at(hub, create);
  await at(acme, 'operator area create -peer-datacenter=hub');
  await eventually(join);
  await at(hub, 'operator area delete -peer-datacenter=acme');
  await eventually(async () => {
    expect((await at(acme, 'explain hub')).stdout).toContain('their side of the area is deleted');
  });
  await at(hub, create);
  await eventually(join);
});
