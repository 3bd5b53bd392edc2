// Generates config entries whose values lie on both sides of Envoy's bounds, or have the wrong type.
import * as fc from 'fast-check';

const pick = fc.constantFrom;
const some = (fields) => fc.record(fields, { requiredKeys: [] });
const list = (item, maxLength = 4) => fc.array(item, { maxLength, size: 'max' });
/** Mostly usual values, since one bad condition hides the rest of its route. */
const mostly = (usual, odd) =>
  fc.oneof({ weight: 3, arbitrary: usual }, { weight: 1, arbitrary: odd });

const wrongType = pick(5, true, null, [], ['a', 'b'], [7]);
const oddText = fc.oneof(
  pick('', ' ', 'a\nb', '\r', 'a\0b', 'é😀', '\ud800', '\udc00', ':path', 'host', '%', 'a.b/c:d'),
  pick(256, 1025, 17_000).map((length) => 'x'.repeat(length)),
  wrongType,
);
const text = (...usual) => mostly(pick(...usual), oddText);
const count = mostly(
  pick(-1, 0, 0.5, 1, 2, 100, 101, 1023, 1025, 8e6, 8_388_609, 2 ** 32, 1e300),
  fc.oneof(pick('3', 'x', 'Infinity'), wrongType),
);
const duration = fc.oneof(
  pick('1ns', '0s', '-1s', '1.5ms', '5s', '2562047h', '9999999999h'),
  count,
);
const flag = fc.boolean();
const port = pick(0, -1, 0.5, 80, '81', 9191, 21_000, 21_500, 21_501, 65_536, 'x', [1]);

const PATTERN_PARTS =
  String.raw`a / . é 😀 ^ $ | ( ) ( ) (?: (?i) (?U) (?) (?i-) (?-s: (?P<n> (?<n> (?= (?!
  * + ? *? {2} {0} {2,} {3,2} {01} {,2} {40} {1000} {1001} { } [ ] [^ - [a-z] [z-a] [[:alpha:]] [[:no:]] [: :]
  \ \d \W \b \z \Z \C \Q \E \1 \0 \12 \777 \8 \x4 \x41 \x{1F600} \x{110000} \_ \- \« \pL \pX \PN
  \p{Greek} \p{^Lu} \p{Grek} \p{Nope} \p{Letter} (a{40}) (){1000} \pL{200}`.split(/\s+/);
const pattern = list(pick(...PATTERN_PARTS), 5).map((parts) => parts.join(''));

const headerValues = fc.dictionary(
  text('x-a', 'X-B').map(String),
  fc.oneof(text('1', '%PROTOCOL%', '%REQ(a?b)%', '%NOPE%'), pick({ toString: 1 })),
  { maxKeys: 2 },
);
const manyHeaders = Object.fromEntries(Array.from({ length: 1001 }, (_, at) => [`h${at}`, 'a']));
const headerChanges = some({
  Add: headerValues,
  Set: fc.oneof({ weight: 30, arbitrary: headerValues }, fc.constant(manyHeaders)),
  Remove: list(text('x-c'), 2),
});
const ofHeaders = { RequestHeaders: headerChanges, ResponseHeaders: headerChanges };
const service = text('api', 'pay', 'other');
const path = text('/', '/a');

const condition = (...fields) =>
  fc
    .tuple(text('x-a'), pick(...fields), text('a'), pattern)
    .map(([Name, field, value, regex]) => ({ Name, [field]: field === 'Regex' ? regex : value }));
const header = condition('Exact', 'Prefix', 'Suffix', 'Regex', 'Present', 'Invert');
const match = fc.oneof(
  some({ PathExact: path, PathPrefix: path, Methods: fc.oneof(list(text('GET'), 2), oddText) }),
  some({ PathRegex: mostly(pattern, oddText), CaseInsensitive: flag }),
  some({ Header: list(header, 2), QueryParam: list(condition('Exact', 'Regex', 'Present'), 2) }),
);

