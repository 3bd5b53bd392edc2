import { z } from 'zod';
import { checkFields } from '../check-fields.js';
import {
  type CheckRegistration,
  type CheckStatus,
  checkDefinitionProblem,
  effectiveCheck,
} from '../definitions.js';
import { plainKeys } from './plain-keys.js';
import { REASONS } from './reasons.js';
import { type Fragment, idle, section } from './section.js';
import {
  blocks,
  durationMs,
  exactTexts,
  flag,
  mapOf,
  oneOf,
  refined,
  secret,
  text,
  type ValueKind,
  whole,
} from './values.js';

const status: ValueKind<CheckStatus> = oneOf('passing', 'warning', 'critical');

/** Consul starts with any word, which the check's first result replaces. */
function nearestStatus(input: unknown): CheckStatus | undefined {
  return typeof input === 'string' && !status.schema.safeParse(input).success
    ? 'critical'
    : undefined;
}

const statuses: ValueKind<readonly number[]> = {
  schema: z.preprocess((input) => [input].flat(), z.array(whole(Number.NEGATIVE_INFINITY).schema)),
  expected: 'a list of whole numbers, or one',
};

const anyCheck: ValueKind<Fragment<CheckRegistration>> = section<CheckRegistration>({
  id: ['id', text(), 'Id, unique on this machine.', { otherwise: 'derived from the name' }],
  check_id: ['id', text(), 'Older spelling of `id`.'],
  ...plainKeys(checkFields, {
    count: whole(Number.NEGATIVE_INFINITY),
    duration: durationMs(Number.NEGATIVE_INFINITY),
  }),
  status: [
    'status',
    status,
    'Status at the beginning.',
    { otherwise: 'critical', nearest: nearestStatus },
  ],
  token: ['token', secret(), 'Token that registers it.', { otherwise: 'that of the agent' }],
  header: ['header', mapOf(exactTexts()), 'Headers of the request, each with a list of values.'],
  expected_statuses: [
    'expectedStatuses',
    statuses,
    'The HTTP statuses that pass, from 200 to 599. A redirect with such a status is not followed.',
    { otherwise: '200 to 299' },
  ],
  h2ping_use_tls: ['h2pingUseTls', flag(), 'Connect with TLS.', { otherwise: 'true' }],
  args: [
    'args',
    exactTexts(),
    'A program with arguments. Exit code 0 passes, 1 warns, all others are critical.',
  ],
  script_args: ['args', exactTexts(), 'Older spelling of `args`.'],
  script: {
    meaning: 'A command line for a shell. Current Consul refuses it, too.',
    isHarmless: true,
    refused: 'a program is given with its arguments; for a shell: args = ["sh", "-c", "..."]',
  },
  os_service: {
    meaning: 'A service of the operating system.',
    refused: 'services of the operating system are not looked at; run a program with args',
  },
  ...idle(REASONS.oneNamespace, {
    namespace: 'The namespace that the check belongs to.',
    partition: 'The partition that the check belongs to.',
  }),
});

/** A check inside a service. */
export const check: ValueKind<CheckRegistration> = refined(anyCheck, (schema) =>
  schema.superRefine((definition, context) => {
    const problem = checkDefinitionProblem(effectiveCheck(definition));
    if (problem !== undefined) context.addIssue({ code: 'custom', message: problem });
  }),
);

const nodeCheck: ValueKind<CheckRegistration> = refined(check, (schema) =>
  schema.superRefine((definition, context) => {
    if (!definition.name && !definition.id) {
      context.addIssue({ code: 'custom', message: 'must have a name' });
    }
  }),
);

/** Checks of the node, or of the services that they name. */
export const checks: ValueKind<readonly CheckRegistration[]> = blocks(nodeCheck);
