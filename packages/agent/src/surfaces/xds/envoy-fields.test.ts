import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { FIELDS, FULL_NAMES, type MessageType } from './envoy-fields.js';

const require = createRequire(import.meta.url);
const FILES = [
  ...['service/discovery/v3/discovery', 'config/cluster/v3/cluster', 'config/listener/v3/listener'],
  ...['extensions/transport_sockets/tls/v3/tls', 'extensions/clusters/aggregate/v3/cluster'],
  ...['extensions/filters/http/rbac/v3/rbac', 'extensions/filters/http/router/v3/router'],
  'extensions/filters/network/http_connection_manager/v3/http_connection_manager',
];
/** gRPC's copy of the API lacks these, so only the test with Envoy checks them. */
const NOT_IN_GRPC = [
  'Close',
  'GrpcBridge',
  'HttpOptions',
  'HttpVersion',
  'OtherHosts',
  'Tcp',
  'TcpHash',
  'TcpShare',
  'TcpShares',
];

function loadApi(): protobuf.Root {
  const deps = join(dirname(require.resolve('@grpc/grpc-js-xds/package.json')), 'deps');
  const folders = ['envoy-api', 'xds', 'googleapis', 'protoc-gen-validate'].map((one) =>
    join(deps, one),
  );
  folders.push(dirname(require.resolve('protobufjs/package.json')));
  const root = new protobuf.Root();
  root.resolvePath = (_, file) => folders.map((one) => join(one, file)).find(existsSync) ?? file;
  return root.loadSync(FILES.map((file) => `envoy/${file}.proto`));
}

test("the table has the numbers and the nesting of Envoy's API", () => {
  const root = loadApi();
  const [seen, wrong] = [new Set<string>(), [] as string[]];
  const compare = (type: MessageType, real: protobuf.Type): void => {
    if (seen.has(`${type} ${real.fullName}`)) return;
    seen.add(type).add(`${type} ${real.fullName}`);
    for (const [name, entry] of Object.entries(FIELDS[type])) {
      const [number, inner] = [entry].flat() as [number, MessageType?];
      // The library's own `Any` keeps the spelling of the `.proto` file.
      const field = (real.fields[name] ?? real.fields[name.replace('Url', '_url')])?.resolve();
      const nested = field?.resolvedType instanceof protobuf.Type ? field.resolvedType : undefined;
      if (field?.id !== number || Boolean(nested) !== Boolean(inner)) wrong.push(`${type}.${name}`);
      else if (inner && nested && field.map) {
        seen.add(inner);
        compare((FIELDS[inner] as { readonly value: readonly [2, MessageType] }).value[1], nested);
      } else if (inner && nested) compare(inner, nested);
    }
  };
  for (const [type, name] of Object.entries(FULL_NAMES)) {
    if (!NOT_IN_GRPC.includes(type)) compare(type as MessageType, root.lookupType(`envoy.${name}`));
  }
  expect(wrong).toEqual([]);
  expect(
    Object.keys(FIELDS)
      .filter((type) => !seen.has(type))
      .sort(),
  ).toEqual(NOT_IN_GRPC);
});
