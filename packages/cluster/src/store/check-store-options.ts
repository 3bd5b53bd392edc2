import { type OptionRules, option } from '@konsul/runtime/internal';
import { STORE_VERSION } from '../core/group-kind.js';
import { refuseOption } from '../errors.js';
import { CLIENT_COUNT_MAX } from '../node/port.js';
import { checkArgument, checkedOptions, PLACE_RULES } from '../options.js';
import { BYTES_MAX_RULE } from './api/limits.js';
import type { CopyOptions, GivenStoreOptions } from './api/store-options.js';
import { LEASE_MS } from './locks/lease.js';

const COMMON_RULES = {
  bytesMax: BYTES_MAX_RULE,
  jobCountMax: option.integer(1, 1_000_000_000),
  clientCountMax: option.integer(0, CLIENT_COUNT_MAX),
  drainMs: option.integer(0, 2 ** 31 - 1),
  stallMs: option.integer(LEASE_MS, 2 ** 31 - 1),
  version: option.rule(
    `${STORE_VERSION} or left out, since every store moves to version ${STORE_VERSION}`,
    (value) => Number(value) === STORE_VERSION,
  ),
};
const STORE_RULES: OptionRules<GivenStoreOptions> = {
  required: PLACE_RULES.required,
  optional: { role: option.anything, ...PLACE_RULES.optional, ...COMMON_RULES },
};
const COPY_RULES: OptionRules<CopyOptions> = {
  required: {
    role: option.rule(
      "'copy', or left out for a member with a directory",
      (value) => value === 'copy',
    ),
  },
  optional: COMMON_RULES,
};
const DIRECTORY_OPTIONS = Object.keys({ ...PLACE_RULES.required, ...PLACE_RULES.optional });

/**
 * An empty text, as of an unset variable, counts as no role, and for a copy as no directory.
 *
 * @throws ClusterError INVALID_CONFIG
 */
export function checkedStoreOptions(
  given: GivenStoreOptions | CopyOptions,
): GivenStoreOptions | CopyOptions {
  checkArgument('options', given, option.dictionary);
  const isSet = (value: unknown): boolean => value !== undefined && value !== '';
  if (!isSet(given.role)) {
    const options = { ...given, role: undefined } as GivenStoreOptions;
    const ways = "A process without a disk takes role: 'copy' instead, or connectStore";
    return checkedOptions(options, STORE_RULES, (problem) =>
      refuseOption(
        problem.includes('directory') && !isSet(options.directory)
          ? `${problem}. ${ways}`
          : problem,
      ),
    );
  }
  checkArgument('role', given.role, COPY_RULES.required.role);
  const options = Object.fromEntries(Object.entries(given).filter(([, value]) => isSet(value)));
  const unusable = DIRECTORY_OPTIONS.find((name) => name in options);
  if (unusable !== undefined)
    refuseOption(`a copy has no directory and no vote, so it takes no option ${unusable}`);
  return checkedOptions(options as unknown as CopyOptions, COPY_RULES);
}
