const configuration = { file: 'config/open-access.ts', test: 'src/cli/open-access.test.ts' };
const test = 'src/features/data/catalog/server/leader-work.test.ts';

export const mistakes = [
  {
    name: "a server starts although a client's certificate makes a server",
    ...configuration,
    text: 'if (!verifyServerHostname) {',
    replacement: 'if (false) {',
  },
  {
    name: 'a server issues certificates to anybody while access control allows by default',
    ...configuration,
    text: "(acl.isEnabled && acl.defaultPolicy === 'deny')",
    replacement: 'acl.isEnabled',
  },
  {
    name: 'access control starts without a chosen default policy',
    ...configuration,
    text: 'acl?.defaultPolicy !== undefined',
    replacement: 'acl !== undefined',
  },
  {
    name: 'a leader that denies by default adds a server without access control',
    file: 'cluster/raft-members.ts',
    text: 'isNew && !isInRaft ?',
    replacement: 'false ?',
    test,
  },
  {
    name: 'a leader neglects a server in Raft that has turned access control off',
    file: 'cluster/raft-members.ts',
    text: 'isNew && !isInRaft ?',
    replacement: 'isNew ?',
    test,
  },
  {
    name: 'servers bootstrap a cluster although only some have access control',
    file: 'cluster/bootstrap-rule.ts',
    text: 'names.withAcl !== undefined && names.withoutAcl !== undefined',
    replacement: 'false',
    test: 'src/cluster/server-rules.test.ts',
  },
];
