import { booleanFlags, type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';

/** The flags of every command that sends requests to an agent. */
export const clientFlags: readonly FlagSpec[] = valueFlags({
  'ca-file': 'File of CA certificates to trust.',
  'ca-path': 'Directory of CA certificates to trust.',
  'client-cert': 'Client certificate to present to the agent.',
  'client-key': 'Private key of the client certificate.',
  'http-addr': 'Address of the agent, for example http://127.0.0.1:8500.',
  namespace: 'Not supported: Konsul has no namespaces, so the agent answers with an error.',
  partition: 'Admin partition. Only "default" exists.',
  'tls-server-name': 'Name expected in the certificate of the agent.',
  token: 'ACL token.',
  'token-file': 'File that holds the ACL token.',
}).map((flag) => ({ ...flag, section: 'Connection options' }));

/** The flags of commands whose requests the agent forwards to servers. */
export const serverFlags: readonly FlagSpec[] = [
  ...clientFlags,
  ...[
    ...valueFlags({ datacenter: 'Datacenter to ask.' }),
    ...booleanFlags({ stale: 'Let any server answer, even if its data is stale.' }),
  ].map((flag) => ({ ...flag, section: 'Datacenter options' })),
];

/** The flag that makes all writes of a command durable. */
export const durableFlags: readonly FlagSpec[] = booleanFlags({
  durable: 'Wait until a majority of the datacenters holds the change. Only for global data.',
});

/** The flags of commands that can write global data. */
export const writeFlags: readonly FlagSpec[] = [...serverFlags, ...durableFlags];
