import { describe, expect, it } from 'vitest';
import { RULES_LENGTH_MAX, readRules } from './read-rules.js';

const hcl = `
# operators
operator = "read"
key_prefix "a/" { policy = "list" }
key "a/b" { policy = "write" }
service "web" {
  policy = "write"
  intentions = "read"
}
`;
const rules = [
  { word: 'operator', name: '', isPrefix: false, level: 'read' },
  { word: 'key', name: 'a/', isPrefix: true, level: 'list' },
  { word: 'key', name: 'a/b', isPrefix: false, level: 'write' },
  { word: 'service', name: 'web', isPrefix: false, level: 'write', intentions: 'read' },
];

describe('the text of a policy', () => {
  it.each([
    ['HCL', hcl],
    [
      'JSON',
      JSON.stringify({
        operator: 'read',
        key_prefix: { 'a/': { policy: 'list' } },
        key: { 'a/b': { policy: 'write' } },
        service: { web: { policy: 'write', intentions: 'read' } },
      }),
    ],
    [
      'other letter case, and lists of blocks',
      JSON.stringify({
        Operator: 'Read',
        KEY_PREFIX: [{ 'a/': [{ Policy: 'LIST' }] }],
        key: [{ 'a/b': { policy: 'write' } }],
        service: { web: { policy: 'write', Intentions: 'read' } },
      }),
    ],
    [
      'a mark of its encoding, and line ends of another system',
      `\ufeff${hcl.replaceAll('\n', '\r\n')}`,
    ],
  ])('is read as %s', (_form, text) => {
    expect(readRules(text)).toEqual({ type: 'rules', rules, unknown: [] });
  });

  it.each(['', ' \n', '{}', '# nothing', 'operator = ""'])('may grant nothing: %j', (text) => {
    expect(readRules(text)).toEqual({ type: 'rules', rules: [], unknown: [] });
  });

  it('names what it does not know and reads the rest', () => {
    const text = `
      foo = "write"
      namespace "x" { policy = "read" }
      identity_prefix "" { policy = "read" }
      service "web" { policy = "read" intention = "write" }
      node_prefix "" { policy = "read" intentions = "write" }`;
    expect(readRules(text)).toEqual({
      type: 'rules',
      rules: [
        { word: 'service', name: 'web', isPrefix: false, level: 'read' },
        { word: 'node', name: '', isPrefix: true, level: 'read' },
      ],
      unknown: [
        'foo',
        'namespace',
        'identity_prefix',
        'intention in service "web"',
        'intentions in node_prefix ""',
      ],
    });
  });

  it('uses the later one of two settings of the same name', () => {
    const read = readRules('operator = "write"\noperator = "deny"');
    expect(read).toMatchObject({ rules: [{ word: 'operator', level: 'deny' }] });
  });

  it.each([
    ['node "a" {\n  policy = \n}', 'Failed to parse ACL rules: line 3, column 1: '],
    ['{"node":\n{"a" 1}}', /^Failed to parse ACL rules: .*line 2 column 6/],
    ['{"operator":"read","operator":"deny"}', /"operator" is given twice \(line 1 column 20\)/],
    ['node "a" { policy = "wirte" }', 'Invalid node policy: "wirte" of "a"'],
    ['node_prefix "" { policy = "list" }', 'Invalid node_prefix policy: "list" of ""'],
    ['key "a" { polcy = "read" }', 'Invalid key policy: "" of "a"; "polcy" has no meaning there'],
    ['session "a" {}', 'Invalid session policy: "" of "a"'],
    ['operator = true', 'Invalid operator policy: true'],
    ['acl = "list"', 'Invalid acl policy: "list"'],
    [
      'service "a" { policy = "read" intentions = "list" }',
      'Invalid service intentions policy: "list" of "a"',
    ],
    ['key = "read"', 'Failed to parse ACL rules: key needs a name and a block'],
    ['key { policy = "read" }', 'Failed to parse ACL rules: key needs a name and a block'],
    [' '.repeat(RULES_LENGTH_MAX + 1), 'Rules are longer than'],
  ])('is refused with the reason: %.60j', (text, reason) => {
    expect(readRules(text)).toEqual({
      type: 'problem',
      reason:
        typeof reason === 'string'
          ? expect.stringContaining(reason)
          : expect.stringMatching(reason),
    });
  });
});
