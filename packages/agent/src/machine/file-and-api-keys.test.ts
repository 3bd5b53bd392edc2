import { expect, it } from 'vitest';
import { services } from '../config/schema/definition-keys.js';
import { foldKey, type KeyList } from '../config/schema/key-list.js';
import { serviceRegistrationBody } from '../features/data/catalog/service-body.js';
import type { JsonReader } from '../kit/http/json-decode.js';

type Fields = NonNullable<JsonReader<unknown>['fields']>;

/** The keys, at any depth, that only files or only the API take. */
function differences(keys: KeyList, fields: Fields, path: string): readonly string[] {
  const ofApi = new Map(
    Object.entries(fields).flatMap(([name, reader]) =>
      [name, ...(reader.aliases ?? [])].map((one) => [foldKey(one), reader] as const),
    ),
  );
  const onlyOfApi = [...ofApi.keys()].filter((name) => keys.find(name) === undefined);
  return [
    ...onlyOfApi.map((name) => `API: ${path}${name}`),
    ...keys.keys.flatMap(({ name, kind, refused }) => {
      const reader = ofApi.get(foldKey(name));
      if (refused) return [];
      if (reader === undefined) return `file: ${path}${name}`;
      const inner = reader.fields;
      if (kind?.keys && inner) return differences(kind.keys, inner, `${path}${name}.`);
      return kind?.keys || inner ? `form: ${path}${name}` : [];
    }),
  ];
}

it('a service has the same keys in a file and in the API', () => {
  const found = differences(services.keys!, serviceRegistrationBody.fields!, '');
  // The API reads these only to ignore or refuse them, and a file may repeat its agent's datacenter.
  // Consul, too, has `expose.port` only in files.
  const intended =
    /^API: .*\.(proxyhttp|proxygrpc|peermeta|centrallyconfigured|sidecar_service\.connect)$|^file: (.*_service\.)?(datacenter|proxy\.expose\.port)$/;
  expect(found.filter((one) => !intended.test(one))).toEqual([]);
  expect(found).toContain('API: connect.sidecar_service.checks.proxyhttp');
});
