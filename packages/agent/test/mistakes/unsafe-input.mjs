export const mistakes = [
  {
    name: 'a new policy may set a key twice',
    file: 'features/access/acl/write-endpoints.ts',
    text: 'rulesProblem(policy) ?? repetitionProblem(policy)',
    replacement: 'rulesProblem(policy)',
    test: 'test/http/consul-vulnerabilities.test.ts',
  },
  {
    name: "a client's certificate may have a partial wildcard",
    file: 'features/mesh/authority/server/sign-client.ts',
    text: "lower.includes('*')",
    replacement: "labels.includes('*')",
    test: 'test/http/consul-vulnerabilities.test.ts',
  },
];