const route = fc.record({
  Match: fc.record({ HTTP: match }),
  Destination: some({
    ...{ Service: service, ServiceSubset: text(''), PrefixRewrite: path, ...ofHeaders },
    ...{ RequestTimeout: duration, IdleTimeout: duration, NumRetries: count },
    ...{ RetryOn: list(text('5xx'), 2), RetryOnStatusCodes: list(count, 2) },
  }),
});
const patternRoute = pattern.map((PathRegex) => ({ Match: { HTTP: { PathRegex } } }));

const hashPolicy = some({
  ...{ Field: pick('header', 'cookie', 'query_parameter'), FieldValue: text('id') },
  ...{ SourceIP: flag, Terminal: flag },
  CookieConfig: some({ Session: flag, TTL: duration, Path: path }),
});
const destination = some({ Service: service, Datacenter: text('dc1') });
const resolver = fc.record({
  ...{ ConnectTimeout: duration, RequestTimeout: duration },
  Failover: some({ '*': fc.record({ Targets: list(destination, 3) }) }),
  LoadBalancer: fc.record({
    Policy: pick('least_request', 'ring_hash', 'ring_hash', 'maglev', 'random'),
    HashPolicies: list(hashPolicy),
    LeastRequestConfig: some({ ChoiceCount: count }),
    RingHashConfig: some({ MinimumRingSize: count, MaximumRingSize: count }),
  }),
});

const splitter = fc.record({
  Splits: fc
    .tuple(pick(0, 0.001, 50), some({ Service: service, ...ofHeaders }), some(ofHeaders))
    .map(([Weight, one, other]) => [
      { Weight, ...one },
      { Weight: 100 - Weight, ...other },
    ]),
});

const upstream = some({
  ConnectTimeoutMs: count,
  Limits: some({ MaxConnections: count, MaxPendingRequests: count, MaxConcurrentRequests: count }),
  PassiveHealthCheck: some({
    ...{ Interval: duration, BaseEjectionTime: duration, MaxFailures: count },
    ...{ ConsecutiveGatewayFailure: count, MaxEjectionPercent: count },
    ...{ EnforcingConsecutive5xx: count, EnforcingConsecutiveGatewayFailure: count },
  }),
});
const exposed = fc.record({
  Path: path,
  ListenerPort: port,
  LocalPathPort: port,
  Protocol: text('http2'),
});
const defaults = fc.record({
  ...{ LocalConnectTimeoutMs: count, LocalRequestTimeoutMs: count },
  Expose: fc.record({ Paths: list(exposed) }),
  UpstreamConfig: fc.record({
    Overrides: list(
      fc.tuple(text('api'), upstream).map(([Name, rest]) => ({ Name, ...rest })),
      2,
    ),
  }),
});

const permission = fc.record({
  Action: pick('allow', 'deny'),
  HTTP: fc.oneof(
    some({ PathPrefix: pick('/a', '/\0', '/\ud800', '/é'), Methods: list(text('GET'), 2) }),
    fc.record({ PathRegex: pick('/a.*', '{2}', '((){1000}){1000}', String.raw`\«`, '[[:x]:]]') }),
    fc.record({ Header: list(condition('Exact', 'Prefix', 'Suffix', 'Contains', 'Present'), 2) }),
  ),
});
const sources = fc.uniqueArray(
  fc.record({
    Name: pick('a', 'b', '*', 'é\ud800', 'a\nb', 'x'.repeat(17_000)),
    Permissions: fc.array(permission, { minLength: 1, maxLength: 3 }),
  }),
  { selector: ({ Name }) => Name, maxLength: 4 },
);

const instance = fc.record({
  Address: pick('127.0.0.1', '127.0.0.1', '::1', 'fe80::1%nope'),
  Weights: fc.record({ Passing: pick(1, 65_535, 2 ** 31 - 1, 2 ** 32), Warning: pick(1) }),
  Port: pick(1, 2, 3, 65_535, 65_536),
});

/** The entries of `api`, those of its caller `web`, and the instances of `api`, for each round. */
export async function unusualEntries(seed, roundCount) {
  const routes = fc.tuple(list(route, 12), list(patternRoute, 200)).map((both) => both.flat());
  const instances = fc.tuple(instance, instance, instance);
  const round = fc.record({ routes, resolver, splitter, defaults, sources, instances });
  return await fc.sample(round, { seed, numRuns: roundCount });
}
