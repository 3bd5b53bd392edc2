// Calls every method of a server port, with each certificate that a tenant has or can make.
import assert from 'node:assert/strict';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { ownCheckout } from '../../test-support/processes/agent-process.mjs';

/** The calls that keep an area's link, which need no token. */
const LINK = ['Status.Ping', 'protocol gossip-packet', 'protocol gossip-stream', 'protocol rpc'];

async function loadProbe() {
  const folder = join(ownCheckout, 'node_modules/.cache/tenants');
  await mkdir(folder, { recursive: true });
  const outfile = join(folder, 'probe.mjs');
  const contents = `
    export * from './test/support/port-probe.js';
    export { TENANT_METHODS } from './src/cluster/port-guard.js';
    export { TENANT_ENDPOINTS } from './src/request/tenant-calls/grants.js';`;
  await build({
    stdin: { contents, resolveDir: join(ownCheckout, 'packages/agent') },
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    tsconfigRaw: {},
    logLevel: 'error',
  });
  return await import(pathToFileURL(outfile));
}

/** @returns the number of attempts, and the text of all answers. */
export async function tryMethods(tenant, { hub, other }, { granted, own }) {
  const { PortProbe, certificatesOfFile, openNames, ...lists } = await loadProbe();
  const texts = [];
  const openAt = async (datacenter, server, { tls, claimed, tokens }) => {
    const peer = { host: server.host, port: 8300, datacenter: datacenter.name };
    const probe = new PortProbe(peer, tls, claimed);
    const tried = await probe.tryEverything(tokens).finally(() => probe.close());
    texts.push(...tried.map(({ text }) => text));
    return openNames(tried);
  };

  const { server: honest, ...others } = await certificatesOfFile(tenant.serverFile, hub.name);
  const pem = await readFile(join(tenant.client.dataDirectory, 'certificates/agent.pem'), 'utf8');
  others["a machine's"] = { ...honest, certificatePem: pem, privateKeyPem: pem };
  const link = [...LINK, ...lists.TENANT_METHODS];
  const asServer = { tls: honest, claimed: tenant.name };
  for (const server of hub.servers) {
    assert.deepEqual(await openAt(hub, server, { ...asServer, tokens: own }), link.toSorted());
    assert.deepEqual(
      await openAt(hub, server, { ...asServer, tokens: [granted] }),
      [...new Set([...link, ...lists.TENANT_ENDPOINTS])].sort(),
    );
  }

  const tokens = [granted, ...own];
  for (const target of [hub, other]) {
    for (const [kind, tls] of Object.entries({ honest, ...others })) {
      for (const claimed of [tenant.name, hub.name, other.name, '']) {
        if (target === hub && tls === honest && claimed === tenant.name) continue;
        const open = await openAt(target, target.servers[0], { tls, claimed, tokens });
        assert.deepEqual(open, [], `${kind} as "${claimed}" at ${target.name}`);
      }
    }
  }
  return { count: texts.length, text: texts.join('\n') };
}
