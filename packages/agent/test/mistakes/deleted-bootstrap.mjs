const test = 'test/safety/deleted-bootstrap.test.ts';

export const mistakes = [
  {
    name: 'the deletion of a bootstrap token removes its row',
    file: 'agent/call-rules.ts',
    text: '    use(bootstrapDeletion).callRule,\n',
    replacement: '',
    test,
  },
  {
    name: 'an update brings a deleted bootstrap token back',
    file: 'features/access/acl/write-endpoints.ts',
    text: '!isDeleted || isDeletedBootstrap(wanted)',
    replacement: 'true',
    test,
  },
  {
    name: 'anybody gets the signing certificate of a member',
    file: 'features/mesh/authority/server/root-signing.ts',
    text: 'if (!isByMember(state(), request, call.seals))',
    replacement: 'if (false)',
    test,
  },
  {
    name: 'the primary takes the plain deletion of a renamed bootstrap token',
    file: 'features/access/acl/server/bootstrap-deletion.ts',
    text: 'if (name !== tokenDelete.name) return;',
    replacement: 'return;',
    test,
  },
];
